package io.tamada.ha.policy.rules.lease;

import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.CoordinationStep;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.port.PostgresTask;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Rules that reconcile the locally held lease with the leader key in the DCS.
public record LeaseRules(DecisionContext d, ClusterView view) {

    public @Nullable Decision decide() {
        boolean mine = view.leader().isHeldBy(d.me());
        if (d.seen.lease() != null && !mine) {
            d.because("the leader in the DCS is " + Objects.toString(view.leaderName(), "none"));
            return d.coordinate(Rule.LEASE_GONE, new CoordinationStep.Abandon());
        }
        if (d.seen.lease() == null && mine && d.hasNotFired(Rule.LEASE_REGAINED) && mayRegain()) {
            d.memory.lease = d.memory.lease.beforeAcquireWithoutElection(d.seen);
            return regain();
        }
        return d.seen.lease() == null ? null : FailsafeListRules.verifyNewLease(d, view);
    }

    /// Reacquires the lease of a leader key that names this member. A running primary has been the
    /// leader throughout, and needs no votes. In other states the key proves less, because a
    /// request with an unknown result may have been applied long after it was sent.
    private @Nullable Decision regain() {
        if (d.seen.postgres() instanceof LocalPostgres.Primary) {
            return d.acquire(Rule.LEASE_REGAINED, LeaseRequest.Mode.IF_FREE);
        }
        boolean busy = d.seen.task() instanceof TaskView.Running;
        return busy && view.failsafe().value().needsVotes()
                ? null
                : FailsafeVotes.acquireLease(d, view, Rule.LEASE_REGAINED);
    }

    /// Whether the lease may be reacquired. The key names this member from before an agent restart,
    /// or from a lease that has expired locally. It is left to expire while the member steps down.
    /// It is not reacquired during a promotion, which may continue only under the lease that its
    /// election won.
    private boolean mayRegain() {
        return d.memory.steppingDown == null
                && !d.seen.isTaskRunning(PostgresTask.Promote.class)
                && !d.seen.memory().bootstrap().isRunning();
    }
}
