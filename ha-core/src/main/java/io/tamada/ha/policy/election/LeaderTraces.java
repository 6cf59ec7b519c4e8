package io.tamada.ha.policy.election;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.SyncState;
import org.jspecify.annotations.Nullable;

/// The keys that a new leader changes, and that outlast its lease. A free leader key does not show
/// whether another member has held it in the meantime; these do.
///
/// Patroni reserves no timeline, but writes `/sync` and `/history`.
public record LeaderTraces(
        ClusterStatus.@Nullable Reservation reservation, SyncState sync, int timeline) {

    static LeaderTraces of(ClusterView view) {
        return new LeaderTraces(view.status().reservation(), view.sync().value(), view.timeline());
    }
}
