package io.tamada.ha.port;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.Deadline;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The local PostgreSQL, as the engine needs it.
///
/// [#look], [#apply] and [#divergenceFrom] are called from the engine's thread and come back by
/// their deadline; [#run] is called from a background thread, one task at a time, and ends early
/// when that thread is interrupted; [#fence] may be called from any thread at any time. None throws
/// for what the world does.
public interface PostgresControl extends AutoCloseable {

    /// One look at what the server is doing. Costs one short query when it runs.
    LocalPostgres look(Deadline by) throws InterruptedException;

    /// What is wrong with the disks under the data, as far as it is known right now: comes back at
    /// once, and never touches them. Null when nothing is known to be wrong.
    default @Nullable StorageFault storageFault() {
        return null;
    }

    /// What a standby needs next and its source hasn't got any more, as far as it is known right
    /// now: comes back at once. Null when nothing is known to be missing.
    default @Nullable MissingWal missingWal() {
        return null;
    }

    /// What the last [#look] found out about the data directory. Returns at once.
    default DataFacts dataFacts() {
        return DataFacts.NONE;
    }

    /// What the last [#look] found out about connections, progress and replication. Returns at
    /// once.
    default ServerHealth health() {
        return ServerHealth.UNKNOWN;
    }

    /// What is wrong around the server though it may well run, such as a setting that it doesn't
    /// take: each a sentence for operators. Comes back at once.
    default List<String> problems() {
        return List.of();
    }

    /// Whether there is data that no agent has managed so far, neither this one nor a Patroni: its
    /// server is not ours yet. Looks at files alone.
    default boolean wasNeverManaged() {
        return false;
    }

    /// Does short work.
    OrderResult apply(PostgresOrder order, Deadline by) throws InterruptedException;

    /// Does long work, and returns when it is over. An interrupt cancels it: child processes are
    /// stopped, and the result is [TaskResult.Cancelled].
    TaskResult run(PostgresTask task, TaskProgress progress);

    /// Asks the source whether the local data can follow it.
    Divergence divergenceFrom(Upstream source, Deadline by) throws InterruptedException;

    /// Makes sure that no client can commit any more: stops the server at once, by force if it must
    /// be, whatever task runs.
    ///
    /// @return true when it is certain that no postmaster of this data directory lives
    boolean fence(Deadline by);

    /// Tells when the postmaster exits or the WAL stream breaks, so that the engine looks at once.
    /// A hint, as ever.
    Subscription onChange(Runnable wakeUp);

    /// Lets go of connections and threads. The server goes on.
    @Override
    void close();
}
