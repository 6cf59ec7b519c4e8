package io.tamada.citus;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/// Sets up Citus in the database of a new group.
final class CitusDatabase {

    private static final String ALWAYS_THERE = "postgres";

    private CitusDatabase() {}

    /// Idempotent.
    ///
    /// @param login the credentials for connections between servers in libpq format; null if none
    ///   are needed
    /// @param coordinator this server's address if it is the coordinator; otherwise null
    static void prepare(
            Citus.Databases databases,
            String name,
            @Nullable String login,
            @Nullable NodeAddress coordinator)
            throws SQLException {
        if (!name.equals(ALWAYS_THERE)) {
            try (Connection connection = databases.open(ALWAYS_THERE)) {
                create(connection, name);
            }
        }
        try (Connection connection = databases.open(name)) {
            Sql.run(connection, "SET synchronous_commit TO local");
            Sql.run(connection, "CREATE EXTENSION IF NOT EXISTS citus");
            if (login != null) {
                Sql.run(
                        connection,
                        "INSERT INTO pg_dist_authinfo VALUES (0, current_user, ?)"
                                + " ON CONFLICT (rolename, nodeid) DO UPDATE SET authinfo = excluded.authinfo",
                        login);
            }
            if (coordinator != null) {
                Sql.run(
                        connection,
                        "SELECT citus_set_coordinator_host(?, ?)",
                        coordinator.host(),
                        coordinator.port());
            }
        }
    }

    private static void create(Connection connection, String name) throws SQLException {
        if (Sql.finds(connection, "SELECT 1 FROM pg_database WHERE datname = ?", name)) {
            return;
        }
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE " + statement.enquoteIdentifier(name, true));
        }
    }
}
