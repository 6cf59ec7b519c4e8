package io.tamada.ctl.chaos;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.TimeSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A client that inserts unique rows into one server whenever it accepts writes, regardless of the
/// leader key. With one writer for each member, the rows show write downtime, split-brain and data
/// loss.
public final class ChaosWriter implements AutoCloseable {

    public static final String TABLE = "tamada_chaos";
    private static final long IDS_EACH = 1_000_000_000L;
    private static final long JOIN_MILLIS = 6000;

    /// Opens a connection with timeouts.
    public interface Connector {
        Connection connect() throws SQLException;
    }

    /// An acknowledged row, with the monotonic time before and after the insert.
    public record Row(long id, long sentNanos, long doneNanos) {}

    /// The state of a server as seen by its client.
    public enum Role {
        DOWN,
        STANDBY,
        WRITABLE
    }

    /// A change of that state, and its time.
    public record Change(long nanos, Role role) {}

    private final String name;
    private final Connector connector;
    private final Duration interval;
    private final TimeSource time;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Row> rows = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private final Thread thread;
    private long nextId;

    /// Starts writing.
    ///
    /// @param number selects the range of IDs, and is unique among the writers of one table
    /// @param interval the pause between two attempts
    public ChaosWriter(
            String name, int number, Connector connector, Duration interval, TimeSource time) {
        this.name = name;
        this.connector = connector;
        this.interval = interval;
        this.time = time;
        this.nextId = number * IDS_EACH;
        changes.add(new Change(time.nanos(), Role.DOWN));
        thread = PlatformThreads.start("chaos " + name, this::run);
    }

    public String name() {
        return name;
    }

    private void run() {
        while (!pause()) {
            try (Connection connection = connector.connect();
                    Statement statement = connection.createStatement()) {
                while (isReadOnly(statement)) {
                    recordRole(Role.STANDBY);
                    if (pause()) {
                        return;
                    }
                }
                write(connection);
            } catch (SQLException e) {
                recordRole(Role.DOWN);
            }
        }
    }

    /// Returns the IDs of the rows that a server has.
    public static Set<Long> stored(Connection connection) throws SQLException {
        Set<Long> ids = new HashSet<>();
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("SELECT id FROM " + TABLE)) {
            while (found.next()) {
                ids.add(found.getLong(1));
            }
        }
        return ids;
    }

    private static boolean isReadOnly(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery("SHOW transaction_read_only")) {
            return row.next() && row.getString(1).equals("on");
        }
    }

    private void write(Connection connection) throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO " + TABLE + " (id) VALUES (?)")) {
            do {
                long id = nextId++;
                insert.setLong(1, id);
                long sent = time.nanos();
                insert.executeUpdate();
                // A commit that was cancelled while waiting for a standby returns a warning, and is
                // not counted as acknowledged.
                if (insert.getWarnings() == null) {
                    recordRow(new Row(id, sent, time.nanos()));
                }
                insert.clearWarnings();
            } while (!pause());
        }
    }

    /// @return true if the writer must stop
    private boolean pause() {
        try {
            return stopped.await(interval.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private synchronized void recordRow(Row row) {
        rows.add(row);
        recordRole(Role.WRITABLE);
    }

    private synchronized void recordRole(Role role) {
        if (changes.getLast().role() != role) {
            changes.add(new Change(time.nanos(), role));
        }
    }

    public synchronized List<Change> changes() {
        return List.copyOf(changes);
    }

    public synchronized int count() {
        return rows.size();
    }

    /// Whether a row that was sent after this time has been acknowledged.
    public synchronized boolean wroteSince(long nanos) {
        return !rows.isEmpty() && rows.getLast().sentNanos() - nanos > 0;
    }

    public synchronized List<Row> rows() {
        return List.copyOf(rows);
    }

    @Override
    public void close() {
        stopped.countDown();
        try {
            thread.join(JOIN_MILLIS);
            recordRole(Role.DOWN);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
