package io.tamada.pg.task;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.action.Actions;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.hooks.TaskScripts;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.ConfigFileState;
import io.tamada.pg.server.FenceCounter;
import io.tamada.pg.server.HostFaults;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerLifecycle;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.TaskProblems;
import io.tamada.pg.source.SourceCheck;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.timeline.TargetTimeline;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Starts, stops, restarts and promotes the server, as `pg_ctl` does. The steps are in
/// [ServerStart], [ServerStop], [ServerRestart] and [Promotion].
///
/// The parameter `fence` is the count of [FenceCounter] at the beginning of the task. No postmaster
/// is launched if the member has been fenced since then.
public final class ServerControl {

    private final ServerStart start;
    private final ServerStop stop;
    private final ServerRestart restart;
    private final Promotion promotion;
    private final PromotionCheckpoint checkpoint;
    private final ReplayRelease replayRelease;

    public ServerControl(
            Background background,
            PgInstance instance,
            CommandRunner runner,
            PersistentSession sql,
            Logins logins,
            SourceCheck sources,
            DataStore store,
            DataCreation creation,
            Archive archive,
            Configuration configuration,
            TargetTimeline target,
            DataWriters writers,
            ClosedStandby closed,
            Checkpointer checkpointer,
            Actions actions,
            RoleCallbacks callbacks,
            ServerRole role,
            ServerLifecycle run,
            ConfigFileState fileState,
            FenceCounter fences,
            HostFaults hostFaults,
            TaskProblems taskProblems,
            ChangeNotifier changes) {
        TaskScripts scripts = new TaskScripts(instance::settings, runner);
        start =
                new ServerStart(
                        background,
                        instance,
                        sql,
                        logins,
                        store,
                        creation,
                        archive,
                        configuration,
                        writers,
                        closed,
                        checkpointer,
                        callbacks,
                        role,
                        run,
                        fileState,
                        fences,
                        hostFaults,
                        changes,
                        new PreparedRecovery(instance, store, logins, sources, role));
        stop =
                new ServerStop(
                        instance,
                        sql,
                        logins,
                        archive,
                        configuration,
                        actions,
                        scripts,
                        callbacks,
                        role,
                        run,
                        taskProblems,
                        changes);
        restart = new ServerRestart(instance, configuration, role, stop, start);
        promotion =
                new Promotion(
                        background,
                        instance,
                        sql,
                        archive,
                        configuration,
                        target,
                        closed,
                        scripts,
                        role,
                        changes,
                        replayBlockers(instance, sql, actions),
                        restart);
        checkpoint =
                new PromotionCheckpoint(background, instance.postmaster(), logins, sql, changes);
        replayRelease = new ReplayRelease(background, sql, replayBlockers(instance, sql, actions));
    }

    /// Creates a separate instance for each caller, because the callers run on different threads.
    private static ReplayBlockers replayBlockers(
            PgInstance instance, PersistentSession sql, Actions actions) {
        return new ReplayBlockers(instance, sql, actions);
    }

    public TaskResult start(StartMode mode, Duration timeout, TaskProgress progress, long fence)
            throws InterruptedException {
        return start.start(mode, timeout, progress, fence);
    }

    /// Starts the server during a bootstrap, which reports the state and runs the callback itself.
    public TaskResult startNewCluster(StartMode mode, Duration timeout, long fence)
            throws InterruptedException {
        return start.startAndWait(mode, timeout, fence);
    }

    /// Must be called whenever a probe finds that the server accepts connections. Does not wait.
    public void finishLateStart() {
        start.finishLateStart();
    }

    public TaskResult stop(PostgresTask.Stop order, TaskProgress progress)
            throws InterruptedException {
        return stop.stop(order, progress);
    }

    /// Stops the server in fast mode, without a checkpoint first, so that its data can be rewound.
    public TaskResult stopFast(TaskProgress progress) throws InterruptedException {
        return stop.stopForMaintenance(StopOptions.fast(false), progress);
    }

    /// Stops the server in immediate mode, so that its data can be replaced.
    ///
    /// @param timeout when to kill the server
    /// @param runsOnStop whether to run the callback `on_stop`
    public TaskResult stopImmediately(Duration timeout, boolean runsOnStop, TaskProgress progress)
            throws InterruptedException {
        return stop.stopForMaintenance(StopOptions.immediate(timeout, runsOnStop), progress);
    }

    /// @param upstream the new upstream; null for an operator's restart
    public TaskResult restart(
            @Nullable Upstream upstream, Duration timeout, TaskProgress progress, long fence)
            throws InterruptedException {
        return restart.restart(upstream, timeout, progress, fence);
    }

    /// Stops a standby, does the given work, and starts the standby again.
    public TaskResult restartAround(
            Upstream leader, Replication.WhileStopped work, TaskProgress progress, long fence)
            throws InterruptedException {
        return restart.restartAround(leader, work, progress, fence);
    }

    public TaskResult promote(PostgresTask.Promote task, TaskProgress progress, long fence)
            throws InterruptedException {
        return promotion.promote(task, progress, fence);
    }

    /// Begins the checkpoint after a promotion, and returns immediately.
    public void startCheckpoint() {
        checkpoint.start();
    }

    /// Lets a standby's replay go on after a pause or a conflict with queries.
    public OrderResult resumeReplay() {
        return replayRelease.resume();
    }

    public List<Finding> problems() {
        return checkpoint.problems();
    }

    public void close() {
        checkpoint.close();
    }
}
