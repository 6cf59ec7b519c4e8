package io.tamada.dcs;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Revision;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The minimal operations that a key-value store must provide to serve as a DCS. [KeyValueDcs]
/// implements the rest.
///
/// Keys are relative to the cluster's base path (`leader`, `members/a`; see [KeyPaths]), and values
/// are text. Every call returns by its deadline with one of three outcomes: success, *refused* or
/// *unknown*. An unknown outcome is never reported as refused.
///
/// Implementations are thread-safe and interruptible; the outcome of an interrupted call is
/// unknown. They never resend a request after the deadline. Before it, they resend only if the
/// request certainly had no effect or its precondition makes a duplicate harmless.
public interface KeyValueStore extends AutoCloseable {

    DcsCapabilities capabilities();

    /// Reads all keys of the cluster. The result includes every write applied before the call
    /// started.
    Range range(Deadline by) throws InterruptedException;

    /// Returns all keys from the watch cache, without a request, if the watch delivers values. The
    /// result includes every write of this client, and all other writes except those whose events
    /// are still in transit.
    ///
    /// @param maxAge the maximum time since the cache was last known to be complete
    /// @return null if the caller must use [#range]
    default @Nullable List<Entry> watchedEntries(Duration maxAge) {
        return null;
    }

    /// Writes a key if the precondition holds. The same atomic step moves the key from its previous
    /// session to the given one, so the key is never free.
    ///
    /// @param session the session with which the key expires; null for a persistent key. If the
    ///   session no longer exists, the write is refused with [#SESSION_LOST].
    WriteResult put(
            String key, String value, Precondition when, @Nullable Session session, Deadline by)
            throws InterruptedException;

    /// Deletes a key if the precondition holds. Deleting a missing key succeeds regardless of the
    /// precondition.
    WriteResult remove(String key, Precondition when, Deadline by) throws InterruptedException;

    /// Deletes a key if this session owns it. Refused if another session owns it or it is missing.
    WriteResult removeOwned(String key, Session session, Deadline by) throws InterruptedException;

    /// Deletes every key of the cluster, and none of another.
    WriteResult removeAll(Deadline by) throws InterruptedException;

    /// Opens a session that lasts for `ttl` without renewal, or longer if the DCS enforces a
    /// minimum. The TTL starts no earlier than the start of the call.
    ///
    /// @return [SessionResult.Granted], or [SessionResult.Lost] with the reason if the DCS refused
    SessionResult openSession(Duration ttl, Deadline by) throws InterruptedException;

    /// Renews a session and, if `ownedKey` is given, verifies that the session still owns that key.
    /// Both are one atomic step if the DCS supports it; otherwise the check comes last. The new TTL
    /// starts no earlier than the start of the call.
    ///
    /// @return [SessionResult.NotOwner] if the session is alive, but the key is missing or owned by
    ///   another session
    SessionResult renewSession(Session session, @Nullable String ownedKey, Deadline by)
            throws InterruptedException;

    /// Like [#renewSession], for a session without the leader lease. Its exact expiry time does not
    /// affect safety.
    default SessionResult keepSession(Session session, Deadline by) throws InterruptedException {
        return renewSession(session, null, by);
    }

    /// Whether [#renewSession] needs a separate request to check `ownedKey`. If so, the check is
    /// requested only when the key may have changed.
    default boolean checksOwnerSeparately() {
        return false;
    }

    /// Whether a session is tied to a server that a reload has replaced. Its keys are then moved to
    /// a new session.
    default boolean isOutdated(Session session) {
        return false;
    }

    /// See [io.tamada.ha.dcs.DistributedConfigStore#reload].
    default void reload(ConfigDocument section) {}

    /// See [io.tamada.ha.dcs.DistributedConfigStore#problems].
    default List<Finding> problems() {
        return List.of();
    }

    /// See [io.tamada.ha.dcs.DistributedConfigStore#servers].
    default Optional<StoreServers> servers() {
        return Optional.empty();
    }

    /// Reports changes below the base path until the subscription is closed. [KeyPaths#hint] maps
    /// each key to its hint.
    Subscription watch(WakeUps wakeUps);

    /// Releases connections and threads. Sessions are left to expire. Later calls return an unknown
    /// outcome.
    @Override
    void close();

    /// The reason given when a write is refused because its session no longer exists.
    String SESSION_LOST = "session lost";

    /// A DCS session.
    ///
    /// @param id the ID assigned by the DCS
    /// @param ttl the granted TTL
    record Session(String id, Duration ttl) {}

    /// A key as read from the DCS.
    ///
    /// @param revision one that the key has never had before, not even before it was deleted
    /// @param session the owning session; null for none
    record Entry(String key, String value, Revision revision, @Nullable String session) {}

    sealed interface Range {
        record Seen(List<Entry> entries) implements Range {
            public Seen {
                entries = List.copyOf(entries);
            }
        }

        record Unknown(String problem) implements Range {}
    }

    sealed interface SessionResult {
        record Granted(Session session) implements SessionResult {}

        /// The DCS reported that the session no longer exists.
        record Lost(String reason) implements SessionResult {}

        /// The session is alive but does not own the key.
        record NotOwner(Session session, String reason) implements SessionResult {}

        record Unknown(String problem) implements SessionResult {}
    }
}
