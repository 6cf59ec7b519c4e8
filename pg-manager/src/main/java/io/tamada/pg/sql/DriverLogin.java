package io.tamada.pg.sql;

import io.tamada.io.libpq.DriverSecurity;
import io.tamada.io.libpq.LibpqEnvironment;
import io.tamada.io.libpq.ZoneAliases;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import org.postgresql.Driver;

/// Connects with the JDBC driver, using the credentials and security settings that libpq would
/// find.
public final class DriverLogin {
    private static final Driver DRIVER = new Driver();

    private DriverLogin() {}

    /// Opens a connection. The security settings in the environment do not apply to a Unix-domain
    /// socket, which crosses no network.
    ///
    /// @param given the driver's properties, which take precedence over the environment
    public static Connection connect(String url, Properties given) throws SQLException {
        LibpqEnvironment environment = LibpqEnvironment.ofProcess();
        boolean socket =
                UnixSocketFactory.class.getName().equals(given.getProperty("socketFactory"));
        Properties login = socket ? given : DriverSecurity.complete(given, environment);
        String password = environment.variable("password");
        if (!password.isEmpty()) {
            login.putIfAbsent("password", password);
        }
        TcpSocketFactory.useFor(login);
        return ZoneAliases.connectWithAcceptedZone(() -> open(url, login));
    }

    private static Connection open(String url, Properties login) throws SQLException {
        Connection connection = DRIVER.connect(url, login);
        if (connection == null) {
            throw new SQLException("invalid PostgreSQL address: " + url);
        }
        return connection;
    }
}
