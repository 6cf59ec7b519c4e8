package io.tamada.citus;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ServerListener;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the Citus hooks around those tasks of the engine that affect other groups.
final class CitusListener implements ServerListener {

    /// Hooks around the engine's tasks.
    interface Hooks {

        /// Called before a planned stop, while the primary still serves clients.
        void beforeStop() throws InterruptedException;

        void beforePromotion();

        /// Called when the server accepts writes.
        void afterPromotion();

        /// Sets up Citus in the databases of a new group.
        TaskResult afterBootstrap();

        /// Called after each probe that finds a primary. Returns immediately.
        default void primarySeen() {}

        /// Returns the problems of Citus, which become alarms of the member.
        default List<Finding> problems() {
            return List.of();
        }
    }

    private final Hooks hooks;
    private volatile @Nullable LocalPostgres seen;

    CitusListener(Hooks hooks) {
        this.hooks = hooks;
    }

    @Override
    public TaskListener taskBegins(PostgresTask task) {
        boolean leads = seen instanceof LocalPostgres.Primary;
        boolean pauses = leads && isPlannedStop(task);
        if (task instanceof PostgresTask.Promote) {
            hooks.beforePromotion();
        }
        return new TaskListener() {
            // Queries are paused only now, because the preceding checkpoint may take long, and a
            // restart may be refused.
            @Override
            public void beforeStop(TaskProgress progress) throws InterruptedException {
                if (pauses) {
                    hooks.beforeStop();
                }
            }

            @Override
            public void stopCancelled() {
                if (pauses) {
                    hooks.afterPromotion();
                }
            }

            @Override
            public TaskResult ended(TaskResult ofServer) {
                TaskResult result =
                        ofServer.succeeded() && task instanceof PostgresTask.FinishBootstrap
                                ? hooks.afterBootstrap()
                                : ofServer;
                if (result.succeeded() && makesPrimary(task, leads)) {
                    hooks.afterPromotion();
                }
                return result;
            }
        };
    }

    private static boolean isPlannedStop(PostgresTask task) {
        return switch (task) {
            case PostgresTask.Restart _ -> true;
            case PostgresTask.Stop stop ->
                    stop.mode() == PostgresTask.Stop.Mode.FAST
                            && switch (stop.reason()) {
                                case SWITCHOVER, BOUNDED_SWITCHOVER, SHUTDOWN -> true;
                                case DEMOTION,
                                        STORE_SILENT,
                                        DEMOTE_CLUSTER,
                                        START_TOO_SLOW,
                                        NO_DATA,
                                        REINITIALIZE,
                                        UPGRADE ->
                                        false;
                            };
            default -> false;
        };
    }

    private static boolean makesPrimary(PostgresTask task, boolean led) {
        return switch (task) {
            case PostgresTask.Promote _,
                    PostgresTask.StartPrimary _,
                    PostgresTask.FinishBootstrap _ ->
                    true;
            case PostgresTask.Restart _ -> led;
            default -> false;
        };
    }

    @Override
    public void observed(LocalPostgres now) {
        seen = now;
        if (now instanceof LocalPostgres.Primary) {
            hooks.primarySeen();
        }
    }

    @Override
    public List<Finding> problems() {
        return hooks.problems();
    }
}
