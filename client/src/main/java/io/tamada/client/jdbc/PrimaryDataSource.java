package io.tamada.client.jdbc;

import io.tamada.client.ClusterClient;
import io.tamada.client.internal.PrimaryTracker;
import io.tamada.ha.model.internal.Errors;
import io.tamada.jdbc.internal.ConnectionSettings;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Opens connections to the cluster's current primary, waits for a new one during a failover, and
/// aborts the connections to the former one. Use it behind a connection pool.
///
/// ```java
/// try (PrimaryDataSource database = new PrimaryDataSource(cluster, "shop", login);
///         Connection connection = database.getConnection()) {
///     connection.createStatement().execute("INSERT INTO orders VALUES (1)");
/// }
/// ```
///
/// It behaves like the driver in `tamada-jdbc`, and also follows the DCS through a [ClusterClient].
/// An application that needs only connections should use that driver.
public final class PrimaryDataSource implements DataSource, AutoCloseable {

    private static final int DEFAULT_TIMEOUT_SECONDS = 60;

    private final ConnectionSettings settings;
    private final PrimaryTracker tracker;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile int timeoutSeconds;
    private volatile @Nullable PrintWriter logWriter;

    /// @param cluster the client; closing this data source does not close it
    /// @param driverProperties properties of the PostgreSQL JDBC driver, such as `user`, `password`
    ///   and `sslmode`; `targetServerType` and `loginTimeout` are ignored with a warning
    public PrimaryDataSource(
            ClusterClient cluster, String database, Map<String, String> driverProperties) {
        settings = ConnectionSettings.ofPrimary(database, driverProperties);
        tracker = PrimaryTracker.of(cluster);
        tracker.acquire();
    }

    /// @throws SQLTransientConnectionException if there is no primary within the login timeout
    /// @throws SQLException if the login is rejected, a property is invalid, or this data source or
    ///   its client is closed
    @Override
    public Connection getConnection() throws SQLException {
        return getConnection(null, null);
    }

    /// @param user null for the user in the driver's properties
    @Override
    public Connection getConnection(@Nullable String user, @Nullable String password)
            throws SQLException {
        if (closed.get()) {
            throw new SQLException("The data source is closed", "08003");
        }
        int seconds = timeoutSeconds;
        try {
            return settings.withLogin(user, password)
                    .withLoginTimeout(seconds > 0 ? seconds : DEFAULT_TIMEOUT_SECONDS)
                    .connect(tracker.watcher());
        } catch (SQLTimeoutException e) {
            throw new SQLTransientConnectionException(Errors.text(e), e.getSQLState(), e);
        }
    }

    /// Sets how long to wait for a primary; 0 selects the default of 60 seconds.
    @Override
    public void setLoginTimeout(int seconds) {
        timeoutSeconds = Math.max(0, seconds);
    }

    @Override
    public int getLoginTimeout() {
        return timeoutSeconds;
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return logWriter;
    }

    @Override
    public void setLogWriter(@Nullable PrintWriter out) {
        logWriter = out;
    }

    @Override
    public Logger getParentLogger() {
        return Logger.getLogger("org.postgresql");
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (!isWrapperFor(type)) {
            throw new SQLException("not a wrapper for " + type.getName());
        }
        return type.cast(this);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }

    /// Opens no more connections. Open connections stay open.
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            tracker.release();
        }
    }
}
