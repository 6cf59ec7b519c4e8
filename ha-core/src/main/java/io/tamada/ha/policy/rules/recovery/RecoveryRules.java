package io.tamada.ha.policy.rules.recovery;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.HostFault;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.WalHistory.Relation;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.election.ClusterRecordCheck;
import io.tamada.ha.policy.questions.election.LivePeers;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.questions.standby.SharedHistory;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.agent.CommonRules;
import io.tamada.ha.policy.rules.leader.HandoverRules;
import io.tamada.ha.policy.rules.leader.LeaderRules;
import io.tamada.ha.policy.rules.leader.StalledPromotion;
import io.tamada.ha.policy.rules.leader.SuccessionRules;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.StartState;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Rules for a stopped server with data: release the lease, or start, recover, rewind or
/// reinitialize.
public record RecoveryRules(DecisionContext d, ClusterView view, LocalPostgres.Stopped stopped) {

    /// How long a demoted member waits for a new leader before it starts without one.
    private static final Duration SUCCESSOR_WAIT = Duration.ofSeconds(3);

    /// The shorter wait after a switchover in quorum mode. A successor that has lost another
    /// standby needs this member's position as a vote, and only a running server reports one.
    private static final Duration SUCCESSOR_WAIT_IN_QUORUM_MODE = Duration.ofSeconds(1);

    private static final Duration SOON = Duration.ofMillis(500);
    private static final Duration RETRY = Duration.ofSeconds(2);

    public Decision decide() {
        if (d.paused()) {
            return paused();
        }
        SteppingDown down = d.memory.steppingDown;
        HostFault fault = stopped.lastFailure() == null ? null : d.seen.hostFault();
        return d.first(
                () -> down == null ? null : steppingDown(down),
                () -> StorageRules.keepStopped(d),
                () -> fault == null ? null : HostRules.handOver(d, view, fault),
                this::afterFailedStart,
                () -> StalledPromotion.afterCrashes(d, view),
                d.seen.lease() != null ? this::leading : this::following);
    }

    // ---- maintenance mode

    private Decision paused() {
        SteppingDown down = d.memory.steppingDown;
        if (down != null
                && (down.why() == SteppingDown.Why.SWITCHOVER
                        || down.why() == SteppingDown.Why.FAILOVER)) {
            // Complete the switchover or failover: it was the agent that stopped the server, and
            // not an operator.
            return d.first(() -> steppingDown(down), this::following);
        }
        d.memory.steppingDown = null;
        if (d.mayRelease(Rule.RELEASE_DOWN_IN_PAUSE)) {
            return d.release(Rule.RELEASE_DOWN_IN_PAUSE, d.shutdownPosition());
        }
        // While a request is open, the former leader may be the only member that can take over.
        if (d.permits(Rule.START_STANDBY)
                && (view.leaderName() != null || view.failover() != null)) {
            return d.first(this::afterFailedStart, this::following);
        }
        return d.hold(Rule.DOWN_IN_PAUSE);
    }

    // ---- stepping down

    /// @return null when stepping down is complete
    private @Nullable Decision steppingDown(SteppingDown down) {
        if (down.why() == SteppingDown.Why.STALLED_PROMOTION && d.seen.lease() != null) {
            if (StalledPromotion.hasEndedRecovery(stopped)) {
                d.memory.steppingDown = null;
                d.memory.leader = d.memory.leader.withSyncKeyToRestore(null);
                d.memory.election = d.memory.election.withBackoff(d.seen, false);
                return null;
            }
            Decision restore = StalledPromotion.restoreSyncKey(d, view);
            if (restore != null) {
                return restore;
            }
        }
        Decision unverified = HandoverRules.verify(d, view, down);
        if (unverified != null) {
            return unverified;
        }
        if (d.mayRelease(Rule.RELEASE_STEPPING_DOWN)) {
            return Demotion.release(d, Rule.RELEASE_STEPPING_DOWN, d.shutdownPosition());
        }
        d.memory.rewind = d.memory.rewind.requireComparison();
        long since = down.releasedAtNanos() != null ? down.releasedAtNanos() : down.sinceNanos();
        MemberName leader = view.leaderName();
        // A standby that gave up an unverified lease is a candidate, and may be the only one.
        boolean candidate = down.why() == SteppingDown.Why.LEASE_LOST && !d.seen.hasPrimaryData();
        boolean waits = leader == null ? !candidate : leader.equals(d.me());
        boolean votes =
                leader == null
                        && down.why() == SteppingDown.Why.SWITCHOVER
                        && Candidates.isQuorumActive(d, view);
        if (waits && !d.hasElapsed(since, votes ? SUCCESSOR_WAIT_IN_QUORUM_MODE : SUCCESSOR_WAIT)) {
            return d.holdFor(SOON, Rule.WAIT_FOR_SUCCESSOR);
        }
        d.memory.steppingDown = null;
        return null;
    }

    // ---- failed start

    private @Nullable Decision afterFailedStart() {
        boolean justFailed =
                d.seen.task() instanceof TaskView.Ended(var task, var result)
                        && !result.succeeded()
                        && (StartState.isStart(task)
                                || task instanceof PostgresTask.CrashRecovery
                                || task instanceof PostgresTask.Rewind);
        if (!justFailed && !(d.memory.start.recovering() && stopped.lastFailure() != null)) {
            return delayRetry();
        }
        boolean releases = d.seen.hostFault() == null && d.mayRelease(Rule.RELEASE_CANNOT_START);
        d.memory.start = d.memory.start.failureHandled(d.seen, !releases);
        if (releases) {
            d.memory.rewind = d.memory.rewind.requireComparison();
            return d.release(Rule.RELEASE_CANNOT_START, d.shutdownPosition());
        }

        String problem = d.seen.failureOf(PostgresTask.class);
        return d.holdFor(
                RETRY, Rule.START_FAILED, problem != null ? problem : stopped.startFailure());
    }

    /// Delays the retry of a failed start, whatever woke the loop. The delay is longer after a
    /// failed rewind, whose data may never start.
    private @Nullable Decision delayRetry() {
        Long failed = d.memory.start.failedNanos();
        Duration pause = d.memory.rewind instanceof RewindState.Failed ? d.loopWait() : RETRY;
        return failed == null || d.hasElapsed(failed, pause)
                ? null
                : d.holdFor(RETRY, Rule.START_FAILED, stopped.startFailure());
    }

    // ---- holding the lease

    private Decision leading() {
        Decision delay = CommonRules.delayStart(d);
        if (delay != null) {
            return d.first(
                    () -> handOver(SuccessionRules.findWithinLagLimit(d, view)), () -> delay);
        }
        Duration limit = d.seen.settings().primaryStartTimeout();
        ControlData control = stopped.control();
        Decision handOver =
                limit.isZero() ? handOver(SuccessionRules.findAbleToCommit(d, view)) : null;
        if (handOver != null) {
            return handOver;
        }
        boolean wasPrimary =
                control != null
                        && control.state().wasPrimary()
                        && !stopped.standbySignal()
                        && control.timeline().value() >= view.timeline();
        if (wasPrimary && !limit.isZero() && !d.standbyCluster()) {
            // It accepts writes as soon as recovery ends, even if the agent is not running.
            var start = new PostgresTask.StartPrimary(d.startTimeout());
            return d.first(
                    () -> LeaderRules.activateFencing(d),
                    () -> d.begin(Rule.START_CRASHED_PRIMARY, start));
        }
        if (d.standbyCluster()) {
            return d.first(
                    () -> repair(null),
                    () ->
                            d.startStandby(
                                    Rule.START_STANDBY_LEADER,
                                    Upstreams.wanted(d, view, null),
                                    true));
        }
        d.memory.rewind = d.memory.rewind.clearSuspicion();
        return d.startStandby(Rule.START_TO_PROMOTE, Upstream.none(), false);
    }

    /// Releases the lease if a healthy member can take over. This applies with
    /// `primary_start_timeout: 0`, or if the server keeps crashing.
    private @Nullable Decision handOver(SuccessionRules.SuccessorSearch successors) {
        return switch (successors) {
            case SuccessionRules.SuccessorSearch.Ask(Decision question) -> question;
            case SuccessionRules.SuccessorSearch.Yes _ -> {
                Demotion.begin(d, SteppingDown.Why.FAILED_POSTGRES);
                // Single-user recovery would write past the fork point and force a rewind. Skip it,
                // unless a standby could replay the new timeline from an archive over these pages.
                d.memory.start =
                        d.memory.start.withCrashRecoverySkipped(!d.seen.data().readsArchive());
                yield Demotion.release(d, Rule.RELEASE_CRASHED, null);
            }
            case SuccessionRules.SuccessorSearch.No(String reason) ->
                    d.skipBecause("no immediate failover: " + reason);
        };
    }

    // ---- without the lease

    private Decision following() {

        MemberName leader = view.leaderName();
        Decision repair = d.firstIfAny(() -> repair(leader), () -> CommonRules.delayStart(d));
        if (repair != null) {
            return repair;
        }
        Upstream wanted = Upstreams.wanted(d, view, leader);
        // pg_rewind writes no backup_label if it found nothing to do. That does not disprove the
        // divergence that the comparison found.
        boolean unchanged =
                d.memory.rewind instanceof RewindState.Rewound
                        && !stopped.backupLabel()
                        && !SharedHistory.leaderKeyShowsAllWal(d, view);
        if (!unchanged && !SharedHistory.needsComparisonFirst(d, wanted)) {
            return d.startStandby(Rule.START_STANDBY, wanted, false, Upstreams.name(wanted));
        }
        // The server starts without an upstream, and the data is compared again when the task ends.
        // The timeout for a backup is short, because it may need a stream to finish its start.
        Duration timeout = stopped.backupLabel() ? RETRY : d.startTimeout();
        return d.begin(
                Rule.START_STANDBY,
                new PostgresTask.StartStandby(Upstream.none(), false, timeout),
                Upstreams.name(Upstream.none()));
    }

    /// Compares and rewinds data that may have diverged, before a server is started on it. A start
    /// on diverged data might leave it unable to start again.
    ///
    /// @param leader null for the leader of a standby cluster
    private @Nullable Decision repair(@Nullable MemberName leader) {
        Decision recovery = needsCrashRecovery() ? recover() : null;
        if (recovery != null) {
            return recovery;
        }
        boolean known =
                stopped.backupLabel()
                        ? SharedHistory.leaderKeyShowsAllWal(d, view)
                        : d.memory.rewind.wasExecuted();
        if (!known && !d.memory.rewind.isUnresolved()) {
            d.memory.rewind = d.memory.rewind.requireComparison();
        }
        return RewindRules.decide(d, view, leader);
    }

    /// Runs crash recovery in single-user mode, unless the data has lost WAL. That recovery writes
    /// WAL, after which data from a disk snapshot would seem to be ahead in the election; a standby
    /// recovers without writing. If the DCS was restored too, only the other members know how far
    /// the WAL had reached.
    private @Nullable Decision recover() {
        Set<MemberName> starting = ClusterRecordCheck.stillStarting(d);
        // One response is enough: a longer wait would let the standbys elect without this data.
        if (!starting.isEmpty()
                && starting.equals(ClusterRecordCheck.otherMembers(d))
                && !d.hasLasted(d.memory.agent.firstTurnNanos(), LivePeers.maxWait(d))) {
            return d.holdFor(SOON, Rule.WAIT_FOR_MEMBERS, starting);
        }
        boolean compares = maySkipSingleUserRecovery();
        Decision promotion = compares ? awaitPromotion() : null;
        if (promotion != null) {
            return promotion;
        }
        if ((compares || view.isLeaderless()) && d.hasNotFired(Rule.READ_WAL_END)) {
            return d.withMessage(new Decision.ReadWalEnd(Rule.READ_WAL_END));
        }
        d.memory.start = d.memory.start.withCrashRecoverySkipped(true);
        if (compares && leaderHasAllWal()) {
            return d.skipBecause(
                    "skipping crash recovery in single-user mode: the leader has all the local WAL");
        }
        Lsn lost = view.isLeaderless() ? ClusterRecordCheck.lostFromDisk(d) : null;
        if (lost != null) {
            d.warn("the data directory lacks WAL that this member had written, up to " + lost);
            return null;
        }
        return d.begin(Rule.RECOVER_IN_SINGLE_USER_MODE, new PostgresTask.CrashRecovery());
    }

    /// Whether single-user recovery may be skipped. It writes a checkpoint past the fork point, and
    /// so forces a rewind of data that may need none. If it is skipped, the server starts without
    /// an upstream and is compared once it has replayed its WAL. That is unsafe with an archive,
    /// from which it could get the new timeline first.
    private boolean maySkipSingleUserRecovery() {
        return d.anotherMemberLeads(view) && !d.standbyCluster() && !d.seen.data().readsArchive();
    }

    /// Waits for the leader's promotion, which determines the fork point. The wait is short,
    /// because it delays the recovery of data that has diverged.
    private @Nullable Decision awaitPromotion() {
        return RewindRules.canBeCompared(
                                view, Upstreams.comparisonSource(d, view, view.leaderName()))
                        || d.hasLasted(d.memory.waits.waiting(), SUCCESSOR_WAIT)
                ? null
                : RewindRules.waitForLeader(d);
    }

    private boolean leaderHasAllWal() {
        Lineage mine = d.seen.data().lineage();
        return d.outcome(Rule.READ_WAL_END) instanceof Outcome.OfWalEnd(Lsn end)
                && mine.timeline() == Timelines.number(stopped.timeline())
                && mine.timeline() >= d.seen.data().newestTimeline()
                && Timelines.relationToLeader(view, mine, end) == Relation.CONTAINED;
    }

    /// Whether the data is that of a crashed primary, which must be consistent before it can be
    /// compared and rewound.
    private boolean needsCrashRecovery() {
        ControlData control = stopped.control();
        if (control == null || d.memory.start.crashRecoveryTried() || stopped.backupLabel()) {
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
        boolean useful = view.isLeaderless() || (d.seen.me().useRewind() && control.rewindable());
        return unclean && useful && !stopped.standbySignal();
    }
}
