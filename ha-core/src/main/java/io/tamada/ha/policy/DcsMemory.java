package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Timeline;
import org.jspecify.annotations.Nullable;

/// What this agent has seen for itself, and a DCS that was restored from a backup contradicts.
///
/// @param optime the furthest position that a leader has published
/// @param sync the `/sync` key at that time
/// @param timeline the cluster's timeline at that time, by its history
/// @param ledTimeline the timeline that the local data has written as a primary; null for none
public record DcsMemory(Lsn optime, SyncState sync, int timeline, @Nullable Timeline ledTimeline) {

    public static final DcsMemory NONE = new DcsMemory(Lsn.ZERO, SyncState.EMPTY, 0, null);

    DcsMemory seeing(ClusterView view) {
        return new DcsMemory(
                view.status().optime(), view.sync().value(), view.timeline(), ledTimeline);
    }

    DcsMemory leading(@Nullable Timeline led) {
        return new DcsMemory(optime, sync, timeline, led);
    }
}
