package io.tamada.pg.health;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.login.Logins;
import io.tamada.pg.sql.DriverSession;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.SqlProbe;
import io.tamada.pg.timeline.HistoryFiles;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Finds the timeline of a running standby.
final class StandbyTimeline {

    /// A timeline within one run of the server. After a rewind or a new clone, the same number may
    /// denote a different timeline.
    record KnownTimeline(Instant serverStart, int timeline) {}

    private @Nullable KnownTimeline standbyTimeline;

    private final DataDirectory data;
    private final Logins logins;

    StandbyTimeline(DataDirectory data, Logins logins) {
        this.data = data;
        this.logins = logins;
    }

    /// Takes the timeline from the WAL receiver. Without one, queries it once with a replication
    /// command and caches it. A receiver may have come and gone between two probes, so the result
    /// is then checked against the files.
    @Nullable Timeline of(SqlProbe.Facts facts, boolean fromArchive) {
        SqlProbe.Recovery recovery = facts.recovery();
        KnownTimeline known = standbyTimeline;
        boolean same = known != null && known.serverStart().equals(facts.startedAt());
        int timeline;
        if (recovery.receiver() != null
                && recovery.receiver().sourceEnd() != null
                && recovery.receiver().timeline() > 0) {
            // While a segment is being sent again, the receiver may be on a timeline of which the
            // standby has no WAL yet.
            timeline =
                    recovery.received().isBefore(recovery.replayed())
                            ? new HistoryFiles(data)
                                    .timelineAt(recovery.replayed(), recovery.receiver().timeline())
                            : recovery.receiver().timeline();
        } else {
            int last =
                    same && known != null && !fromArchive ? known.timeline() : identifyTimeline();
            timeline =
                    new HistoryFiles(data)
                            .timelineAt(Lsn.max(recovery.received(), recovery.replayed()), last);
        }
        timeline = Math.max(timeline, facts.controlTimeline());
        if (timeline == 0) {
            return null;
        }
        standbyTimeline = new KnownTimeline(facts.startedAt(), timeline);
        return Timeline.of(timeline);
    }

    private int identifyTimeline() {
        Sql.Target target = logins.local().replicating(Sql.Replication.DATABASE);
        try (Connection connection = Sql.open(target)) {
            return SourceHistory.Identity.of(new DriverSession(connection)).timeline().value();
        } catch (SQLException e) {
            return 0;
        }
    }
}
