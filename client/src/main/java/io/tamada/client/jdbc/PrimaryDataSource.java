package io.tamada.client.jdbc;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterMember;
import io.tamada.client.internal.Pauses;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Semaphore;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Opens connections to the cluster's current primary, and waits for a new one during a failover.
///
/// Use it behind a connection pool, which discards the connections that a failover broke and opens
/// new ones. Set the driver's `socketTimeout`; otherwise a statement on a failed host blocks until
/// the TCP timeout.
public final class PrimaryDataSource implements DataSource, AutoCloseable {

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    private static final int DEFAULT_TIMEOUT_SECONDS = 60;

    private final TimeSource time = new SystemTime();
    private final String database;
    private final Properties properties = new Properties();
    private final Subscription watch;
    private volatile @Nullable String address;
    private volatile int timeoutSeconds = DEFAULT_TIMEOUT_SECONDS;
    private volatile @Nullable PrintWriter logWriter;

    /// @param cluster the client; closing this data source does not close it
    /// @param driverProperties properties of the PostgreSQL JDBC driver, such as `user`, `password`
    ///   and `sslmode`
    public PrimaryDataSource(
            ClusterClient cluster, String database, Map<String, String> driverProperties) {
        this.database = URLEncoder.encode(database, StandardCharsets.UTF_8);
        properties.setProperty("connectTimeout", "2");
        properties.setProperty("loginTimeout", "5");
        properties.putAll(driverProperties);
        // A leader is still a standby until its promotion, and the DCS may name a former one.
        properties.setProperty("targetServerType", "primary");
        watch =
                cluster.watch(
                        state -> address = state.leader().map(ClusterMember::address).orElse(null));
    }

    /// @throws SQLException if there is no primary within [#getLoginTimeout()], or the login is
    ///   rejected
    @Override
    public Connection getConnection() throws SQLException {
        return connect(properties);
    }

    @Override
    public Connection getConnection(String user, @Nullable String password) throws SQLException {
        Properties login = new Properties();
        login.putAll(properties);
        login.setProperty("user", user);
        login.setProperty("password", password == null ? "" : password);
        return connect(login);
    }

    private Connection connect(Properties login) throws SQLException {
        int seconds = timeoutSeconds;
        Deadline deadline = Deadline.after(time, Duration.ofSeconds(seconds));
        SQLException last = null;
        do {
            String leader = address;
            try {
                if (leader != null) {
                    return DriverManager.getConnection(
                            "jdbc:postgresql://" + leader + "/" + database, login);
                }
            } catch (SQLException e) {
                if (!isTransient(e)) {
                    throw e;
                }
                last = e;
            }
            pause();
        } while (!deadline.hasPassed());
        throw new SQLTransientConnectionException(
                "no primary within %d s: %s"
                        .formatted(
                                seconds,
                                last == null
                                        ? "the cluster has no leader, or the DCS is unreachable"
                                        : last.getMessage()),
                "08001",
                last);
    }

    /// A connection failure, or a server that is starting or stopping. A rejected login (08004) is
    /// not retried.
    private static boolean isTransient(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        return (state.startsWith("08") && !state.equals("08004")) || state.startsWith("57P");
    }

    private static void pause() throws SQLException {
        if (!Pauses.inRealTime(RETRY_INTERVAL, new Semaphore(0))) {
            throw new SQLException("interrupted while waiting for a primary", "08001");
        }
    }

    /// Sets how long to wait for a primary; 0 selects the default of 60 seconds.
    @Override
    public void setLoginTimeout(int seconds) {
        timeoutSeconds = seconds > 0 ? seconds : DEFAULT_TIMEOUT_SECONDS;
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

    /// Stops following the cluster. Open connections stay open.
    @Override
    public void close() {
        watch.close();
    }
}
