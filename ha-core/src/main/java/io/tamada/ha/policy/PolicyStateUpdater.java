package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.policy.questions.DuplicateName;
import io.tamada.ha.policy.questions.standby.CopiedData;
import io.tamada.ha.policy.questions.standby.ReadFitness;
import io.tamada.ha.policy.questions.sync.ApplicationNameConflicts;
import io.tamada.ha.policy.questions.sync.AwaitedStandby;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;

/// Updates each part of the memory from the observation, before any rule is evaluated.
final class PolicyStateUpdater {

    private PolicyStateUpdater() {}

    static void update(DecisionContext d) {
        Observation seen = d.seen;
        Memory.Draft m = d.memory;
        if (seen.evidence().equals(Evidence.NONE)) {
            // The rewind state is updated first, because it needs to know whether the previous
            // cycle was paused.
            m.rewind = m.rewind.beginCycle(seen, m.agent.wasPaused());
            m.agent = m.agent.beginCycle(seen);
            m.start = m.start.beginCycle(seen);
            m.standby =
                    m.standby.beginCycle(
                            seen,
                            CopiedData.catchUpPosition(seen),
                            ReadFitness.next(seen, m.standby));
            m.election = m.election.beginCycle(seen);
            m.lease = m.lease.beginCycle(seen);
        }
        // These updates run before every decision of a cycle, so that they include this member's
        // own writes.
        if (seen.store() instanceof StoreAnswer.Seen(ClusterView view)) {
            if (!view.isLeaderless() && m.cluster.lastHealthy() == null) {
                m.requests = m.requests.restore(seen, view);
            }
            m.requests = m.requests.update(seen, view);
            m.rewind = m.rewind.update(view, m.cluster.lastHealthy());
            m.cluster = m.cluster.update(seen, view);
            m.bootstrap = m.bootstrap.update(seen, view);
            m.lease = m.lease.update(seen, view, m.steppingDown == null);
            m.failsafeList = m.failsafeList.update(seen);
            m.replication =
                    m.replication.update(
                            seen,
                            ApplicationNameConflicts.updatedMemory(
                                    seen, view, m.replication.senders()));
        }
        m.agent = m.agent.update(seen);
        m.waits = m.waits.update(seen, DuplicateName.isTaken(seen), AwaitedStandby.isAwaited(d));
        m.leader = m.leader.update(seen);
        if (seen.task() instanceof TaskView.Ended(PostgresTask task, TaskResult result)) {
            m.bootstrap = m.bootstrap.taskEnded(task, result);
            m.start = m.start.taskEnded(seen, task, result);
            m.rewind = m.rewind.taskEnded(seen, task, result);
            m.standby = m.standby.taskEnded(seen, task, result);
            m.election = m.election.taskEnded(seen, task, result);
            m.requests = m.requests.taskEnded(seen, task, result);
        }
        m.upgrade = m.upgrade.update(seen);
    }
}
