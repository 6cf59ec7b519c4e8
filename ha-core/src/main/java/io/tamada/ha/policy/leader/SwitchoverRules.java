package io.tamada.ha.policy.leader;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailoverRequest.Schedule;
import io.tamada.ha.model.FailoverRequest.Switchover;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.agent.RequestState;
import io.tamada.ha.policy.recovery.StartState;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Rules for an immediate or scheduled switchover or failover request on the leader.
public final class SwitchoverRules {

    /// @param mine the leader's position, against which a candidate's lag is measured
    /// @return null if there is nothing to do now
    @Nullable Decision decide(DecisionContext d, ClusterView view, Lsn mine) {
        Versioned<FailoverRequest> key = view.failover();
        if (key == null) {
            RequestState.stopAbandoned(d, null);
        }
        if (key == null
                || key.revision().equals(d.memory.election.wonRequest())
                || !d.notYet(Rule.CLEAR_REQUEST)) {
            return null;
        }
        if (d.paused() && d.seen.postgres() instanceof LocalPostgres.Standby) {
            return null;
        }
        FailoverRequest request = key.value();
        if (request instanceof Switchover(_, _, Schedule at, _) && at != null) {
            When when = when(d, at);
            if (when != When.NOW) {
                return when == When.LATER
                        ? null
                        : clear(
                                d,
                                key,
                                "its scheduled time " + at.text() + " has passed or is invalid");
            }
        }
        String abandoned = d.memory.requests.abandonedStop();
        String wrong = abandoned != null ? abandoned : wrong(d, request);
        RequestState.stopAbandoned(d, null);
        if (wrong != null) {
            return clear(d, key, wrong);
        }
        return switch (SuccessionRules.forRequest(d, view, request, mine)) {
            case SuccessionRules.Answer.Ask(Decision question) -> question;
            case SuccessionRules.Answer.No(String reason) -> clear(d, key, reason);
            case SuccessionRules.Answer.Yes(var best) ->
                    best.stream()
                            .filter(name ->
                                    request instanceof FailoverRequest.Failover
                                            || Handover.receivesWal(d, view, name))
                            .findFirst()
                            .map(successor -> stepDown(d, request, successor))
                            .orElseGet(() ->
                                    clear(
                                            d,
                                            key,
                                            "no WAL is streaming to "
                                                    + best
                                                    + ", so commits would be lost; use a failover to accept the loss"));
        };
    }

    private static @Nullable String wrong(DecisionContext d, FailoverRequest request) {
        if (request instanceof Switchover(MemberName from, _, _, _) && !from.equals(d.me())) {
            return "it names " + from + " as leader";
        }
        if (d.me().equals(request.target())) {
            return "the requested candidate is already the leader";
        }
        if (d.paused() && request.target() == null) {
            return "a candidate is required while the cluster is paused";
        }
        return null;
    }

    public static Decision clear(DecisionContext d, Versioned<FailoverRequest> key, String reason) {
        return d.write(
                Rule.CLEAR_REQUEST,
                new DcsEntry.Failover(null),
                Precondition.at(key.revision()),
                reason);
    }

    private static Decision stepDown(
            DecisionContext d, FailoverRequest request, MemberName successor) {
        Duration maxGap =
                request instanceof Switchover s && !d.standbyCluster() ? s.maxGap() : null;
        SteppingDown.begin(
                d,
                request instanceof Switchover
                        ? SteppingDown.Why.SWITCHOVER
                        : SteppingDown.Why.FAILOVER,
                request.target(),
                maxGap);
        StartState.owe(d);
        PostgresTask stop =
                new PostgresTask.Stop(
                        PostgresTask.Stop.Mode.FAST,
                        true,
                        maxGap == null ? stopTimeout(d) : maxGap,
                        maxGap == null
                                ? PostgresTask.Stop.Reason.SWITCHOVER
                                : PostgresTask.Stop.Reason.BOUNDED_SWITCHOVER);
        return d.begin(Rule.HAND_OVER, stop, successor);
    }

    /// Returns `primary_stop_timeout` if it applies; otherwise null.
    public static @Nullable Duration stopTimeout(DecisionContext d) {
        Duration limit = d.seen.settings().primaryStopTimeout();
        return d.seen.settings().replication().isSynchronous() && limit.isPositive() ? limit : null;
    }

    private enum When {
        LATER,
        NOW,
        STALE
    }

    private static When when(DecisionContext d, Schedule at) {
        Instant due = at.instant();
        if (d.paused()) {
            return When.LATER;
        }
        if (due == null) {
            return When.STALE;
        }
        Duration late = Duration.between(due, d.seen.wall());
        if (late.isNegative()) {
            return When.LATER;
        }
        return late.compareTo(d.loopWait().multipliedBy(3).dividedBy(2)) > 0
                ? When.STALE
                : When.NOW;
    }
}
