package io.tamada.pg.process;

import io.tamada.dcs.zone.ZoneAliases;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import org.postgresql.Driver;

/// Connects with the JDBC driver, using the credentials that libpq would find.
public final class DriverLogin {
    private static final Driver DRIVER = new Driver();

    private DriverLogin() {}

    /// @param login the driver's properties, which this method completes
    public static Connection connect(String url, Properties login) throws SQLException {
        for (String name : List.of("password", "sslcert", "sslkey", "sslrootcert")) {
            String value = LibpqDefaults.variable(name);
            if (!value.isEmpty()) {
                login.putIfAbsent(name, value);
            }
        }
        login.putIfAbsent("sslrootcert", LibpqDefaults.inHome(".postgresql/root.crt").toString());
        PemSocketFactory.useFor(login);
        TcpSocketFactory.useFor(login);
        return ZoneAliases.untilAccepted(() -> open(url, login));
    }

    private static Connection open(String url, Properties login) throws SQLException {
        Connection connection = DRIVER.connect(url, login);
        if (connection == null) {
            throw new SQLException("invalid PostgreSQL address: " + url);
        }
        return connection;
    }
}
