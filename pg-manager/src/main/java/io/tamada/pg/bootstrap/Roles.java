package io.tamada.pg.bootstrap;

import io.tamada.pg.internal.Credentials;
import io.tamada.pg.internal.Secret;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.postgresql.util.PasswordUtil;

/// Creates the database roles for replication and for the agents.
final class Roles {

    private static final List<String> REWIND_FUNCTIONS =
            List.of(
                    "pg_ls_dir(text, boolean, boolean)",
                    "pg_stat_file(text, boolean)",
                    "pg_read_binary_file(text)",
                    "pg_read_binary_file(text, bigint, bigint, boolean)");

    /// Keeps the session's statements out of the server log and stops them from waiting for a
    /// standby, which the configuration in a restored backup may name.
    private static final List<String> SESSION_SETTINGS =
            List.of(
                    "SET synchronous_commit TO local",
                    "SET log_min_messages TO panic",
                    "SET track_activities TO off",
                    "SET log_statement TO none",
                    "SET log_duration TO off",
                    "SET log_min_duration_statement TO -1",
                    "SET log_min_error_statement TO panic",
                    "SET pg_stat_statements.track_utility TO off",
                    "SET pgaudit.log TO none");

    private Roles() {}

    static void createSuperuser(Connection connection, ServerSettings settings)
            throws SQLException {
        Credentials role = settings.superuser;
        if (role.username() != null && role.password() != null) {
            create(connection, role, "SUPERUSER", settings.requiresScram());
        }
    }

    static void createReplicationAndRewindRoles(
            Connection connection, ServerSettings settings, PgVersion version) throws SQLException {
        if (settings.replication.username() != null) {
            create(connection, settings.replication, "REPLICATION", settings.requiresScram());
        }
        Credentials rewind = settings.rewind;
        boolean own =
                rewind.username() != null
                        && !rewind.username().equals(settings.superuser.username());
        if (own && version.atLeast(110_000)) {
            create(connection, rewind, "", settings.requiresScram());
            for (String function : REWIND_FUNCTIONS) {
                Sql.execute(
                        connection,
                        "GRANT EXECUTE ON FUNCTION pg_catalog."
                                + function
                                + " TO "
                                + Sql.identifier(String.valueOf(rewind.username())));
            }
            if (version.atLeast(170_000)) {
                // A login trigger must not keep a member from rejoining.
                Sql.execute(
                        connection,
                        "ALTER ROLE "
                                + Sql.identifier(String.valueOf(rewind.username()))
                                + " SET event_triggers = off");
            }
        }
    }

    private static void create(
            Connection connection, Credentials role, String attributes, boolean scram)
            throws SQLException {
        String name = String.valueOf(role.username());
        for (String setting : SESSION_SETTINGS) {
            Sql.execute(connection, setting);
        }
        String found =
                Sql.one(connection, "SELECT 1 FROM pg_roles WHERE rolname = " + Sql.literal(name));
        String statement =
                (found == null ? "CREATE" : "ALTER")
                        + " ROLE "
                        + Sql.identifier(name)
                        + " WITH LOGIN "
                        + attributes;
        Secret password = role.password();
        if (password == null) {
            Sql.execute(connection, statement);
        } else {
            withPassword(connection, statement, name, password, scram);
        }
    }

    /// Sends the password as a hash. It is sent in clear text only if the server refuses the hash,
    /// for example because a password policy must see the password.
    private static void withPassword(
            Connection connection, String statement, String user, Secret password, boolean scram)
            throws SQLException {
        String kind =
                scram || "scram-sha-256".equals(Sql.one(connection, "SHOW password_encryption"))
                        ? "scram-sha-256"
                        : "md5";
        String hash = PasswordUtil.encodePassword(user, password.reveal().toCharArray(), kind);
        try {
            Sql.execute(connection, statement + " PASSWORD " + Sql.literal(hash));
        } catch (SQLException e) {
            if (connection.isClosed()) {
                throw e;
            }
            if (scram) {
                Sql.execute(connection, "SET password_encryption TO 'scram-sha-256'");
            }
            Sql.execute(
                    connection,
                    statement + " ENCRYPTED PASSWORD " + Sql.literal(password.reveal()));
        }
    }
}
