package io.tamada.pg.health;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.LocalPostgres.Primary;
import io.tamada.ha.model.LocalPostgres.Standby;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.SqlProbe;
import io.tamada.pg.timeline.HistoryFiles;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads the server's WAL positions between two probes of the HA loop. Thread-safe.
final class PositionProbe {

    private final SqlProbe probe = new SqlProbe();

    /// Allows one query at a time. The HA loop uses the same session, and must not wait behind many
    /// requests.
    private final Semaphore queryLock = new Semaphore(1, true);

    private final DataDirectory data;
    private final PersistentSession sql;

    PositionProbe(DataDirectory data, PersistentSession sql) {
        this.data = data;
        this.sql = sql;
    }

    /// See [io.tamada.ha.port.PostgresControl#recheck].
    @Nullable LocalPostgres recheck(LocalPostgres seen, Deadline by) throws InterruptedException {
        LocalPostgres.Server server = seen.running();
        if (server == null
                || !queryLock.tryAcquire(by.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
            return null;
        }
        try {
            return probe.probe(sql, by.remaining()) instanceof SqlProbe.Result.Answered(var facts)
                            && facts.startedAt().equals(server.postmasterStart())
                    ? advanced(seen, facts)
                    : null;
        } finally {
            queryLock.release();
        }
    }

    private @Nullable LocalPostgres advanced(LocalPostgres seen, SqlProbe.Facts facts) {
        Lsn position = facts.position();
        if (seen instanceof Primary p && position != null) {
            return new Primary(
                    p.server(),
                    position,
                    p.synchronousStandbyNames(),
                    p.synchronousCommit(),
                    p.history(),
                    p.checkpointed());
        }
        return seen instanceof Standby s && facts.standby() ? standby(s, facts) : null;
    }

    private @Nullable Standby standby(Standby seen, SqlProbe.Facts facts) {
        SqlProbe.Recovery recovery = facts.recovery();
        boolean moved = !Lsn.max(recovery.received(), recovery.replayed()).equals(seen.position());
        if (moved && mayHaveLeftTimeline(seen.timeline())) {
            return null;
        }
        return new Standby(
                seen.server(),
                // The HA loop may know from the files that the standby has replayed its own WAL.
                recovery.received().isZero()
                                && !seen.isReplayingLocalWal()
                                && !recovery.replayed().isBefore(seen.received())
                        ? recovery.replayed()
                        : recovery.received(),
                recovery.replayed(),
                recovery.replayedAt(),
                recovery.replayPaused(),
                seen.replicationState(),
                seen.upstream(),
                seen.sourceEnd());
    }

    /// Whether the standby may have switched to a later timeline. It fetches the history file of a
    /// timeline before its WAL.
    private boolean mayHaveLeftTimeline(@Nullable Timeline timeline) {
        return timeline == null
                || new HistoryFiles(data).newest(timeline.value()) > timeline.value();
    }
}
