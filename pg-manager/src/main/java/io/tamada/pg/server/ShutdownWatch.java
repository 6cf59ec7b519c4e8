package io.tamada.pg.server;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.health.ProgressMeter;
import io.tamada.pg.health.ServerProcesses;
import io.tamada.pg.health.SqlProbe;
import io.tamada.pg.process.OsProcess;
import io.tamada.pg.process.Signal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Watches one fast shutdown. While it makes progress it may take any time. When it stalls, the WAL
/// senders that hold it up are terminated; their consumers lose nothing, since the slots stay.
final class ShutdownWatch {

    private static final System.Logger LOG = System.getLogger(ShutdownWatch.class.getName());

    /// PostgreSQL writes the shutdown checkpoint only when every logical consumer has confirmed
    /// everything, and every other sender has sent it.
    private static final Duration BEFORE_CHECKPOINT = Duration.ofSeconds(2);

    /// Afterwards it waits until every standby has confirmed the checkpoint.
    private static final Duration AFTER_CHECKPOINT = Duration.ofSeconds(5);

    private static final Duration STALL_MAX = Duration.ofSeconds(30);
    private static final Duration ASK = Duration.ofMillis(500);
    private static final Pattern SENT = Pattern.compile(" streaming ([0-9A-F]+/[0-9A-F]+)");

    private final PostgresInstance site;
    private final Map<Long, String> logicalSlots;
    private final ProgressMeter meter;
    private final Set<String> disconnected = new TreeSet<>();
    private boolean blockersTerminated;
    private boolean allTerminated;

    /// Before the server is signalled, while it can still be asked.
    ShutdownWatch(PostgresInstance site, TimeSource time) {
        this.site = site;
        logicalSlots = logicalSlots(site);

        meter =
                ProgressMeter.ofDisk(
                        time,
                        () ->
                                ServerProcesses.all(site).stream()
                                        .filter(p -> !logicalSlots.containsKey(p.pid()))
                                        .toList());
    }

    /// How long a shutdown, or the checkpoint before it, may make no progress at all.
    static Duration stallLimit(PostgresInstance site) {
        Duration configured = site.settings.startTimeout;
        return configured.compareTo(STALL_MAX) < 0 ? configured : STALL_MAX;
    }

    private static Map<Long, String> logicalSlots(PostgresInstance site) {
        try {
            return site.sql.call(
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
    /// @return false when only an immediate shutdown is left
    boolean mayGoOn(boolean checkpointWritten) {
        if (!blockersTerminated && meter.hasStalledFor(BEFORE_CHECKPOINT)) {
            blockersTerminated = true;
            blockers(ServerProcesses.senders(site)).forEach(this::terminate);
        }
        if (checkpointWritten && !allTerminated && meter.hasStalledFor(AFTER_CHECKPOINT)) {
            allTerminated = true;
            ServerProcesses.senders(site).forEach(this::terminate);
        }
        return !meter.hasStalledFor(stallLimit(site));
    }

    /// Nothing is written any more, so the senders of healthy standbys all show the same, highest
    /// position.
    private List<OsProcess> blockers(List<OsProcess> senders) {
        Map<OsProcess, Lsn> sent = new HashMap<>();
        senders.forEach(sender -> sent.put(sender, sent(sender)));
        Lsn highest = sent.values().stream().reduce(Lsn.ZERO, Lsn::max);
        return senders.stream()
                .filter(s -> logicalSlots.containsKey(s.pid()) || !highest.equals(sent.get(s)))
                .toList();
    }

    private static Lsn sent(OsProcess sender) {
        Matcher m = SENT.matcher(sender.title());
        return m.find() ? Lsn.parse(m.group(1)) : Lsn.ZERO;
    }

    private void terminate(OsProcess sender) {
        String slot = logicalSlots.get(sender.pid());
        LOG.log(
                System.Logger.Level.WARNING,
                "The shutdown makes no progress: terminating {0}",
                slot == null ? sender.title() : "the WAL sender of logical slot " + slot);
        if (sender.signal(Signal.TERM) && slot != null) {
            disconnected.add(slot);
        }
    }

    /// What operators should know afterwards; null for nothing.
    @Nullable String notice() {
        return disconnected.isEmpty()
                ? null
                : "the consumers of logical slots "
                        + disconnected
                        + " blocked the last shutdown and were disconnected; check that they confirm the changes they receive";
    }
}
