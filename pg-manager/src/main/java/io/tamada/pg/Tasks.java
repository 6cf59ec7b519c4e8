package io.tamada.pg;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.bootstrap.BaseBackup;
import io.tamada.pg.bootstrap.Bootstrap;
import io.tamada.pg.bootstrap.Cloning;
import io.tamada.pg.bootstrap.NewData;
import io.tamada.pg.bootstrap.PostBootstrap;
import io.tamada.pg.bootstrap.ReplicaMethods;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.data.DataState;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.rewind.CrashRecovery;
import io.tamada.pg.rewind.DivergedWal;
import io.tamada.pg.rewind.PgRewind;
import io.tamada.pg.rewind.Rewind;
import io.tamada.pg.rewind.RewindSource;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.task.Promotion;
import io.tamada.pg.task.ServerStart;
import io.tamada.pg.task.ServerStop;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Dispatches the engine's long-running tasks to the components that implement them.
final class Tasks {

    private final ServerRuntimeState memory;
    private final Configuration configuration;
    private final RoleCallbacks callbacks;
    private final ServerStart start;
    private final ServerStop stop;
    private final Promotion promotion;
    private final Bootstrap bootstrap;
    private final Cloning cloning;
    private final Rewind rewind;
    private final CrashRecovery crashRecovery;
    private final TimeSource time;
    private final Replication replication;
    private final Archive archive;
    private final Job settling;

    Tasks(
            PostgresInstance instance,
            Supplier<ServerSettings> settings,
            RewindSource rewindSource,
            Background background,
            ServerRuntimeState memory,
            Configuration configuration,
            Changes changes,
            RoleCallbacks callbacks,
            Replication replication,
            Archive archive,
            DivergedWal diverged,
            ServerStop stop,
            Promotion promotion,
            ServerStart start) {
        time = background.time();
        settling = background.job("settle-server");
        this.archive = archive;
        this.memory = memory;
        this.configuration = configuration;
        this.callbacks = callbacks;
        this.start = start;
        this.stop = stop;
        this.promotion = promotion;
        DataStore store = instance.store;
        bootstrap =
                new Bootstrap(
                        settings,
                        store,
                        new NewData(
                                store,
                                instance.programs,
                                instance.binaries,
                                instance.runner,
                                instance.files),
                        new PostBootstrap(instance.logins, instance.programs, instance.runner),
                        start,
                        stop,
                        configuration,
                        callbacks,
                        memory.role);
        BaseBackup baseBackup =
                new BaseBackup(
                        settings,
                        instance.data,
                        instance.programs,
                        instance.binaries,
                        instance.logins,
                        instance.runner);
        cloning =
                new Cloning(
                        store,
                        instance.programs,
                        instance.postmaster,
                        instance.files,
                        new ReplicaMethods(
                                settings, store, instance.logins, baseBackup, memory.creation),
                        diverged,
                        callbacks,
                        memory.role,
                        memory.run);
        crashRecovery =
                new CrashRecovery(
                        store,
                        instance.programs,
                        instance.binaries,
                        instance.control,
                        instance.postmaster,
                        instance.files,
                        instance.writers,
                        memory.run);
        rewind =
                new Rewind(
                        store,
                        instance.control,
                        rewindSource,
                        stop,
                        archive,
                        diverged,
                        crashRecovery,
                        new PgRewind(
                                settings,
                                store,
                                instance.programs,
                                instance.binaries,
                                instance.files,
                                instance.writers,
                                archive,
                                rewindSource),
                        memory.role,
                        memory.run);

        this.replication = replication;
    }

    TaskResult run(PostgresInstance instance, PostgresTask task, TaskProgress progress)
            throws InterruptedException {
        long fence = memory.fences.count();

        if (!(task instanceof PostgresTask.Stop || task instanceof PostgresTask.Reinitialize)) {
            var _ = instance.postmaster.search();
            String fault = instance.postmaster.fault();
            if (fault != null) {
                return new TaskResult.Failed(fault, true);
            }
        }
        boolean replaces =
                task instanceof PostgresTask.Initialize
                        || task instanceof PostgresTask.DiscardBootstrap
                        || task instanceof PostgresTask.Clone;
        String obstacle = replaces ? endOrphans(instance) : null;
        if (obstacle != null) {
            return new TaskResult.Failed(obstacle, true);
        }
        return switch (task) {
            case PostgresTask.Initialize() -> bootstrap.initialize(instance, progress, fence);
            case PostgresTask.FinishBootstrap() -> bootstrap.finish(progress);
            case PostgresTask.DiscardBootstrap() -> bootstrap.discard(progress);
            case PostgresTask.Clone(Upstream source, boolean baseBackupOnly) ->
                    cloning.clone(source, baseBackupOnly, progress);
            case PostgresTask.StartPrimary(Duration timeout) ->
                    start(instance, new ServerStart.Mode.Primary(), timeout, progress, fence);
            case PostgresTask.StartStandby(Upstream upstream, boolean leading, Duration timeout) ->
                    start(
                            instance,
                            new ServerStart.Mode.Standby(upstream, leading),
                            timeout,
                            progress,
                            fence);
            case PostgresTask.Stop order -> {
                ServerStop.How how = ServerStop.How.of(order);
                TaskResult stopped = stop.halt(how, progress);
                if (stopped.succeeded()) {
                    callbacks.steppedDown();
                }
                if (stopped.succeeded() && how.remainder() == ServerStop.Remainder.AGENT) {
                    archive.handedOver();
                }
                boolean demoted =
                        stopped.succeeded()
                                && instance.postmaster.fault() == null
                                && order.reason() == PostgresTask.Stop.Reason.DEMOTE_CLUSTER;
                yield demoted ? archiveLastWal(progress) : stopped;
            }
            case PostgresTask.Restart(Upstream upstream, Duration timeout) ->
                    restart(instance, upstream, timeout, progress, fence);
            case PostgresTask.Promote order -> {
                String warning = replication.promotionWarning();
                TaskResult result =
                        promotion.promote(
                                order,
                                progress,
                                () ->
                                        restart(
                                                instance,
                                                Upstream.none(),
                                                instance.settings.startTimeout,
                                                progress,
                                                fence));
                yield result.succeeded() ? new TaskResult.Succeeded(warning) : result;
            }
            case PostgresTask.Rewind(Upstream source) -> {
                TaskResult result =
                        archive.excluding(
                                () -> rewind.run(source, memory.ordered.cluster(), progress));
                memory.taskProblems.rewindEnded(rewindAlarm(instance, result));
                yield result;
            }
            case PostgresTask.CrashRecovery() -> crashRecovery.run();
            case PostgresTask.CopyLogicalSlots(Upstream leader, var names) ->
                    replication.copySlots(
                            leader,
                            names,
                            work -> restartAround(instance, leader, work, progress, fence));
            case PostgresTask.Reinitialize(Upstream source, boolean baseBackupOnly) ->
                    archive.excluding(
                            () -> reinitialize(instance, source, baseBackupOnly, progress));
        };
    }

    /// Makes way for a task that replaces the data. The others wait for an orphaned program
    /// instead.
    ///
    /// @return why the task must not begin; null if it may
    private static @Nullable String endOrphans(PostgresInstance instance)
            throws InterruptedException {
        instance.orphans.end();
        return instance.orphans.on();
    }

    private static @Nullable Problem rewindAlarm(PostgresInstance instance, TaskResult result) {
        if (!(result instanceof TaskResult.Failed(String problem, boolean retry))) {
            return null;
        }
        if (retry) {
            return ServerAlarms.REWIND_FAILED.problem(
                    "the data must be rewound, but " + problem,
                    "check that postgresql.authentication.rewind can log in to the leader, and this host's free space and limits; the agent retries");
        }
        // The alarm for half-rewound data does not know the cause.
        return instance.store.state() instanceof DataState.HalfRewound
                ? ServerAlarms.REWIND_FAILED.problem(
                        problem, "remove the cause before the data is replaced")
                : null;
    }

    private TaskResult archiveLastWal(TaskProgress progress) throws InterruptedException {
        progress.detail("archiving the shutdown checkpoint");
        String problem;
        try {
            problem = archive.deliverShutdownCheckpoint();
        } catch (IOException e) {
            problem = e.toString();
        }
        Problem alarm =
                problem == null
                        ? null
                        : AlarmCode.NOT_ARCHIVED.problem(
                                "the shutdown checkpoint was not archived (" + problem + ")",
                                "archive the last WAL segments manually before promoting a cluster that restores from the archive");
        memory.taskProblems.archivingEnded(alarm);
        return alarm == null ? TaskResult.success() : new TaskResult.Failed(alarm.text(), false);
    }

    private TaskResult start(
            PostgresInstance instance,
            ServerStart.Mode mode,
            Duration timeout,
            TaskProgress progress,
            long fence)
            throws InterruptedException {
        progress.state(PostgresState.STARTING);
        TaskResult result = start.start(mode, timeout, fence);
        return started(instance, result, false, progress);
    }

    /// Runs the steps that follow a start, or defers them until the start completes.
    private TaskResult started(
            PostgresInstance instance, TaskResult result, boolean restart, TaskProgress progress)
            throws InterruptedException {
        switch (result) {
            case TaskResult.Succeeded _ -> {
                progress.state(PostgresState.RUNNING);
                configuration.started();
                settle(instance);
                callbacks.starting(restart);
                boolean _ = callbacks.ready(memory.role.current());
            }
            case TaskResult.StillStarting _ -> callbacks.starting(restart);
            case TaskResult.Failed _ ->
                    progress.state(
                            restart ? PostgresState.RESTART_FAILED : PostgresState.START_FAILED);
            case TaskResult.Cancelled _ -> {}
        }
        return result;
    }

    private void settle(PostgresInstance instance) throws InterruptedException {
        configuration.saveBackups();
        if (memory.files.areOutdated()) {
            configuration.catchUp();
        }
    }

    /// Called when a probe finds the server accepting connections. Runs the deferred steps.
    void seenReady(PostgresInstance instance) {
        boolean started = callbacks.ready(memory.role.current());
        if (!started && (!memory.files.areOutdated() || memory.creation.isBootstrapping())) {
            return;
        }
        // The probing thread must not wait for disk I/O.
        if (started || !settling.isRunning()) {
            settling.request(() -> {
                if (started) {
                    configuration.started();
                    instance.store.serverStarted();
                }
                settle(instance);
            });
        }
    }

    private TaskResult restart(
            PostgresInstance instance,
            @Nullable Upstream upstream,
            Duration timeout,
            TaskProgress progress,
            long fence)
            throws InterruptedException {
        // A restart for another upstream is the policy's, and does not depend on a trial.
        boolean runs = instance.postmaster.find() != null;
        String obstacle = runs ? instance.programs.unstartable() : null;
        if (runs && obstacle == null) {
            obstacle =
                    upstream == null
                            ? configuration.restartRefusal()
                            : configuration.restartObstacle();
        }
        if (obstacle != null) {
            return refused(obstacle);
        }
        boolean standby = instance.data.hasRecoverySignal();
        Upstream follow = upstream != null ? upstream : memory.role.upstream();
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
                                : new ServerStart.Mode.Standby(follow, memory.role.isLeading());
        if (upstream == null) {
            configuration.retryFallback();
        }
        TaskResult result = started(instance, start.start(mode, timeout, fence), true, progress);
        String fallback =
                upstream == null && result.succeeded() ? configuration.fallbackReason() : null;
        return fallback == null
                ? result
                : new TaskResult.Failed(
                        "the server runs with its previous configuration, because with the new one "
                                + fallback,
                        true);
    }

    private static TaskResult refused(String obstacle) {
        return new TaskResult.Failed(
                "restart refused, the server keeps running: " + obstacle, true);
    }

    private TaskResult reinitialize(
            PostgresInstance instance,
            Upstream source,
            boolean baseBackupOnly,
            TaskProgress progress)
            throws InterruptedException {
        String refusal = cloning.refusal(source, baseBackupOnly);
        if (refusal == null) {
            refusal = instance.postmaster.acceptDirectory();
        }
        if (refusal == null) {
            // Not earlier: a refused request must not interrupt a rewind.
            refusal = endOrphans(instance);
        }
        if (refusal != null) {
            return new TaskResult.Failed(refusal, true);
        }
        TaskResult stopped =
                stop.stop(
                        new ServerStop.How(
                                PostgresTask.Stop.Mode.IMMEDIATE,
                                false,
                                memory.ordered.cluster().timings().retryTimeout(),
                                true),
                        progress);
        if (!stopped.succeeded()) {
            return stopped;
        }
        String unarchived = archive.rescue(isOfCluster(instance), null);
        return unarchived == null
                ? cloning.reinitialize(source, baseBackupOnly, progress)
                : new TaskResult.Failed(unarchived, true);
    }

    private boolean isOfCluster(PostgresInstance instance) throws InterruptedException {
        ControlData control = instance.control.ifKnown(Binaries.QUICK);
        return control != null && control.systemId().equals(memory.creation.cluster());
    }

    private TaskResult restartAround(
            PostgresInstance instance,
            Upstream leader,
            Replication.WhileStopped work,
            TaskProgress progress,
            long fence)
            throws InterruptedException {
        String obstacle = instance.programs.unstartable();
        obstacle = obstacle != null ? obstacle : configuration.restartObstacle();
        if (obstacle != null) {
            return refused(obstacle);
        }
        Upstream upstream = memory.role.upstream();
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
                        upstream != null ? upstream : leader, memory.role.isLeading());
        return start(instance, mode, instance.settings.startTimeout, progress, fence);
    }
}
