package io.tamada.node.upgrade;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import io.tamada.ha.port.internal.ServerAction;
import io.tamada.ha.port.internal.ServerListener;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.PostgresManager;
import io.tamada.pg.upgrade.LocalUpgrade;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Holds the manager of the local server. A manager caches much about its data directory, so a
/// replaced directory gets a new manager. There is no manager while a major upgrade replaces the
/// data: it would write to a directory that is being moved, and mistake the servers of `pg_upgrade`
/// for its own.
public final class LocalServer {
    private final Supplier<PostgresManager> managers;

    /// Keeps a manager from being closed during its probe.
    private final ReentrantLock probing = new ReentrantLock();

    /// Held by a step that replaces the data.
    private final ReentrantLock replacing = new ReentrantLock();

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<ServerAction>> journals = new CopyOnWriteArrayList<>();
    private volatile @Nullable PostgresManager manager;
    private volatile Supplier<List<String>> members = List::of;

    /// Starts without a manager.
    ///
    /// @param managers creates a manager with the executables for the current data directory
    public LocalServer(Supplier<PostgresManager> managers) {
        this.managers = managers;
    }

    /// Returns the manager; null while the data is being replaced.
    public @Nullable PostgresManager manager() {
        return manager;
    }

    /// Creates a manager for the current data directory, and closes the previous one.
    public PostgresManager attach() {
        PostgresManager next = managers.get();
        Subscription _ = next.onChange(() -> listeners.forEach(Runnable::run));
        Subscription _ =
                next.onAction(action -> journals.forEach(journal -> journal.accept(action)));
        next.useMembers(() -> members.get());
        replace(next);
        return next;
    }

    /// Closes the manager. The server is left as it is.
    public void detach() {
        replace(null);
    }

    private void replace(@Nullable PostgresManager next) {
        probing.lock();
        try {
            PostgresManager before = manager;
            manager = next;
            if (before != null) {
                before.close();
            }
        } finally {
            probing.unlock();
        }
    }

    /// A step that replaces the data.
    interface Replacement {
        TaskResult run() throws IOException, SQLException, InterruptedException;
    }

    /// Runs a step without a manager. No probe can attach a new manager until the step has ended.
    TaskResult withoutManager(Replacement step)
            throws IOException, SQLException, InterruptedException {
        replacing.lockInterruptibly();
        try {
            detach();
            return step.run();
        } finally {
            replacing.unlock();
        }
    }

    /// Returns a listener that attaches a manager before a probe if the data directory is complete,
    /// and keeps the manager open during the probe. This also covers an interrupted step that an
    /// operator has completed.
    public ServerListener listener(LocalUpgrade localUpgrade) {
        return new ServerListener() {
            @Override
            public void probeBegins() {
                attachIfComplete(localUpgrade);
                probing.lock();
            }

            @Override
            public void probeEnds() {
                if (probing.isHeldByCurrentThread()) {
                    probing.unlock();
                }
            }
        };
    }

    private void attachIfComplete(LocalUpgrade localUpgrade) {
        if (manager == null && replacing.tryLock()) {
            try {
                if (isComplete(localUpgrade)) {
                    var _ = attach();
                }
            } finally {
                replacing.unlock();
            }
        }
    }

    /// Whether the data directory is complete and may be probed. It is true if the stage cannot be
    /// read, because a running server must still be fenced.
    private static boolean isComplete(LocalUpgrade localUpgrade) {
        try {
            return localUpgrade.stage().isConsistent();
        } catch (IOException | IllegalArgumentException e) {
            return true;
        }
    }

    /// Cleanly stops a server that an interrupted `pg_upgrade` has left on the old data.
    TaskResult stopLeftover() {
        try (PostgresManager once = managers.get()) {
            return once.run(
                    new PostgresTask.Stop(
                            PostgresTask.Stop.Mode.FAST,
                            false,
                            null,
                            PostgresTask.Stop.Reason.SHUTDOWN),
                    TaskProgress.SILENT);
        }
    }

    /// Makes a running server reload its configuration files.
    public void readFilesAgain() {
        PostgresManager now = manager;
        if (now != null) {
            now.readFilesAgain();
        }
    }

    /// Returns a control that stays the same when the manager changes.
    public PostgresControl control() {
        PostgresControl none = new Detached();
        return new ForwardingPostgresControl(() -> Objects.requireNonNullElse(manager, none)) {
            @Override
            public Subscription onChange(Runnable wakeUp) {
                listeners.add(wakeUp);
                return () -> listeners.remove(wakeUp);
            }

            @Override
            public void useMembers(Supplier<List<String>> connUrls) {
                members = connUrls;
            }

            @Override
            public Subscription onAction(Consumer<ServerAction> journal) {
                journals.add(journal);
                return () -> journals.remove(journal);
            }
        };
    }

    /// The control that is used while there is no manager. It reports a stopped server, because no
    /// server that clients can reach runs on the data.
    private static final class Detached implements PostgresControl {
        private static final String WHY = "a major upgrade is replacing the data";

        @Override
        public LocalPostgres look(Deadline by) {
            return new LocalPostgres.Stopped(null, false, true, false, null);
        }

        @Override
        public OrderResult apply(PostgresOrder order, Deadline by) {
            return new OrderResult.Failed(WHY);
        }

        @Override
        public TaskResult run(PostgresTask task, TaskProgress progress) {
            return new TaskResult.Failed(WHY, true);
        }

        @Override
        public Divergence divergenceFrom(Upstream source, Deadline by) {
            return new Divergence.Undecided(WHY);
        }

        @Override
        public boolean fence(Deadline by) {
            return true;
        }

        @Override
        public Subscription onChange(Runnable wakeUp) {
            return () -> {};
        }

        @Override
        public void close() {}
    }
}
