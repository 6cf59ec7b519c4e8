package io.tamada.jdbc;

import io.tamada.jdbc.internal.ConnectionSettings;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Opens the connections of [TamadaDriver]. It is a JavaBean, and is not a pool.
///
/// ```java
/// TamadaDataSource database = new TamadaDataSource();
/// database.setUrl("jdbc:tamada://pg1:8008,pg2:8008/shop");
/// database.setUser("app");
/// database.setPassword(System.getenv("APP_PASSWORD"));
/// ```
///
/// It need not be closed: the cluster is watched only while connections are open, and for 30
/// seconds after that.
public final class TamadaDataSource implements DataSource {

    private volatile @Nullable String url;
    private volatile @Nullable String user;
    private volatile @Nullable String password;
    private volatile int loginTimeout;
    private volatile @Nullable PrintWriter logWriter;

    /// Creates a data source without a URL.
    public TamadaDataSource() {}

    /// Sets the URL, such as `jdbc:tamada://node1:8008,node2:8008/shop?sslmode=require`.
    public void setUrl(@Nullable String url) {
        this.url = url;
    }

    /// Returns the URL.
    public @Nullable String getUrl() {
        return url;
    }

    /// Sets the default user. A user in the URL takes precedence.
    public void setUser(@Nullable String user) {
        this.user = user;
    }

    /// Returns the default user.
    public @Nullable String getUser() {
        return user;
    }

    /// Sets the password of the default user. A password in the URL takes precedence.
    public void setPassword(@Nullable String password) {
        this.password = password;
    }

    /// @throws java.sql.SQLTimeoutException if no suitable server accepts the connection within the
    ///   login timeout
    @Override
    public Connection getConnection() throws SQLException {
        return getConnection(null, null);
    }

    /// @param username null for the default user
    @Override
    public Connection getConnection(@Nullable String username, @Nullable String secret)
            throws SQLException {
        Properties defaults = new Properties();
        defaults.compute("user", (name, absent) -> user);
        defaults.compute("password", (name, absent) -> password);
        return ConnectionSettings.parse(url, defaults)
                .withLogin(username, secret)
                .withLoginTimeout(loginTimeout)
                .connect();
    }

    /// Sets how long to wait for a connection. With 0, the URL's `loginTimeout` applies, then that
    /// of `DriverManager`, then 60 seconds.
    @Override
    public void setLoginTimeout(int seconds) {
        loginTimeout = Math.max(0, seconds);
    }

    @Override
    public int getLoginTimeout() {
        return loginTimeout;
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return logWriter;
    }

    /// Has no effect on logging, which uses [#getParentLogger()].
    @Override
    public void setLogWriter(@Nullable PrintWriter out) {
        logWriter = out;
    }

    @Override
    public Logger getParentLogger() {
        return Logger.getLogger(TamadaDataSource.class.getPackageName());
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (type.isInstance(this)) {
            return type.cast(this);
        }
        throw new SQLException("TamadaDataSource does not wrap " + type.getName());
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }
}
