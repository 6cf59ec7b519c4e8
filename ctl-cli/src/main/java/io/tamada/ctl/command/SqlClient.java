package io.tamada.ctl.command;

import io.tamada.client.internal.UrlAddress;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.Table;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// One statement on one server, over a connection of its own. The driver is found on the class
/// path.
public record SqlClient(
        @Nullable String database, @Nullable String user, @Nullable String password) {

    private static final String CONNECT_SECONDS = "5";
    private static final Table NOTHING = Table.of(List.of(), List.of());

    /// What came of a statement.
    sealed interface Result {
        record Rows(Table table) implements Result {}

        /// @param code the server's SQLSTATE, or a message where it gave none
        record Failed(String code) implements Result {}

        /// There is no such member, or it isn't in the role that was asked for.
        record NoConnection() implements Result {}
    }

    /// @param recovery what the server has to say of being in recovery; null when it doesn't matter
    Result run(UrlAddress address, String sql, @Nullable Boolean recovery) {
        try (Connection connection = connect(address)) {
            if (recovery != null && !recovery.equals(isInRecovery(connection))) {
                return new Result.NoConnection();
            }
            return execute(connection, sql);
        } catch (SQLException e) {
            if ("08001".equals(e.getSQLState()) && DriverManager.drivers().findAny().isEmpty()) {
                throw new CtlError(
                        "No PostgreSQL driver is installed: add the jar 'postgresql' to the class path");
            }
            return new Result.Failed(String.valueOf(e.getMessage()).replace('\n', ' '));
        }
    }

    /// A connection of its own, which the caller closes.
    public Connection connect(UrlAddress address) throws SQLException {
        return DriverManager.getConnection(url(address), properties());
    }

    private String url(UrlAddress address) {
        return "jdbc:postgresql://" + address + "/" + (database == null ? "" : database);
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
        return properties;
    }

    private static boolean isInRecovery(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT pg_catalog.pg_is_in_recovery()")) {
            return rows.next() && rows.getBoolean(1);
        }
    }

    /// Several statements may be given: the last one's rows count.
    private static Result execute(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            Table last = NOTHING;
            boolean hasRows = statement.execute(sql);
            while (hasRows || statement.getUpdateCount() >= 0) {
                last = hasRows ? rows(statement) : NOTHING;
                hasRows = statement.getMoreResults();
            }
            return new Result.Rows(last);
        } catch (SQLException e) {
            return new Result.Failed(
                    Objects.requireNonNullElse(e.getSQLState(), String.valueOf(e.getMessage())));
        }
    }

    private static Table rows(Statement statement) throws SQLException {
        try (ResultSet rows = statement.getResultSet()) {
            return table(rows);
        }
    }

    private static Table table(ResultSet rows) throws SQLException {
        ResultSetMetaData meta = rows.getMetaData();
        List<String> titles = new ArrayList<>();
        for (int i = 1; i <= meta.getColumnCount(); i++) {
            titles.add(meta.getColumnLabel(i));
        }
        List<List<Object>> all = new ArrayList<>();
        while (rows.next()) {
            List<Object> row = new ArrayList<>();
            for (int i = 1; i <= titles.size(); i++) {
                Object value = SqlValues.of(rows, i);
                row.add(value == null ? Table.Missing.VALUE : value);
            }
            all.add(row);
        }
        return Table.of(titles, all);
    }
}
