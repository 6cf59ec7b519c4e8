package io.tamada.ha.policy.election;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Timeline;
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
}
