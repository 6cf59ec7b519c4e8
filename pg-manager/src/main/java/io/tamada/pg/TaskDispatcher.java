package io.tamada.pg;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.bootstrap.Bootstrap;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.rewind.Rejoin;
import io.tamada.pg.server.FenceCounter;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.task.ServerControl;
import io.tamada.pg.task.StartMode;
import java.time.Duration;
import java.util.Optional;

/// Dispatches the engine's long-running tasks to the components that implement them.
final class TaskDispatcher {

    private final Postmaster postmaster;
    private final OrphanedProcesses orphans;
    private final FenceCounter fences;
    private final ServerControl server;
    private final Rejoin rejoin;
    private final Bootstrap bootstrap;
    private final Replication replication;

    TaskDispatcher(
            Postmaster postmaster,
            OrphanedProcesses orphans,
            FenceCounter fences,
            ServerControl server,
            Rejoin rejoin,
            Bootstrap bootstrap,
            Replication replication) {
        this.postmaster = postmaster;
        this.orphans = orphans;
        this.fences = fences;
        this.server = server;
        this.rejoin = rejoin;
        this.bootstrap = bootstrap;
        this.replication = replication;
    }

    TaskResult run(PostgresTask task, TaskProgress progress) throws InterruptedException {
        long fence = fences.count();

        if (!(task instanceof PostgresTask.Stop || task instanceof PostgresTask.Reinitialize)) {
            var _ = postmaster.search();
            Optional<Finding> fault = postmaster.fault();
            if (fault.isPresent()) {
                return new TaskResult.Failed(fault.get().text(), true);
            }
        }
        boolean replacesData =
                task instanceof PostgresTask.Initialize
                        || task instanceof PostgresTask.DiscardBootstrap
                        || task instanceof PostgresTask.Clone;
        Optional<Finding> obstacle = replacesData ? orphans.killAll() : Optional.empty();
        if (obstacle.isPresent()) {
            return new TaskResult.Failed(obstacle.get().text(), true);
        }
        return switch (task) {
            case PostgresTask.Initialize() -> bootstrap.initialize(progress, fence);
            case PostgresTask.FinishBootstrap() -> bootstrap.finish(progress);
            case PostgresTask.DiscardBootstrap() -> bootstrap.discard(progress);
            case PostgresTask.Clone(Upstream source, boolean baseBackupOnly) ->
                    bootstrap.createReplica(source, baseBackupOnly, progress);
            case PostgresTask.Reinitialize(Upstream source, boolean baseBackupOnly) ->
                    bootstrap.reinitialize(source, baseBackupOnly, progress);
            case PostgresTask.StartPrimary(Duration timeout) ->
                    server.start(new StartMode.Primary(), timeout, progress, fence);
            case PostgresTask.StartStandby(
                            Upstream upstream,
                            boolean leading,
                            Duration timeout) -> {
                rejoin.endStalledRewind();
                yield server.start(
                        new StartMode.Standby(upstream, leading), timeout, progress, fence);
            }
            case PostgresTask.Stop order -> server.stop(order, progress);
            case PostgresTask.Restart(Upstream upstream, Duration timeout) ->
                    server.restart(upstream, timeout, progress, fence);
            case PostgresTask.Promote order -> {
                String warning = replication.promotionWarning().map(Finding::text).orElse(null);
                TaskResult result = server.promote(order, progress, fence);
                yield result.succeeded() ? new TaskResult.Succeeded(warning) : result;
            }
            case PostgresTask.Rewind(Upstream source) -> rejoin.rewind(source, progress);
            case PostgresTask.CrashRecovery() -> rejoin.recoverAfterCrash();
            case PostgresTask.CopyLogicalSlots(Upstream leader, var names) ->
                    replication.copySlots(
                            leader,
                            names,
                            work -> server.restartAround(leader, work, progress, fence));
        };
    }
}
