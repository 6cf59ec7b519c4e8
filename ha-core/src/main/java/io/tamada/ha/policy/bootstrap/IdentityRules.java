package io.tamada.ha.policy.bootstrap;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.election.OutdatedDcs;
import io.tamada.ha.port.PostgresTask;
import org.jspecify.annotations.Nullable;

/// Rules that check whether the local data belongs to this cluster.
public final class IdentityRules {

    public static final PostgresTask STOP =
            new PostgresTask.Stop(
                    PostgresTask.Stop.Mode.FAST, false, null, PostgresTask.Stop.Reason.SHUTDOWN);

    public @Nullable Decision decide(DecisionContext d, ClusterView view) {
        SystemId local = d.seen.postgres().systemId();
        if (local == null) {
            return d.seen.postgres() instanceof LocalPostgres.Stopped ? broken(d) : null;
        }
        return switch (view.initialization()) {
            case Initialization.Done(SystemId cluster) when cluster.equals(local) -> null;
            case Initialization.Done(SystemId cluster) -> foreign(d, local, cluster);
            case Initialization.Absent() -> unclaimed(d, view, local, Precondition.absent());
            case Initialization.InProgress(Revision claim) ->
                    unclaimed(d, view, local, Precondition.at(claim));
            case Initialization.Unreadable _ -> unclaimed(d, view, local, Precondition.whatever());
        };
    }

    /// The data cannot be started, so another member must become the leader.
    private static Decision broken(DecisionContext d) {
        return d.seen.lease() != null && d.notYet(Rule.RELEASE_BROKEN_DATA)
                ? d.release(Rule.RELEASE_BROKEN_DATA, null)
                : d.hold(Rule.DATA_BROKEN);
    }

    private static @Nullable Decision foreign(DecisionContext d, SystemId local, SystemId cluster) {
        if (d.permits(Rule.STOP_FOREIGN)) {
            boolean tried = d.seen.task() instanceof TaskView.Ended(PostgresTask.Stop _, _);
            if (d.seen.postgres().isUp() && !tried) {
                return d.begin(Rule.STOP_FOREIGN, STOP, local, cluster);
            }
            return d.seen.lease() != null && d.notYet(Rule.FOREIGN_LEADER)
                    ? d.release(Rule.FOREIGN_LEADER, null)
                    : d.said(new Decision.Exit(Rule.FOREIGN_DATA, 1), local, cluster);
        }
        d.because(
                "the local system identifier "
                        + local
                        + " does not match the cluster system identifier "
                        + cluster);
        return d.seen.lease() != null && d.notYet(Rule.FOREIGN_LEADER)
                ? d.release(Rule.FOREIGN_LEADER, null)
                : null;
    }

    /// The agent on the primary must start first, because a standby that claimed the cluster could
    /// elect itself while the primary is running. This does not apply to a standby that this agent
    /// started, which has no unmanaged primary.
    private static @Nullable Decision unclaimed(
            DecisionContext d, ClusterView view, SystemId local, Precondition when) {
        boolean standby = d.seen.postgres() instanceof LocalPostgres.Standby;
        boolean found =
                d.memory.cluster.lastHealthy() == null && !d.memory.agent.startedWithoutStore();
        if (standby && view.isLeaderless() && d.permits(Rule.PRIMARY_FIRST) && found) {
            return d.said(new Decision.Exit(Rule.PRIMARY_FIRST, 1));
        }
        boolean mine = d.seen.lease() != null || view.isLeaderless();
        if (mine && d.notYet(Rule.CLAIM_CLUSTER)) {
            Decision leftover = isNewIncarnation(d, view) ? LeftoverKeys.delete(d, view) : null;
            if (leftover != null) {
                return leftover;
            }
            return d.write(Rule.CLAIM_CLUSTER, new DcsEntry.Initialize(local), when, local);
        }
        return null;
    }

    /// Whether an operator removed `/initialize` and started this agent on the data of a primary,
    /// as after an upgrade or a restore. A cluster that only lost the key has running members, or
    /// has had a leader during this agent's run.
    private static boolean isNewIncarnation(DecisionContext d, ClusterView view) {
        LocalPostgres postgres = d.seen.postgres();
        boolean primary =
                postgres instanceof LocalPostgres.Primary
                        || (postgres instanceof LocalPostgres.Stopped s
                                && OutdatedDcs.isPrimaryData(s));
        ClusterView last = d.memory.cluster.lastHealthy();
        return primary
                && d.memory.lease.trustedNanos() == null
                && (last == null || last.leader().isHeldBy(d.me()))
                && view.members().values().stream()
                        .noneMatch(m -> m.isRunning() && !m.name().equals(d.me()));
    }
}
