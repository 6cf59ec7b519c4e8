package io.tamada.pg.server;

import io.tamada.pg.health.ServerProcesses;
import io.tamada.pg.process.OsProcess;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// The process of a server that lets its sessions know whether commits wait for standbys at all.
///
/// It does so when it reads the configuration, and during an immediate checkpoint it reads none, be
/// it for minutes. Until then commits are acknowledged at once, although
/// `synchronous_standby_names` has its new value and the standbys are shown as synchronous.
public final class Checkpointer {

    /// It has read the configuration at the start of the server or of a completed checkpoint.
    private static final String HAS_READ =
            """
            SELECT pg_conf_load_time() <= pg_postmaster_start_time()
              OR (NOT pg_is_in_recovery() AND pg_conf_load_time() < checkpoint_time) FROM pg_control_checkpoint()\
            """;

    /// It sleeps at these two places right after it has read the configuration. Before PostgreSQL
    /// 15 the second has no wait event.
    private static final String RESTS =
            """
            SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'
              AND (wait_event IN ('CheckpointerMain', 'CheckpointWriteDelay')
                OR (wait_event IS NULL AND current_setting('server_version_num')::int < 150000))\
            """;

    /// It has not been seen to have read any names since the server was without them, or since this
    /// agent started.
    private volatile boolean behind = true;

    /// A server is started: all its processes begin with these names.
    public void startsWith(String names) {
        behind = names.isEmpty();
    }

    /// A session has shown these names. That counts, not what was ordered: any reload may be the
    /// one that brings them.
    public void sessionHas(String names) {
        if (names.isEmpty()) {
            behind = true;
        }
    }

    /// Whether commits may not wait yet for the names that a session has shown.
    public boolean mayIgnore(String names) {
        return behind && !names.isEmpty();
    }

    /// Checks whether it has read the names that a session has shown.
    public boolean hasCaughtUp(PostgresInstance site) throws SQLException {
        boolean caughtUp = "t".equals(site.sql.one(HAS_READ)) || rests(site);
        behind = !caughtUp;
        return caughtUp;
    }

    private static boolean rests(PostgresInstance site) throws SQLException {
        OsProcess process =
                site.data.version().atLeast(100_000) ? byWaitEvent(site) : byTitle(site);
        // With a child it waits for archive_cleanup_command.
        return process != null && process.isSleeping() && process.children().isEmpty();
    }

    private static @Nullable OsProcess byWaitEvent(PostgresInstance site) throws SQLException {
        String pid = site.sql.one(RESTS);
        return pid == null ? null : OsProcess.of(Long.parseLong(pid));
    }

    private static @Nullable OsProcess byTitle(PostgresInstance site) {
        return ServerProcesses.checkpointer(site).stream().findFirst().orElse(null);
    }
}
