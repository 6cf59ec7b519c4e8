package io.tamada.ctl.sql;

import io.tamada.client.ClientException;
import io.tamada.client.ServerAddress;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.Table;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.io.libpq.DriverSecurity;
import io.tamada.io.libpq.LibpqEnvironment;
import io.tamada.io.libpq.ZoneAliases;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/// Runs SQL on one server over a new connection. The JDBC driver is loaded from the class path.
public record SqlClient(
        @Nullable String database,
        @Nullable String user,
        @Nullable String password,
        LibpqEnvironment environment) {

    private static final String CONNECT_SECONDS = "5";
    private static final Result.Rows NOTHING = new Result.Rows(Table.of(List.of(), List.of()));

    /// The result of a statement.
    public sealed interface Result {
        /// The rows of the last statement; no columns if it returned no result set.
        record Rows(Table table) implements Result {}

        /// @param code the SQLSTATE, or the error message if there is none
        record Failed(String code) implements Result {}

        /// The connection or the login has failed, so the statement was not sent.
        record NotSent(String problem) implements Result {}

        /// The member does not exist or does not have the requested role.
        record NoConnection() implements Result {}
    }

    /// Initializes, in the background, what takes most of a JVM's first login: the driver, the
    /// locale data of its calendar, and the key derivation of SCRAM.
    public static void warmUp() {
        Thread _ = PlatformThreads.start("driver-start", SqlClient::initialize);
    }

    private static void initialize() {
        var _ = DriverManager.getDrivers();
        var _ = new GregorianCalendar();
        try {
            var password = new PBEKeySpec(new char[] {' '}, new byte[16], 1000, 256);
            var _ = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(password);
        } catch (GeneralSecurityException _) {
            // A login that needs this algorithm reports the error.
        }
    }

    /// @param recovery the required result of `pg_is_in_recovery()`; null for any
    public Result run(ServerAddress address, String sql, @Nullable Boolean recovery) {
        try (Connection connection = connect(address)) {
            if (recovery != null && !recovery.equals(isInRecovery(connection))) {
                return new Result.NoConnection();
            }
            return execute(connection, sql);
        } catch (SQLException e) {
            if ("08001".equals(e.getSQLState()) && DriverManager.drivers().findAny().isEmpty()) {
                throw new ClientException(
                        "No PostgreSQL driver is installed: add the jar 'postgresql' to the class path");
            }
            return new Result.NotSent(CtlError.text(e).replace('\n', ' '));
        }
    }

    /// Opens a new connection, which the caller must close.
    public Connection connect(ServerAddress address) throws SQLException {
        String unmet = environment.settingUnsupportedByDriver(Map.of());
        if (unmet != null) {
            throw new SQLException(
                    "the environment sets "
                            + unmet
                            + ", which the JDBC driver cannot enforce; use psql");
        }
        return ZoneAliases.connectWithAcceptedZone(
                () -> DriverManager.getConnection(url(address), properties()));
    }

    private String url(ServerAddress address) {
        String path = database == null ? "" : URLEncoder.encode(database, StandardCharsets.UTF_8);
        return "jdbc:postgresql://" + address + "/" + path;
    }

    private Properties properties() {
        Properties properties = new Properties();
        properties.setProperty("connectTimeout", CONNECT_SECONDS);
        properties.setProperty("loginTimeout", CONNECT_SECONDS);
        properties.setProperty("ApplicationName", "Patroni ctl");
        if (user != null) {
            properties.setProperty("user", user);
        }
        if (password != null) {
            properties.setProperty("password", password);
        }
        return DriverSecurity.complete(properties, environment);
    }

    private static boolean isInRecovery(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT pg_catalog.pg_is_in_recovery()")) {
            return rows.next() && rows.getBoolean(1);
        }
    }

    /// With several statements, the rows of the last one are returned.
    private static Result execute(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            Result.Rows last = NOTHING;
            boolean hasRows = statement.execute(sql);
            while (hasRows || statement.getUpdateCount() >= 0) {
                last = hasRows ? rows(statement.getResultSet()) : NOTHING;
                hasRows = statement.getMoreResults();
            }
            return last;
        } catch (SQLException e) {
            return new Result.Failed(Objects.requireNonNullElse(e.getSQLState(), CtlError.text(e)));
        }
    }

    /// The statement closes the result set.
    private static Result.Rows rows(ResultSet rows) throws SQLException {
        ResultSetMetaData meta = rows.getMetaData();
        List<String> titles = new ArrayList<>();
        for (int i = 1; i <= meta.getColumnCount(); i++) {
            titles.add(meta.getColumnLabel(i));
        }
        List<List<Object>> all = new ArrayList<>();
        while (rows.next()) {
            List<Object> row = new ArrayList<>(titles.size());
            for (int i = 1; i <= titles.size(); i++) {
                row.add(Objects.requireNonNullElse(SqlValues.of(rows, i), Table.Missing.VALUE));
            }
            all.add(row);
        }
        return new Result.Rows(Table.of(titles, all));
    }
}
