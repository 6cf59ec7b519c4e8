package io.tamada.pg.config;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.settings.Parameters;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Determines the value of `synchronous_standby_names` for a server.
public final class SyncSetting {

    public static final Set<String> NAME = Set.of(Parameters.SYNCHRONOUS_STANDBY_NAMES);

    private SyncSetting() {}

    /// @return null when the user's own value applies
    static @Nullable String wanted(
            PostgresInstance instance, ServerRuntimeState memory, boolean standby)
            throws IOException, InterruptedException {
        OrderedSettings.Orders orders = memory.ordered.now();
        ReplicationMode mode = orders.cluster().replication();
        String names = orders.synchronousNames();
        if (names == null && (mode.isSynchronous() || !orders.configured())) {
            names =
                    mode.isSynchronous()
                            ? found(instance)
                            : instance.files.writtenByAnyAgent(
                                    Parameters.SYNCHRONOUS_STANDBY_NAMES);
            memory.ordered.useSynchronousNames(names);
        }
        // Only the checkpointer enables synchronous waits, and it may be busy for minutes. A
        // standby whose first commits must wait therefore never runs with an empty value.
        boolean waits = mode.isStrict() || (standby && mode.isSynchronous());

        return "".equals(names) && waits && !memory.creation.isBootstrapping()
                ? MemberName.RESERVED
                : names;
    }

    /// Returns the value set by Patroni, an earlier agent or an administrator. It is kept until the
    /// policy orders another: clearing it even briefly would acknowledge every waiting commit.
    private static String found(PostgresInstance instance)
            throws IOException, InterruptedException {
        String written = instance.files.writtenByAnyAgent(Parameters.SYNCHRONOUS_STANDBY_NAMES);
        if (instance.postmaster.find() != null) {
            try {
                String running = inForce(instance);
                return running.isEmpty() && written != null ? written : running;
            } catch (SQLException e) {
                // Fall back to the configuration files.
            }
        }
        return written != null
                ? written
                : instance.programs.configured(
                        instance.files.conf(), Parameters.SYNCHRONOUS_STANDBY_NAMES);
    }

    public static String inForce(PostgresInstance instance) throws SQLException {
        return String.valueOf(
                instance.sql.one("SELECT current_setting('synchronous_standby_names')"));
    }

    /// Where the effective value comes from.
    public static String source(PostgresInstance instance) throws SQLException {
        return String.valueOf(
                instance.sql.one(
                        "SELECT coalesce(sourcefile, source) FROM pg_settings WHERE name = 'synchronous_standby_names'"));
    }
}
