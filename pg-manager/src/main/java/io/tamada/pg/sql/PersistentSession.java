package io.tamada.pg.sql;

import io.tamada.ha.port.PlatformThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/// The agent's persistent session on the local server. Monitoring, reconfiguration, slot
/// maintenance and promotion use it, so they keep working when no connection is free or the
/// password has changed.
///
/// One statement runs at a time, on a separate thread. If a caller stops waiting, the session stays
/// open and `statement_timeout` ends the statement.
public final class PersistentSession implements AutoCloseable {

    private static final Duration WAIT = Duration.ofSeconds(3);

    /// The session is closed if the backend has not responded for this long despite its statement
    /// timeout.
    private static final int NETWORK_TIMEOUT_MILLIS = 10_000;

    public interface Opener {
        Connection open(Sql.Replication kind) throws SQLException;
    }

    /// Statements that may be repeated when the session turns out to have ended.
    public interface Work<T extends @Nullable Object> {
        T run(Connection connection) throws SQLException;
    }

    private final Opener opener;
    private final Executor threads = PlatformThreads.pool("kept-session");
    private final Semaphore statementPermit = new Semaphore(1, true);
    private volatile @Nullable Connection connection;
    private volatile int backendPid;
    private volatile boolean usesWalSender;
    private volatile boolean closed;

    public PersistentSession(Opener opener) {
        this.opener = opener;
    }

    /// The first column of the first row; null when there is none.
    public @Nullable String one(String sql) throws SQLException {
        return one(WAIT, sql);
    }

    public @Nullable String one(Duration atMost, String sql) throws SQLException {
        return call(atMost, open -> Optional.ofNullable(Sql.one(open, sql))).orElse(null);
    }

    public void execute(String sql) throws SQLException {
        call(open -> {
            Sql.execute(open, sql);
            return true;
        });
    }

    public <T> T call(Work<T> work) throws SQLException {
        return call(WAIT, work);
    }

    /// Runs work on the session. An interrupt ends the wait with an exception, and the interrupt
    /// flag stays set.
    public <T> T call(Duration atMost, Work<T> work) throws SQLException {
        long end = System.nanoTime() + atMost.toNanos();
        try {
            if (!statementPermit.tryAcquire(atMost.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new SQLTimeoutException("an earlier statement is still running");
            }
            FutureTask<T> task =
                    new FutureTask<>(() -> {
                        try {
                            return run(work);
                        } finally {
                            statementPermit.release();
                        }
                    });
            threads.execute(task);
            return task.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new SQLTimeoutException("timed out waiting for a response", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SQLException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    private <T> T run(Work<T> work) throws SQLException {
        Connection kept = connection;
        if (kept != null) {
            try {
                return work.run(kept);
            } catch (SQLException e) {
                if (!hasEnded(kept, e)) {
                    throw e;
                }
                disconnect();
            }
        }
        Connection opened = open();
        backendPid = opened.unwrap(PGConnection.class).getBackendPID();
        connection = opened;
        if (closed) {
            disconnect();
        }
        opened.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);

        return work.run(opened);
    }

    private static boolean hasEnded(Connection kept, SQLException e) throws SQLException {
        String state = String.valueOf(e.getSQLState());
        return kept.isClosed() || state.startsWith("08") || state.startsWith("57P");
    }

    /// Opens an ordinary connection, or a replication connection if all connection slots are in
    /// use. Since PostgreSQL 12 a WAL sender does not count against `max_connections`, and it
    /// accepts SQL.
    private Connection open() throws SQLException {
        usesWalSender = false;
        try {
            return opener.open(Sql.Replication.NO);
        } catch (SQLException e) {
            if (!Sql.isTooManyConnections(e)) {
                throw e;
            }
            try {
                Connection sender = opener.open(Sql.Replication.DATABASE);
                usesWalSender = true;
                return sender;
            } catch (SQLException second) {
                e.addSuppressed(second);
                throw e;
            }
        }
    }

    /// Returns the PID of the session's backend without a query; 0 if no session is open.
    public int backendPid() {
        return connection == null ? 0 : backendPid;
    }

    /// Whether the session occupies a WAL sender, because no ordinary connection was free.
    public boolean usesWalSender() {
        return usesWalSender;
    }

    /// Releases the WAL sender once a regular connection is available, because a standby may need
    /// it.
    public void releaseWalSender() {
        if (usesWalSender) {
            disconnect();
        }
    }

    /// Ends the session without waiting for the server. The next statement opens another.
    public void disconnect() {
        Connection open = connection;
        connection = null;
        usesWalSender = false;
        Sql.abort(open);
    }

    @Override
    public void close() {
        closed = true;
        if (statementPermit.tryAcquire()) {
            // Close gracefully, or the server logs a lost connection.
            Sql.closeQuietly(connection);
            statementPermit.release();
        }
        disconnect();
    }
}
