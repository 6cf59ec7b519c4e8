package io.tamada.node.generate;

import io.tamada.ha.model.internal.SharedParameter;
import io.tamada.pg.format.PostmasterFile;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.sql.DriverLogin;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings and roles of a running server.
///
/// @param version the value of `server_version_num`
/// @param parameters the explicitly set parameters, and those that must match on all members
/// @param replicationUsers the roles with LOGIN and REPLICATION that are not superusers
/// @param programs the directory of the server executables; null if unknown
record RunningServer(
        int version,
        Map<String, String> parameters,
        List<String> replicationUsers,
        @Nullable Path programs) {

    /// The parameters that must match on all members. They are read even if they are not set.
    static final List<String> SHARED =
            Stream.of(SharedParameter.values()).map(SharedParameter::parameter).toList();

    private static final List<String> DEDICATED =
            List.of(
                    "data_checksums",
                    "listen_addresses",
                    "port",
                    "cluster_name",
                    "data_directory",
                    "config_file",
                    "hba_file",
                    "ident_file",
                    "hosts_file");

    RunningServer {
        parameters = Map.copyOf(parameters);
        replicationUsers = List.copyOf(replicationUsers);
    }

    /// Queries a server.
    ///
    /// @throws SQLException if the connection or a query fails
    static RunningServer readFrom(Dsn dsn) throws SQLException {
        try (Connection connection = DriverLogin.connect(dsn.driverUrl(), dsn.driverProperties());
                Statement statement = connection.createStatement()) {
            if (!"on".equals(one(statement, "SHOW is_superuser"))) {
                throw new SQLException(
                        "user '"
                                + one(statement, "SELECT current_user")
                                + "' is not a superuser; connect as a superuser");
            }
            Map<String, String> parameters = parameters(statement);
            List<String> users =
                    all(
                            statement,
                            "SELECT rolname FROM pg_roles"
                                    + " WHERE rolreplication AND rolcanlogin AND NOT rolsuper ORDER BY 1");
            int version = Integer.parseInt(one(statement, "SHOW server_version_num"));
            return new RunningServer(
                    version, parameters, users, programs(parameters.get("data_directory")));
        }
    }

    /// Reads the server's parameters. For a parameter that the driver, the role or the database
    /// overrides in this session, the value comes from `pg_file_settings`.
    private static Map<String, String> parameters(Statement statement) throws SQLException {
        List<String> always = new ArrayList<>(SHARED);
        always.addAll(DEDICATED);
        String query =
                """
                SELECT name, current_setting(name)
                  FROM pg_settings
                 WHERE (context <> 'internal'
                        AND source IN ('configuration file', 'command line', 'environment variable')
                        AND name !~ '^(recovery_target|primary_conninfo$|primary_slot_name$|promote_trigger_file$)')
                    OR name IN ('%s')
                UNION ALL
                SELECT s.name, f.setting FROM pg_settings s JOIN pg_file_settings f ON lower(f.name) = lower(s.name)
                 WHERE f.applied AND s.source IN ('client', 'session', 'global', 'database', 'user', 'database user')
                """
                        .formatted(String.join("','", always));
        Map<String, String> found = new TreeMap<>();
        try (ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                found.put(rows.getString(1), rows.getString(2));
            }
        }
        return found;
    }

    private static String one(Statement statement, String query) throws SQLException {
        return all(statement, query).getFirst();
    }

    private static List<String> all(Statement statement, String query) throws SQLException {
        List<String> values = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    /// Returns the directory of the postmaster executable, which must be running on this host.
    private static @Nullable Path programs(@Nullable String dataDirectory) {
        PostmasterFile file =
                dataDirectory == null ? null : PostmasterFile.read(Path.of(dataDirectory));
        Path program = file == null ? null : OsProcess.executable(file.pid());
        return program == null ? null : program.getParent();
    }
}
