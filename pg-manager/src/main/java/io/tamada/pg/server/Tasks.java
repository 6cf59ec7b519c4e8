package io.tamada.pg.server;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.bootstrap.Bootstrap;
import io.tamada.pg.bootstrap.Cloning;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.config.RecoverySettings;
import io.tamada.pg.rewind.CrashRecovery;
import io.tamada.pg.rewind.Rewind;
import io.tamada.pg.slot.LogicalSlotCopy;
import io.tamada.pg.slot.SlotProof;
import io.tamada.pg.slot.SlotWal;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The engine's long work, put together from what each part can do.
public final class Tasks {

    private final ServerRuntimeState memory;
    private final Configuration configuration;
    private final Callbacks callbacks;
    private final ServerStart start;
    private final ServerStop stop;
    private final Promotion promotion;
    private final Bootstrap bootstrap;
    private final Cloning cloning;
    private final Rewind rewind;
    private final LogicalSlotCopy logicalSlots;
    private final SlotProof slotProof;

    public Tasks(
            TimeSource time,
            ServerRuntimeState memory,
            Configuration configuration,
            Changes changes,
            Callbacks callbacks,
            SlotProof slotProof) {
        this.memory = memory;
        this.configuration = configuration;
        this.callbacks = callbacks;
        start = new ServerStart(time, memory, configuration, changes);
        stop = new ServerStop(time, memory, changes, callbacks);
        promotion = new Promotion(time, memory, configuration, changes);
        bootstrap = new Bootstrap(memory, start, stop, configuration, callbacks);
        cloning = new Cloning(memory);
        rewind = new Rewind(memory, stop);
        logicalSlots = new LogicalSlotCopy();
        this.slotProof = slotProof;
    }

    public TaskResult run(PostgresInstance site, PostgresTask task, TaskProgress progress)
            throws InterruptedException {
        long fence = memory.fences.get();
        memory.toTellWhenReady.set(null);
        return switch (task) {
            case PostgresTask.Initialize() -> bootstrap.initialize(site, progress, fence);
            case PostgresTask.FinishBootstrap() -> bootstrap.finish(site, progress);
            case PostgresTask.DiscardBootstrap() -> bootstrap.discard(site, progress);
            case PostgresTask.Clone(Upstream source, boolean baseBackupOnly) ->
                    cloning.clone(site, source, baseBackupOnly, progress);
            case PostgresTask.StartPrimary(Duration timeout) ->
                    start(site, new ServerStart.Mode.Primary(), timeout, progress, fence);
            case PostgresTask.StartStandby(Upstream upstream, boolean leading, Duration timeout) ->
                    start(
                            site,
                            new ServerStart.Mode.Standby(upstream, leading),
                            timeout,
                            progress,
                            fence);
            case PostgresTask.Stop order -> {
                TaskResult stopped = stop.stop(site, ServerStop.How.of(order), progress);
                if (stopped.succeeded() && memory.toldRole == MemberRole.STANDBY_LEADER) {
                    memory.toldRole = MemberRole.DEMOTED;
                }
                boolean demoted =
                        stopped.succeeded()
                                && order.reason() == PostgresTask.Stop.Reason.DEMOTE_CLUSTER;
                yield demoted ? archiveLastWal(site, progress) : stopped;
            }
            case PostgresTask.Restart(Upstream upstream, Duration timeout) ->
                    restart(site, upstream, timeout, progress, fence);
            case PostgresTask.Promote(var lease, Duration timeout) -> {
                String warning = slotProof.warning();
                TaskResult result = promotion.promote(site, lease, timeout, progress);
                yield result.succeeded() ? new TaskResult.Succeeded(warning) : result;
            }
            case PostgresTask.Rewind(Upstream source) -> {
                TaskResult result = rewind.run(site, source, progress);
                memory.rewindFailure =
                        result instanceof TaskResult.Failed(String problem, boolean retry) && retry
                                ? "the data has to be rewound, but "
                                        + problem
                                        + "; check that postgresql.authentication.rewind may log in to the leader, or reinitialize this member"
                                : null;
                yield result;
            }
            case PostgresTask.CrashRecovery() -> CrashRecovery.run(site, memory);
            case PostgresTask.CopyLogicalSlots(Upstream leader, var names) ->
                    copySlots(site, leader, names, progress, fence);
            case PostgresTask.Reinitialize(Upstream source, boolean baseBackupOnly) ->
                    reinitialize(site, source, baseBackupOnly, progress);
        };
    }

    private TaskResult archiveLastWal(PostgresInstance site, TaskProgress progress)
            throws InterruptedException {
        progress.detail("archiving the shutdown checkpoint");
        String problem;
        try {
            problem = new ArchiveCommands(site).archiveShutdownCheckpoint();
        } catch (IOException e) {
            problem = e.toString();
        }
        String alarm =
                problem == null
                        ? null
                        : MemberStatus.NOT_ARCHIVED
                                + " ("
                                + problem
                                + "); archive the last WAL segments by hand before a cluster that reads the archive is promoted";
        memory.notArchived = alarm;
        return alarm == null ? TaskResult.success() : new TaskResult.Failed(alarm, false);
    }

    private TaskResult start(
            PostgresInstance site,
            ServerStart.Mode mode,
            Duration timeout,
            TaskProgress progress,
            long fence)
            throws InterruptedException {
        progress.state(PostgresState.STARTING);
        TaskResult result = start.start(site, mode, timeout, fence);
        // A member that comes back in another role has changed its role rather than started.
        MemberRole told = memory.toldRole;
        boolean wasOther =
                told != null
                        && told != MemberRole.UNINITIALIZED
                        && !Callbacks.isSameRole(told, memory.role);
        return started(
                site,
                result,
                wasOther ? Callbacks.Event.ON_ROLE_CHANGE : Callbacks.Event.ON_START,
                PostgresState.START_FAILED,
                progress);
    }

    /// What follows a start, or is kept for when it is over.
    private TaskResult started(
            PostgresInstance site,
            TaskResult result,
            Callbacks.Event event,
            PostgresState whenFailed,
            TaskProgress progress)
            throws InterruptedException {
        switch (result) {
            case TaskResult.Succeeded _ -> {
                progress.state(PostgresState.RUNNING);
                settle(site);
                tell(site, event);
            }
            case TaskResult.StillStarting _ -> memory.toTellWhenReady.set(event);
            case TaskResult.Failed _ -> {
                progress.state(whenFailed);
                startFailed(site);
            }
            case TaskResult.Cancelled _ -> {}
        }
        return result;
    }

    /// A leader whose server does not start gives up its key.
    private void startFailed(PostgresInstance site) {
        MemberRole told = memory.toldRole;
        if (told != null
                && (told.isPrimary() || told == MemberRole.STANDBY_LEADER)
                && Callbacks.isSameRole(told, memory.role)) {
            configuration.changeRole(site, MemberRole.DEMOTED);
        }
    }

    private void settle(PostgresInstance site) throws InterruptedException {
        Bootstrap.saveBackups(site);
        if (memory.rewriteWhenReady) {
            configuration.catchUp(site);
        }
    }

    private void tell(PostgresInstance site, Callbacks.Event event) {
        memory.toldRole = memory.role;
        callbacks.call(site.settings, event, memory.role);
    }

    /// The server takes connections: whoever looked has seen it. Now comes what had to wait for
    /// that.
    public void seenReady(PostgresInstance site) {
        Callbacks.Event event = memory.toTellWhenReady.getAndSet(null);
        if (event != null) {
            tell(site, event);
        } else if (!memory.rewriteWhenReady || memory.bootstrapping) {
            return;
        }
        // Who looks doesn't wait for disks.
        Thread.ofVirtual()
                .name("settle-server")
                .start(() -> {
                    try {
                        settle(site);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
    }

    private TaskResult restart(
            PostgresInstance site,
            @Nullable Upstream upstream,
            Duration timeout,
            TaskProgress progress,
            long fence)
            throws InterruptedException {
        String obstacle =
                site.postmaster.find() == null ? null : configuration.restartObstacle(site);
        if (obstacle != null) {
            return new TaskResult.Failed("the server is left as it runs: " + obstacle, true);
        }
        boolean standby = site.data.hasRecoverySignal();
        Upstream follow = upstream != null ? upstream : memory.upstream;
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
                        site,
                        new ServerStop.How(PostgresTask.Stop.Mode.FAST, true, null, false),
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
                                : new ServerStart.Mode.Standby(follow, memory.leading);
        return started(
                site,
                start.start(site, mode, timeout, fence),
                Callbacks.Event.ON_RESTART,
                PostgresState.RESTART_FAILED,
                progress);
    }

    private TaskResult reinitialize(
            PostgresInstance site, Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        String refusal = cloning.refusal(site, source, baseBackupOnly);
        if (refusal != null) {
            return new TaskResult.Failed(refusal, true);
        }
        TaskResult stopped =
                stop.stop(
                        site,
                        new ServerStop.How(
                                PostgresTask.Stop.Mode.IMMEDIATE,
                                false,
                                memory.cluster.timings().retryTimeout(),
                                true),
                        progress);
        return stopped.succeeded()
                ? cloning.replace(site, source, baseBackupOnly, progress)
                : stopped;
    }

    private TaskResult copySlots(
            PostgresInstance site,
            Upstream leader,
            java.util.Set<String> names,
            TaskProgress progress,
            long fence)
            throws InterruptedException {
        LogicalSlotCopy.Fetched fetched = logicalSlots.fetch(site, leader, names);
        if (fetched.problem() != null) {
            return new TaskResult.Failed(fetched.problem(), true);
        }
        ServerAddress address = RecoverySettings.address(leader, site.settings);
        Lsn oldest = fetched.oldest();
        if (address == null || oldest == null) {
            return TaskResult.success();
        }
        try (SlotWal wal = new SlotWal(site, address, oldest)) {
            wal.download();
            return restartWithSlots(site, leader, fetched.states(), wal, progress, fence);
        } catch (IOException | SQLException e) {
            return new TaskResult.Failed(
                    "the WAL that the slots need can't be copied: " + e.getMessage(), true);
        }
    }

    private TaskResult restartWithSlots(
            PostgresInstance site,
            Upstream leader,
            Map<String, byte[]> states,
            SlotWal wal,
            TaskProgress progress,
            long fence)
            throws InterruptedException {
        Upstream upstream = memory.upstream;
        TaskResult stopped =
                stop.stop(
                        site,
                        new ServerStop.How(PostgresTask.Stop.Mode.FAST, false, null, true),
                        progress);
        if (!stopped.succeeded()) {
            return stopped;
        }
        slotProof.copied(states.keySet());
        String problem = logicalSlots.install(site, states, wal);
        ServerStart.Mode mode =
                new ServerStart.Mode.Standby(upstream != null ? upstream : leader, memory.leading);
        TaskResult started = start(site, mode, site.settings.startTimeout, progress, fence);
        return started.succeeded() && problem != null
                ? new TaskResult.Failed(problem, true)
                : started;
    }
}
