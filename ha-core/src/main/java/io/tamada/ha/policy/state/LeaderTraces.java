package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SyncState;
import org.jspecify.annotations.Nullable;

/// The values in the DCS that a new leader changes, and that remain after its lease has ended. They
/// show whether another member has been the leader in the meantime, which a free leader key does
/// not.
///
/// A Patroni leader reserves no timeline, but writes `/sync` and `/history`. A primary that resumes
/// without a promotion publishes only its WAL position.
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
