package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.policy.Observed;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// State that this agent has observed itself, used to detect a DCS restored from a backup.
///
/// @param optime the highest position that a leader has published
/// @param sync the `/sync` key at that time
/// @param timeline the cluster timeline at that time, according to the history
/// @param ledTimeline the timeline that the local data wrote as a primary; null for none
public record DcsMemory(Lsn optime, SyncState sync, int timeline, @Nullable Timeline ledTimeline) {

    public static final DcsMemory NONE = new DcsMemory(Lsn.ZERO, SyncState.EMPTY, 0, null);

    DcsMemory seeing(ClusterView view) {
        return new DcsMemory(
                view.status().optime(), view.sync().value(), view.timeline(), ledTimeline);
    }

    /// Whether the DCS has shown a timeline after `mine`, even if it no longer does.
    public boolean hasSeenLaterThan(Timeline mine) {
        return timeline > mine.value();
    }

    public DcsMemory leading(@Nullable Timeline led) {
        return new DcsMemory(optime, sync, timeline, led);
    }

    /// Returns what is known after this view and probe.
    DcsMemory next(Observed seen, ClusterView view, @Nullable ClusterView before) {
        DcsMemory known = this;
        Lsn optime = view.status().optime();
        boolean leaderPublishes =
                before != null && !view.isLeaderless() && optime.isAfter(before.status().optime());
        if (leaderPublishes
                || !optime.isBefore(known.optime())
                || view.timeline() > known.timeline()) {
            known = known.seeing(view);
        }
        return switch (seen.postgres()) {
            case LocalPostgres.Primary p -> known.leading(p.server().timeline());
            case LocalPostgres.Stopped s when seen.hasPrimaryData() ->
                    known.leading(Objects.requireNonNull(s.control()).latestTimeline());
            case LocalPostgres.Stopped s when s.backupLabel() -> known.leading(null);
            default -> known;
        };
    }
}
