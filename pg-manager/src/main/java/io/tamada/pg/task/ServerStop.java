package io.tamada.pg.task;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.hooks.TaskScripts;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerEvents;
import io.tamada.pg.settings.ServerSettings;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Stops the server, with the checkpoints, scripts and callbacks around its [Shutdown].
public final class ServerStop {

    /// The logging collector exits just after the postmaster.
    private static final Duration LAST_PROCESSES = Duration.ofMillis(200);

    private static final TaskResult NOT_STOPPED =
            new TaskResult.Failed("could not stop PostgreSQL, even with SIGKILL", true);

    private final Supplier<ServerSettings> settings;
    private final Postmaster postmaster;
    private final ShutdownCheckpoints checkpoints;
    private final Shutdown shutdown;
    private final TaskScripts scripts;
    private final Archive archive;
    private final ServerEvents events;

    public ServerStop(
            Supplier<ServerSettings> settings,
            Postmaster postmaster,
            ShutdownCheckpoints checkpoints,
            Shutdown shutdown,
            TaskScripts scripts,
            Archive archive,
            ServerEvents events) {
        this.settings = settings;
        this.postmaster = postmaster;
        this.checkpoints = checkpoints;
        this.shutdown = shutdown;
        this.scripts = scripts;
        this.archive = archive;
        this.events = events;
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
    public TaskResult stop(How how, TaskProgress progress) throws InterruptedException {
        TaskResult result = halt(how, progress);
        String fault = postmaster.fault();
        return result.succeeded() && fault != null ? new TaskResult.Failed(fault, true) : result;
    }

    /// Succeeds only when all processes of the server have exited.
    public TaskResult halt(How how, TaskProgress progress) throws InterruptedException {
        Postmaster.Running running = postmaster.search();
        if (running == null && postmaster.isSingleUser()) {
            return new TaskResult.Failed(
                    "the data directory is in use by a server in single-user mode", true);
        }
        if (running == null) {
            return postmaster.killOrphans() ? TaskResult.success() : NOT_STOPPED;
        }
        StopPlan plan =
                new StopPlan(
                        how.timeout(),
                        StopPlan.stallLimit(settings.get().startTimeout),
                        how.successor() == Successor.SITE);
        if (how.checkpoint() && how.mode() == Mode.FAST) {
            checkpoints.run(running, how.checkpointWithin(), plan.stallLimit(), progress);
        }
        progress.state(PostgresState.STOPPING);
        progress.detail("stopping");
        scripts.beforeStop();
        progress.beforeStop();

        MemberRole role = events.stops(running.process());
        if (!shutdown.run(running.process(), how.mode(), plan, () -> isArchivedLater(how))
                || !postmaster.awaitEnd(LAST_PROCESSES)) {
            return NOT_STOPPED;
        }
        progress.state(PostgresState.STOPPED);
        events.stopped(role, how.notifyCallback());
        return TaskResult.success();
    }

    private boolean isArchivedLater(How how) throws InterruptedException {
        return switch (how.remainder()) {
            case THIS_RUN -> false;
            case NEXT_RUN -> true;
            case AGENT -> archive.canDeliver();
        };
    }
}
