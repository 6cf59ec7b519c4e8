package io.tamada.ha.policy.questions;

import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.port.ArchiveNeed;

/// Determines which WAL the winner of an election may still need from the archive before its
/// promotion.
public final class PromotionWal {

    private PromotionWal() {}

    public static ArchiveNeed needOf(Observation seen) {
        ClusterView view = seen.viewOrEmpty();
        Lsn published = view.status().optime();
        // The position of a standby cluster says nothing about the end of its source's WAL.
        if (!(seen.postgres() instanceof LocalPostgres.Standby standby)
                || standby.upstream() instanceof Upstream.Remote
                || seen.facts().copied()
                || seen.facts().walGap()
                || published.equals(Lsn.ZERO)) {
            return ArchiveNeed.UNKNOWN;
        }
        FailoverRequest request = view.failover() == null ? null : view.failover().value();
        Lsn mine = standby.position();
        Lsn acknowledged = view.status().acknowledged();
        boolean confirmed =
                Eligibility.of(view, seen.settings()).isSynchronous()
                        && acknowledged != null
                        && !mine.isBefore(acknowledged)
                        && !(request instanceof FailoverRequest.Failover);
        if (confirmed || (Handover.wasReleased(seen, view, request) && !mine.isBefore(published))) {
            return ArchiveNeed.NONE;
        }
        return published.minus(mine) <= seen.settings().maximumLagOnFailover()
                ? ArchiveNeed.LATEST_COMMITS
                : ArchiveNeed.UNKNOWN;
    }
}
