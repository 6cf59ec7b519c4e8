package io.tamada.ha.runtime;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Versioned;

/// Applies this member's own successful write to a view, which avoids another DCS read.
final class ViewUpdate {

    private ViewUpdate() {}

    static ClusterView written(ClusterView view, DcsEntry entry, Revision revision) {
        ClusterView.Builder next = view.toBuilder();
        switch (entry) {
            case DcsEntry.Initialize(var id) ->
                    next.initialization(
                            id == null
                                    ? new Initialization.InProgress(revision)
                                    : new Initialization.Done(id));
            case DcsEntry.Config(var document) -> next.config(new Versioned<>(document, revision));
            case DcsEntry.Status(ClusterStatus status) -> next.status(status);
            case DcsEntry.Sync(SyncState state) -> next.sync(new Versioned<>(state, revision));
            case DcsEntry.Failover(var request) ->
                    next.failover(request == null ? null : new Versioned<>(request, revision));
            case DcsEntry.History(var history) -> next.history(history);
            case DcsEntry.Failsafe(var list) -> next.failsafe(new Versioned<>(list, revision));
            case DcsEntry.Upgrade(var document) ->
                    next.upgrade(new Versioned<>(document, revision));
            case DcsEntry.Member(var status) -> next.member(status);
        }
        return next.build();
    }

    static ClusterView deleted(ClusterView view, DcsKey key) {
        ClusterView.Builder next = view.toBuilder();
        switch (key) {
            case DcsKey.Member(var name) -> next.withoutMember(name);
            case DcsKey.Single.INITIALIZE -> next.initialization(new Initialization.Absent());
            case DcsKey.Single.CONFIG -> next.config(null);
            case DcsKey.Single.LEADER -> next.leader(LeaderKey.free());
            case DcsKey.Single.STATUS -> next.status(ClusterStatus.UNKNOWN);
            case DcsKey.Single.SYNC -> next.sync(ClusterView.EMPTY.sync());
            case DcsKey.Single.FAILOVER -> next.failover(ClusterView.EMPTY.failover());
            case DcsKey.Single.HISTORY -> next.history(null);
            case DcsKey.Single.UPGRADE -> next.upgrade(null);
            case DcsKey.Single.FAILSAFE -> next.failsafe(ClusterView.EMPTY.failsafe());
        }
        return next.build();
    }

    static ClusterView leading(ClusterView view, LeaseGrant grant) {
        return view.toBuilder()
                .leader(new LeaderKey.HeldBy(grant.holder(), grant.revision(), grant.session()))
                .build();
    }
}
