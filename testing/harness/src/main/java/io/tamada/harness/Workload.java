package io.tamada.harness;

import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Makes a database busy: clients update random rows of a large table, and reconnect after every
/// error.
public final class Workload implements AutoCloseable {
    private static final TimeSource TIME = new SystemTime();
    private static final int ROWS_PER_MEGABYTE = 768;
    private static final int CLIENTS = 4;
    private static final int ROWS_PER_COMMIT = 25;
    private static final int ROWS_PER_INSERT = 20_000;
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(300);

    /// Opens a connection to the primary, with timeouts.
    public interface Connector {
        Connection connect() throws SQLException;
    }

    private final int megabytes;
    private final CountDownLatch closing = new CountDownLatch(1);

    /// @param megabytes the size of the table. 600 MB get 1,000 updates a second, and other sizes
    ///   in proportion
    public Workload(int megabytes) {
        this.megabytes = megabytes;
    }

    /// Returns parameters under which the table fits into memory, and checkpoints are spread.
    public String[] parameters() {
        return new String[] {
            "shared_buffers: %dMB".formatted(megabytes * 32 / 25),
            "max_wal_size: %dMB".formatted(megabytes * 5 / 2)
        };
    }

    /// Creates the table. May be repeated after an error.
    public void fill(Member primary) throws SQLException {
        primary.query(
                "CREATE TABLE IF NOT EXISTS account (id int PRIMARY KEY, balance int, filler text) WITH (fillfactor = 85);"
                        + " ALTER TABLE account ALTER filler SET STORAGE PLAIN; GRANT ALL ON account TO PUBLIC");
        for (int first = Integer.parseInt(primary.query("SELECT count(*) FROM account"));
                first < rows();
                first += ROWS_PER_INSERT) {
            primary.query(
                    "INSERT INTO account SELECT id, 0, repeat('x', 1050) FROM generate_series(%d, %d) id"
                            .formatted(first, Math.min(rows(), first + ROWS_PER_INSERT) - 1));
        }
        // Autovacuum would otherwise write the whole table during the first event.
        primary.query("VACUUM ANALYZE account");
    }

    private int rows() {
        return megabytes * ROWS_PER_MEGABYTE;
    }

    public void start(Connector connector) {
        for (int i = 0; i < CLIENTS; i++) {
            Random random = new Random(i);
            Thread.ofPlatform().daemon().name("workload").start(() -> run(connector, random));
        }
    }

    private void run(Connector connector, Random random) {
        long interval =
                TimeUnit.SECONDS.toNanos(CLIENTS * ROWS_PER_COMMIT) * 600 / (1000L * megabytes);
        do {
            try (Connection connection = connector.connect()) {
                long next;
                do {
                    next = TIME.nanos() + interval;
                    String ids =
                            random.ints(ROWS_PER_COMMIT, 0, rows())
                                    .sorted()
                                    .mapToObj(Integer::toString)
                                    .collect(Collectors.joining(","));
                    Sql.query(
                            connection,
                            "UPDATE account SET balance = balance + 1 WHERE id = ANY ('{"
                                    + ids
                                    + "}')");
                } while (continuesAfter(next - TIME.nanos()));
            } catch (SQLException _) {
                // The primary has changed.
            }
        } while (continuesAfter(RECONNECT_PAUSE.toNanos()));
    }

    private boolean continuesAfter(long nanos) {
        try {
            return !closing.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            return false;
        }
    }

    /// The clients end after their present statement.
    @Override
    public void close() {
        closing.countDown();
    }
}
