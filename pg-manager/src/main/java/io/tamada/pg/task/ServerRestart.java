package io.tamada.pg.task;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerRole;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Restarts the server in its current role. If a check shows that it would not start again, it is
/// left running.
final class ServerRestart {

    private final PgInstance instance;
    private final Configuration configuration;
    private final ServerRole role;
    private final ServerStop stop;
    private final ServerStart start;

    ServerRestart(
            PgInstance instance,
            Configuration configuration,
            ServerRole role,
            ServerStop stop,
            ServerStart start) {
        this.instance = instance;
        this.configuration = configuration;
        this.role = role;
        this.stop = stop;
        this.start = start;
    }

    /// @param upstream the new upstream that the policy has chosen; null for an operator's restart,
    ///   which keeps the upstream and is preceded by a trial of the configuration
    TaskResult restart(
            @Nullable Upstream upstream, Duration timeout, TaskProgress progress, long fence)
            throws InterruptedException {
        boolean byOperator = upstream == null;
        Optional<Finding> obstacle =
                instance.postmaster().find() == null
                        ? Optional.empty()
                        : checkCanStartAgain(byOperator);
        if (obstacle.isPresent()) {
            return new TaskResult.Failed(obstacle.get().text(), true);
        }
        boolean standby = instance.data().hasRecoverySignal();
        Upstream follow = upstream != null ? upstream : role.upstream();
        progress.state(PostgresState.RESTARTING);
        TaskResult stopped =
                stop.stopForMaintenance(StopOptions.forRestart(), new Restarting(progress));
        if (!stopped.succeeded()) {
            progress.state(PostgresState.RESTART_FAILED);
            return stopped;
        }
        StartMode mode = standby ? standbyMode(follow) : new StartMode.Primary();
        if (byOperator) {
            configuration.clearFallback();
        }
        TaskResult started = start.startAgain(mode, timeout, progress, fence);
        String fallback = byOperator && started.succeeded() ? configuration.fallbackReason() : null;
        return fallback == null
                ? started
                : new TaskResult.Failed(
                        "the server runs with its previous configuration, because with the new one "
                                + fallback,
                        true);
    }

    /// Stops a standby, does the given work, and starts the standby again.
    TaskResult restartAround(
            Upstream leader, Replication.WhileStopped work, TaskProgress progress, long fence)
            throws InterruptedException {
        Optional<Finding> obstacle = checkCanStartAgain(false);
        if (obstacle.isPresent()) {
            return new TaskResult.Failed(obstacle.get().text(), true);
        }
        Upstream upstream = role.upstream();
        TaskResult stopped = stop.stopForMaintenance(StopOptions.fast(true), progress);
        if (!stopped.succeeded()) {
            return stopped;
        }
        work.run();
        StartMode mode = standbyMode(upstream != null ? upstream : leader);
        return start.start(mode, instance.settings().startTimeout, progress, fence);
    }

    private Optional<Finding> checkCanStartAgain(boolean byOperator) throws InterruptedException {
        Optional<Finding> problem = instance.programs().checkCanRun();
        if (problem.isEmpty()) {
            problem = byOperator ? configuration.restartRefusal() : configuration.restartObstacle();
        }
        return problem.map(cause ->
                ServerAlarms.RESTART_WOULD_FAIL.finding(
                        "restart refused, the server keeps running: " + cause.message(),
                        cause.remedy()));
    }

    private StartMode standbyMode(@Nullable Upstream upstream) {
        return upstream == null
                ? new StartMode.ExistingRecoverySettings()
                : new StartMode.Standby(upstream, role.isLeading());
    }

    /// Reports every state of the stop as `restarting`.
    private record Restarting(TaskProgress progress) implements TaskProgress {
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
    }
}
