package io.tamada.ha.policy.rules.agent;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.OperatorRequest.Outcome.Refused;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Durations;
import io.tamada.ha.policy.PendingRequest;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.recovery.StorageFaults;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.leader.LeaderRules;
import io.tamada.ha.policy.rules.leader.StalledPromotion;
import io.tamada.ha.policy.rules.leader.SuccessionRules;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules while a background task is running: keep the lease, cancel the task if necessary, and
/// release the lease as early as is safe.
public record TaskRules(DecisionContext d, ClusterView view, PostgresTask task, Duration elapsed) {

    private static final Duration SOON = Duration.ofMillis(500);
    private static final Duration VERY_SOON = Duration.ofMillis(50);

    public Decision decide() {
        return d.first(
                this::refuseOtherRequests,
                this::cancelStalled,
                d.seen.lease() != null ? this::leading : this::notLeading);
    }

    /// Only one task runs at a time, so other requests are refused. A forced reinitialize cancels
    /// the task.
    private @Nullable Decision refuseOtherRequests() {
        for (PendingRequest pending : d.seen.requests()) {
            if (pending.request() instanceof OperatorRequest.Reinitialize(boolean force, _)
                    && force
                    && d.seen.lease() == null
                    && d.anotherMemberLeads(view)) {
                return d.seen.isTaskCancelled()
                        ? null
                        : d.withMessage(new Decision.Cancel(Rule.CANCEL_FOR_REINITIALIZE));
            }
            if (pending.request() instanceof OperatorRequest.Restart
                    || pending.request() instanceof OperatorRequest.Reinitialize) {
                var busy =
                        new Refused(
                                OperatorRequest.Reason.BUSY, task.title() + " already in progress");
                return d.withMessage(
                        new Decision.Answer(Rule.BUSY_WITH_ANOTHER, pending.id(), busy));
            }
        }
        return null;
    }

    /// Cancels stalled work, which is then retried. A copy or a rewind is cancelled only if its
    /// source has left the cluster, because it may be idle while the source writes a checkpoint.
    private @Nullable Decision cancelStalled() {
        Duration unmeasured = d.seen.lease() != null ? elapsed : Duration.ZERO;
        if (d.seen.isTaskCancelled()
                || d.timeWithoutProgress(unmeasured).compareTo(d.startTimeout()) <= 0) {
            return null;
        }
        if (task instanceof PostgresTask.CrashRecovery) {
            return d.withMessage(new Decision.Cancel(Rule.CRASH_RECOVERY_TOO_SLOW));
        }
        Upstream source =
                switch (task) {
                    case PostgresTask.Clone clone -> clone.source();
                    case PostgresTask.Reinitialize again -> again.source();
                    case PostgresTask.Rewind rewind -> rewind.source();
                    default -> Upstream.none();
                };
        return source instanceof Upstream.Member(MemberName name, _) && view.member(name) == null
                ? d.withMessage(new Decision.Cancel(Rule.COPY_STALLED), name)
                : null;
    }

    // ---- with the lease

    private Decision leading() {
        StorageFault storage = StorageFaults.confirmedFault(d.seen);
        if (storage != null
                && !storage.answers()
                && d.permits(Rule.HAND_OVER_STORAGE)
                && d.seen.postgres().isUp()
                && !d.seen.isTaskCancelled()) {
            // Waiting for the disk looks like progress, so the task would never end.
            return d.withMessage(new Decision.Fence(Rule.HAND_OVER_STORAGE), storage.problem());
        }
        if (task instanceof PostgresTask.Promote) {
            // In maintenance mode the request is not cleared yet, because only the request permits
            // another attempt if the promotion fails.
            return d.first(
                    () -> d.paused() ? null : LeaderRules.clearWonRequest(d, view),
                    () -> StalledPromotion.decide(d, view, d.timeWithoutProgress(Duration.ZERO)),
                    () -> await(SOON, Rule.KEEPS_LEASE_DURING_TASK));
        }
        if (task instanceof PostgresTask.Stop stop && stop.mode() == Stop.Mode.FAST) {
            Decision early = earlyRelease(d, view, stop);
            return early != null ? early : d.holdFor(SOON, Rule.STOPS_TO_HAND_OVER, task.title());
        }
        return d.first(
                () ->
                        task instanceof PostgresTask.StartStandby
                                ? StalledPromotion.duringStart(d, view)
                                : null,
                () -> await(Duration.ofSeconds(1), Rule.KEEPS_LEASE_DURING_TASK));
    }

    private Decision await(Duration atMost, Rule rule) {
        return d.holdFor(Durations.shorter(atMost, d.loopWait()), rule, task.title());
    }

    /// Releases the lease once a standby has the shutdown checkpoint. No commit can be lost after
    /// that, so the next leader need not wait for this postmaster to exit.
    static @Nullable Decision earlyRelease(
            DecisionContext d, ClusterView view, PostgresTask.Stop stop) {
        ControlData.Shutdown shutdown = d.shutdown();
        if (shutdown == null
                || d.memory.steppingDown == null
                || stop.reason() == Stop.Reason.DEMOTE_CLUSTER
                || !d.hasNotFired(Rule.RELEASE_EARLY)) {
            return null;
        }
        return switch (SuccessionRules.findWithShutdownCheckpoint(
                d, view, d.memory.steppingDown, shutdown)) {
            case SuccessionRules.SuccessorSearch.Ask(Decision question) -> question;
            case SuccessionRules.SuccessorSearch.Yes _ ->
                    Demotion.release(d, Rule.RELEASE_EARLY, shutdown.publish());
            case SuccessionRules.SuccessorSearch.No(String reason) -> {
                d.because("keeping the leader lease until PostgreSQL has stopped: " + reason);
                yield d.holdFor(VERY_SOON, Rule.STOPS_TO_HAND_OVER, stop.title());
            }
        };
    }

    // ---- without the lease

    private Decision notLeading() {
        if (d.memory.bootstrap.isRunning() || !d.permits(Rule.FENCE_DURING_TASK)) {
            return d.holdFor(Duration.ofSeconds(1), Rule.TASK_RUNS, task.title());
        }
        if (task instanceof PostgresTask.Promote && !d.seen.isTaskCancelled()) {
            d.memory.rewind = d.memory.rewind.requireComparison();
            return d.withMessage(new Decision.Cancel(Rule.LOST_LEASE_BEFORE_PROMOTE));
        }
        boolean writable =
                task instanceof PostgresTask.StartPrimary || d.seen.postgres().mayAcceptWrites();
        // A stop completes by itself, but clients still write during the checkpoint before it.
        boolean stops =
                task instanceof PostgresTask.Stop
                        && !(d.seen.postgres() instanceof LocalPostgres.Primary);
        if (writable && !stops) {
            return Demotion.fence(d, Rule.FENCE_DURING_TASK, task.title());
        }
        return await(Duration.ofSeconds(1), Rule.TASK_RUNS);
    }
}
