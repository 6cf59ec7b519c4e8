package io.tamada.pg.task;

import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.ServerSettings;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Restarts the server in its role, unless it could not start again.
public final class Restarts {

    private final Supplier<ServerSettings> settings;
    private final DataDirectory data;
    private final Postmaster postmaster;
    private final Programs programs;
    private final Configuration configuration;
    private final ServerRole role;
    private final ServerStop stop;
    private final Starts starts;

    public Restarts(
            Supplier<ServerSettings> settings,
            DataDirectory data,
            Postmaster postmaster,
            Programs programs,
            Configuration configuration,
            ServerRole role,
            ServerStop stop,
            Starts starts) {
        this.settings = settings;
        this.data = data;
        this.postmaster = postmaster;
        this.programs = programs;
        this.configuration = configuration;
        this.role = role;
        this.stop = stop;
        this.starts = starts;
    }

    public TaskResult restart(
            @Nullable Upstream upstream, Duration timeout, TaskProgress progress, long fence)
            throws InterruptedException {
        // A restart for another upstream is the policy's, and does not depend on a trial.
        boolean runs = postmaster.find() != null;
        String obstacle = runs ? programs.unstartable() : null;
        if (runs && obstacle == null) {
            obstacle =
                    upstream == null
                            ? configuration.restartRefusal()
                            : configuration.restartObstacle();
        }
        if (obstacle != null) {
            return refused(obstacle);
        }
        boolean standby = data.hasRecoverySignal();
        Upstream follow = upstream != null ? upstream : role.upstream();
        TaskProgress restarting =
                new TaskProgress() {
                    @Override
                    public void state(PostgresState state) {
                        progress.state(PostgresState.RESTARTING);
                    }

                    @Override
                    public void detail(String text) {
                        progress.detail(text);
                    }

                    @Override
                    public void beforeStop() throws InterruptedException {
                        progress.beforeStop();
                    }
                };
        restarting.state(PostgresState.RESTARTING);

        TaskResult stopped =
                stop.stop(
                        new ServerStop.How(
                                PostgresTask.Stop.Mode.FAST,
                                true,
                                null,
                                null,
                                false,
                                ServerStop.Successor.NONE,
                                ServerStop.Remainder.NEXT_RUN),
                        restarting);
        if (!stopped.succeeded()) {
            progress.state(PostgresState.RESTART_FAILED);
            return stopped;
        }
        ServerStart.Mode mode =
                !standby
                        ? new ServerStart.Mode.Primary()
                        : follow == null
                                ? new ServerStart.Mode.AsLeft()
                                : new ServerStart.Mode.Standby(follow, role.isLeading());
        if (upstream == null) {
            configuration.retryFallback();
        }
        TaskResult result = starts.again(mode, timeout, progress, fence);
        String fallback =
                upstream == null && result.succeeded() ? configuration.fallbackReason() : null;
        return fallback == null
                ? result
                : new TaskResult.Failed(
                        "the server runs with its previous configuration, because with the new one "
                                + fallback,
                        true);
    }

    public TaskResult restartAround(
            Upstream leader, Replication.WhileStopped work, TaskProgress progress, long fence)
            throws InterruptedException {
        String obstacle = programs.unstartable();
        obstacle = obstacle != null ? obstacle : configuration.restartObstacle();
        if (obstacle != null) {
            return refused(obstacle);
        }
        Upstream upstream = role.upstream();
        TaskResult stopped =
                stop.stop(
                        new ServerStop.How(PostgresTask.Stop.Mode.FAST, true, null, true),
                        progress);
        if (!stopped.succeeded()) {
            return stopped;
        }
        work.run();
        ServerStart.Mode mode =
                new ServerStart.Mode.Standby(
                        upstream != null ? upstream : leader, role.isLeading());
        return starts.start(mode, settings.get().startTimeout, progress, fence);
    }

    private static TaskResult refused(String obstacle) {
        return new TaskResult.Failed(
                "restart refused, the server keeps running: " + obstacle, true);
    }
}
