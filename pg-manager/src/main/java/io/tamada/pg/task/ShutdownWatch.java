package io.tamada.pg.task;

import io.tamada.ha.model.Problem;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.pg.server.ProgressMeter;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.sql.SqlProbe;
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

/// Monitors a fast shutdown, which may take any time while it makes progress. If it stalls, the WAL
/// senders that block it are terminated. Their consumers lose nothing, because the slots remain.
final class ShutdownWatch {

    private static final System.Logger LOG = System.getLogger(ShutdownWatch.class.getName());

    /// PostgreSQL writes the shutdown checkpoint only when every logical consumer has confirmed
    /// everything, and every other sender has sent it.
    private static final Duration BEFORE_CHECKPOINT = Duration.ofSeconds(2);

    /// Afterwards it waits until every standby has confirmed the checkpoint.
    private static final Duration AFTER_CHECKPOINT = Duration.ofSeconds(5);

    /// It also waits until all WAL is archived, while clients may be waiting for this server.
    private static final Duration ARCHIVING = Duration.ofSeconds(3);

    /// In recent minor releases, a WAL receiver that waits for its upstream to catch up ignores a
    /// fast shutdown for a minute. It has nothing to flush.
    private static final Duration IDLE_RECEIVER = Duration.ofSeconds(2);

    /// A sender whose socket is full needs a second signal: after the first it waits to send its
    /// error message.
    private static final Duration SIGNAL_INTERVAL = Duration.ofMillis(500);

    private static final Duration STALL_MAX = Duration.ofSeconds(30);
    private static final Duration ASK = Duration.ofMillis(500);

    private final PostgresInstance instance;
    private final Map<Long, String> logicalSlots;
    private final ProgressMeter meter;
    private final TimeSource time;
    private final Archive archive;
    private final ServerStop.Remainder remainder;

    /// How much longer the sender of a standby may stall. Another site that is cut off cannot fetch
    /// the rest later, if it connects only to a primary.
    private final Duration senderGrace;

    private final Set<String> disconnected = new TreeSet<>();
    private @Nullable List<OsProcess> lastAwaited;
    private @Nullable Deadline receiverUntil;
    private final Set<OsProcess> terminated = new HashSet<>();
    private Deadline nextTermination;
    private @Nullable Deadline archiverUntil;
    private boolean archiverHandled;

    /// Must be created before the server is signalled, while it still accepts queries.
    ShutdownWatch(PostgresInstance instance, Archive archive, TimeSource time, ServerStop.How how) {
        this.archive = archive;
        this.time = time;
        remainder = how.remainder();
        senderGrace =
                how.successor() == ServerStop.Successor.SITE ? stallLimit(instance) : Duration.ZERO;
        this.instance = instance;
        receiverUntil = Deadline.after(time, IDLE_RECEIVER);
        nextTermination = Deadline.after(time, Duration.ZERO);
        logicalSlots = logicalSlots(instance);

        meter = ProgressMeter.ofDisk(time, this::awaited);
    }

    /// Returns the processes that the shutdown waits for now. Those of refused clients are gone by
    /// the next sample, and the archiver is the last to be waited for.
    private List<OsProcess> awaited() {
        List<OsProcess> now = ServerProcesses.awaitedByShutdown(instance.postmaster);
        List<OsProcess> before = Objects.requireNonNullElse(lastAwaited, now);
        lastAwaited = now;
        Set<OsProcess> awaited = new HashSet<>(now);
        awaited.retainAll(new HashSet<>(before));
        awaited.removeIf(process -> logicalSlots.containsKey(process.pid()));
        if (archiverUntil != null || instance.data.hasRecoverySignal()) {
            awaited.addAll(
                    ServerProcesses.withDescendants(ServerProcesses.archiver(instance.postmaster)));
        }
        // With the commands that they run.
        awaited.addAll(ServerProcesses.startup(instance.postmaster));
        awaited.addAll(ServerProcesses.checkpointer(instance.postmaster));
        return List.copyOf(awaited);
    }

    /// How long a shutdown, or the checkpoint before it, may make no progress at all.
    static Duration stallLimit(PostgresInstance instance) {
        Duration configured = instance.settings.startTimeout;
        return configured.compareTo(STALL_MAX) < 0 ? configured : STALL_MAX;
    }

    private static Map<Long, String> logicalSlots(PostgresInstance instance) {
        try {
            return instance.sql.call(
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

    /// Takes the next step if one is due.
    ///
    /// @return false if an immediate shutdown is the only option left
    boolean mayGoOn(boolean checkpointWritten) throws InterruptedException {
        if (checkpointWritten && !archiverHandled) {
            limitArchiver();
        }
        if (receiverUntil != null && receiverUntil.hasPassed()) {
            receiverUntil = null;
            if (ServerProcesses.hasIdleReceiver(instance.postmaster)) {
                return false;
            }
        }
        if (nextTermination.hasPassed() && meter.hasStalledFor(BEFORE_CHECKPOINT)) {
            nextTermination = Deadline.after(time, SIGNAL_INTERVAL);
            List<OsProcess> senders = ServerProcesses.senders(instance.postmaster);
            senders.stream().filter(this::isLogical).forEach(this::terminate);
            blockers(senders.stream().filter(s -> !isLogical(s)).toList(), checkpointWritten)
                    .forEach(this::terminate);
        }
        return !meter.hasStalledFor(stallLimit(instance).plus(senderGrace));
    }

    /// On SIGTERM the archiver finishes its file and begins no other.
    private void limitArchiver() throws InterruptedException {
        if (archiverUntil == null) {
            archiverUntil = Deadline.after(time, ARCHIVING);
        }
        archiverHandled = archiverUntil.hasPassed();
        if (archiverHandled && isArchivedLater()) {
            for (OsProcess archiver : ServerProcesses.archiver(instance.postmaster)) {
                if (archiver.signal(Signal.TERM)) {
                    LOG.log(
                            System.Logger.Level.INFO,
                            "Not waiting for the archiver: the remaining WAL is archived after the next start");
                }
            }
        }
    }

    private boolean isArchivedLater() throws InterruptedException {
        return switch (remainder) {
            case THIS_RUN -> false;
            case NEXT_RUN -> true;
            case AGENT -> archive.canDeliver();
        };
    }

    private boolean isLogical(OsProcess sender) {
        return logicalSlots.containsKey(sender.pid());
    }

    /// Returns the senders to standbys whose time is up. Those whose standbys have stopped reading
    /// come first, unless that is true of all: then no standby would have the end of the WAL.
    private List<OsProcess> blockers(List<OsProcess> senders, boolean checkpointWritten) {
        List<OsProcess> unread = senders.stream().filter(OsProcess::waitsToWrite).toList();
        if (meter.hasStalledFor(AFTER_CHECKPOINT.plus(senderGrace))) {
            return checkpointWritten ? senders : unread;
        }
        return unread.size() < senders.size()
                        && meter.hasStalledFor(BEFORE_CHECKPOINT.plus(senderGrace))
                ? unread
                : List.of();
    }

    private void terminate(OsProcess sender) {
        String slot = logicalSlots.get(sender.pid());
        if (terminated.add(sender)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The shutdown is making no progress: terminating {0}",
                    slot == null ? sender.title() : "the WAL sender of logical slot " + slot);
        }
        if (sender.signal(Signal.TERM) && slot != null) {
            disconnected.add(slot);
        }
    }

    /// Returns a notice for operators; null if there is none.
    @Nullable Problem notice() {
        return disconnected.isEmpty()
                ? null
                : ServerAlarms.SHUTDOWN_BLOCKED.problem(
                        "the consumers of logical slots "
                                + disconnected
                                + " blocked the last shutdown and were disconnected",
                        "check that they confirm the changes they receive");
    }
}
