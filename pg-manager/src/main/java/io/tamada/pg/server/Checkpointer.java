package io.tamada.pg.server;

import io.tamada.pg.os.OsProcess;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// Tracks the checkpointer, the process that enables synchronous waits for all sessions.
///
/// It enables them when it reloads the configuration, which it does not do during an immediate
/// checkpoint, even one that lasts minutes. Until then commits are acknowledged immediately,
/// although `synchronous_standby_names` has its new value and the standbys are shown as
/// synchronous.
public final class Checkpointer {

    /// A query for whether the checkpointer has loaded the current configuration, either at server
    /// start or at the start of a completed checkpoint.
    private static final String HAS_READ =
            """
            SELECT pg_conf_load_time() <= pg_postmaster_start_time()
              OR (NOT pg_is_in_recovery() AND pg_conf_load_time() < checkpoint_time) FROM pg_control_checkpoint()\
            """;

    /// Selects the checkpointer if it is idle. It sleeps in these two wait events right after it
    /// has reloaded the configuration. The second does not exist before PostgreSQL 15.
    private static final String IDLE_CHECKPOINTER =
            """
            SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'
              AND (wait_event IN ('CheckpointerMain', 'CheckpointWriteDelay')
                OR (wait_event IS NULL AND current_setting('server_version_num')::int < 150000))\
            """;

    /// True until the checkpointer is known to have loaded a non-empty `synchronous_standby_names`,
    /// since that was last empty or since this agent started.
    private volatile boolean behind = true;

    private volatile boolean namesAreEmpty;

    private final PgInstance instance;
    private final PersistentSession sql;

    public Checkpointer(PgInstance instance, PersistentSession sql) {
        this.instance = instance;
        this.sql = sql;
    }

    /// Records the `synchronous_standby_names` with which the server starts. All its processes have
    /// that value.
    public void recordStartupNames(String names) {
        behind = names.isEmpty();
    }

    /// Records the `synchronous_standby_names` that the agent's session shows. The ordered value is
    /// not used, because any reload may be the one that applies it.
    public void recordSessionNames(String names) {
        namesAreEmpty = names.isEmpty();
        if (names.isEmpty()) {
            behind = true;
        }
    }

    /// Whether the session last showed an empty `synchronous_standby_names`.
    public boolean areSessionNamesEmpty() {
        return namesAreEmpty;
    }

    /// Whether commits might not wait yet, although the session shows these standby names.
    public boolean mayIgnore(String names) {
        return behind && !names.isEmpty();
    }

    /// Checks whether the checkpointer has loaded the standby names that the session shows, and
    /// remembers the result.
    public boolean hasCaughtUp() throws SQLException {
        boolean caughtUp = hasLoadedConfiguration();
        behind = !caughtUp;
        return caughtUp;
    }

    /// Checks whether the checkpointer has loaded the same configuration as the session.
    public boolean hasLoadedConfiguration() throws SQLException {
        try {
            return "t".equals(sql.one(HAS_READ))
                    || isIdle(
                            instance.data().version().atLeast(100_000) ? byWaitEvent() : byTitle());
        } catch (SQLException e) {
            if (!Sql.isStarting(e)) {
                throw e;
            }
            return isIdle(byTitle());
        }
    }

    private static boolean isIdle(@Nullable OsProcess process) {
        // If it has a child, it is waiting for archive_cleanup_command.
        return process != null && process.isSleeping() && process.children().isEmpty();
    }

    private @Nullable OsProcess byWaitEvent() throws SQLException {
        String pid = sql.one(IDLE_CHECKPOINTER);
        return pid == null ? null : OsProcess.of(Long.parseLong(pid));
    }

    private @Nullable OsProcess byTitle() {
        return ServerProcesses.checkpointer(instance.postmaster()).stream()
                .findFirst()
                .orElse(null);
    }
}
