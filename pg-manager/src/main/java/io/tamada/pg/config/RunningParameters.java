package io.tamada.pg.config;

import io.tamada.ha.model.PendingRestart;
import io.tamada.pg.config.file.RestoreGate;
import io.tamada.pg.internal.ControlledParameter;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerStatus;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.RunningValue;
import io.tamada.pg.sql.ConnInfo;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.Pgpass;
import io.tamada.pg.sql.RequiredStandbys;
import io.tamada.pg.sql.SqlProbe;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Compares the parameters of a running server with the configured ones.
final class RunningParameters {

    /// The encoding in which Java passes arguments to a program.
    private static final Charset ARGUMENTS = Charset.forName(System.getProperty("native.encoding"));

    private static final int NAME_BYTES_MAX = 63;

    private final PgInstance instance;
    private final PersistentSession sql;

    RunningParameters(PgInstance instance, PersistentSession sql) {
        this.instance = instance;
        this.sql = sql;
    }

    boolean exists() {
        return instance.postmaster().find() != null;
    }

    boolean isReady() {
        Postmaster.Running running = instance.postmaster().find();
        return running != null
                && ServerStatus.of(running.file(), instance.data().version(), sql).equals("ready");
    }

    String synchronousNames() throws SQLException {
        return String.valueOf(sql.one("SELECT current_setting('synchronous_standby_names')"));
    }

    /// Whether the server is a primary on which every commit would wait with this value of
    /// `synchronous_standby_names`.
    boolean commitsWouldWait(String names) throws SQLException {
        return sql.call(RequiredStandbys.parse(names)::blockCommits);
    }

    /// Lists the parameters that require a restart. `pg_settings.pending_restart` alone is not
    /// enough: it stays set when a pending value is removed from the files, and it is also set when
    /// the default replaces an equal value.
    private static final String SETTINGS =
"""
SELECT name, setting, unit, vartype, set_by_file, pending_restart AND (set_by_file OR
  lower(name) IN (SELECT lower(name) FROM pg_file_settings WHERE name IS NOT NULL)) AS pending
FROM pg_settings, LATERAL (SELECT source = 'configuration file' AND setting IS DISTINCT FROM boot_val) s (set_by_file)
WHERE context = 'postmaster' AND name <> 'data_directory' AND name <> 'config_file'\
""";

    /// Returns the parameters that require a restart and differ from the wanted values.
    ///
    /// @param unwritten the parameters whose wanted value is not in the files
    PendingRestart pending(Map<String, String> wanted, Set<String> unwritten) throws SQLException {
        return sql.call(connection -> pending(connection, wanted, unwritten));
    }

    private static PendingRestart pending(
            Connection connection, Map<String, String> wanted, Set<String> unwritten)
            throws SQLException {
        Map<String, PendingRestart.Change> changes = new TreeMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet r = statement.executeQuery(SETTINGS)) {
            while (r.next()) {
                String name = SqlProbe.text(r, "name");
                if (RecoverySettings.NAMES.contains(name)
                        || name.equals(ControlledParameter.HOT_STANDBY.parameter)) {
                    // These change with the role. A promoted server needs no restart for them.
                    continue;
                }
                RunningValue running =
                        new RunningValue(
                                SqlProbe.text(r, "setting"),
                                r.getString("unit"),
                                SqlProbe.text(r, "vartype"));
                String value = wanted.get(name);
                // The command line overrides the file, so the server does not report these as
                // pending. For all others, trust the server: -1, for example, may resolve to the
                // running value.
                boolean unreported =
                        unwritten.contains(name) || ControlledParameter.names().contains(name);
                boolean differs =
                        !unreported
                                ? r.getBoolean("pending")
                                : value == null
                                        ? r.getBoolean("set_by_file")
                                        : name.equals(ControlledParameter.CLUSTER_NAME.parameter)
                                                ? !isClusterName(
                                                        running.setting(),
                                                        value.getBytes(ARGUMENTS))
                                                : !running.matches(value);
                if (differs) {
                    changes.put(name, change(name, running, value));
                }
            }
        }
        return new PendingRestart(changes);
    }

    /// Describes a pending change, which the REST API shows without authentication. The value of an
    /// extension's string parameter may be a secret key, so it is hidden.
    ///
    /// @param wanted null if it is not known
    static PendingRestart.Change change(
            String name, RunningValue running, @Nullable String wanted) {
        return name.contains(".") && running.type().equals("string")
                ? new PendingRestart.Change("?", "?")
                : new PendingRestart.Change(running.readable(), wanted == null ? "?" : wanted);
    }

    /// Whether the server's `cluster_name` results from the given value. PostgreSQL truncates the
    /// name, and replaces each byte that is not printable ASCII: with a question mark before
    /// version 16, and with an escape sequence since then.
    static boolean isClusterName(String shown, byte[] given) {
        StringBuilder marked = new StringBuilder();
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < Math.min(given.length, NAME_BYTES_MAX); i++) {
            boolean printable = given[i] >= ' ' && given[i] <= '~';
            marked.append(printable ? (char) given[i] : '?');
            escaped.append(printable ? (char) given[i] : "\\x%02x".formatted(given[i]));
        }
        return shown.contentEquals(marked) || shown.contentEquals(escaped);
    }

    /// Returns the changed recovery settings that older versions read only at startup.
    PendingRestart pending(RecoverySettings recovery) throws SQLException {
        PgVersion version = instance.data().version();
        if (version.atLeast(140_000)) {
            return PendingRestart.NONE;
        }
        Map<String, PendingRestart.Change> reasons = new TreeMap<>();
        String wanted = recovery.parameters().getOrDefault("restore_command", "");
        String present = currentValue("restore_command");
        if (!new RestoreGate(instance.data()).wrap(wanted).equals(present)) {
            // The command may contain a key.
            reasons.put("restore_command", new PendingRestart.Change("?", "?"));
        }
        if (!version.atLeast(130_000) && !follows(recovery)) {
            // The value may contain a password.
            reasons.put("primary_conninfo", new PendingRestart.Change("?", "?"));
        }
        return new PendingRestart(reasons);
    }

    boolean follows(RecoverySettings recovery) throws SQLException {
        for (String name : List.of("primary_conninfo", "primary_slot_name")) {
            String wanted = recovery.parameters().getOrDefault(name, "");
            String present = currentValue(name);
            // A different password file with the same content, or different keepalive settings, do
            // not justify a restart.
            String passfile = ConnInfo.value(present, "passfile");
            if (passfile != null && Pgpass.has(Path.of(passfile), recovery.passfile())) {
                wanted = ConnInfo.without(wanted, "passfile");
                present = ConnInfo.without(present, "passfile");
            }
            if (!ConnInfo.withoutKeepalives(wanted).equals(ConnInfo.withoutKeepalives(present))) {
                return false;
            }
        }
        return true;
    }

    private String currentValue(String name) throws SQLException {
        return instance.data().version().atLeast(120_000)
                ? String.valueOf(sql.one("SELECT current_setting('" + name + "')"))
                : instance.files().recoverySetting(name);
    }
}
