package io.tamada.ha.policy;

import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import org.jspecify.annotations.Nullable;

/// The lease as such: what we believe of it, and what the store says.
final class LeaseRules {

    @Nullable Decision decide(Deliberation d, ClusterView view) {
        boolean mine = view.leader().isHeldBy(d.me());
        if (d.seen.lease() != null && !mine) {
            d.because("the store shows " + holder(view) + " as leader");
            return d.coordinate(Rule.LEASE_GONE, new CoordinationStep.Abandon());
        }
        if (d.seen.lease() == null && mine && d.notYet(Rule.LEASE_REGAINED) && mayRegain(d)) {
            LeaseVerification.takes(d);
            return regain(d, view);
        }
        return d.seen.lease() == null ? null : FailsafeDuty.prove(d, view);
    }

    /// A primary that runs has led all the time. For others the key says less: a request that
    /// nobody answered may have been applied long after it was sent.
    private static @Nullable Decision regain(Deliberation d, ClusterView view) {
        if (d.seen.postgres() instanceof LocalPostgres.Primary) {
            return d.acquire(Rule.LEASE_REGAINED, LeaseRequest.Mode.IF_FREE);
        }
        boolean busy = d.seen.task() instanceof TaskView.Running;
        return busy && view.failsafe().value().needsVotes()
                ? null
                : Votes.forLease(d, view, Rule.LEASE_REGAINED);
    }

    /// The key carries our name from before a restart of the agent, or from a lease whose edge has
    /// passed here. While we are giving it away it is left to expire.
    private static boolean mayRegain(Deliberation d) {
        return d.memory.steppingDown == null
                && d.seen.memory().bootstrap() == Memory.Bootstrap.NONE;
    }

    private static String holder(ClusterView view) {
        return view.leaderName() == null ? "nobody" : view.leaderName().toString();
    }
}
