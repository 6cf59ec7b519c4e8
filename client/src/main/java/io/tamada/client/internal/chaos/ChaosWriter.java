package io.tamada.client.internal.chaos;

import io.tamada.client.internal.UrlAddress;
import io.tamada.client.internal.sql.SqlClient;
import io.tamada.ha.time.TimeSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A client that inserts unique rows into one server whenever it accepts writes, regardless of the
/// leader key. With one writer for each member, the rows show write downtime, split-brain and data
/// loss.
final class ChaosWriter implements AutoCloseable {

    static final String TABLE = "tamada_chaos";

    private static final long PAUSE_MILLIS = 10;
    private static final long JOIN_MILLIS = 6000;

    /// An acknowledged row, with the monotonic time before and after the insert.
    record Row(long id, long sentNanos, long doneNanos) {}

    private final SqlClient client;
    private final UrlAddress server;
    private final TimeSource time;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Row> rows = new ArrayList<>();
    private final Thread thread;
    private long nextId;

    /// @param firstId the start of this writer's ID range
    ChaosWriter(String member, SqlClient client, UrlAddress server, TimeSource time, long firstId) {
        this.client = client;
        this.time = time;
        this.server = server;
        this.nextId = firstId;
        thread = Thread.ofPlatform().daemon().name("chaos " + member).start(this::run);
    }

    private void run() {
        while (!pause()) {
            try (Connection connection = client.connect(server);
                    Statement statement = connection.createStatement()) {
                while (isReadOnly(statement)) {
                    if (pause()) {
                        return;
                    }
                }
                write(connection);
            } catch (SQLException e) {
                // The server is down or no longer the primary: retry.
            }
        }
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
                    keep(new Row(id, sent, time.nanos()));
                }
                insert.clearWarnings();
            } while (!pause());
        }
    }

    /// @return true if the writer must stop
    private boolean pause() {
        try {
            return stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private synchronized void keep(Row row) {
        rows.add(row);
    }

    synchronized List<Row> rows() {
        return List.copyOf(rows);
    }

    @Override
    public void close() {
        stopped.countDown();
        try {
            thread.join(JOIN_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
