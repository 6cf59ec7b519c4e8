package io.tamada.citus;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Problem;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.RelayedPostgres;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Wraps the PostgreSQL server of a Citus group. Runs the engine's tasks unchanged, and announces
/// those that affect other groups.
final class CitusPostgres extends RelayedPostgres {

    /// Hooks around the engine's tasks.
    interface Hooks {

        /// Called before a planned stop, while the primary still serves clients.
        void beforeStop() throws InterruptedException;

        void beforePromotion();

        /// Called when the server accepts writes.
        void afterPromotion();

        /// Sets up Citus in a new database.
        TaskResult afterBootstrap();

        /// Returns the problems of Citus, which become alarms of the member.
        default List<Problem> problems() {
            return List.of();
        }
    }

    private final Hooks hooks;
    private volatile @Nullable LocalPostgres seen;

    CitusPostgres(PostgresControl postgres, Hooks hooks) {
        super(postgres);
        this.hooks = hooks;
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        boolean leads = seen instanceof LocalPostgres.Primary;
        if (task instanceof PostgresTask.Promote) {
            hooks.beforePromotion();
        }
        TaskResult result =
                super.run(task, leads && isPlannedStop(task) ? announced(progress) : progress);
        if (result.succeeded() && task instanceof PostgresTask.FinishBootstrap) {
            result = hooks.afterBootstrap();
        }
        if (result.succeeded() && makesPrimary(task, leads)) {
            hooks.afterPromotion();
        }
        return result;
    }

    /// Pauses queries only right before the stop signal: the preceding checkpoint may take long,
    /// and a restart may be refused.
    private TaskProgress announced(TaskProgress progress) {
        return new TaskProgress() {
            @Override
            public void state(PostgresState state) {
                progress.state(state);
            }

            @Override
            public void detail(String text) {
                progress.detail(text);
            }

            @Override
            public void beforeStop() throws InterruptedException {
                try {
                    progress.beforeStop();
                    hooks.beforeStop();
                } catch (InterruptedException e) {
                    // Cancelled: the server remains the primary.
                    hooks.afterPromotion();
                    throw e;
                }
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
    public LocalPostgres look(Deadline by) throws InterruptedException {
        LocalPostgres now = super.look(by);
        seen = now;
        return now;
    }

    @Override
    public List<Problem> currentProblems() {
        return Stream.concat(super.currentProblems().stream(), hooks.problems().stream()).toList();
    }
}
