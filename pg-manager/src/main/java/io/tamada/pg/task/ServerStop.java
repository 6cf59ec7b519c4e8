package io.tamada.pg.task;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Problem;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.Checkpoint;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ProgressMeter;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.server.ServerStatus;
import io.tamada.pg.server.TaskProblems;
import io.tamada.pg.settings.ShellWords;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Stops the server. Escalates from fast shutdown to immediate shutdown to SIGKILL on a timeout or
/// a stall.
public final class ServerStop {

    private static final System.Logger LOG = System.getLogger(ServerStop.class.getName());
    private static final Duration POLL = Duration.ofMillis(5);
    private static final int CHECKPOINTS_MAX = 8;
    private static final Duration QUICK_CHECKPOINT = Duration.ofMillis(200);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CONTROL_WAIT = Duration.ofSeconds(1);

    private static final Duration IMMEDIATE_WAIT = Duration.ofSeconds(10);

    /// The logging collector exits just after the postmaster.
    private static final Duration LAST_PROCESSES = Duration.ofMillis(200);

    private static final TaskResult NOT_STOPPED =
            new TaskResult.Failed("could not stop PostgreSQL, even with SIGKILL", true);

    /// How long the disconnection of consumers is reported.
    private static final Duration NOTICE = Duration.ofMinutes(5);

    private final TimeSource time;
    private final Archive archive;
    private final ServerRuntimeState memory;
    private final Changes changes;
    private final RoleCallbacks callbacks;

    public ServerStop(
            TimeSource time,
            ServerRuntimeState memory,
            Changes changes,
            RoleCallbacks callbacks,
            Archive archive) {
        this.archive = archive;
        this.time = time;
        this.memory = memory;
        this.changes = changes;
        this.callbacks = callbacks;
    }

    /// Who archives the WAL that the server has not archived soon after its shutdown checkpoint.
    public enum Remainder {
        /// The server may not run again, so the shutdown waits for the archiver.
        THIS_RUN,
        /// The server is started again in the same role.
        NEXT_RUN,
        /// The server becomes a standby.
        AGENT
    }

    /// Who outside this cluster continues the WAL of a primary that stops.
    public enum Successor {
        NONE,
        /// A standby cluster, whose link may be slow.
        SITE
    }

    /// The options of a stop.
    ///
    /// @param checkpoint whether to run a checkpoint first
    /// @param checkpointWithin the timeout of that checkpoint; null to wait as long as it makes
    ///   progress
    /// @param timeout when to escalate; null to escalate only on a stall
    /// @param notifyCallback whether to run `on_stop`; false during a restart
    public record How(
            Mode mode,
            boolean checkpoint,
            @Nullable Duration checkpointWithin,
            @Nullable Duration timeout,
            boolean notifyCallback,
            Successor successor,
            Remainder remainder) {

        public How(
                Mode mode, boolean checkpoint, @Nullable Duration timeout, boolean notifyCallback) {
            this(
                    mode,
                    checkpoint,
                    timeout,
                    timeout,
                    notifyCallback,
                    Successor.NONE,
                    Remainder.THIS_RUN);
        }

        public static How of(PostgresTask.Stop order) {
            boolean bounded = order.reason() == PostgresTask.Stop.Reason.BOUNDED_SWITCHOVER;
            boolean switchover = bounded || order.reason() == PostgresTask.Stop.Reason.SWITCHOVER;
            return new How(
                    order.mode(),
                    order.checkpoint(),
                    bounded ? null : order.timeout(),
                    order.timeout(),
                    true,
                    order.reason() == PostgresTask.Stop.Reason.DEMOTE_CLUSTER
                            ? Successor.SITE
                            : Successor.NONE,
                    switchover ? Remainder.AGENT : Remainder.THIS_RUN);
        }
    }

    /// Stops the server so that its data can be worked on. Fails if the data directory turns out
    /// not to be that server's.
    public TaskResult stop(PostgresInstance instance, How how, TaskProgress progress)
            throws InterruptedException {
        TaskResult result = halt(instance, how, progress);
        String fault = instance.postmaster.fault();
        return result.succeeded() && fault != null ? new TaskResult.Failed(fault, true) : result;
    }

    /// Succeeds only when all processes of the server have exited.
    public TaskResult halt(PostgresInstance instance, How how, TaskProgress progress)
            throws InterruptedException {
        Postmaster.Running running = instance.postmaster.search();
        if (running == null && instance.postmaster.isSingleUser()) {
            return new TaskResult.Failed(
                    "the data directory is in use by a server in single-user mode", true);
        }
        if (running == null) {
            return instance.postmaster.killOrphans() ? TaskResult.success() : NOT_STOPPED;
        }
        boolean ready =
                ServerStatus.of(running.file(), instance.data.version(), instance.sql)
                        .equals("ready");
        if (how.checkpoint() && how.mode() == Mode.FAST && ready) {
            progress.detail("checkpoint");
            checkpoint(instance, how.checkpointWithin());

            instance.control.expectShutdown(CONTROL_WAIT);
        }
        progress.state(PostgresState.STOPPING);
        progress.detail("stopping");
        beforeStop(instance);
        progress.beforeStop();
        memory.run.stops(running.process());
        MemberRole role = memory.role.current();
        if (!signalAndWait(instance, running.process(), how)
                || !instance.postmaster.awaitEnd(LAST_PROCESSES)) {
            return NOT_STOPPED;
        }
        memory.role.stopped();
        progress.state(PostgresState.STOPPED);
        if (how.notifyCallback()) {
            callbacks.stopped(role);
        }
        changes.notifyListeners();
        return TaskResult.success();
    }

    /// Clients wait for the shutdown checkpoint, which writes what was dirtied during the previous
    /// checkpoint. Under load, each repetition shortens the next.
    ///
    /// @param within for all checkpoints together; null for as long as they make progress
    private void checkpoint(PostgresInstance instance, @Nullable Duration within)
            throws InterruptedException {
        Deadline by = within == null ? null : Deadline.after(time, within);
        ProgressMeter meter =
                ProgressMeter.ofWork(time, () -> ServerProcesses.checkpointer(instance.postmaster));
        long previous = Long.MAX_VALUE;
        for (int round = 0; round < CHECKPOINTS_MAX; round++) {
            endAutovacuum(instance);
            long started = time.nanos();
            boolean done =
                    Checkpoint.beforeShutdown(
                            instance.logins.local(),
                            instance.data.version(),
                            by == null ? null : by.remaining(),
                            () -> meter.hasStalledFor(ShutdownWatch.stallLimit(instance)));
            long took = time.nanos() - started;
            if (!done
                    || took < QUICK_CHECKPOINT.toNanos()
                    || took > previous / 4 * 3
                    || (by != null && by.remaining().toNanos() < took)) {
                return;
            }
            previous = took;
        }
    }

    /// A vacuum dirties pages as fast as the checkpoints write them, and the shutdown ends it
    /// anyway.
    private static void endAutovacuum(PostgresInstance instance) {
        String workers =
                instance.data.version().atLeast(100_000)
                        ? "backend_type = 'autovacuum worker'"
                        : "client_port IS NULL AND query LIKE 'autovacuum:%'";
        try {
            var _ =
                    instance.sql.call(
                            QUERY_TIMEOUT,
                            server ->
                                    String.valueOf(
                                            Sql.one(
                                                    server,
                                                    "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE "
                                                            + workers)));
        } catch (SQLException _) {
            // The shutdown checkpoint may then take longer.
        }
    }

    private boolean signalAndWait(PostgresInstance instance, OsProcess process, How how)
            throws InterruptedException {
        if (how.mode() == Mode.FAST) {
            ShutdownWatch watch = new ShutdownWatch(instance, archive, time, how);
            instance.postmaster.shutDown(process, Signal.INT);
            boolean gone = awaitGone(instance, process, how.timeout(), watch);
            Problem notice = watch.notice();
            memory.taskProblems.shutdownEnded(
                    notice == null
                            ? null
                            : new TaskProblems.Notice(notice, Deadline.after(time, NOTICE)));
            if (gone) {
                return true;
            }
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The fast shutdown timed out or is making no progress: switching to"
                            + " an immediate shutdown");
        }
        instance.postmaster.shutDown(process, Signal.QUIT);
        Duration limit = Objects.requireNonNullElse(how.timeout(), IMMEDIATE_WAIT);
        if (process.awaitExit(limit)) {
            return true;
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "PostgreSQL did not stop within {0}: killing it",
                limit);
        return instance.postmaster.fence(Duration.ZERO);
    }

    /// Notifies listeners as soon as the shutdown checkpoint is on disk. The server keeps running
    /// until its standbys have received it.
    private boolean awaitGone(
            PostgresInstance instance,
            OsProcess process,
            @Nullable Duration timeout,
            ShutdownWatch watch)
            throws InterruptedException {
        Deadline by = Deadline.after(time, timeout == null ? CommandRunner.UNLIMITED : timeout);
        boolean notified = false;
        while (process.isAlive()) {
            if (by.hasPassed() || !watch.mayGoOn(notified)) {
                return false;
            }
            if (!notified) {
                ControlData control = instance.control.ifKnown(CONTROL_WAIT);
                if (control != null && control.shutdown() != null) {
                    notified = true;
                    changes.notifyListeners();
                }
            }
            Thread.sleep(POLL);
        }
        return true;
    }

    private static void beforeStop(PostgresInstance instance) throws InterruptedException {
        String script = instance.settings.beforeStop;
        if (script == null || script.isBlank()) {
            return;
        }
        // A hung script must not block a switchover indefinitely.
        CommandResult result =
                instance.runner.run(
                        Command.of(ShellWords.split(script)).ofUser("postgresql.before_stop"),
                        instance.settings.startTimeout);
        if (!result.succeeded()) {
            LOG.log(System.Logger.Level.WARNING, result.problem("before_stop"));
        }
    }
}
