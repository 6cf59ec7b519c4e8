package io.tamada.pg.server;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.config.ShellWords;
import io.tamada.pg.health.ProgressMeter;
import io.tamada.pg.health.ServerProcesses;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.process.CommandRunner;
import io.tamada.pg.process.OsProcess;
import io.tamada.pg.process.Signal;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Stops the server: asked first, harder when its time is over or it makes no progress.
public final class ServerStop {

    private static final System.Logger LOG = System.getLogger(ServerStop.class.getName());
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration CONTROL_WAIT = Duration.ofSeconds(5);

    private static final Duration IMMEDIATE_WAIT = Duration.ofSeconds(10);

    /// How long it is reported that consumers were disconnected.
    private static final Duration NOTICE = Duration.ofMinutes(5);

    private final TimeSource time;
    private final ServerRuntimeState memory;
    private final Changes changes;
    private final Callbacks callbacks;

    ServerStop(TimeSource time, ServerRuntimeState memory, Changes changes, Callbacks callbacks) {
        this.time = time;
        this.memory = memory;
        this.changes = changes;
        this.callbacks = callbacks;
    }

    /// How to stop.
    ///
    /// @param checkpoint one beforehand
    /// @param checkpointWithin how long that one may take; null for as long as it makes progress
    /// @param timeout when to become harder; null for when it makes no progress
    /// @param tellCallback whether `on_stop` is called; not as part of a restart
    public record How(
            Mode mode,
            boolean checkpoint,
            @Nullable Duration checkpointWithin,
            @Nullable Duration timeout,
            boolean tellCallback) {

        public How(
                Mode mode, boolean checkpoint, @Nullable Duration timeout, boolean tellCallback) {
            this(mode, checkpoint, timeout, timeout, tellCallback);
        }

        static How of(PostgresTask.Stop order) {
            boolean patient = order.reason() == PostgresTask.Stop.Reason.BOUNDED_SWITCHOVER;
            return new How(
                    order.mode(),
                    order.checkpoint(),
                    patient ? null : order.timeout(),
                    order.timeout(),
                    true);
        }
    }

    public TaskResult stop(PostgresInstance site, How how, TaskProgress progress)
            throws InterruptedException {
        Postmaster.Running running = site.postmaster.find();
        if (running == null) {
            return site.postmaster.isSingleUser()
                    ? new TaskResult.Failed(
                            "the data is in use by a server in single-user mode", true)
                    : TaskResult.success();
        }
        boolean ready = site.status(running.file()).equals("ready");
        if (how.checkpoint() && how.mode() == Mode.FAST && ready) {
            progress.detail("checkpoint");
            ProgressMeter meter =
                    ProgressMeter.ofWork(time, () -> ServerProcesses.checkpointer(site));
            Checkpoint.run(
                    site.local(),
                    how.checkpointWithin(),
                    () -> meter.hasStalledFor(ShutdownWatch.stallLimit(site)));
        }
        progress.state(PostgresState.STOPPING);
        progress.detail("stopping");
        beforeStop(site);
        progress.beforeStop();
        memory.stops(running.process());
        MemberRole role = memory.role;
        boolean stopped = signalAndWait(site, running.process(), how);
        if (!stopped) {
            return new TaskResult.Failed(
                    "PostgreSQL could not be stopped, not even by force", true);
        }
        if (role.isPrimary()) {
            memory.role = MemberRole.DEMOTED;
        }
        progress.state(PostgresState.STOPPED);
        if (how.tellCallback()) {
            callbacks.call(site.settings, Callbacks.Event.ON_STOP, role);
        }
        changes.tell();
        return TaskResult.success();
    }

    private boolean signalAndWait(PostgresInstance site, OsProcess process, How how)
            throws InterruptedException {
        if (how.mode() == Mode.FAST) {
            ShutdownWatch watch = new ShutdownWatch(site, time);
            process.signal(Signal.INT);
            boolean gone = awaitGone(site, process, how.timeout(), watch);
            String notice = watch.notice();
            memory.shutdownNotice =
                    notice == null
                            ? null
                            : new ServerRuntimeState.Notice(notice, Deadline.after(time, NOTICE));
            if (gone) {
                return true;
            }
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The fast shutdown has timed out or makes no progress: switching to an immediate shutdown");
        }
        process.signal(Signal.QUIT);
        Duration limit = Objects.requireNonNullElse(how.timeout(), IMMEDIATE_WAIT);
        if (process.awaitExit(limit)) {
            return true;
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "PostgreSQL did not stop within {0}: killing it",
                limit);
        return site.postmaster.kill();
    }

    /// Tells those who wait for it as soon as the shutdown checkpoint is on disk: the server goes
    /// on living until its standbys have it.
    private boolean awaitGone(
            PostgresInstance site,
            OsProcess process,
            @Nullable Duration timeout,
            ShutdownWatch watch)
            throws InterruptedException {
        Deadline by = Deadline.after(time, timeout == null ? CommandRunner.UNLIMITED : timeout);
        boolean told = false;
        while (process.isAlive()) {
            if (by.hasPassed() || !watch.mayGoOn(told)) {
                return false;
            }
            if (!told && site.control.hasChanged()) {
                ControlData control = site.control.read(CONTROL_WAIT);
                if (control != null && control.shutdown() != null) {
                    told = true;
                    changes.tell();
                }
            }
            Thread.sleep(POLL);
        }
        return true;
    }

    private static void beforeStop(PostgresInstance site) throws InterruptedException {
        String script = site.settings.beforeStop;
        if (script == null || script.isBlank()) {
            return;
        }
        // A primary that is to hand over must not wait for ever for a script.
        CommandResult result =
                site.runner.run(Command.of(ShellWords.split(script)), site.settings.startTimeout);
        if (!result.succeeded()) {
            LOG.log(System.Logger.Level.WARNING, result.problem("before_stop"));
        }
    }
}
