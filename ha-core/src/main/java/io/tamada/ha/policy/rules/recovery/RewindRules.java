package io.tamada.ha.policy.rules.recovery;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Durations;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.SiteHandover;
import io.tamada.ha.policy.questions.election.TimelineOrigins;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.sync.SyncStandbyRelease;
import io.tamada.ha.policy.state.RepairAttempts;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules for local data that may have diverged from the leader: compare, then rewind, reinitialize
/// or raise an alarm.
public final class RewindRules {

    private static final Duration SOON = Duration.ofSeconds(1);

    private static final Duration MAX_PROMOTION_WAIT = Duration.ofSeconds(15);
    private static final Duration USUAL_PROMOTION_TIME = Duration.ofSeconds(2);
    private static final Duration VERY_SOON = Duration.ofMillis(200);

    private static final String UNDECIDED = "cannot determine whether the data has diverged: ";

    private RewindRules() {}

    /// @return null if the member may follow the leader
    public static @Nullable Decision decide(
            DecisionContext d, ClusterView view, @Nullable MemberName leader) {
        Upstream source = Upstreams.comparisonSource(d, view, leader);
        if (TimelineOrigins.isUnauthorized(d.seen)) {
            // Without a leader the server runs as a standby, so that an operator can choose it.
            return source.isNone() ? null : d.hold(Rule.UNAUTHORIZED_TIMELINE_KEPT);
        }
        if (source.isNone()) {
            return d.memory.rewind instanceof RewindState.Needed needed && needed.isUnrewindable()
                    ? refuseToFollow(d, needed.reason())
                    : null;
        }
        Decision undecided =
                d.memory.rewind instanceof RewindState.Check ? compare(d, view, source) : null;
        if (undecided != null) {
            return undecided;
        }
        return switch (d.memory.rewind) {
            case RewindState.Needed needed -> repair(d, view, source, needed);
            case RewindState.Failed(String problem) -> afterFailure(d, source, problem);
            case RewindState.Unsuspected _,
                    RewindState.Check _,
                    RewindState.NotNeeded _,
                    RewindState.Rewound _ ->
                    null;
        };
    }

    private static @Nullable Decision compare(
            DecisionContext d, ClusterView view, Upstream source) {
        if (source instanceof Upstream.Remote(StandbyCluster remote) && remote.host() == null) {
            // The source cluster is known only by its archive, so there is no server to compare
            // with or wait for.
            d.memory.rewind = d.memory.rewind.clearSuspicion();
            return null;
        }
        if (!canBeCompared(view, source)) {
            return waitForLeader(d);
        }
        if (Timelines.conflictsWithLeader(d.seen)) {
            String reason =
                    "this member and the leader have the same timeline number, but from different promotions";
            d.memory.rewind = new RewindState.Needed(reason, false);
            return null;
        }
        if (source instanceof Upstream.Member
                && d.seen.postgres() instanceof LocalPostgres.Standby standby) {
            if (Timelines.isOnLeadersBranch(view, d.seen.data().lineage(), standby)) {
                d.memory.rewind = new RewindState.NotNeeded();
                return null;
            }
            if (d.memory.cluster.isLeaderOverdue(d.seen)) {
                // A login to a lost host would block this member during the election.
                return d.skipBecause(UNDECIDED + "the leader has stopped renewing its lease");
            }
        }
        if (!source.equals(d.seen.evidence().compared())) {
            return d.withMessage(new Decision.Compare(Rule.COMPARE_WITH_LEADER, source));
        }
        switch (d.seen.evidence().divergence()) {
            case Divergence.None _ -> d.memory.rewind = new RewindState.NotNeeded();
            // pg_rewind cannot work on a backup that has not been recovered.
            case Divergence.Diverged(String reason, _)
                    when d.seen.postgres() instanceof LocalPostgres.Stopped s && s.backupLabel() ->
                    d.because("the backup must be recovered first: " + reason);
            case Divergence.Diverged(String reason, boolean rewindable) -> {
                boolean repairable = rewindable && !LocalProblems.isOnLaterTimeline(d.seen);
                d.memory.rewind = new RewindState.Needed(reason, repairable);
                // The waits for the repair are measured from now, and not from the election.
                d.memory.waits = d.memory.waits.waits(d.seen, false);
            }
            // The standby may start. It can be compared afterwards, and is harmless until then.
            case Divergence.Undecided(String problem) -> d.because(UNDECIDED + problem);
            case null -> d.because(UNDECIDED + "no response");
        }
        return null;
    }

    /// Makes a stopped server wait for the leader's promotion for a limited time, because a rewind
    /// would have to stop it again. It then starts without an upstream, so that it serves reads and
    /// can take over if the promotion fails.
    static @Nullable Decision waitForLeader(DecisionContext d) {
        String problem = "the leader is not running as a primary yet";
        d.because(UNDECIDED + problem);
        Long since = d.memory.waits.waiting();
        Duration again = d.hasLasted(since, USUAL_PROMOTION_TIME) ? SOON : VERY_SOON;
        return d.seen.postgres().isUp()
                        || d.hasLasted(since, MAX_PROMOTION_WAIT)
                        || d.memory.cluster.isLeaderOverdue(d.seen)
                ? null
                : d.holdFor(again, Rule.DIVERGENCE_UNKNOWN, problem);
    }

    public static boolean canBeCompared(ClusterView view, Upstream source) {
        if (!(source instanceof Upstream.Member(MemberName name, _))) {
            return true;
        }
        MemberStatus leader = view.member(name);
        return leader != null && leader.isPrimary() && leader.isRunning();
    }

    private static @Nullable Decision repair(
            DecisionContext d, ClusterView view, Upstream source, RewindState.Needed needed) {
        String reason = needed.reason();
        if (SiteHandover.isOpen(d.seen) && !needed.isUnrewindable()) {
            return d.skipBecause("not rewinding WAL that the other site never received: " + reason);
        }
        if (LocalProblems.isOnLaterTimeline(d.seen)) {
            alarm(d);
            return d.hold(Rule.NEWER_TIMELINE_KEPT);
        }
        if ((LocalProblems.canRewind(d.seen) || LocalProblems.mayCloneDiverged(d.seen))
                && SyncStandbyRelease.mustKeepData(d, view, d.memory.waits.waiting())) {
            return d.holdFor(SOON, Rule.WAIT_TO_LEAVE_SYNC_KEY);
        }
        if (needed.isUnrewindable()) {
            return sameNumberedBranch(d, source, reason);
        }
        if (LocalProblems.canRewind(d.seen)) {
            if (mustWaitForStandbyLeader(d, view)) {
                return d.skipBecause(
                        "not rewinding until the standby leader follows the source cluster: "
                                + reason);
            }
            PostgresTask rewind = new PostgresTask.Rewind(source);
            Decision pause = pauseAfterFailure(d, Rule.REWIND_FAILED, rewind);
            if (pause != null) {
                return pause;
            }
            if (source instanceof Upstream.Member(MemberName name, _)
                    && !hasCheckpointed(view.member(name))) {
                return d.holdFor(SOON, Rule.WAIT_FOR_LEADER_CHECKPOINT, name);
            }
            return d.begin(Rule.REWIND, rewind, reason);
        }
        if (LocalProblems.mayCloneDiverged(d.seen)) {
            return reinitialize(d, Rule.CLONE_DIVERGED, source, reason);
        }
        alarm(d);
        return null;
    }

    /// Whether the standby leader must be rewound before this member. A member of a standby cluster
    /// is rewound to the remote source, but streams from its leader, so it waits until that leader
    /// has left the abandoned timeline. This also covers the start of a demotion, before the
    /// primary has recorded the [SiteHandover].
    private static boolean mustWaitForStandbyLeader(DecisionContext d, ClusterView view) {
        MemberStatus leader = view.leaderMember();
        if (!d.standbyCluster() || !d.anotherMemberLeads(view)) {
            return false;
        }
        return leader == null
                || leader.isPrimary()
                || !leader.isRunning()
                || (leader.timeline() != null
                        && leader.timeline().equals(d.seen.postgres().timeline()));
    }

    /// Handles data that has the leader's timeline number from another promotion. PostgreSQL
    /// compares timelines by number, so it would neither rewind nor refuse to stream, and would
    /// corrupt the data. This member must therefore be reinitialized before it follows the leader.
    private static Decision sameNumberedBranch(DecisionContext d, Upstream source, String reason) {
        if (LocalProblems.mayCloneUnrewindable(d.seen)) {
            return reinitialize(d, Rule.CLONE_DIVERGED, source, reason);
        }
        return refuseToFollow(d, reason);
    }

    private static Decision refuseToFollow(DecisionContext d, String reason) {
        alarm(d);
        return d.hold(Rule.DIVERGED_FOR_GOOD, reason);
    }

    private static @Nullable Decision afterFailure(
            DecisionContext d, Upstream source, String problem) {
        if (LocalProblems.mayCloneAfterFailure(d.seen)) {
            return reinitialize(d, Rule.CLONE_AFTER_REWIND_FAILED, source, problem);
        }
        alarm(d);
        return null;
    }

    /// Starts a reinitialization, or waits if one from the same source has just failed.
    public static Decision reinitialize(
            DecisionContext d, Rule rule, Upstream source, String reason) {
        PostgresTask task = new PostgresTask.Reinitialize(source, false);
        Decision pause = pauseAfterFailure(d, Rule.CLONE_FAILED, task);
        return pause != null ? pause : d.begin(rule, task, reason);
    }

    /// @return null if the repair may begin
    private static @Nullable Decision pauseAfterFailure(
            DecisionContext d, Rule rule, PostgresTask repair) {
        RepairAttempts failed = d.memory.standby.failedRepair();
        if (failed == null) {
            return null;
        }
        Duration left = failed.remainingDelay(d.seen, repair);
        return left.isZero()
                ? null
                : d.holdFor(Durations.shorter(left, d.loopWait()), rule, failed.problem());
    }

    /// Whether the leader has completed its first checkpoint after promotion. Until then its
    /// control file still shows the old timeline.
    private static boolean hasCheckpointed(@Nullable MemberStatus leader) {
        return leader == null || !Boolean.FALSE.equals(leader.checkpointAfterPromote());
    }

    private static void alarm(DecisionContext d) {
        Finding alarm = LocalProblems.of(d.seen, d.memory.rewind);
        if (alarm != null) {
            d.alarm(alarm);
        }
    }
}
