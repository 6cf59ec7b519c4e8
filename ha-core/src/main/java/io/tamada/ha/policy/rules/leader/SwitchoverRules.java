package io.tamada.ha.policy.rules.leader;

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
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.Handover;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.policy.state.RequestState;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.PostgresTask.Stop;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Rules for an immediate or scheduled switchover or failover request on the leader.
public final class SwitchoverRules {
    private SwitchoverRules() {}

    /// @param mine the leader's position, against which a candidate's lag is measured
    /// @return null if there is nothing to do now
    static @Nullable Decision decide(DecisionContext d, ClusterView view, Lsn mine) {
        Versioned<FailoverRequest> key = view.failover();
        if (key == null) {
            d.memory.requests = d.memory.requests.withAbandonedStop(null);
        }
        if (key == null
                || key.revision().equals(d.memory.election.wonRequest())
                || !d.hasNotFired(Rule.CLEAR_REQUEST)) {
            return null;
        }
        if (d.paused() && d.seen.postgres() instanceof LocalPostgres.Standby) {
            return null;
        }
        FailoverRequest request = key.value();
        if (request instanceof Switchover(_, _, Schedule at, _) && at != null) {
            Duration late =
                    at.instant() == null ? null : Duration.between(at.instant(), d.seen.wall());
            if (d.paused() || (late != null && late.isNegative())) {
                return null;
            }
            if (late == null || d.isTooLate(late)) {
                return clear(
                        d, key, "its scheduled time " + at.text() + " has passed or is invalid");
            }
        }
        String abandoned = d.memory.requests.abandonedStop();
        String wrong = abandoned != null ? abandoned : whyInvalid(d, request);
        d.memory.requests = d.memory.requests.withAbandonedStop(null);
        if (wrong != null) {
            return clear(d, key, wrong);
        }
        SyncWait sync = SyncWait.of(d, view, request);
        if (sync != null && request.isScheduled()) {
            return unschedule(d, sync.request());
        }
        if (sync != null) {
            return switch (sync.advance(mine)) {
                case SuccessionRules.SuccessorSearch.Ask(Decision question) -> question;
                case SuccessionRules.SuccessorSearch.No(String reason) -> clear(d, key, reason);
                case SuccessionRules.SuccessorSearch.Yes(var joining) ->
                        d.skipBecause(
                                "postponing the switchover until "
                                        + joining.getFirst()
                                        + " is a synchronous standby");
            };
        }
        ReplayWait replay = replayWait(d, view, request);
        List<MemberName> slow = replay == null ? List.of() : replay.candidatesWithBacklog();
        if (replay != null && replay.isNeeded()) {
            String backlog = "the first commit of " + slow + " would wait for the replay of WAL";
            if (!replay.hasTimedOut()) {
                replay.startRoundIfDue();
                return d.skipBecause("postponing the switchover: " + backlog);
            }
            if (replay.request().maxGap() != null) {
                return clear(d, key, backlog + ", which could exceed the maximum gap");
            }
        }
        boolean manual = request instanceof FailoverRequest.Failover;
        return switch (SuccessionRules.findSuccessors(
                d, view, request.target(), null, manual, mine, null)) {
            case SuccessionRules.SuccessorSearch.Ask(Decision question) -> question;
            case SuccessionRules.SuccessorSearch.No(String reason) -> clear(d, key, reason);
            case SuccessionRules.SuccessorSearch.Yes(var all) -> {
                String site = request.site();
                List<MemberName> best =
                        all.stream()
                                .filter(name -> site == null || site.equals(Sites.of(view, name)))
                                .toList();
                if (best.isEmpty()) {
                    yield clear(d, key, "no member of site " + site + " may be promoted");
                }
                List<MemberName> ready =
                        best.stream().filter(name -> !slow.contains(name)).toList();
                for (MemberName successor : ready.isEmpty() ? best : ready) {
                    if (manual || Handover.receivesWal(d, view, successor)) {
                        // An election ignores the replay backlog, so the request is rewritten to
                        // name a candidate without one.
                        yield request instanceof Switchover s
                                        && !ready.isEmpty()
                                        && !ready.equals(best)
                                ? rewrite(
                                        d,
                                        Rule.NAME_READY_CANDIDATE,
                                        new Switchover(s.leader(), successor, null, s.maxGap()),
                                        successor)
                                : stepDown(d, request, successor, best);
                    }
                }
                String loss = ", so commits would be lost; use a failover to accept the loss";
                yield clear(d, key, "no WAL is streaming to " + best + loss);
            }
        };
    }

    /// Returns the wait for the standbys' replay; null unless a running primary has a switchover
    /// request that is due.
    private static @Nullable ReplayWait replayWait(
            DecisionContext d, ClusterView view, FailoverRequest request) {
        RequestState.Pending pending = d.memory.requests.pending();
        return request instanceof Switchover s
                        && s.scheduledAt() == null
                        && pending != null
                        && d.seen.postgres() instanceof LocalPostgres.Primary primary
                ? new ReplayWait(d, view, primary, s, pending)
                : null;
    }

    private static @Nullable String whyInvalid(DecisionContext d, FailoverRequest request) {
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
        Precondition unchanged = Precondition.at(key.revision());
        return d.write(Rule.CLEAR_REQUEST, new DcsEntry.Failover(null), unchanged, reason);
    }

    private static Decision stepDown(
            DecisionContext d,
            FailoverRequest request,
            MemberName successor,
            List<MemberName> best) {
        if (request instanceof Switchover s && s.scheduledAt() != null) {
            return unschedule(d, s);
        }
        Duration maxGap =
                request instanceof Switchover s && !d.standbyCluster() ? s.maxGap() : null;
        var why =
                request instanceof Switchover
                        ? SteppingDown.Why.SWITCHOVER
                        : SteppingDown.Why.FAILOVER;
        // For a requested site, the successor is named. A nearer standby receives all WAL sooner,
        // and must not end the wait for that site.
        Demotion.begin(d, why, request.site() == null ? request.target() : successor, maxGap);
        d.memory.start = d.memory.start.withStartRequired();
        Stop stop =
                maxGap == null
                        ? new Stop(Stop.Mode.FAST, true, stopTimeout(d), Stop.Reason.SWITCHOVER)
                        : new Stop(Stop.Mode.FAST, true, maxGap, Stop.Reason.BOUNDED_SWITCHOVER);
        // Without a requested member, the election decides among all of them.
        boolean open = request.target() == null && request.site() == null;
        return d.begin(
                Rule.HAND_OVER,
                stop,
                open
                        ? best.stream().map(MemberName::value).collect(Collectors.joining(" or "))
                        : successor);
    }

    /// Removes the time from a scheduled switchover that is due. The other members ignore a request
    /// that is not due by their own clocks, and only the leader's clock may decide.
    private static Decision unschedule(DecisionContext d, Switchover due) {
        return rewrite(
                d,
                Rule.BEGIN_SCHEDULED_SWITCHOVER,
                new Switchover(due.leader(), due.candidate(), null, due.maxGap()));
    }

    private static Decision rewrite(
            DecisionContext d, Rule rule, Switchover request, Object... details) {
        Versioned<FailoverRequest> key = Objects.requireNonNull(d.storedView().failover());
        return d.hasNotFired(rule)
                ? d.write(
                        rule,
                        new DcsEntry.Failover(request),
                        Precondition.at(key.revision()),
                        details)
                : d.holdFor(Duration.ofMillis(200), rule, details);
    }

    /// Returns `primary_stop_timeout` if it applies; otherwise null.
    public static @Nullable Duration stopTimeout(DecisionContext d) {
        Duration limit = d.seen.settings().primaryStopTimeout();
        return d.seen.settings().replication().isSynchronous() && limit.isPositive() ? limit : null;
    }
}
