package io.tamada.jdbc;

import io.tamada.jdbc.internal.ConnectionSettings;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.util.Properties;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The driver for URLs such as `jdbc:tamada://node1:8008,node2:8008/shop`, which name the REST API
/// of some members. It returns pgjdbc connections to the primary, waits for a new primary during a
/// failover, and aborts the connections to the former one.
///
/// A call that may have committed when its connection was lost fails with SQLSTATE `08007`. So does
/// a commit whose wait for a synchronous standby was cancelled. Nothing is ever repeated.
public final class TamadaDriver implements Driver {

    static {
        try {
            DriverManager.registerDriver(new TamadaDriver());
        } catch (SQLException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /// Creates a driver. Applications use [DriverManager], which finds it on the class path.
    public TamadaDriver() {}

    /// @return null for the URL of another driver
    @Override
    public @Nullable Connection connect(@Nullable String url, @Nullable Properties info)
            throws SQLException {
        return url != null && !acceptsURL(url)
                ? null
                : ConnectionSettings.parse(url, info).connect();
    }

    @Override
    public boolean acceptsURL(@Nullable String url) throws SQLException {
        if (url == null) {
            throw new SQLException("The URL is null", "08001");
        }
        return url.startsWith(ConnectionSettings.PREFIX);
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, @Nullable Properties info)
            throws SQLException {
        return ConnectionSettings.parse(url, info).describe();
    }

    @Override
    public int getMajorVersion() {
        return 0;
    }

    @Override
    public int getMinorVersion() {
        return 1;
    }

    /// Returns false, as pgjdbc does.
    @Override
    public boolean jdbcCompliant() {
        return false;
    }

    @Override
    public Logger getParentLogger() {
        return Logger.getLogger(TamadaDriver.class.getPackageName());
    }
}
