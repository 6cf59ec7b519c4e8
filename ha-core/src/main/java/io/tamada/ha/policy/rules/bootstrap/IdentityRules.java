package io.tamada.ha.policy.rules.bootstrap;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.HostFault;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.agent.CommonRules;
import io.tamada.ha.policy.rules.recovery.HostRules;
import io.tamada.ha.port.PostgresTask;
import org.jspecify.annotations.Nullable;

/// Rules that check whether the local data belongs to this cluster.
public record IdentityRules(DecisionContext d, ClusterView view) {

    public @Nullable Decision decide() {
        SystemId local = d.seen.postgres().systemId();
        if (local == null) {
            return d.seen.postgres() instanceof LocalPostgres.Stopped
                    ? unreadableControlFile()
                    : null;
        }
        SystemId cluster = view.systemId();
        if (cluster == null) {
            return claimCluster(local);
        }
        return cluster.equals(local)
                ? new ClusterRecordRules(d, view).decide()
                : dataOfAnotherCluster(local, cluster);
    }

    /// Handles a control file that cannot be read. Unless a host fault explains that, the file is
    /// damaged and another member must become the leader.
    private Decision unreadableControlFile() {
        HostFault fault = d.seen.hostFault();
        if (fault != null) {
            return HostRules.await(d, view, fault);
        }

        return d.mayRelease(Rule.RELEASE_BROKEN_DATA)
                ? d.release(Rule.RELEASE_BROKEN_DATA, null)
                : d.hold(Rule.DATA_BROKEN);
    }

    private @Nullable Decision dataOfAnotherCluster(SystemId local, SystemId cluster) {
        if (d.permits(Rule.STOP_FOREIGN)) {
            boolean tried = d.seen.task() instanceof TaskView.Ended(PostgresTask.Stop _, _);
            if (d.seen.postgres().isUp() && !tried) {
                return d.begin(Rule.STOP_FOREIGN, CommonRules.STOP, local, cluster);
            }
            return d.mayRelease(Rule.FOREIGN_LEADER)
                    ? d.release(Rule.FOREIGN_LEADER, null)
                    : d.withMessage(new Decision.Exit(Rule.FOREIGN_DATA, 1), local, cluster);
        }
        d.because(
                "the local system identifier %s does not match the cluster system identifier %s"
                        .formatted(local, cluster));
        return d.mayRelease(Rule.FOREIGN_LEADER) ? d.release(Rule.FOREIGN_LEADER, null) : null;
    }

    /// Writes the local system identifier to a DCS that has none. The agent on the primary must
    /// start first, because a standby that claimed the cluster could elect itself while the primary
    /// is running. This does not apply to a standby that this agent started, which has no unmanaged
    /// primary.
    private @Nullable Decision claimCluster(SystemId local) {
        boolean standby = d.seen.postgres() instanceof LocalPostgres.Standby;
        boolean wasAlreadyRunning =
                d.memory.cluster.lastHealthy() == null && !d.memory.agent.startedWithoutStore();
        if (standby && view.isLeaderless() && d.permits(Rule.PRIMARY_FIRST) && wasAlreadyRunning) {
            return d.withMessage(new Decision.Exit(Rule.PRIMARY_FIRST, 1));
        }
        boolean mine = d.seen.lease() != null || view.isLeaderless();
        if (!mine || !d.hasNotFired(Rule.CLAIM_CLUSTER)) {
            return null;
        }
        Precondition when = BootstrapRules.unlessFinishedElsewhere(view);
        return d.first(
                new ClusterRecordRules(d, view)::decide,
                () -> isNewClusterOnOldData() ? LeftoverKeys.delete(d, view) : null,
                () -> d.write(Rule.CLAIM_CLUSTER, new DcsEntry.Initialize(local), when, local));
    }

    /// Whether an operator removed `/initialize` and started this agent on the data of a primary,
    /// as after an upgrade or a restore. A cluster that only lost the key has running members, or
    /// has had a leader during this agent's run.
    private boolean isNewClusterOnOldData() {
        boolean primary =
                d.seen.postgres() instanceof LocalPostgres.Primary || d.seen.hasPrimaryData();
        ClusterView last = d.memory.cluster.lastHealthy();
        return primary
                && d.memory.lease.trustedNanos() == null
                && (last == null || last.leader().isHeldBy(d.me()))
                && view.members().values().stream()
                        .noneMatch(m -> m.isRunning() && !m.name().equals(d.me()));
    }
}
