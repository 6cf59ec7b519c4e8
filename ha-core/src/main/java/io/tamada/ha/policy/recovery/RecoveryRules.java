package io.tamada.ha.policy.recovery;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Situation;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.election.ElectionState;
import io.tamada.ha.policy.leader.Handover;
import io.tamada.ha.policy.leader.LeaderRules;
import io.tamada.ha.policy.leader.LeaderState;
import io.tamada.ha.policy.leader.StalledPromotion;
import io.tamada.ha.policy.leader.SteppingDown;
import io.tamada.ha.policy.leader.SuccessionRules;
import io.tamada.ha.policy.standby.FollowerRules;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules for a stopped server with data: release the lease, or start, recover, rewind or
/// reinitialize.
public final class RecoveryRules {

    /// How long a demoted member waits for a new leader before it starts without one.
    private static final Duration SUCCESSION = Duration.ofSeconds(3);

    private static final Duration SOON = Duration.ofMillis(500);
    private static final Duration RETRY = Duration.ofSeconds(2);

    public Decision decide(DecisionContext d, Situation.Down s) {
        if (d.paused()) {
            return paused(d, s);
        }
        if (d.memory.steppingDown != null) {
            Decision leaving = steppingDown(d, s, d.memory.steppingDown);
            if (leaving != null) {
                return leaving;
            }
        }
        Decision waiting = StorageRules.down(d);
        if (waiting != null) {
            return waiting;
        }
        Decision failed = afterFailedStart(d, s);
        if (failed != null) {
            return failed;
        }
        return d.seen.lease() != null ? leading(d, s) : following(d, s);
    }

    // ---- maintenance mode

    private Decision paused(DecisionContext d, Situation.Down s) {
        SteppingDown down = d.memory.steppingDown;
        if (down != null
                && (down.why() == SteppingDown.Why.SWITCHOVER
                        || down.why() == SteppingDown.Why.FAILOVER)) {
            // Complete the request. The agent stopped the server for it, not an operator.
            Decision leaving = steppingDown(d, s, down);
            return leaving != null ? leaving : following(d, s);
        }
        SteppingDown.end(d);
        if (d.seen.lease() != null && d.notYet(Rule.RELEASE_DOWN_IN_PAUSE)) {
            return d.release(Rule.RELEASE_DOWN_IN_PAUSE, d.published());
        }
        if (d.permits(Rule.START_STANDBY) && s.view().leaderName() != null) {
            Decision failed = afterFailedStart(d, s);
            return failed != null ? failed : following(d, s);
        }
        return d.hold(Rule.DOWN_IN_PAUSE);
    }

    // ---- stepping down

    /// @return null when stepping down is complete
    private static @Nullable Decision steppingDown(
            DecisionContext d, Situation.Down s, SteppingDown down) {
        if (down.why() == SteppingDown.Why.STALLED_PROMOTION && d.seen.lease() != null) {
            if (StalledPromotion.hasEndedRecovery(s.postgres())) {
                SteppingDown.end(d);
                LeaderState.replacesSyncKey(d, null);
                ElectionState.staysOut(d, false);
                return null;
            }
            Decision restore = StalledPromotion.restoreSyncKey(d, s.view());
            if (restore != null) {
                return restore;
            }
        }
        Decision unverified = Handover.verify(d, s.view(), down);
        if (unverified != null) {
            return unverified;
        }
        if (d.seen.lease() != null && d.notYet(Rule.RELEASE_STEPPING_DOWN)) {
            return SteppingDown.release(d, Rule.RELEASE_STEPPING_DOWN, d.published());
        }
        RewindState.suspect(d);
        long since = down.releasedAtNanos() != null ? down.releasedAtNanos() : down.sinceNanos();
        MemberName leader = s.view().leaderName();
        if ((leader == null || leader.equals(d.me())) && !d.hasElapsed(since, SUCCESSION)) {
            return d.holdFor(SOON, Rule.WAIT_FOR_SUCCESSOR);
        }
        SteppingDown.end(d);
        return null;
    }

    // ---- failed start

    private static @Nullable Decision afterFailedStart(DecisionContext d, Situation.Down s) {
        boolean justFailed =
                d.seen.task() instanceof TaskView.Ended(PostgresTask task, TaskResult result)
                        && !result.succeeded()
                        && (StartState.isStart(task)
                                || task instanceof PostgresTask.CrashRecovery
                                || task instanceof PostgresTask.Rewind);
        if (!justFailed && !(d.memory.start.recovering() && s.postgres().lastFailure() != null)) {
            return again(d, s);
        }
        boolean releases = d.seen.lease() != null && d.notYet(Rule.RELEASE_CANNOT_START);
        StartState.failureHandled(d, !releases);
        if (releases) {
            RewindState.suspect(d);
            return d.release(Rule.RELEASE_CANNOT_START, d.published());
        }

        return d.holdFor(
                RETRY,
                Rule.START_FAILED,
                d.seen.task() instanceof TaskView.Ended(_, TaskResult.Failed(String problem, _))
                        ? problem
                        : s.postgres().startFailure());
    }

    /// Delays the retry of a failed start, whatever woke the loop. The delay is longer after a
    /// failed rewind, whose data may never start.
    private static @Nullable Decision again(DecisionContext d, Situation.Down s) {
        Long failed = d.memory.start.failedNanos();
        Duration pause = d.memory.rewind instanceof RewindState.Failed ? d.loopWait() : RETRY;
        return failed == null || d.hasElapsed(failed, pause)
                ? null
                : d.holdFor(RETRY, Rule.START_FAILED, s.postgres().startFailure());
    }

    // ---- holding the lease

    private static Decision leading(DecisionContext d, Situation.Down s) {
        Duration limit = d.seen.settings().primaryStartTimeout();
        ControlData control = s.postgres().control();
        if (limit.isZero()) {
            Decision handOver = handOver(d, s.view());
            if (handOver != null) {
                return handOver;
            }
        }
        boolean wasPrimary =
                control != null
                        && control.state().wasPrimary()
                        && !s.postgres().standbySignal()
                        && control.timeline().value() >= s.view().timeline();
        if (wasPrimary && !limit.isZero() && !d.standbyCluster()) {
            // It accepts writes as soon as recovery ends, even if the agent is not running.
            Decision unguarded = LeaderRules.guarded(d);
            if (unguarded != null) {
                return unguarded;
            }
            return d.begin(
                    Rule.START_CRASHED_PRIMARY, new PostgresTask.StartPrimary(d.startTimeout()));
        }
        if (d.standbyCluster()) {
            Decision repair = repair(d, s, null);
            if (repair != null) {
                return repair;
            }
            Upstream remote = d.upstream(s.view(), null);
            return d.begin(
                    Rule.START_STANDBY_LEADER,
                    new PostgresTask.StartStandby(remote, true, d.startTimeout()));
        }
        RewindState.trust(d);
        return d.begin(
                Rule.START_TO_PROMOTE,
                new PostgresTask.StartStandby(Upstream.none(), false, d.startTimeout()));
    }

    /// With `primary_start_timeout: 0`, a healthy member takes over immediately.
    private static @Nullable Decision handOver(DecisionContext d, ClusterView view) {
        Lsn last = view.status().optime();
        return switch (SuccessionRules.ask(d, view, null, null, false, last, null)) {
            case SuccessionRules.Answer.Ask(Decision question) -> question;
            case SuccessionRules.Answer.Yes _ -> {
                SteppingDown.begin(d, SteppingDown.Why.FAILED_POSTGRES);
                // Single-user recovery would write past the fork point and force a rewind. Skip it,
                // unless a standby could replay the new timeline from an archive over these pages.
                StartState.skipsCrashRecovery(d, !d.seen.data().readsArchive());
                yield SteppingDown.release(d, Rule.RELEASE_CRASHED, null);
            }
            case SuccessionRules.Answer.No(String reason) -> {
                d.because("no immediate failover: " + reason);
                yield null;
            }
        };
    }

    // ---- without the lease

    private static Decision following(DecisionContext d, Situation.Down s) {
        ClusterView view = s.view();
        MemberName leader = view.leaderName();
        Decision repair = repair(d, s, leader);
        if (repair != null) {
            return repair;
        }
        // If the data could not be compared, start without an upstream and compare it when it runs.
        Upstream wanted = d.upstream(view, leader);
        Upstream upstream = FollowerRules.isUncompared(d, wanted) ? Upstream.none() : wanted;
        return d.begin(
                Rule.START_STANDBY,
                new PostgresTask.StartStandby(upstream, false, d.startTimeout()),
                upstream instanceof Upstream.Member(MemberName name, _) ? name : "none");
    }

    /// Compares and rewinds data that may have diverged before a server starts on it. After a start
    /// it might never start again.
    ///
    /// @param leader null for the leader of a standby cluster
    private static @Nullable Decision repair(
            DecisionContext d, Situation.Down s, @Nullable MemberName leader) {
        if (needsCrashRecovery(d, s, s.postgres().control())) {
            StartState.skipsCrashRecovery(d, true);
            return d.begin(Rule.RECOVER_IN_SINGLE_USER_MODE, new PostgresTask.CrashRecovery());
        }
        if (!d.memory.rewind.wasExecuted()
                && !(d.memory.rewind instanceof RewindState.Needed)
                && !s.postgres().backupLabel()) {
            RewindState.suspect(d);
        }
        return RewindRules.decide(d, s.view(), leader);
    }

    /// A crashed primary must be consistent before it can be compared and rewound.
    private static boolean needsCrashRecovery(
            DecisionContext d, Situation.Down s, @Nullable ControlData control) {
        if (control == null || d.memory.start.crashRecoveryTried() || s.postgres().backupLabel()) {
            return false;
        }
        boolean unclean =
                switch (control.state()) {
                    case IN_PRODUCTION, SHUTTING_DOWN, IN_CRASH_RECOVERY -> true;
                    case STARTING_UP,
                            SHUT_DOWN,
                            SHUT_DOWN_IN_RECOVERY,
                            IN_ARCHIVE_RECOVERY,
                            UNKNOWN ->
                            false;
                };
        boolean useful =
                s.view().isLeaderless() || (d.seen.me().useRewind() && control.rewindable());
        return unclean && useful && !s.postgres().standbySignal();
    }
}
