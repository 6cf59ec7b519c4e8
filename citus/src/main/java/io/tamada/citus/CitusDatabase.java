package io.tamada.citus;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/// Sets up Citus in one database of a group's primary. Both methods are idempotent.
///
/// @param login the credentials for connections between servers in libpq format; null if none are
///   needed
record CitusDatabase(Citus.Databases databases, String name, @Nullable String login) {

    private static final String MAINTENANCE_DATABASE = "postgres";

    private static final String ADD_LOGIN =
            "INSERT INTO pg_dist_authinfo VALUES (0, current_user, ?) ON CONFLICT ";

    private static final String SET_COORDINATOR = "SELECT citus_set_coordinator_host(?, ?)";

    /// Sets up a new group. Its data may come from a backup, so the login and the coordinator's
    /// address are replaced.
    ///
    /// @param coordinator this server's address if it is the coordinator; otherwise null
    void initialize(@Nullable NodeAddress coordinator) throws SQLException {
        prepare(
                coordinator,
                ADD_LOGIN + "(rolename, nodeid) DO UPDATE SET authinfo = excluded.authinfo",
                SET_COORDINATOR);
    }

    /// Adds only what is missing.
    ///
    /// @param coordinator this server's address if it is the coordinator; otherwise null
    void complete(@Nullable NodeAddress coordinator) throws SQLException {
        prepare(
                coordinator,
                ADD_LOGIN + "DO NOTHING",
                SET_COORDINATOR
                        + " WHERE NOT EXISTS (SELECT 1 FROM pg_dist_node WHERE groupid = 0 AND noderole = 'primary')");
    }

    private void prepare(@Nullable NodeAddress coordinator, String addLogin, String setCoordinator)
            throws SQLException {
        if (!name.equals(MAINTENANCE_DATABASE)) {
            try (Connection connection = databases.open(MAINTENANCE_DATABASE)) {
                configure(connection);
                create(connection);
            }
        }
        try (Connection connection = databases.open(name)) {
            configure(connection);
            Sql.run(connection, "CREATE EXTENSION IF NOT EXISTS citus");
            if (login != null) {
                Sql.run(connection, addLogin, login);
            }
            if (coordinator != null) {
                Sql.run(connection, setCoordinator, coordinator.host(), coordinator.port());
            }
        }
    }

    /// A new primary may have no synchronous standby yet.
    private static void configure(Connection connection) throws SQLException {
        Sql.run(connection, "SET synchronous_commit TO local");
        Sql.run(connection, "SET statement_timeout TO 0");
    }

    private void create(Connection connection) throws SQLException {
        if (Sql.returnsRow(connection, "SELECT 1 FROM pg_database WHERE datname = ?", name)) {
            return;
        }
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE \"" + name.replace("\"", "\"\"") + "\"");
        }
    }
}
