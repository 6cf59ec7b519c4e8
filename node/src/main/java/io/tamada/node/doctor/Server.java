package io.tamada.node.doctor;

import io.tamada.dcs.UrlHost;
import io.tamada.pg.process.PemSocketFactory;
import io.tamada.pg.process.SessionOptions;
import io.tamada.pg.process.UnixSocketFactory;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// The address of a PostgreSQL server to check.
///
/// @param host a host name, an IP address, or the directory of the Unix-domain socket
record Server(String host, int port) {

    /// The first login also loads the driver and TLS, which is slow on a busy host.
    private static final String TIMEOUT_SECONDS = "15";

    /// Parses a published `postgres://host:port/database`; returns null if it is invalid.
    static @Nullable Server of(@Nullable String connUrl) {
        try {
            UrlHost address =
                    UrlHost.of(URI.create(connUrl == null ? "" : connUrl.split(",", 2)[0]));
            return address == null
                    ? null
                    : new Server(address.host(), address.port() < 0 ? 5432 : address.port());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /// Connects as a configured role: `superuser`, `replication` or `rewind`.
    Connection connect(DiagnosticContext context, String role) throws SQLException {
        return DriverManager.getConnection(url("postgres"), login(context, role));
    }

    /// Opens a replication connection, as a standby does.
    Connection replicate(DiagnosticContext context) throws SQLException {
        Properties login = login(context, "replication");
        login.setProperty("replication", "true");
        login.setProperty("assumeMinServerVersion", "12");
        login.setProperty("preferQueryMode", "simple");
        return DriverManager.getConnection(url(""), login);
    }

    private String url(String database) {
        String address = isSocket() ? "localhost" : host.contains(":") ? "[" + host + "]" : host;
        return "jdbc:postgresql://" + address + ":" + port + "/" + database;
    }

    private boolean isSocket() {
        return host.startsWith("/");
    }

    private Properties login(DiagnosticContext context, String role) {
        Properties login = new Properties();
        login.setProperty("user", context.user(role));
        String password = context.text("postgresql", "authentication", role, "password");
        // An empty password keeps the driver from reading a password file.
        login.setProperty("password", password == null ? "" : password);
        for (String key :
                new String[] {"sslmode", "sslcert", "sslkey", "sslrootcert", "sslpassword"}) {
            String value = context.text("postgresql", "authentication", role, key);
            if (value != null) {
                login.setProperty(key, value);
            }
        }
        PemSocketFactory.useFor(login);
        if (isSocket()) {
            login.setProperty("socketFactory", UnixSocketFactory.class.getName());
            login.setProperty("socketFactoryArg", host + "/.s.PGSQL." + port);
            login.setProperty("sslmode", "disable");
        }
        login.setProperty("connectTimeout", TIMEOUT_SECONDS);
        login.setProperty("loginTimeout", TIMEOUT_SECONDS);
        login.setProperty("socketTimeout", TIMEOUT_SECONDS);
        login.setProperty("options", SessionOptions.of(Duration.ZERO));
        login.setProperty("ApplicationName", "tamada doctor");
        return login;
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
