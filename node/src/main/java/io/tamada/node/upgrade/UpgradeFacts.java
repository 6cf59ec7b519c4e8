package io.tamada.node.upgrade;

import io.tamada.dcs.upgrade.UpgradeRecord;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.upgrade.LocalState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The complete input of a decision about an upgrade.
///
/// @param record the record in the view; null if there is none
/// @param leased whether the upgrade, rather than the engine, holds the leader lease
record UpgradeFacts(
        MemberName me,
        ClusterView view,
        ClusterSettings settings,
        @Nullable UpgradeRecord record,
        LocalState local,
        Engine engine,
        boolean leased,
        Recollection memory,
        long now) {

    /// The state of the HA engine.
    enum Engine {
        OFF,
        RUNS,
        /// It holds the lease, and the server accepts writes.
        LEADS
    }

    boolean phaseHasLasted(Duration time) {
        return now - memory.sinceNanos() >= time.toNanos();
    }

    /// Whether no primary can be left, because [UpgradeRules#isUnled] has held for a whole lease.
    boolean isUnledForTtl() {
        Long since = memory.unledSinceNanos();
        return since != null && now - since >= settings.timings().ttl().toNanos();
    }

    boolean isServerStopped() {
        return local.server() == LocalState.Server.STOPPED;
    }

    boolean mayAcquire() {
        return view.isLeaderless() || view.leader().isHeldBy(me);
    }
}
