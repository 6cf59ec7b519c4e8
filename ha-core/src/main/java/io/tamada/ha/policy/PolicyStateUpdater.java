package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.policy.agent.AgentState;
import io.tamada.ha.policy.agent.RequestState;
import io.tamada.ha.policy.agent.WaitState;
import io.tamada.ha.policy.bootstrap.BootstrapState;
import io.tamada.ha.policy.election.ClusterState;
import io.tamada.ha.policy.election.ElectionState;
import io.tamada.ha.policy.leader.LeaderState;
import io.tamada.ha.policy.lease.FailsafeListState;
import io.tamada.ha.policy.lease.LeaseState;
import io.tamada.ha.policy.recovery.RewindState;
import io.tamada.ha.policy.recovery.StartState;
import io.tamada.ha.policy.standby.StandbyState;
import io.tamada.ha.policy.sync.ReplicationState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;

/// Shows each observation to the parts of the memory, before any rule is evaluated.
final class PolicyStateUpdater {

    private PolicyStateUpdater() {}

    static void update(DecisionContext d) {
        if (d.seen.evidence().equals(Evidence.NONE)) {
            // Before the agent's state, from which it learns that a pause has ended.
            RewindState.beginCycle(d);
            AgentState.beginCycle(d);
            StartState.beginCycle(d);
            StandbyState.beginCycle(d);
            ElectionState.beginCycle(d);
            LeaseState.beginCycle(d);
        }
        // In every round, so that this member's own writes are included.
        if (d.seen.store() instanceof StoreAnswer.Seen(ClusterView view)) {
            if (!view.isLeaderless() && d.memory.cluster.lastHealthy() == null) {
                RequestState.restore(d, view);
            }
            RequestState.update(d, view);
            RewindState.update(d, view);
            ClusterState.update(d, view);
            BootstrapState.update(d, view);
            LeaseState.update(d, view);
            FailsafeListState.update(d);
            ReplicationState.update(d, view);
        }
        AgentState.update(d);
        WaitState.update(d);
        LeaderState.update(d);
        if (d.seen.task() instanceof TaskView.Ended(PostgresTask task, TaskResult result)) {
            BootstrapState.taskEnded(d, task, result);
            StartState.taskEnded(d, task, result);
            RewindState.taskEnded(d, task, result);
            StandbyState.taskEnded(d, task, result);
            ElectionState.taskEnded(d, task, result);
            RequestState.taskEnded(d, task, result);
        }
    }
}
