package io.tamada.pg.replication;

import io.tamada.pg.action.Effects;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Cancels each wait for a synchronous standby only once. A session is shown as waiting until it is
/// scheduled again, and a second signal could cancel its next statement.
final class WaitCancellation {
    /// From PostgreSQL 13 on, a lightweight lock has the same name.
    private static final String WAITING =
            " FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND wait_event_type = 'IPC'";

    private static final String UNNAMED = "current_setting('synchronous_standby_names') = ''";

    /// Identifies one wait. `COMMIT PREPARED` has no transaction ID, and with `track_activities =
    /// off` it has no start time either.
    private static final String WAIT = "concat(pid, '/', backend_xid, '/', query_start)";

    private static final String UNIDENTIFIED = "//";

    private final Effects.Session session;
    private final Set<String> cancelled = new HashSet<>();

    WaitCancellation(Effects.Session session) {
        this.session = session;
    }

    /// Cancels the waits that have not been cancelled yet, provided that
    /// `synchronous_standby_names` is still empty.
    ///
    /// @return the PIDs of the sessions
    List<String> cancelNew() throws SQLException {
        String all = session.one("SELECT string_agg(" + WAIT + ", ',')" + WAITING);
        Set<String> waits = new HashSet<>(all == null ? List.of() : List.of(all.split(",", -1)));
        cancelled.retainAll(waits);
        waits.removeAll(cancelled);
        if (waits.isEmpty()) {
            return List.of();
        }
        String chosen =
                "SELECT pid%s AND %s AND %s = ANY (string_to_array(%s, ','))"
                        .formatted(WAITING, UNNAMED, WAIT, Sql.literal(String.join(",", waits)));
        List<String> pids = Effects.cancel(session, chosen).run();
        waits.stream()
                .filter(wait -> pids.contains(wait.substring(0, wait.indexOf('/'))))
                .filter(wait -> !wait.endsWith(UNIDENTIFIED))
                .forEach(cancelled::add);
        return pids;
    }
}
