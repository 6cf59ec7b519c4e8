package io.tamada.pg.config;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.Parameters;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Determines the value of `synchronous_standby_names` for a server.
final class SynchronousNamesSetting {

    static final Set<String> NAME = Set.of(Parameters.SYNCHRONOUS_STANDBY_NAMES);

    private final OrderedSettings ordered;
    private final PgInstance instance;
    private final RunningParameters server;
    private final BooleanSupplier bootstrapping;

    SynchronousNamesSetting(
            PgInstance instance,
            OrderedSettings ordered,
            RunningParameters server,
            BooleanSupplier bootstrapping) {
        this.instance = instance;
        this.ordered = ordered;
        this.server = server;
        this.bootstrapping = bootstrapping;
    }

    /// @return null when the user's own value applies
    @Nullable String wanted(boolean standby) throws IOException, InterruptedException {
        OrderedSettings.OrderedValues orders = ordered.current();
        ReplicationMode mode = orders.cluster().replication();
        String names = orders.synchronousNames();
        if (names == null && (mode.isSynchronous() || !orders.configured())) {
            names =
                    mode.isSynchronous()
                            ? existingValue()
                            : instance.files()
                                    .writtenByAnyAgent(Parameters.SYNCHRONOUS_STANDBY_NAMES);
            ordered.useSynchronousNames(names);
        }
        // Only the checkpointer enables synchronous waits, and it may be busy for minutes. A
        // standby whose first commits must wait therefore never runs with an empty value.
        boolean waits = mode.isStrict() || (standby && mode.isSynchronous());

        return "".equals(names) && waits && !bootstrapping.getAsBoolean()
                ? MemberName.RESERVED
                : names;
    }

    /// Returns the value set by Patroni, an earlier agent or an administrator. It is kept until the
    /// policy orders another: clearing it even briefly would acknowledge every waiting commit.
    private String existingValue() throws IOException, InterruptedException {
        String written = instance.files().writtenByAnyAgent(Parameters.SYNCHRONOUS_STANDBY_NAMES);
        if (server.exists()) {
            try {
                String running = server.synchronousNames();
                return running.isEmpty() && written != null ? written : running;
            } catch (SQLException e) {
                // Fall back to the configuration files.
            }
        }
        return written != null
                ? written
                : instance.programs()
                        .configured(instance.files().conf(), Parameters.SYNCHRONOUS_STANDBY_NAMES);
    }
}
