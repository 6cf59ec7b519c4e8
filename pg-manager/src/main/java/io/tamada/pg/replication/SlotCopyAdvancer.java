package io.tamada.pg.replication;

import io.tamada.ha.time.Deadline;
import io.tamada.pg.action.Actions;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.replication.SlotStep.AdvanceCopy;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Advances a standby's copies of logical slots in the background, with one connection per
/// database. Advancing decodes WAL, so it can take arbitrarily long.
final class SlotCopyAdvancer {

    /// How long the caller waits. This is enough for a few slots, so that the next probe sees their
    /// new positions.
    private static final Duration BRIEF_WAIT = Duration.ofMillis(100);

    /// The timeout is very long, and only for a server that will never respond. It closes the
    /// connection, which fails the database's other slots too, while the server continues to
    /// decode.
    private static final Duration TIMEOUT = Duration.ofHours(6);

    private final Logins logins;
    private final Actions actions;
    private final Job job;
    private final Map<String, String> failures = new ConcurrentHashMap<>();

    SlotCopyAdvancer(Background background, Logins logins, Actions actions) {
        this.logins = logins;
        this.actions = actions;
        job = background.job(JobKind.ADVANCE_LOGICAL_SLOTS);
    }

    /// Starts to advance these copies. Replaces any earlier request that has not begun.
    ///
    /// @return the errors from the last attempt to advance them
    List<String> advance(List<AdvanceCopy> copies, Deadline by) throws InterruptedException {
        Set<String> names = copies.stream().map(AdvanceCopy::slot).collect(Collectors.toSet());
        failures.keySet().retainAll(names);
        if (!copies.isEmpty()) {
            job.request(() ->
                    copies.stream()
                            .collect(Collectors.groupingBy(AdvanceCopy::database))
                            .forEach((database, some) -> advanceIn(database, some)));
            boolean _ = job.awaitIdle(by.within(BRIEF_WAIT));
        }
        return List.copyOf(new TreeMap<>(failures).values());
    }

    private void advanceIn(String database, List<AdvanceCopy> copies) {
        try (Connection connection =
                Sql.open(logins.local().withDatabase(database).withTimeout(TIMEOUT))) {
            for (AdvanceCopy copy : copies) {
                advanceOne(connection, copy);
            }
        } catch (SQLException e) {
            copies.forEach(copy ->
                    failures.put(
                            copy.slot(),
                            "could not advance " + copy.slot() + ": " + Sql.problem(e)));
        }
    }

    /// Advances a copy only while the server is in recovery. After a promotion the slot belongs to
    /// its consumer.
    private void advanceOne(Connection connection, AdvanceCopy copy) throws SQLException {
        String name = Sql.literal(copy.slot());
        String position = Sql.literal(copy.position().toString());
        try {
            Sql.execute(
                    connection,
                    "SELECT pg_replication_slot_advance(slot_name, %2$s) FROM pg_replication_slots WHERE slot_name = %1$s AND confirmed_flush_lsn <= %2$s AND pg_is_in_recovery()"
                            .formatted(name, position));
            failures.remove(copy.slot());
        } catch (SQLException e) {
            SlotStep next =
                    SlotChanges.afterFailedAdvance(copy.slot(), e.getSQLState(), Sql.problem(e));
            if (next instanceof SlotStep.Drop drop) {
                ReplicationSlots.dropCopy(actions, query -> Sql.one(connection, query), drop);
            } else if (next instanceof SlotStep.Report(String slot, String problem)) {
                failures.put(slot, problem);
            }
        }
    }
}
