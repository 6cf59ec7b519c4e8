package io.tamada.pg.replication;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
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

/// Advances a standby's copies of logical slots beside the HA loop, with one login per database.
/// Each step decodes WAL, so it can take any time.
final class CopyAdvancer {
    private static final System.Logger LOG = System.getLogger(CopyAdvancer.class.getName());
    private static final String WAL_IS_GONE = "58P01";

    /// Enough for a few slots, so that the next probe sees them advanced.
    private static final Duration BRIEF_WAIT = Duration.ofMillis(100);

    /// A timeout closes the connection, which fails the database's other slots too, and the server
    /// goes on decoding. So it is only for a server that will never respond.
    private static final Duration TIMEOUT = Duration.ofHours(6);

    private final Job job;
    private final Map<String, String> failures = new ConcurrentHashMap<>();

    record Copy(String name, String database, Lsn position) {}

    CopyAdvancer(Background background) {
        job = background.job("advance-logical-slots");
    }

    /// Replaces the work that has not begun.
    ///
    /// @return why some of these copies could not be advanced last time
    List<String> advance(PostgresInstance instance, List<Copy> copies, Deadline by)
            throws InterruptedException {
        Set<String> names = copies.stream().map(Copy::name).collect(Collectors.toSet());
        failures.keySet().retainAll(names);
        if (!copies.isEmpty()) {
            job.request(() ->
                    copies.stream()
                            .collect(Collectors.groupingBy(Copy::database))
                            .forEach((database, some) -> advanceIn(instance, database, some)));
            boolean _ = job.awaitIdle(by.within(BRIEF_WAIT));
        }
        return new TreeMap<>(failures)
                .entrySet().stream()
                        .map(failure ->
                                "could not advance " + failure.getKey() + ": " + failure.getValue())
                        .toList();
    }

    private void advanceIn(PostgresInstance instance, String database, List<Copy> copies) {
        try (Connection there =
                Sql.open(instance.logins.local().into(database).withTimeout(TIMEOUT))) {
            for (Copy copy : copies) {
                advanceOne(there, copy);
            }
        } catch (SQLException e) {
            copies.forEach(copy -> failures.put(copy.name(), Sql.problem(e)));
        }
    }

    /// After a promotion the slot belongs to its consumer.
    private void advanceOne(Connection there, Copy copy) throws SQLException {
        String name = Sql.literal(copy.name());
        String position = Sql.literal(copy.position().toString());
        try {
            Sql.execute(
                    there,
                    "SELECT pg_replication_slot_advance(slot_name, %2$s) FROM pg_replication_slots WHERE slot_name = %1$s AND confirmed_flush_lsn < %2$s AND pg_is_in_recovery()"
                            .formatted(name, position));
            failures.remove(copy.name());
        } catch (SQLException e) {
            if (WAL_IS_GONE.equals(e.getSQLState())) {
                Sql.execute(
                        there,
                        "SELECT pg_drop_replication_slot(" + name + ") WHERE pg_is_in_recovery()");
                LOG.log(
                        System.Logger.Level.INFO,
                        "Dropped replication slot {0}: its required WAL is missing on this server; the slot will be copied again",
                        copy.name());
            } else {
                failures.put(copy.name(), Sql.problem(e));
            }
        }
    }
}
