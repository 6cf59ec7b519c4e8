package io.tamada.ha.port;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.internal.RecordStorage;
import io.tamada.ha.port.internal.ServerAction;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The engine's interface to the local PostgreSQL instance.
///
/// [#look], [#apply] and [#divergenceFrom] run on the engine thread and return by their deadline.
/// [#run] runs on a background thread, one task at a time, and ends early if that thread is
/// interrupted. [#fence] may be called from any thread at any time. External failures are returned
/// as results, not thrown.
public interface PostgresControl extends AutoCloseable {

    /// Probes the server. This costs one short query if the server is running, and changes nothing.
    LocalPostgres look(Deadline by) throws InterruptedException;

    /// Starts the maintenance work that the last [#look] has shown to be necessary, such as
    /// archiving WAL that a former primary has left. Called after each probe, with its result.
    /// Blocks only for fencing.
    ///
    /// @return true if it has stopped processes that a dead postmaster left behind, so that the
    ///   probe must be repeated
    default boolean maintain(LocalPostgres seen) {
        return false;
    }

    /// Returns the running server of an earlier [#look] with its current WAL positions. May be
    /// called from any thread at any time. Unless this is implemented, a member whose HA loop is
    /// blocked reports old positions, and a failover in quorum mode can lose commits.
    ///
    /// @return null if the server does not respond, or its role or timeline may have changed
    default @Nullable LocalPostgres recheck(LocalPostgres seen, Deadline by)
            throws InterruptedException {
        return seen;
    }

    /// Returns what is known in addition to the result of [#look]. Returns immediately and performs
    /// no disk I/O.
    default PostgresFacts facts() {
        return PostgresFacts.builder().build();
    }

    /// Notifies the components that depend on the role, such as callbacks and poolers, whether this
    /// member is the leader. The loss of leadership is announced before another member can accept
    /// writes. May be called from any thread, also repeatedly with the same value. Returns
    /// immediately.
    default void announceRole(boolean leads) {}

    /// Returns the problems that need not stop the server, such as a rejected setting. They are
    /// published as alarms. Returns immediately.
    default List<Finding> currentProblems() {
        return List.of();
    }

    /// Whether the data directory has never been managed by this agent or by Patroni. Checks only
    /// files.
    default boolean wasNeverManaged() {
        return false;
    }

    /// Sets the timelines of the cluster before each [#look]. A standby must not follow any other
    /// timeline, such as one that a trial restore left in the archive. Returns immediately.
    ///
    /// @param timelines the oldest timelines may be omitted; empty if they are unknown
    default void expectTimelines(Set<Timeline> timelines) {}

    /// Sets the cluster's system identifier before each [#look], so that nothing is copied from
    /// another cluster's server that has taken a member's address. Returns immediately.
    ///
    /// @param cluster null if it is unknown
    default void expectSystemId(@Nullable SystemId cluster) {}

    /// Sets the leader's published status before each [#look]. The status shows which commits a
    /// rewind or a clone discards, and whether they may have been acknowledged to clients. Returns
    /// immediately.
    default void expectStatus(ClusterStatus status) {}

    /// Sets how much the next [PostgresTask.Promote] depends on the WAL archive. Called before each
    /// promotion, and returns immediately.
    default void expectArchiveNeed(ArchiveNeed need) {}

    /// Stores the origin durably with the data, so that a copy or a rewind replaces both. Unless
    /// this is implemented, more elections wait for an operator after a restore of the DCS. Returns
    /// immediately.
    default void storeTimelineOrigin(TimelineOrigin origin) {}

    /// Resets [PostgresFacts#copied], because the data now contains all WAL that this member has
    /// confirmed. Returns immediately.
    default void caughtUp() {}

    /// Asks the [last upstream][PostgresFacts#lastUpstream] whether it still serves this cluster,
    /// as its primary or as a standby that receives WAL. Returns by the deadline.
    ///
    /// @return also true if a server responds at that address but its state cannot be determined
    default boolean isInService(Upstream source, Deadline by) throws InterruptedException {
        return false;
    }

    /// Reads where the WAL of a stopped primary ends, including the complete pages of an incomplete
    /// last record. Changes nothing, and returns by the deadline. Unless this is implemented, data
    /// from a disk snapshot may be mistaken for current data.
    ///
    /// @return null if that is unknown
    default @Nullable Lsn endOfWal(Deadline by) throws InterruptedException {
        return null;
    }

    /// Checks whether [PostgresTask.CopyLogicalSlots] could succeed, and changes nothing. Returns
    /// by the deadline.
    default OrderResult checkSlotCopy(Upstream leader, Set<String> slots, Deadline by)
            throws InterruptedException {
        return OrderResult.DONE;
    }

    /// Returns the changes that need a restart, once the server has this configuration. Returns
    /// immediately.
    ///
    /// @return empty until the server has it. Unless this is implemented, the member never confirms
    ///   a configuration
    default Optional<PendingRestart> pendingRestart(ClusterSettings cluster) {
        return Optional.empty();
    }

    /// Returns whether a restart would run other binaries, as after a minor upgrade. Checks only
    /// files.
    ///
    /// @return empty if that is unknown
    default Optional<Boolean> isServerOutdated() {
        return Optional.empty();
    }

    /// Gives the control the members' addresses, so that it can reject `pg_hba` rules that would
    /// block their replication. The agent calls it once, before it starts.
    ///
    /// @param connUrls returns the connection URLs that the members publish
    default void useMembers(Supplier<List<String>> connUrls) {}

    /// Creates the storage for the member's record of the cluster state, which is kept with its
    /// data.
    ///
    /// @hidden
    @SuppressWarnings({"exports", "InvalidBlockTag"}) // Error Prone does not know `@hidden`.
    default RecordStorage newRecordStorage() {
        return RecordStorage.NONE;
    }

    /// Runs a short operation.
    OrderResult apply(PostgresOrder order, Deadline by) throws InterruptedException;

    /// Runs a long task to completion. An interrupt cancels it: child processes are stopped, and
    /// the result is [TaskResult.Cancelled].
    TaskResult run(PostgresTask task, TaskProgress progress);

    /// Checks whether the local data can follow the source.
    Divergence divergenceFrom(Upstream source, Deadline by) throws InterruptedException;

    /// Ensures that no client can commit by stopping the server immediately, by force if necessary,
    /// even while a task is running.
    ///
    /// @return true if it is certain that no postmaster is running on this data directory
    boolean fence(Deadline by);

    /// Registers a callback for when the postmaster exits or the WAL stream breaks, so that the
    /// engine probes immediately. The call is only a hint.
    Subscription onChange(Runnable wakeUp);

    /// Registers a callback that records destructive actions in the journal, such as dropping a
    /// slot, killing a process or deleting data. It may be called on any thread.
    ///
    /// @hidden
    @SuppressWarnings({"exports", "InvalidBlockTag"}) // Error Prone does not know `@hidden`.
    default Subscription onAction(Consumer<ServerAction> journal) {
        return () -> {};
    }

    /// Releases connections and threads. The server keeps running.
    @Override
    void close();
}
