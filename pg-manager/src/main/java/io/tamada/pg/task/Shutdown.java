package io.tamada.pg.task;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.action.Effects;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ProgressMeter;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.server.TaskProblems;
import io.tamada.pg.sql.KeptSession;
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
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Signals a postmaster, and carries out a [StopPlan] until it has exited.
public final class Shutdown {

    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration ASK = Duration.ofMillis(500);
    private static final Duration CONTROL_WAIT = Duration.ofSeconds(1);

    /// How long the disconnection of consumers is reported.
    private static final Duration NOTICE = Duration.ofMinutes(5);

    /// Says whether WAL that the server leaves is archived after it.
    interface LaterArchiving {
        boolean isPossible() throws InterruptedException;
    }

    private final TimeSource time;
    private final DataDirectory data;
    private final ControlFile control;
    private final Postmaster postmaster;
    private final KeptSession sql;
    private final Actions actions;
    private final Changes changes;
    private final TaskProblems problems;

    public Shutdown(
            TimeSource time,
            DataDirectory data,
            ControlFile control,
            Postmaster postmaster,
            KeptSession sql,
            Actions actions,
            Changes changes,
            TaskProblems problems) {
        this.time = time;
        this.data = data;
        this.control = control;
        this.postmaster = postmaster;
        this.sql = sql;
        this.actions = actions;
        this.changes = changes;
        this.problems = problems;
    }

    /// @return true if the postmaster has exited
    boolean run(OsProcess server, Mode mode, StopPlan plan, LaterArchiving later)
            throws InterruptedException {
        if (mode == Mode.IMMEDIATE) {
            postmaster.shutDown(server, Signal.QUIT);
        } else {
            new Fast(server, plan, later).run();
        }
        if (server.awaitExit(plan.killAfter())) {
            return true;
        }
        return !actions.perform(
                        Action.KILL_SERVER,
                        "it has not stopped within " + plan.killAfter().toMillis() + " ms",
                        () -> postmaster.fence(Duration.ZERO) ? named(server) : List.of())
                .isEmpty();
    }

    private static List<String> named(OsProcess process) {
        return List.of(Long.toString(process.pid()));
    }

    /// Returns the logical slots by the PIDs of their senders.
    private Map<Long, String> logicalSlots() {
        try {
            return sql.call(
                    ASK,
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

    /// One fast shutdown.
    private final class Fast {
        private final OsProcess server;
        private final StopPlan plan;
        private final LaterArchiving later;

        /// Read before the signal, while the server still accepts queries.
        private final Map<Long, String> logicalSlots = logicalSlots();

        private final long startNanos = time.nanos();
        private final ProgressMeter meter = ProgressMeter.ofDisk(time, this::awaited);
        private final Set<String> disconnected = new TreeSet<>();
        private long lastNanos = startNanos;
        private @Nullable Long checkpointNanos;
        private @Nullable Boolean archivedLater;
        private @Nullable List<OsProcess> lastAwaited;

        Fast(OsProcess server, StopPlan plan, LaterArchiving later) {
            this.server = server;
            this.plan = plan;
            this.later = later;
        }

        /// Returns when the server has exited, or has been told to stop immediately.
        void run() throws InterruptedException {
            postmaster.shutDown(server, Signal.INT);
            boolean escalated = false;
            while (!escalated && !Wait.until(nextLook(), POLL, this::hasExited)) {
                for (Step step : plan.next(facts())) {
                    perform(step);
                    escalated |= step instanceof Step.Escalate;
                }
            }
            problems.shutdownEnded(notice());
        }

        private Deadline nextLook() {
            return Deadline.after(time, plan.nextLook(Duration.ofNanos(time.nanos() - startNanos)));
        }

        /// Notifies listeners as soon as the shutdown checkpoint is on disk. The server keeps
        /// running until its standbys have received it.
        private boolean hasExited() throws InterruptedException {
            if (checkpointNanos == null && server.isAlive()) {
                ControlData now = control.ifKnown(CONTROL_WAIT);
                if (now != null && now.shutdown() != null) {
                    checkpointNanos = time.nanos();
                    changes.notifyListeners();
                }
            }
            return !server.isAlive();
        }

        private StopPlan.Facts facts() throws InterruptedException {
            if (archivedLater == null && checkpointNanos != null) {
                archivedLater = later.isPossible();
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

        /// Returns the processes that the shutdown waits for now. Those of refused clients are gone
        /// by the next sample, and the archiver is the last to be waited for.
        private List<OsProcess> awaited() {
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
            // With the commands that they run.
            awaited.addAll(ServerProcesses.startup(postmaster));
            awaited.addAll(ServerProcesses.checkpointer(postmaster));
            return List.copyOf(awaited);
        }

        private void perform(Step step) {
            var _ =
                    switch (step) {
                        case Step.EndSenders(List<Sender> senders, String why) -> end(senders, why);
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
                                            return named(server);
                                        });
                    };
        }

        private List<String> end(List<Sender> senders, String why) {
            senders.stream().map(Sender::slot).filter(Objects::nonNull).forEach(disconnected::add);
            List<OsProcess> chosen =
                    ServerProcesses.senders(postmaster).stream()
                            .filter(p -> senders.stream().anyMatch(s -> s.pid() == p.pid()))
                            .toList();
            return actions.perform(Action.END_BLOCKING_SENDERS, why, Effects.terminate(chosen));
        }

        private TaskProblems.@Nullable Notice notice() {
            return disconnected.isEmpty()
                    ? null
                    : new TaskProblems.Notice(
                            ServerAlarms.SHUTDOWN_BLOCKED.finding(
                                    "the consumers of logical slots "
                                            + disconnected
                                            + " blocked the last shutdown and were disconnected",
                                    "check that they confirm the changes they receive"),
                            Deadline.after(time, NOTICE));
        }
    }
}
