package io.tamada.pg.upgrade;

import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Queries that return lists from one database or from all.
final class Queries {

    /// This timeout is long enough for a statement that reads the size of every file.
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private Queries() {}

    /// Returns the first column of all rows.
    static List<String> column(Connection connection, String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                values.add(String.valueOf(rows.getString(1)));
            }
        }
        return values;
    }

    /// Returns the first column in every database, with the databases that have each value.
    static Map<String, List<String>> inEachDatabase(Sql.Target server, String sql)
            throws SQLException {
        Map<String, List<String>> found = new TreeMap<>();
        for (String database : databases(server)) {
            try (Connection connection = Sql.open(server.withDatabase(database))) {
                for (String value : column(connection, sql)) {
                    found.computeIfAbsent(value, _ -> new ArrayList<>()).add(database);
                }
            }
        }
        return found;
    }

    /// Returns the databases that accept connections.
    static List<String> databases(Sql.Target server) throws SQLException {
        try (Connection connection = Sql.open(server)) {
            return column(
                    connection,
                    "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY 1");
        }
    }

    static String text(Connection connection, String sql) throws SQLException {
        return Objects.requireNonNullElse(Sql.one(connection, sql), "");
    }
}
