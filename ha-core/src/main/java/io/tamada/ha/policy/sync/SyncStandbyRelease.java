package io.tamada.ha.policy.sync;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.agent.RequestState;
import io.tamada.ha.policy.election.Candidates;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Has a synchronous standby removed from the synchronous set before it stops, so that commits do
/// not wait for it.
public final class SyncStandbyRelease {

    private static final Duration SOON = Duration.ofMillis(200);

    private SyncStandbyRelease() {}

    /// @return null if the standby may stop
    public static @Nullable Decision request(DecisionContext d, ClusterView view) {
        boolean onDuty =
                d.seen.lease() == null
                        && Candidates.syncActive(d, view)
                        && !view.sync().value().isLeader(d.me())
                        && view.sync().value().lists(d.me())
                        && !view.isLeaderless();
        if (!onDuty) {
            return null;
        }
        RequestState.releasesSyncDuty(d, true);
        Duration limit = d.loopWait().multipliedBy(2);
        return d.hasLasted(d.memory.requests.syncDutyReleasedAtNanos(), limit)
                ? d.pass("still a synchronous standby after " + limit.toSeconds() + " s")
                : d.holdFor(SOON, Rule.GIVES_BACK_SYNC_DUTY);
    }
}
