package io.tamada.ha.policy.agent;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.PendingRequest;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Situation;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.leader.LeaderRules;
import io.tamada.ha.policy.leader.StalledPromotion;
import io.tamada.ha.policy.leader.SteppingDown;
import io.tamada.ha.policy.leader.SuccessionRules;
import io.tamada.ha.policy.recovery.RewindState;
import io.tamada.ha.policy.recovery.StorageRules;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules while a background task is running: keep the lease, cancel the task if necessary, and
/// release the lease as early as is safe.
public final class TaskRules {

    private static final Duration SOON = Duration.ofMillis(500);
    private static final Duration VERY_SOON = Duration.ofMillis(50);

    public Decision decide(DecisionContext d, Situation.Busy s) {
        Decision answered = refuseOthers(d, s);
        if (answered != null) {
            return answered;
        }
        Decision cancel = cancelStalled(d, s);
        if (cancel != null) {
            return cancel;
        }
        if (d.seen.lease() != null) {
            return leading(d, s);
        }
        return notLeading(d, s);
    }

    /// Only one task runs at a time, so other requests are refused. A forced reinitialize cancels
    /// the task.
    private static @Nullable Decision refuseOthers(DecisionContext d, Situation.Busy s) {
        for (PendingRequest pending : d.seen.requests()) {
            if (pending.request() instanceof OperatorRequest.Reinitialize(boolean force, _)
                    && force
                    && d.seen.lease() == null
                    && d.anotherLeads(s.view())) {
                return isCancelled(d)
                        ? null
                        : d.said(new Decision.Cancel(Rule.CANCEL_FOR_REINITIALIZE));
            }
            if (pending.request() instanceof OperatorRequest.Restart
                    || pending.request() instanceof OperatorRequest.Reinitialize) {
                return d.said(
                        new Decision.Answer(
                                Rule.BUSY_WITH_ANOTHER,
                                pending.id(),
                                new OperatorRequest.Outcome.Refused(
                                        OperatorRequest.Reason.BUSY,
                                        s.task().title() + " already in progress")));
            }
        }
        return null;
    }

    /// Cancels stalled work, which is then retried. A copy is cancelled only if its source has left
    /// the cluster, because it may be idle while the source writes a checkpoint.
    private static @Nullable Decision cancelStalled(DecisionContext d, Situation.Busy s) {
        Duration unmeasured = d.seen.lease() != null ? s.elapsed() : Duration.ZERO;
        if (isCancelled(d) || d.stalled(unmeasured).compareTo(d.startTimeout()) <= 0) {
            return null;
        }
        if (s.task() instanceof PostgresTask.CrashRecovery) {
            return d.said(new Decision.Cancel(Rule.CRASH_RECOVERY_TOO_SLOW));
        }
        Upstream source =
                switch (s.task()) {
                    case PostgresTask.Clone clone -> clone.source();
                    case PostgresTask.Reinitialize again -> again.source();
                    default -> Upstream.none();
                };
        return source instanceof Upstream.Member(MemberName name, _)
                        && s.view().member(name) == null
                ? d.said(new Decision.Cancel(Rule.COPY_STALLED), name)
                : null;
    }

    // ---- with the lease

    private static Decision leading(DecisionContext d, Situation.Busy s) {
        StorageFault storage = StorageRules.fault(d);
        if (storage != null
                && !storage.answers()
                && d.permits(Rule.HAND_OVER_STORAGE)
                && d.seen.postgres().isUp()
                && !isCancelled(d)) {
            // Waiting for the disk looks like progress, so the task would never end.
            return d.said(new Decision.Fence(Rule.HAND_OVER_STORAGE), storage.problem());
        }
        // In maintenance mode, only the request allows another promotion if the first attempt
        // fails.
        Decision cleared =
                s.task() instanceof PostgresTask.Promote && !d.paused()
                        ? LeaderRules.clearWonRequest(d, s.view())
                        : null;
        if (cleared != null) {
            return cleared;
        }
        Decision giveWay =
                s.task() instanceof PostgresTask.Promote
                        ? StalledPromotion.decide(d, s.view(), d.stalled(Duration.ZERO))
                        : null;
        if (giveWay != null) {
            return giveWay;
        }
        if (s.task() instanceof PostgresTask.Stop stop
                && stop.mode() == PostgresTask.Stop.Mode.FAST) {
            Decision early = earlyRelease(d, s.view(), stop);
            return early != null
                    ? early
                    : d.holdFor(SOON, Rule.STOPS_TO_HAND_OVER, s.task().title());
        }

        Duration next = s.task() instanceof PostgresTask.Promote ? SOON : Duration.ofSeconds(1);
        return d.holdFor(
                DecisionContext.shorter(next, d.loopWait()),
                Rule.KEEPS_LEASE_DURING_TASK,
                s.task().title());
    }

    /// Releases the lease once a standby has the shutdown checkpoint. No commit can be lost after
    /// that, so the next leader need not wait for this postmaster to exit.
    static @Nullable Decision earlyRelease(
            DecisionContext d, ClusterView view, PostgresTask.Stop stop) {
        ControlData.Shutdown shutdown = d.shutdown();
        if (shutdown == null
                || d.memory.steppingDown == null
                || stop.reason() == PostgresTask.Stop.Reason.DEMOTE_CLUSTER
                || !d.notYet(Rule.RELEASE_EARLY)) {
            return null;
        }
        return switch (SuccessionRules.whoHasAll(d, view, d.memory.steppingDown, shutdown)) {
            case SuccessionRules.Answer.Ask(Decision question) -> question;
            case SuccessionRules.Answer.Yes _ ->
                    SteppingDown.release(d, Rule.RELEASE_EARLY, shutdown.publish());
            case SuccessionRules.Answer.No(String reason) -> {
                d.because("keeping the leader lease until PostgreSQL has stopped: " + reason);
                yield d.holdFor(VERY_SOON, Rule.STOPS_TO_HAND_OVER, stop.title());
            }
        };
    }

    // ---- without the lease

    private static Decision notLeading(DecisionContext d, Situation.Busy s) {
        if (d.memory.bootstrap.isRunning() || !d.permits(Rule.FENCE_DURING_TASK)) {
            return d.holdFor(Duration.ofSeconds(1), Rule.TASK_RUNS, s.task().title());
        }
        if (s.task() instanceof PostgresTask.Promote && !isCancelled(d)) {
            RewindState.suspect(d);
            return d.said(new Decision.Cancel(Rule.LOST_LEASE_BEFORE_PROMOTE));
        }
        boolean writable =
                s.task() instanceof PostgresTask.StartPrimary
                        || d.seen.postgres().mayAcceptWrites();
        // A stop completes by itself, but clients still write during the checkpoint before it.
        boolean stops =
                s.task() instanceof PostgresTask.Stop
                        && !(d.seen.postgres() instanceof LocalPostgres.Primary);
        if (writable && !stops) {
            return d.fence(Rule.FENCE_DURING_TASK, s.task().title());
        }
        return d.holdFor(
                DecisionContext.shorter(Duration.ofSeconds(1), d.loopWait()),
                Rule.TASK_RUNS,
                s.task().title());
    }

    public static boolean isCancelled(DecisionContext d) {
        return d.seen.task() instanceof TaskView.Running(_, _, boolean cancelled) && cancelled;
    }
}
