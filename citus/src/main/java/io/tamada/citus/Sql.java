package io.tamada.citus;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/// Runs parameterized statements.
final class Sql {

    private Sql() {}

    static void run(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            statement.execute();
        }
    }
}
