package io.tamada.pg.sql;

import io.tamada.ha.model.internal.Errors;
import io.tamada.io.tls.TlsFailures;
import io.tamada.pg.internal.Credentials;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.GT;

/// Opens PostgreSQL connections with connect, response and statement timeouts.
public final class Sql {

    /// Maps libpq connection setting names to those of the driver.
    private static final Map<String, String> DRIVER_NAMES =
            Map.of(
                    "sslmode", "sslmode",
                    "sslcert", "sslcert",
                    "sslkey", "sslkey",
                    "sslrootcert", "sslrootcert",
                    "sslcrl", "sslcrl",
                    "sslcrldir", "sslcrldir",
                    "gssencmode", "gssEncMode",
                    "channel_binding", "channelBinding",
                    "sslnegotiation", "sslNegotiation");

    private static final PendingLogins LOGINS = new PendingLogins();

    private Sql() {}

    /// The address, role and timeouts of a connection.
    ///
    /// @param readWriteOnly whether to select, among several hosts, the one that accepts writes
    /// @param statementTimeout zero for none
    /// @param options the session options that depend on the version and the role
    /// @param isForRepair see [#forRepair]
    public record Target(
            ServerAddress address,
            boolean isLocal,
            String database,
            Credentials role,
            String applicationName,
            Replication replication,
            boolean readWriteOnly,
            Duration responseTimeout,
            Duration statementTimeout,
            String options,
            boolean isForRepair) {
        /// Returns this target with the login timeout of `pg_rewind`.
        public Target forRepair() {
            return new Target(
                    address,
                    isLocal,
                    database,
                    role,
                    applicationName,
                    replication,
                    readWriteOnly,
                    responseTimeout,
                    statementTimeout,
                    options,
                    true);
        }

        /// Returns the login timeout: that of `pg_rewind` during a repair, otherwise the given one.
        public Duration loginTimeout(Duration usual) {
            return isForRepair ? ConnInfo.CONNECT_TIMEOUT : usual;
        }

        public Target withAddress(ServerAddress other) {
            return new Target(
                    other,
                    isLocal,
                    database,
                    role,
                    applicationName,
                    replication,
                    readWriteOnly,
                    responseTimeout,
                    statementTimeout,
                    options,
                    isForRepair);
        }

        public Target replicating(Replication value) {
            return new Target(
                    address,
                    isLocal,
                    database,
                    role,
                    applicationName,
                    value,
                    readWriteOnly,
                    responseTimeout,
                    statementTimeout,
                    options,
                    isForRepair);
        }

        public Target withDatabase(String otherDatabase) {
            return new Target(
                    address,
                    isLocal,
                    otherDatabase,
                    role,
                    applicationName,
                    replication,
                    readWriteOnly,
                    responseTimeout,
                    statementTimeout,
                    options,
                    isForRepair);
        }

        /// Returns this target with the given response timeout and no statement timeout.
        public Target withTimeout(Duration atMost) {
            return new Target(
                    address,
                    isLocal,
                    database,
                    role,
                    applicationName,
                    replication,
                    readWriteOnly,
                    atMost,
                    Duration.ZERO,
                    options,
                    isForRepair);
        }

        /// Returns this target for the one of several hosts that accepts writes.
        public Target writable() {
            return new Target(
                    address,
                    isLocal,
                    database,
                    role,
                    applicationName,
                    replication,
                    address.host().contains(","),
                    responseTimeout,
                    statementTimeout,
                    options,
                    isForRepair);
        }
    }

    public enum Replication {
        NO,
        /// Replication commands only. Requires a `replication` line in `pg_hba.conf`.
        PHYSICAL,
        /// Replication commands and SQL in a database.
        DATABASE
    }

    public static Connection open(Target target) throws SQLException {
        return open(target, new Properties(), 0);
    }

    /// Opens a connection even if one earlier login is still unanswered, whose backend may be the
    /// only one that is stuck.
    public static Connection openSecond(Target target) throws SQLException {
        return open(target, new Properties(), 1);
    }

    /// Fails if the server accepts no connections at all: it does not respond, is starting or
    /// stopping, or has no free connection slot. No password is sent, so this cannot lock an
    /// account.
    public static void requireAvailable(Target target) throws SQLException {
        Properties p = new Properties();
        p.setProperty("requireAuth", "none");
        try {
            open(target, p, 1).close();
        } catch (SQLException e) {
            if (isUnanswered(e) || isStarting(e) || isTooManyConnections(e)) {
                throw e;
            }
        }
    }

    private static Connection open(Target target, Properties p, int toleratedPending)
            throws SQLException {

        p.setProperty("user", target.role().usernameOrSystemUser());
        if (target.role().password() != null) {
            p.setProperty("password", target.role().password().reveal());
        }
        if (target.role().sslPassword() != null) {
            p.setProperty("sslpassword", target.role().sslPassword().reveal());
        }
        p.setProperty("gssEncMode", "disable");
        target.role()
                .tls()
                .forEach((name, value) -> {
                    String driverName = DRIVER_NAMES.get(name);
                    if (driverName != null) {
                        p.setProperty(driverName, value);
                    }
                });
        long seconds = Math.max(1, target.responseTimeout().plusMillis(999).toSeconds());
        long connectSeconds = Math.min(seconds, 5);
        p.setProperty("connectTimeout", Long.toString(connectSeconds));
        p.setProperty("loginTimeout", "0");
        Duration loginTimeout = target.loginTimeout(Duration.ofSeconds(connectSeconds));
        if (target.isForRepair()) {
            // With log_hostname, the server looks up the name before it answers these requests.
            p.setProperty("sslResponseTimeout", Long.toString(loginTimeout.toMillis()));
            p.setProperty("gssResponseTimeout", Long.toString(loginTimeout.toMillis()));
        }
        p.setProperty("tcpKeepAlive", "true");
        p.setProperty("ApplicationName", target.applicationName());
        p.setProperty("preferQueryMode", "simple");
        p.setProperty("assumeMinServerVersion", "10");
        p.setProperty("logUnclosedConnections", "false");
        if (target.readWriteOnly()) {
            p.setProperty("targetServerType", "primary");
        }
        switch (target.replication()) {
            case NO -> {}
            case PHYSICAL -> p.setProperty("replication", "true");
            case DATABASE -> p.setProperty("replication", "database");
        }
        if (target.replication() != Replication.PHYSICAL) {
            p.setProperty(
                    "options", SessionOptions.of(target.statementTimeout()) + target.options());
        }
        Connection connection =
                LOGINS.open(
                        target,
                        loginTimeout,
                        toleratedPending,
                        atMost -> {
                            p.setProperty("socketTimeout", Long.toString(atMost.toSeconds()));
                            return DriverLogin.connect(url(target, p), p);
                        });
        try {
            connection.setNetworkTimeout(
                    Runnable::run, Math.clamp(seconds * 1000, 1, Integer.MAX_VALUE));
            if (target.replication() != Replication.PHYSICAL) {
                disableNewerTimeouts(connection);
            }
            return connection;
        } catch (SQLException e) {
            abort(connection);
            throw e;
        }
    }

    /// Turns off the timeouts that newer versions have. The server's version may have been unknown
    /// before the login, and older versions reject them as connection options.
    private static void disableNewerTimeouts(Connection connection) throws SQLException {
        int major = connection.getMetaData().getDatabaseMajorVersion();
        if (major >= 14) {
            execute(
                    connection,
                    "SET idle_session_timeout = 0"
                            + (major >= 17 ? "; SET transaction_timeout = 0" : ""));
        }
    }

    private static String url(Target target, Properties p) {
        String database =
                java.net.URLEncoder.encode(
                        target.database(), java.nio.charset.StandardCharsets.UTF_8);
        ServerAddress address = target.address();
        if (address.host().startsWith("/")) {
            p.setProperty("socketFactory", UnixSocketFactory.class.getName());
            p.setProperty("socketFactoryArg", address.host() + "/.s.PGSQL." + address.firstPort());
            p.setProperty("sslmode", "disable");
            p.setProperty("sslNegotiation", "postgres");
            p.setProperty("gssEncMode", "disable");
            return "jdbc:postgresql://localhost:" + address.firstPort() + "/" + database;
        }
        List<String> parts = new ArrayList<>();
        String[] ports = address.port().split(",", -1);
        for (int i = 0; i < address.hosts().size(); i++) {
            parts.add(
                    new ServerAddress(address.hosts().get(i), ports[Math.min(i, ports.length - 1)])
                            .urlForm());
        }
        return "jdbc:postgresql://" + String.join(",", parts) + "/" + database;
    }

    public static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(forServer(connection, sql));
        }
    }

    /// The first column of the first row; null when there is none.
    public static @Nullable String one(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(forServer(connection, sql))) {
            return rows.next() ? rows.getString(1) : null;
        }
    }

    private static String forServer(Connection connection, String sql) throws SQLException {
        // The version is known from connection startup, so this needs no round trip.
        return XlogNames.translate(
                connection.getMetaData().getDatabaseMajorVersion() * 10_000, sql);
    }

    public static void closeQuietly(@Nullable Connection connection) {
        if (connection != null) {
            try {
                connection.close();
            } catch (SQLException e) {
                // The connection is closed either way.
            }
        }
    }

    /// Closes a connection without waiting for the server.
    public static void abort(@Nullable Connection connection) {
        if (connection != null) {
            try {
                connection.abort(Runnable::run);
            } catch (SQLException e) {
                // The connection is closed either way.
            }
        }
    }

    /// Whether the server rejected the connection because it is starting up or shutting down.
    public static boolean isStarting(SQLException e) {
        return "57P03".equals(e.getSQLState());
    }

    /// Whether the login has timed out. That error has no SQLSTATE of its own.
    public static boolean isLoginTimeout(SQLException e) {
        return GT.tr("Connection attempt timed out.").equals(e.getMessage());
    }

    /// Whether the login as a whole, or one read or connection attempt, has timed out.
    public static boolean isTimeout(SQLException e) {
        return isLoginTimeout(e) || e.getCause() instanceof SocketTimeoutException;
    }

    /// Whether the connection timed out, was refused by the kernel, or was closed without a
    /// response. A server that hangs up during the TLS handshake has responded.
    public static boolean isUnanswered(SQLException e) {
        boolean closed = false;
        for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof SocketTimeoutException) {
                return true;
            }
            closed |= cause instanceof SocketException || cause instanceof EOFException;
        }
        return isLoginTimeout(e) || (closed && !(e.getCause() instanceof SSLHandshakeException));
    }

    /// Whether all connection slots are in use.
    public static boolean isTooManyConnections(SQLException e) {
        return "53300".equals(e.getSQLState());
    }

    /// Whether the server has rejected the login, or asked for a password that is not configured.
    public static boolean isLoginRefused(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        return state.startsWith("28") || state.equals("08004");
    }

    /// Whether the password was refused, so that more attempts could lock the account. A refusal by
    /// LDAP, PAM or RADIUS has no SQLSTATE of its own.
    public static boolean isPasswordRefused(SQLException e) {
        return "28P01".equals(e.getSQLState())
                || Stream.of("password", "LDAP", "PAM", "RADIUS")
                        .anyMatch(method ->
                                Errors.text(e).contains(method + " authentication failed"));
    }

    public static String literal(String text) {
        String quoted = "'" + text.replace("'", "''") + "'";
        return text.indexOf('\\') < 0 ? quoted : " E" + quoted.replace("\\", "\\\\");
    }

    public static String identifier(String name) {
        return "\"" + name.replace("\"", "\"\"") + "\"";
    }

    /// Returns the first line of the server's error message.
    public static String problem(SQLException e) {
        String message = Errors.text(e).lines().findFirst().orElse("");
        for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof InvocationTargetException failed
                    && failed.getCause() instanceof IOException unusable) {
                return "could not load the TLS files: " + Errors.text(unusable);
            }
            if (cause instanceof UnknownHostException) {
                return "unknown host " + Errors.text(cause);
            }
        }
        if (e.getCause() instanceof SSLException tls) {
            return TlsFailures.describe(tls).orElse(message);
        }
        String state = e.getSQLState();
        return state == null || state.startsWith("08")
                ? message
                : message + String.format(Locale.ROOT, " (SQLSTATE %s)", state);
    }
}
