package io.tamada.ha.policy.rules.agent;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.FailsafePromise;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.DuplicateName;
import io.tamada.ha.policy.questions.FailsafeView;
import io.tamada.ha.policy.questions.Situation;
import io.tamada.ha.policy.questions.recovery.ConnectionFailures;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.standby.FollowerRules;
import io.tamada.ha.policy.rules.standby.RecoveryConflicts;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Work that continues while a member waits for the DCS, for a leader or for access to its server:
/// configuration, replication slots and the stream of a standby cluster.
public final class RoutineWork {

    /// No routine work is done during a wait shorter than this. Such a wait is part of a failover,
    /// which must not be delayed.
    private static final Duration WAIT_MIN = Duration.ofMillis(500);

    /// A normal election completes within this time.
    private static final Duration USUAL_ELECTION_TIME = Duration.ofSeconds(2);

    /// An operation on PostgreSQL may take this long, and must not delay a demotion.
    private static final Duration MAX_OPERATION_TIME = Duration.ofSeconds(6);

    private static final Set<Rule> CANNOT_LEAD =
            EnumSet.of(
                    Rule.NOT_ALLOWED_TO_PROMOTE,
                    Rule.NO_RACE_WITHOUT_WATCHDOG,
                    Rule.NO_RACE_WITHOUT_STORAGE,
                    Rule.NO_RACE_WHILE_HUNG,
                    Rule.NOT_IN_FAILSAFE,
                    Rule.RACE_AFTER_FAILED_PROMOTE,
                    Rule.WAIT_FOR_MEMBER_AHEAD,
                    Rule.NOT_THE_HEALTHIEST);

    private RoutineWork() {}

    /// @return null if there is nothing to do but wait
    public static @Nullable Decision whileWaiting(
            DecisionContext d, Situation situation, Decision.Hold hold) {
        if (hold.atMost().compareTo(WAIT_MIN) < 0
                || d.seen.leaving()
                || d.seen.task() instanceof TaskView.Running
                || DuplicateName.isTaken(d.seen)
                || !hasSettings(d)) {
            return null;
        }
        if (d.seen.postgres().running() == null) {
            return ConnectionFailures.mayNeedOtherSettings(d.seen)
                    ? CommonRules.configure(d)
                    : null;
        }
        if (situation instanceof Situation.DcsUnreachable && hasTime(d, hold)) {
            return withoutDcs(d);
        }
        return situation instanceof Situation.Leaderless(ClusterView view)
                ? withoutLeader(d, view, hold)
                : null;
    }

    /// Whether the settings are current enough to apply. Just after startup the DCS may only be
    /// slow to start, and its configuration may be newer than the local copy.
    private static boolean hasSettings(DecisionContext d) {

        return d.seen.view() != null
                || d.memory.cluster.lastHealthy() != null
                || d.memory.agent.hasRunForTtl(d.seen);
    }

    private static boolean hasTime(DecisionContext d, Decision.Hold hold) {
        return !d.seen.isWritable()
                || !d.permits(Rule.STOP_BEFORE_EDGE)
                || hold.rule() == Rule.LEADS_BY_CONSENT
                || d.writeTimeLeft()
                                .compareTo(
                                        LeaseMargins.stop(d.effectiveTtl())
                                                .plus(MAX_OPERATION_TIME))
                        > 0;
    }

    private static @Nullable Decision withoutDcs(DecisionContext d) {
        Decision configure = CommonRules.configureUntilDone(d);
        ClusterView last = d.memory.cluster.lastHealthy();
        if (configure != null || last == null) {
            return configure;
        }

        var answers = d.seen.evidence().consents();
        if (answers != null) {
            return CommonRules.advanceSlots(d, FailsafeView.withAnswers(last, answers));
        }
        return d.seen.unexpiredConsent() instanceof FailsafePromise(var ping, _, _)
                ? CommonRules.advanceSlots(d, FailsafeView.withRequest(last, ping))
                : null;
    }

    private static @Nullable Decision withoutLeader(
            DecisionContext d, ClusterView view, Decision.Hold hold) {
        if (!d.raceHasLasted(USUAL_ELECTION_TIME)) {
            return null;
        }
        if (d.standbyCluster()
                && CANNOT_LEAD.contains(hold.rule())
                && d.seen.postgres() instanceof LocalPostgres.Standby standby) {
            Upstream wanted = Upstreams.wanted(d, view, null);
            Decision follow =
                    !wanted.equals(standby.upstream())
                            ? FollowerRules.changeUpstream(d, wanted)
                            : null;
            if (follow != null) {
                return follow;
            }
        }
        return d.firstIfAny(
                () -> RecoveryConflicts.endForElection(d, view),
                () -> CommonRules.configureUntilDone(d),
                // Unknown slots are kept for one ttl, because the keys of other members may have
                // expired together with the leader key.
                () -> CommonRules.slots(d, view, !d.raceHasLasted(d.ttl())));
    }
}
