package io.tamada.ha.dcs;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.Optional;

/// A client of the distributed configuration store (DCS) for one cluster (scope).
///
/// All methods are thread-safe. Methods that take a [Deadline] block until the DCS responds or the
/// deadline passes, and are interruptible. An interrupted write has an unknown result. External
/// failures are returned as results; only programming errors are thrown.
///
/// If the backend has sessions, the client opens one per process for its member key and the leader
/// key, with the `ttl` of the last [LeaseRequest], [LeaseRenewal] or [#keepSession] call. After a
/// *refused* write or renewal, or when the process exits, the keys of that session expire within
/// the ttl.
public interface DistributedConfigStore extends AutoCloseable {

    DcsCapabilities capabilities();

    /// Reads all keys of the cluster.
    ///
    /// The view in [ReadResult.Seen] contains every write that was applied before the call started.
    ReadResult read(Deadline by) throws InterruptedException;

    /// Like [#read], but may return cached state while a watch is active and the client is
    /// connected. The result includes this client's own writes. A recent write by another client
    /// may be missing, in which case a hint follows. Even if that hint is lost, the result is never
    /// stale for longer than the ttl. Without a leader, and therefore before every leader race,
    /// this is a full read.
    default ReadResult readRecent(Deadline by) throws InterruptedException {
        return read(by);
    }

    /// Writes an entry if the precondition holds.
    ///
    /// If the write is applied, every later read returns this value or a newer one. If it is
    /// refused, it never takes effect. A [DcsEntry.Member] entry expires with this client's
    /// session.
    WriteResult write(DcsEntry entry, Precondition when, Deadline by) throws InterruptedException;

    /// Deletes a key if the precondition holds. Deleting a missing key succeeds.
    WriteResult delete(DcsKey key, Precondition when, Deadline by) throws InterruptedException;

    /// Acquires the leader key. The lease period starts no earlier than this call.
    LeaseResult acquireLeader(LeaseRequest request, Deadline by) throws InterruptedException;

    /// Renews the lease and checks that this member still owns the leader key. The new lease period
    /// starts no earlier than this call.
    LeaseResult renewLeader(LeaseRenewal renewal, Deadline by) throws InterruptedException;

    /// Releases the leader key immediately if this member still owns it. The member key is kept.
    WriteResult releaseLeader(LeaseGrant held, Deadline by) throws InterruptedException;

    /// Keeps the session of a member that is not the leader alive, and opens one if necessary.
    ///
    /// @return applied, with the session as the revision; or refused if the session was lost, in
    ///   which case the next call opens a new one and the member key must be written again
    WriteResult keepSession(java.time.Duration ttl, Deadline by) throws InterruptedException;

    /// Deletes all keys of the cluster.
    WriteResult deleteCluster(Deadline by) throws InterruptedException;

    /// Returns the servers of an embedded DCS; empty for an external DCS.
    default Optional<StoreServers> servers() {
        return Optional.empty();
    }

    /// Applies changes to the [StoreSetting#reloadable] settings, mostly credentials. Returns
    /// immediately. Calls in progress complete with the old settings.
    ///
    /// @throws IllegalArgumentException if a value is invalid; nothing is changed then
    default void reload(ConfigDocument section) {}

    /// Returns problems with what the backend maintains in addition to the keys, such as a service
    /// registration. They are published as alarms. Returns immediately.
    default List<Finding> problems() {
        return List.of();
    }

    /// Sends hints about changes until the subscription is closed.
    Subscription watch(WakeUps wakeUps);

    /// Releases connections and threads. The session is left to expire, so that an agent restart
    /// within the ttl does not affect the cluster.
    @Override
    void close();
}
