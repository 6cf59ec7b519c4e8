package io.tamada.ha.runtime;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Observation;

/// Warms up the election code. It runs the policy once on a simulated switchover to this standby,
/// and discards the result. The JVM then loads and links the election rules now, and not while
/// clients wait for a primary.
final class ElectionWarmUp {

    private static final System.Logger LOG = System.getLogger("io.tamada.ha");

    private boolean done;

    /// @param seen the observation with which a cycle has ended
    void afterCycle(Observation seen) {
        ClusterView view = seen.viewOrEmpty();
        MemberName leader = view.leaderName();
        if (done
                || leader == null
                || seen.lease() != null
                || !(seen.postgres() instanceof LocalPostgres.Standby standby
                        && standby.isStreaming())) {
            return;
        }
        done = true;
        ClusterView released =
                view.toBuilder()
                        .leader(LeaderKey.free())
                        .member(MemberStatus.builder(leader).state(PostgresState.STOPPED).build())
                        .status(view.status().withOptime(standby.position()))
                        .failover(new FailoverRequest.Switchover(leader, seen.me().name(), null))
                        .build();
        String decision = new HaPolicy().decide(seen.with(released)).says();
        LOG.log(System.Logger.Level.DEBUG, "rehearsed a switchover: {0}", decision);
    }
}
