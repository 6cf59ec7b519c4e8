package io.tamada.jdbc.internal;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// A login to one server. It runs on its own thread, so the caller can give it up at any moment.
final class Attempt {

    private final Candidate candidate;
    private final Sockets sockets = new Sockets();
    private final CompletableFuture<Session> result = new CompletableFuture<>();
    private final long begun = System.nanoTime();

    private Attempt(Candidate candidate) {
        this.candidate = candidate;
    }

    static Attempt start(Candidate candidate, ConnectionSettings settings, Runnable onFinish) {
        Attempt attempt = new Attempt(candidate);
        Daemons.start(
                "tamada-jdbc connect " + candidate.address(),
                () -> {
                    try {
                        attempt.result.complete(attempt.logIn(settings));
                    } catch (SQLException | RuntimeException | LinkageError e) {
                        attempt.result.completeExceptionally(e);
                    }
                    onFinish.run();
                });
        return attempt;
    }

    long begun() {
        return begun;
    }

    boolean isDone() {
        return result.isDone();
    }

    /// The result of an attempt that is done.
    Session session() throws SQLException {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof SQLException failure
                    ? failure
                    : new SQLException(
                            "pgjdbc failed: " + e.getCause(),
                            Failures.CANNOT_CONNECT,
                            e.getCause());
        }
    }

    /// Ends the attempt, and its session if it has or gets one.
    void cancel() {
        CompletableFuture<Void> unused = result.thenAccept(Session::discard);
        if (!result.isDone()) {
            sockets.reset();
        }
    }

    /// The role is checked here, because pgjdbc's `targetServerType` fails in a way that cannot be
    /// told from an invalid setting.
    private Session logIn(ConnectionSettings settings) throws SQLException {
        Connection connection =
                TrackingSocketFactory.connect(
                        settings.serverUrl(candidate.address()), settings.forDriver(), sockets);
        try {
            boolean standby =
                    query(connection, "SELECT pg_catalog.pg_is_in_recovery()::int").equals("1");
            if (standby != candidate.standby()) {
                throw new SQLException(
                        standby ? "The server is a standby" : "The server is a primary",
                        Failures.NOT_NOW);
            }
            boolean confirmed = candidate.published() && candidate.minTimeline() == 0;
            long timeline = standby || confirmed ? 0 : timeline(connection);
            if (timeline != 0 && timeline < candidate.minTimeline()) {
                throw new SQLException(
                        "The server is a former primary on timeline %d; the cluster has reached timeline %d"
                                .formatted(timeline, candidate.minTimeline()),
                        Failures.NOT_NOW);
            }
            return new Session(connection, sockets, candidate, timeline);
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /// Returns 0 if the user may not call these functions.
    private static long timeline(Connection primary) throws SQLException {
        try {
            String file =
                    query(
                            primary,
                            primary.getMetaData().getDatabaseMajorVersion() < 10
                                    ? "SELECT pg_catalog.pg_xlogfile_name(pg_catalog.pg_current_xlog_location())"
                                    : "SELECT pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn())");
            return Long.parseLong(file.substring(0, 8), 16);
        } catch (SQLException e) {
            if ("42501".equals(e.getSQLState())) {
                return 0;
            }
            throw e;
        }
    }

    private static String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            return rows.next() ? rows.getString(1) : "";
        }
    }
}
