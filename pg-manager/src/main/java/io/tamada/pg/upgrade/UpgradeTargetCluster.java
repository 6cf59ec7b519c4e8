package io.tamada.pg.upgrade;

import io.tamada.ha.limits.PostgresVersions;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.Command;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Creates the empty cluster that `pg_upgrade` fills, with the properties of the running one.
final class UpgradeTargetCluster {

    /// The settings that are copied from the old server. `pg_upgrade` needs them, or records them
    /// in the control file, where standbys compare them with their own.
    private static final List<String> COPIED_SETTINGS =
            List.of(
                    "max_connections",
                    "max_locks_per_transaction",
                    "max_prepared_transactions",
                    "max_replication_slots",
                    "max_wal_senders",
                    "max_worker_processes",
                    "shared_preload_libraries",
                    "track_commit_timestamp",
                    "wal_level",
                    "wal_log_hints");

    /// `pg_upgrade` checks these in the new cluster. Not every version or minor release has them.
    private static final List<String> OPTIONAL_SETTINGS =
            List.of("max_active_replication_origins", "output_plugin_libraries");

    private UpgradeTargetCluster() {}

    /// Runs `initdb` in the parent of the new directory.
    ///
    /// @param old a superuser's connection to the running server
    /// @param wal null to keep the WAL inside the data directory
    /// @return the role that owns the system catalogs
    static String create(
            ServerSettings settings,
            Connection old,
            UpgradeRecord.Programs programs,
            Path data,
            @Nullable Path wal,
            boolean durable)
            throws IOException, SQLException, InterruptedException {
        String user = Queries.text(old, "SELECT rolname FROM pg_roles WHERE oid = 10");
        String template = " FROM pg_database WHERE datname = 'template0'";
        List<String> options =
                new ArrayList<>(
                        List.of(
                                "--pgdata=" + data,
                                "--username=" + user,
                                // Trust is safe here, because the server's only socket is in a
                                // private directory.
                                "--auth-local=trust",
                                "--auth-host=reject",
                                "--locale=C",
                                "--encoding="
                                        + Queries.text(
                                                old,
                                                "SELECT pg_encoding_to_char(encoding)" + template),
                                "--lc-collate=" + Queries.text(old, "SELECT datcollate" + template),
                                "--lc-ctype=" + Queries.text(old, "SELECT datctype" + template),
                                "--wal-segsize="
                                        + Queries.text(
                                                old,
                                                "SELECT bytes_per_wal_segment / 1048576 FROM pg_control_init()")));
        if (setting(old, "data_checksums").equals("on")) {
            options.add("--data-checksums");
        } else if (programs.version() >= 18) {
            options.add("--no-data-checksums");
        }
        if (setting(old, "data_directory_mode").equals("0750")) {
            options.add("--allow-group-access");
        }
        if (wal != null) {
            options.add("--waldir=" + wal);
        }
        if (!durable) {
            options.add("--no-sync");
        }
        Installation.run(
                new Installation(Path.of(programs.binDir()))
                        .command("initdb")
                        .plus(options)
                        .in(data.resolveSibling(".")));
        StringBuilder lines = new StringBuilder();
        parameters(settings, old, programs, data)
                .forEach((name, value) ->
                        lines.append(name)
                                .append(" = ")
                                .append(ConfigFiles.quoted(value))
                                .append('\n'));
        Files.writeString(data.resolve("postgresql.conf"), lines, StandardOpenOption.APPEND);
        return user;
    }

    private static Map<String, String> parameters(
            ServerSettings settings, Connection old, UpgradeRecord.Programs programs, Path data)
            throws SQLException, InterruptedException {
        Map<String, String> values = new TreeMap<>();
        for (String name : COPIED_SETTINGS) {
            values.put(name, setting(old, name));
        }
        if (PostgresVersions.halvesLocks(
                Installation.major(new DataDirectory(settings.dataDir).version()),
                programs.version())) {
            values.compute(
                    "max_locks_per_transaction",
                    (_, locks) -> Long.toString(2 * Long.parseLong(locks)));
        }

        Map<String, String> configured =
                Objects.requireNonNullElse(settings.parameters.base(), Map.of());
        for (String name : OPTIONAL_SETTINGS) {
            String value = Sql.one(old, "SELECT current_setting('" + name + "', true)");
            if (value == null) {
                value = configured.get(name);
            }
            if (value == null && name.equals("max_active_replication_origins")) {
                // Before version 18, max_replication_slots also limits the replication origins.
                value = values.get("max_replication_slots");
            }
            Command probe =
                    new Installation(Path.of(programs.binDir()))
                            .command("postgres", "-D", data.toString(), "-C", name);
            if (value != null && Installation.attempt(probe).succeeded()) {
                values.put(name, value);
            }
        }
        return values;
    }

    static String setting(Connection connection, String name) throws SQLException {
        return Queries.text(connection, "SELECT current_setting('" + name + "')");
    }
}
