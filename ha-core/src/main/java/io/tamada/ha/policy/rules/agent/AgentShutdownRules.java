package io.tamada.ha.policy.rules.agent;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.leader.SwitchoverRules;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.policy.rules.lease.FailsafeListRules;
import io.tamada.ha.policy.rules.sync.SyncStandbyRelease;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules for agent shutdown: stop PostgreSQL cleanly, release the lease and exit.
public record AgentShutdownRules(DecisionContext d, @Nullable ClusterView view) {

    private static final Duration VERY_SOON = Duration.ofMillis(100);

    public Decision decide() {
        if (!d.permits(Rule.LEAVE_STOPS)) {
            // The server keeps running. The next agent takes over the lease, or it expires.
            return d.hasNotFired(Rule.GUARD_OFF_IN_PAUSE)
                    ? d.withMessage(new Decision.Guard(Rule.GUARD_OFF_IN_PAUSE, false))
                    : d.withMessage(new Decision.Exit(Rule.LEAVE_RUNNING, 0));
        }
        // The next primary must not wait for this member to reconnect.
        d.memory.requests =
                d.memory.requests.withSyncRemovalRequested(
                        d.seen, d.seen.settings().replication().isSynchronous());
        if (d.seen.task() instanceof TaskView.Running(PostgresTask task, _, boolean cancelled)) {
            return task instanceof PostgresTask.Stop stop
                    ? stopping(stop)
                    : cancelled
                            ? d.holdFor(VERY_SOON, Rule.LEAVE_WAITS_FOR_TASK, task.title())
                            : d.withMessage(
                                    new Decision.Cancel(Rule.LEAVE_CANCELS_TASK), task.title());
        }
        if (d.seen.postgres().isUp()) {
            return stop();
        }
        if (d.mayRelease(Rule.LEAVE_RELEASES)) {
            return d.first(
                    () -> FailsafeListRules.markStopped(d),
                    () -> d.release(Rule.LEAVE_RELEASES, d.shutdownPosition()));
        }
        return d.withMessage(new Decision.Exit(Rule.LEAVE, 0));
    }

    private Decision stop() {
        Decision syncRemoval = view != null ? SyncStandbyRelease.request(d, view) : null;
        if (syncRemoval != null) {
            return syncRemoval;
        }
        // Force is used only if the stop failed. After a successful stop, the server still appears
        // to run only because it was probed just before it exited.
        if (d.seen.task() instanceof TaskView.Ended(PostgresTask.Stop _, TaskResult result)
                && !result.succeeded()
                && d.hasNotFired(Rule.FENCE_LEAVING)) {
            return d.withMessage(new Decision.Fence(Rule.FENCE_LEAVING));
        }
        boolean leads = d.seen.lease() != null;
        if (leads) {
            Demotion.begin(d, SteppingDown.Why.SHUTDOWN);
        }
        PostgresTask task =
                new Stop(
                        Stop.Mode.FAST,
                        leads,
                        SwitchoverRules.stopTimeout(d),
                        Stop.Reason.SHUTDOWN);
        return d.begin(leads ? Rule.LEAVE_HANDS_OVER : Rule.LEAVE_STOPS, task);
    }

    private Decision stopping(PostgresTask.Stop stop) {
        Decision early =
                d.seen.lease() != null && view != null
                        ? TaskRules.earlyRelease(d, view, stop)
                        : null;
        if (early != null) {
            return early;
        }
        return d.holdFor(VERY_SOON, Rule.LEAVE_WAITS_FOR_TASK, stop.title());
    }
}
