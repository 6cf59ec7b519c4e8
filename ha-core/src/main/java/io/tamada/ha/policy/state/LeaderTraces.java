package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SyncState;
import org.jspecify.annotations.Nullable;

/// The keys that a new leader changes, and that outlast its lease. A free leader key does not show
/// whether another member has held it in the meantime; these do.
///
/// Patroni reserves no timeline, but writes `/sync` and `/history`. A primary that goes on without
/// a promotion publishes only its position.
///
/// @param optime null in a journal that does not record it
public record LeaderTraces(
        ClusterStatus.@Nullable Reservation reservation,
        SyncState sync,
        int timeline,
        @Nullable Lsn optime) {

    public static LeaderTraces of(ClusterView view) {
        return new LeaderTraces(
                view.status().reservation(),
                view.sync().value(),
                view.timeline(),
                view.status().optime());
    }
}
