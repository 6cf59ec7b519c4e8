package io.tamada.testkit.cluster;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

final class Sql {

    private Sql() {}

    /// Runs a statement on a new connection, and returns its first value, or an empty string.
    static String run(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return "";
            }
            try (ResultSet rows = statement.getResultSet()) {
                return rows.next() ? rows.getString(1) : "";
            }
        }
    }

    /// Returns the URL of one member, for the application's user.
    static String url(Member member) {
        return "jdbc:postgresql://127.0.0.1:%d/app?user=app&password=%s"
                .formatted(member.port(), PostgresCluster.PASSWORD);
    }
}
