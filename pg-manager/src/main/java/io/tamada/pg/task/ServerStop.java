package io.tamada.pg.task;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.action.Effects;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.hooks.TaskScripts;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.server.Checkpoint;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ProgressMeter;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerLifecycle;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.ServerStatus;
import io.tamada.pg.server.TaskProblems;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.SqlProbe;
import io.tamada.pg.task.StopPlan.Sender;
import io.tamada.pg.task.StopPlan.Step;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Stops the server, as `pg_ctl stop` does. [StopPlan] decides what to do if the shutdown stalls.
final class ServerStop {

    private static final int CHECKPOINTS_MAX = 8;
    private static final Duration QUICK_CHECKPOINT = Duration.ofMillis(200);
    private static final Duration AUTOVACUUM_QUERY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SLOT_QUERY_TIMEOUT = Duration.ofMillis(500);
    private static final Duration CONTROL_FILE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration POLL = Duration.ofMillis(5);

    /// How long to wait for the remaining processes. The logging collector exits just after the
    /// postmaster.
    private static final Duration LAST_PROCESSES_TIMEOUT = Duration.ofMillis(200);

    /// The disconnection of logical consumers is reported for this long.
    private static final Duration NOTICE_DURATION = Duration.ofMinutes(5);

    private static final TaskResult NOT_STOPPED =
            new TaskResult.Failed("could not stop PostgreSQL, even with SIGKILL", true);

    private final PgInstance instance;
    private final PersistentSession sql;
    private final Logins logins;
    private final Archive archive;
    private final Configuration configuration;
    private final Actions actions;
    private final TaskScripts scripts;
    private final RoleCallbacks callbacks;
    private final ServerRole role;
    private final ServerLifecycle run;
    private final TaskProblems taskProblems;
    private final ChangeNotifier changes;
    private final TimeSource time;
    private final DataDirectory data;
    private final Postmaster postmaster;

    ServerStop(
            PgInstance instance,
            PersistentSession sql,
            Logins logins,
            Archive archive,
            Configuration configuration,
            Actions actions,
            TaskScripts scripts,
            RoleCallbacks callbacks,
            ServerRole role,
            ServerLifecycle run,
            TaskProblems taskProblems,
            ChangeNotifier changes) {
        this.instance = instance;
        this.sql = sql;
        this.logins = logins;
        this.archive = archive;
        this.configuration = configuration;
        this.actions = actions;
        this.scripts = scripts;
        this.callbacks = callbacks;
        this.role = role;
        this.run = run;
        this.taskProblems = taskProblems;
        this.changes = changes;
        time = instance.time();
        data = instance.data();
        postmaster = instance.postmaster();
    }

    /// Stops the server on an order of the policy, and hands its last WAL over to the archive.
    TaskResult stop(PostgresTask.Stop order, TaskProgress progress) throws InterruptedException {
        StopOptions options = StopOptions.of(order);
        TaskResult result = stopAndWait(options, progress);
        if (!result.succeeded()) {
            return result;
        }
        callbacks.steppedDown();
        if (options.lastWal() == StopOptions.LastWal.AGENT) {
            archive.handedOver();
        }
        return postmaster.fault().isEmpty() && options.toAnotherSite()
                ? archiveShutdownCheckpoint(progress)
                : result;
    }

    /// Stops the server so that its data can be worked on. Fails if the data directory turns out
    /// not to be that server's.
    TaskResult stopForMaintenance(StopOptions options, TaskProgress progress)
            throws InterruptedException {
        TaskResult result = stopAndWait(options, progress);
        Optional<Finding> fault = postmaster.fault();
        return result.succeeded() && fault.isPresent()
                ? new TaskResult.Failed(fault.get().text(), true)
                : result;
    }

    /// Succeeds only when all processes of the server have exited.
    private TaskResult stopAndWait(StopOptions options, TaskProgress progress)
            throws InterruptedException {
        Postmaster.Running running = postmaster.search();
        if (running == null) {
            return cleanUpWithoutPostmaster();
        }
        StopPlan plan =
                new StopPlan(
                        options.timeout(),
                        StopPlan.stallLimit(instance.settings().startTimeout),
                        options.toAnotherSite());
        if (options.checkpoint() && options.mode() == Mode.FAST) {
            checkpoint(running, options.checkpointTimeout(), plan.stallLimit(), progress);
        }
        announceStop(progress);
        // From here on, the exit of the postmaster does not count as a crash.
        run.expectStop(running.process());
        MemberRole formerRole = role.current();
        if (!shutDown(running.process(), options, plan)
                || !postmaster.awaitEnd(LAST_PROCESSES_TIMEOUT)) {
            return NOT_STOPPED;
        }
        reportStopped(formerRole, options, progress);
        return TaskResult.success();
    }

    /// The children of a dead postmaster may still be running.
    private TaskResult cleanUpWithoutPostmaster() throws InterruptedException {
        if (postmaster.isSingleUser()) {
            return new TaskResult.Failed(
                    "the data directory is in use by a server in single-user mode", true);
        }
        return postmaster.killOrphans() ? TaskResult.success() : NOT_STOPPED;
    }

    // Step 1: run checkpoints while clients are still served.

    /// Does nothing unless the server accepts connections.
    ///
    /// @param timeout for all checkpoints together; null to wait as long as they make progress
    private void checkpoint(
            Postmaster.Running running,
            @Nullable Duration timeout,
            Duration stallLimit,
            TaskProgress progress)
            throws InterruptedException {
        if (ServerStatus.of(running.file(), data.version(), sql).equals("ready")) {
            progress.detail("checkpoint");
            repeatCheckpoint(timeout, stallLimit);
            instance.control().expectShutdown(CONTROL_FILE_TIMEOUT);
        }
    }

    /// Clients wait for the shutdown checkpoint, which writes what was dirtied during the previous
    /// checkpoint. Under load, each repetition shortens the next.
    private void repeatCheckpoint(@Nullable Duration timeout, Duration stallLimit)
            throws InterruptedException {
        Deadline by = timeout == null ? null : Deadline.after(time, timeout);
        ProgressMeter meter =
                ProgressMeter.ofWork(time, () -> ServerProcesses.checkpointer(postmaster));
        long previous = Long.MAX_VALUE;
        for (int round = 0; round < CHECKPOINTS_MAX; round++) {
            terminateAutovacuum();
            long started = time.nanos();
            boolean done =
                    Checkpoint.beforeShutdown(
                            logins.local(),
                            data.version(),
                            by == null ? null : by.remaining(),
                            () -> meter.hasStalledFor(stallLimit));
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

    /// A vacuum dirties pages as fast as the checkpoints write them, and the shutdown terminates it
    /// anyway.
    private void terminateAutovacuum() {
        String workers =
                data.version().atLeast(100_000)
                        ? "backend_type = 'autovacuum worker'"
                        : "client_port IS NULL AND query LIKE 'autovacuum:%'";
        try {
            var _ =
                    actions.perform(
                            Action.END_AUTOVACUUM,
                            "they would prolong the shutdown checkpoint",
                            Effects.terminate(
                                    query -> sql.one(AUTOVACUUM_QUERY_TIMEOUT, query),
                                    "SELECT pid FROM pg_stat_activity WHERE " + workers));
        } catch (SQLException _) {
            // The shutdown checkpoint may then take longer.
        }
    }

    // Step 2: run the script before_stop and the listeners.

    private void announceStop(TaskProgress progress) throws InterruptedException {
        progress.state(PostgresState.STOPPING);
        progress.detail("stopping");
        scripts.beforeStop();
        progress.beforeStop();
    }

    // Step 3: signal the postmaster, and wait for its exit.

    /// A fast shutdown may become an immediate one. If that times out, the server is killed.
    ///
    /// @return true if the postmaster has exited
    private boolean shutDown(OsProcess server, StopOptions options, StopPlan plan)
            throws InterruptedException {
        if (options.mode() == Mode.IMMEDIATE) {
            postmaster.shutDown(server, Signal.QUIT);
        } else {
            // Create this before sending the signal, because its constructor queries the server.
            FastShutdown shutdown = new FastShutdown(server, plan, options.lastWal());
            postmaster.shutDown(server, Signal.INT);
            shutdown.supervise();
        }
        return server.awaitExit(plan.killAfter()) || kill(server, plan);
    }

    private boolean kill(OsProcess server, StopPlan plan) throws InterruptedException {
        return !actions.perform(
                        Action.KILL_SERVER,
                        "it has not stopped within " + plan.killAfter().toMillis() + " ms",
                        () -> postmaster.fence(Duration.ZERO) ? pidOf(server) : List.of())
                .isEmpty();
    }

    private static List<String> pidOf(OsProcess process) {
        return List.of(Long.toString(process.pid()));
    }

    // Step 4: report the stop, and run the callback on_stop.

    private void reportStopped(MemberRole formerRole, StopOptions options, TaskProgress progress) {
        progress.state(PostgresState.STOPPED);
        role.stopped();
        if (options.runsOnStop()) {
            callbacks.stopped(formerRole);
        }
        changes.notifyListeners();
    }

    // Step 5: if the whole cluster is demoted, archive the last WAL for the other site.

    private TaskResult archiveShutdownCheckpoint(TaskProgress progress)
            throws InterruptedException {
        progress.detail("archiving the shutdown checkpoint");
        Finding alarm = archive.deliverShutdownCheckpoint(configuration::markStandby).orElse(null);
        taskProblems.archivingEnded(alarm);
        return alarm == null ? TaskResult.success() : new TaskResult.Failed(alarm.text(), false);
    }

    /// Watches one fast shutdown in step 3, and carries out what its [StopPlan] decides.
    private final class FastShutdown {
        private final OsProcess server;
        private final StopPlan plan;
        private final StopOptions.LastWal lastWal;
        private final Map<Long, String> logicalSlots = logicalSlotsBySender();
        private final long startNanos = time.nanos();
        private final ProgressMeter meter = ProgressMeter.ofDisk(time, this::awaitedProcesses);
        private final Set<String> disconnectedSlots = new TreeSet<>();
        private long lastNanos = startNanos;
        private @Nullable Long checkpointNanos;
        private @Nullable Boolean archivedLater;
        private @Nullable List<OsProcess> lastAwaited;

        FastShutdown(OsProcess server, StopPlan plan, StopOptions.LastWal lastWal) {
            this.server = server;
            this.plan = plan;
            this.lastWal = lastWal;
        }

        /// Returns when the server has exited, or has been told to stop immediately.
        void supervise() throws InterruptedException {
            boolean escalated = false;
            while (!escalated && !Wait.until(nextCheck(), POLL, this::hasExited)) {
                for (Step step : plan.next(facts())) {
                    perform(step);
                    escalated |= step instanceof Step.Escalate;
                }
            }
            taskProblems.shutdownEnded(notice());
        }

        private Deadline nextCheck() {
            return Deadline.after(
                    time, plan.nextCheckIn(Duration.ofNanos(time.nanos() - startNanos)));
        }

        /// Notifies listeners as soon as the shutdown checkpoint is on disk. The server keeps
        /// running until its standbys have received it.
        private boolean hasExited() throws InterruptedException {
            if (checkpointNanos == null && server.isAlive()) {
                ControlData now = instance.control().ifKnown(CONTROL_FILE_TIMEOUT);
                if (now != null && now.shutdown() != null) {
                    checkpointNanos = time.nanos();
                    changes.notifyListeners();
                }
            }
            return !server.isAlive();
        }

        private StopPlan.Facts facts() throws InterruptedException {
            if (archivedLater == null && checkpointNanos != null) {
                archivedLater =
                        switch (lastWal) {
                            case THIS_RUN -> false;
                            case NEXT_RUN -> true;
                            case AGENT -> archive.canDeliver();
                        };
            }
            long before = lastNanos;
            lastNanos = time.nanos();
            return new StopPlan.Facts(
                    Duration.ofNanos(lastNanos - startNanos),
                    Duration.ofNanos(lastNanos - before),
                    meter.stalled(),
                    checkpointNanos == null ? null : Duration.ofNanos(lastNanos - checkpointNanos),
                    Boolean.TRUE.equals(archivedLater),
                    ServerProcesses.hasIdleReceiver(postmaster),
                    ServerProcesses.senders(postmaster).stream()
                            .map(p ->
                                    new Sender(
                                            p.pid(), logicalSlots.get(p.pid()), p.waitsToWrite()))
                            .toList());
        }

        /// Returns the processes that the shutdown is waiting for. A process is included only if it
        /// was in the previous sample too, which excludes the backends of refused clients. The
        /// postmaster waits for the archiver last.
        private List<OsProcess> awaitedProcesses() {
            List<OsProcess> now = ServerProcesses.awaitedByShutdown(postmaster);
            List<OsProcess> before = Objects.requireNonNullElse(lastAwaited, now);
            lastAwaited = now;
            Set<OsProcess> awaited = new HashSet<>(now);
            awaited.retainAll(new HashSet<>(before));
            awaited.removeIf(process -> logicalSlots.containsKey(process.pid()));
            if (checkpointNanos != null || data.hasRecoverySignal()) {
                awaited.addAll(
                        ServerProcesses.withDescendants(ServerProcesses.archiver(postmaster)));
            }
            // These lists include the commands that the two processes run.
            awaited.addAll(ServerProcesses.startup(postmaster));
            awaited.addAll(ServerProcesses.checkpointer(postmaster));
            return List.copyOf(awaited);
        }

        private void perform(Step step) {
            var _ =
                    switch (step) {
                        case Step.EndSenders(List<Sender> senders, String why) ->
                                terminateSenders(senders, why);
                        case Step.EndArchiver(String why) ->
                                actions.perform(
                                        Action.END_ARCHIVER,
                                        why,
                                        Effects.terminate(ServerProcesses.archiver(postmaster)));
                        case Step.Escalate(String why) ->
                                actions.perform(
                                        Action.ESCALATE_SHUTDOWN,
                                        why,
                                        () -> {
                                            postmaster.shutDown(server, Signal.QUIT);
                                            return pidOf(server);
                                        });
                    };
        }

        private List<String> terminateSenders(List<Sender> senders, String why) {
            senders.stream()
                    .map(Sender::slot)
                    .filter(Objects::nonNull)
                    .forEach(disconnectedSlots::add);
            List<OsProcess> chosen =
                    ServerProcesses.senders(postmaster).stream()
                            .filter(p -> senders.stream().anyMatch(s -> s.pid() == p.pid()))
                            .toList();
            return actions.perform(Action.END_BLOCKING_SENDERS, why, Effects.terminate(chosen));
        }

        private TaskProblems.@Nullable Notice notice() {
            return disconnectedSlots.isEmpty()
                    ? null
                    : new TaskProblems.Notice(
                            ServerAlarms.SHUTDOWN_BLOCKED.finding(
                                    "the consumers of logical slots "
                                            + disconnectedSlots
                                            + " blocked the last shutdown and were disconnected",
                                    "check that they confirm the changes they receive"),
                            Deadline.after(time, NOTICE_DURATION));
        }

        /// Returns the names of the active logical slots by the PIDs of their WAL senders.
        private Map<Long, String> logicalSlotsBySender() {
            try {
                return sql.call(
                        SLOT_QUERY_TIMEOUT,
                        connection -> {
                            Map<Long, String> slots = new HashMap<>();
                            try (Statement statement = connection.createStatement();
                                    ResultSet rows =
                                            statement.executeQuery(
                                                    "SELECT active_pid, slot_name FROM pg_replication_slots WHERE slot_type = 'logical' AND active")) {
                                while (rows.next()) {
                                    slots.put(rows.getLong(1), SqlProbe.text(rows, "slot_name"));
                                }
                            }
                            return slots;
                        });
            } catch (SQLException e) {
                return Map.of();
            }
        }
    }
}
