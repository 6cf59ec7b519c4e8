package io.tamada.pg.config;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.ServerRuntimeState;
import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The value of `synchronous_standby_names` that a server is to run with.
public final class SyncSetting {

    public static final Set<String> NAME = Set.of(Parameters.SYNCHRONOUS_STANDBY_NAMES);

    private SyncSetting() {}

    /// @return null when the user's own value applies
    static @Nullable String wanted(
            PostgresInstance site, ServerRuntimeState memory, boolean standby)
            throws InterruptedException {
        ReplicationMode mode = memory.cluster.replication();
        if (memory.synchronousNames == null && mode.isSynchronous()) {
            memory.synchronousNames = found(site);
        } else if (memory.synchronousNames == null && !memory.configured) {
            memory.synchronousNames =
                    site.files.writtenByAnybody(Parameters.SYNCHRONOUS_STANDBY_NAMES);
        }
        // Only the checkpointer switches waiting on, and it may be busy for minutes. A standby
        // whose
        // first commits will have to wait therefore never runs without a name.
        boolean waits = mode.isStrict() || (standby && mode.isQuorum());
        String names = memory.synchronousNames;
        return "".equals(names) && waits && !memory.bootstrapping ? MemberName.RESERVED : names;
    }

    /// What Patroni, an earlier agent or an administrator has set. It stays until the policy orders
    /// something else: clearing it for a moment would acknowledge every waiting commit.
    private static String found(PostgresInstance site) throws InterruptedException {
        String written = site.files.writtenByAnybody(Parameters.SYNCHRONOUS_STANDBY_NAMES);
        if (site.postmaster.find() != null) {
            try {
                String running = inForce(site);
                return running.isEmpty() && written != null ? written : running;
            } catch (SQLException e) {
                // The files have it too.
            }
        }
        return written != null ? written : site.configured(Parameters.SYNCHRONOUS_STANDBY_NAMES);
    }

    static String inForce(PostgresInstance site) throws SQLException {
        return String.valueOf(site.sql.one("SELECT current_setting('synchronous_standby_names')"));
    }

    /// Where the effective value comes from.
    static String source(PostgresInstance site) throws SQLException {
        return String.valueOf(
                site.sql.one(
                        "SELECT coalesce(sourcefile, source) FROM pg_settings WHERE name = 'synchronous_standby_names'"));
    }
}
