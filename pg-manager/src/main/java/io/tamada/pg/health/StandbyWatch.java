package io.tamada.pg.health;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.WalSender;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.XlogNames;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Wakes the engine when a synchronous standby disconnects, or keeps commits waiting while another
/// standby is ahead of it. It polls only on a primary in synchronous mode that has a spare standby,
/// and costs far less than an HA cycle.
final class StandbyWatch {
    private static final Duration INTERVAL = JobKind.STANDBY_WATCH.interval();

    /// @param standbys how many synchronous standbys the last probe has found
    private record Target(int version, long standbys) {}

    /// @param blockedAt the position of the standby for which commits wait; null if none do
    private record Sample(long standbys, long spares, @Nullable String blockedAt) {}

    private final PersistentSession session;
    private final ChangeNotifier changes;
    private final Job job;

    private volatile @Nullable Target target;

    /// The position of the standby for which commits waited at the last poll; null if none waited.
    private volatile @Nullable String blockedAt;

    StandbyWatch(Background background, PersistentSession session, ChangeNotifier changes) {
        job = background.job(JobKind.STANDBY_WATCH);
        this.session = session;
        this.changes = changes;
    }

    boolean commitsWait() {
        return target != null && blockedAt != null;
    }

    /// Records the result of a probe, which may end the polling.
    void update(LocalPostgres seen, ClusterSettings cluster) {
        Target wanted = null;
        if (seen instanceof LocalPostgres.Primary primary
                && cluster.replication().isSynchronous()
                && cluster.synchronousStandbyTimeout().isPositive()) {
            List<WalSender> senders = primary.server().senders();
            long standbys =
                    senders.stream()
                            .filter(sender ->
                                    sender.isStreaming()
                                            && List.of("sync", "quorum")
                                                    .contains(sender.syncState()))
                            .count();
            wanted =
                    standbys > 0 && standbys < senders.size()
                            ? new Target(primary.server().version(), standbys)
                            : null;
        }
        target = wanted;
    }

    /// Starts the polling if the last probe found a spare standby.
    void maintain() {
        if (target != null) {
            job.repeat(this::poll);
        }
    }

    /// @return null when the polling ends
    private @Nullable Duration poll() {
        Target now = target;
        String before = blockedAt;
        try {
            if (now != null) {
                Sample sample = sample(now.version());
                blockedAt = sample.blockedAt();
                if ((sample.standbys() < now.standbys() && sample.spares() > 0)
                        || (before != null && before.equals(sample.blockedAt()))) {
                    changes.notifyListeners();
                }
                return INTERVAL;
            }
        } catch (SQLException _) {
            // The next probe finds out what is wrong, and starts the polling again.
        }
        blockedAt = null;
        return null;
    }

    /// `pg_stat_activity` is read only if a spare standby is ahead.
    private static String query(String alsoWaits) {
        return """
        SELECT count(*) FILTER (WHERE sync) AS standbys, count(*) FILTER (WHERE NOT sync) AS spares,
          CASE WHEN min(lsn) FILTER (WHERE sync) < max(lsn) FILTER (WHERE NOT sync)
            THEN CASE WHEN EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep' OR %s) THEN min(lsn) FILTER (WHERE sync) END
          END::text AS blocked_at
        FROM (SELECT sync_state IN ('sync', 'quorum') AS sync, CASE current_setting('synchronous_commit')
            WHEN 'remote_apply' THEN replay_lsn::pg_lsn WHEN 'remote_write' THEN write_lsn::pg_lsn ELSE flush_lsn::pg_lsn END - '0/0'::pg_lsn AS lsn
          FROM pg_stat_replication WHERE state = 'streaming') s\
        """
                .formatted(alsoWaits);
    }

    /// Before PostgreSQL 10 there is no wait event for this, so commits are assumed to wait if a
    /// synchronous standby's flush position is behind.
    private Sample sample(int version) throws SQLException {
        String query =
                XlogNames.translate(
                        version,
                        query(
                                version < 100_000
                                        ? "current_setting('synchronous_commit') = 'on'"
                                        : "false"));
        return session.call(connection -> {
            try (Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery(query)) {
                row.next();
                return new Sample(
                        row.getLong("standbys"),
                        row.getLong("spares"),
                        row.getString("blocked_at"));
            }
        });
    }
}
