package io.tamada.rest.endpoint;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.limits.SwitchoverWait;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailoverRequest.Switchover;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.time.Deadline;
import io.tamada.operations.journal.AbandonedRequests;
import io.tamada.operations.plan.internal.LeaderChangePlan;
import io.tamada.operations.plan.internal.LeaderChangeWatch;
import io.tamada.operations.plan.internal.Plan;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Handles switchover and failover: plans the request, writes it to the DCS, and waits for the
/// result.
record SwitchoverEndpoint(HaNode node, DcsCommands store, HealthSurvey survey) {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// Patroni waits for twice this time, or for twice `loop_wait` if that is longer.
    private static final long WAIT_SECONDS_MIN = 10;

    Response switchover(Request request) throws InterruptedException {
        return post(false, request);
    }

    Response failover(Request request) throws InterruptedException {
        return post(true, request);
    }

    private Response post(boolean failover, Request http) throws InterruptedException {
        boolean async = http.hasFlag(AsyncOperations.ASYNC);
        return RequestBodies.required(
                http,
                body -> post(LeaderChangeBody.parse(failover, body, node.time().wall()), async));
    }

    private Response post(LeaderChangeBody body, boolean async) throws InterruptedException {
        return switch (body) {
            case LeaderChangeBody.Invalid(int status, String text) ->
                    Response.error(status, ErrorCode.INVALID_REQUEST, text);
            case LeaderChangeBody.InvalidTime(int status, String text) ->
                    node.status().settings().paused()
                            ? PlanEndpoint.response(LeaderChangePlan.SCHEDULED_IN_PAUSE)
                            : Response.error(status, ErrorCode.INVALID_REQUEST, text);
            case LeaderChangeBody.Valid(FailoverRequest request) ->
                    store.withView(view -> run(request, view, async));
        };
    }

    Response run(FailoverRequest request, ClusterView view, boolean async)
            throws InterruptedException {
        ClusterSettings settings = store.settings(view);
        Response refusal = refusal(request, view, settings);
        if (refusal != null) {
            return refusal;
        }
        Semaphore hints = new Semaphore(0);
        try (Subscription _ = node.store().watch(_ -> hints.release())) {
            return switch (store.write(new DcsEntry.Failover(request), Precondition.whatever())) {
                case WriteResult.Applied _ when request.isScheduled() ->
                        Response.text(202, "Switchover scheduled");
                case WriteResult.Applied _ -> result(request, view, settings, async, hints);
                case WriteResult.Refused _ ->
                        Response.error(
                                503,
                                ErrorCode.DCS_REJECTED,
                                "failed to write failover key into DCS");
                case WriteResult.Unknown(String problem) -> DcsCommands.uncertain(problem);
            };
        }
    }

    /// Returns the refusal of the plan as Patroni would give it; null if the request goes ahead.
    private @Nullable Response refusal(
            FailoverRequest request, ClusterView view, ClusterSettings settings) {
        // A member that is down would delay the request, so only those that matter are asked.
        Predicate<MemberName> asked =
                name ->
                        request.target() == null
                                || name.equals(request.target())
                                || (request instanceof Switchover && view.leader().isHeldBy(name));
        Plan plan = new LeaderChangePlan(survey.fresh(view, settings, asked), request, true).plan();
        if (!(plan instanceof Plan.Refused refused)) {
            return null;
        }
        // Patroni checks the members of a scheduled switchover only when it is due. A misspelled
        // site must not go unnoticed until then.
        boolean checkedLater =
                request.isScheduled()
                        && request.site() == null
                        && refused.patroni() != null
                        && refused.patroni().status() == 412;
        return checkedLater ? null : PlanEndpoint.response(refused);
    }

    /// Polls until a new leader serves, the request is removed from the DCS, or the timeout
    /// expires. Without `async`, the timeout and the messages are Patroni's.
    private Response result(
            FailoverRequest request,
            ClusterView before,
            ClusterSettings settings,
            boolean async,
            Semaphore hints)
            throws InterruptedException {
        Instant requested = node.time().wall();
        Duration maxGap = request instanceof Switchover s ? s.maxGap() : null;
        long seconds = 2 * Math.max(WAIT_SECONDS_MIN, settings.timings().loopWait().toSeconds());
        Duration timeout =
                async
                        ? SwitchoverWait.OUTCOME_TIMEOUT
                        : Duration.ofSeconds(seconds).plus(maxGap == null ? Duration.ZERO : maxGap);
        Deadline by = Deadline.after(node.time(), timeout);
        Deadline begun = Deadline.after(node.time(), SwitchoverWait.of(maxGap));
        LeaderChangeWatch watch = new LeaderChangeWatch(request, before.leaderName());
        while (!by.hasPassed()) {
            long atMost = Math.min(by.remaining().toMillis(), POLL_INTERVAL.toMillis());
            if (hints.tryAcquire(atMost, TimeUnit.MILLISECONDS)) {
                hints.drainPermits();
            }
            if (!(store.read() instanceof ReadResult.Seen(ClusterView view))) {
                continue;
            }
            if (watch.hasEnded(view)) {
                return watch.successor() != null
                        ? Response.text(200, watch.message())
                        : Response.error(
                                503,
                                ErrorCode.FAILED,
                                watch.message() + (async ? why(view, request, requested) : ""));
            }
            if (watch.isPostponed(view) && !begun.hasPassed()) {
                by = Deadline.after(node.time(), timeout);
            }
        }
        return Response.error(
                503,
                ErrorCode.RESULT_UNKNOWN,
                "%s status unknown after %d seconds; operation may still be in progress"
                        .formatted(
                                request instanceof Switchover ? "Switchover" : "Failover",
                                timeout.toSeconds()));
    }

    /// Returns a colon and the reason from a journal; empty if there is none.
    private String why(ClusterView view, FailoverRequest request, Instant requested)
            throws InterruptedException {
        MemberStatus member = LeaderChangeWatch.decider(view, request);
        // Wait for another HA cycle, because a decision reaches the journal only after its DCS
        // write has returned.
        HaStatus _ = node.freshStatus(POLL_INTERVAL);
        if (member == null) {
            return "";
        }
        var journal = new LeaderChangesEndpoint(node).journal(member).orElse(List.of());
        String reason = AbandonedRequests.reason(journal, requested);
        return reason == null ? "" : ": " + reason;
    }

    /// Cancels a scheduled switchover.
    Response cancel(Request request) throws InterruptedException {
        return store.withView(view ->
                view.failover() != null && view.failover().value().isScheduled()
                        ? cancel(view.failover())
                        : Response.error(
                                404, ErrorCode.NOTHING_TO_DO, "no switchover is scheduled"));
    }

    private Response cancel(Versioned<FailoverRequest> scheduled) throws InterruptedException {
        return switch (store.write(
                new DcsEntry.Failover(null), Precondition.at(scheduled.revision()))) {
            case WriteResult.Applied _ -> Response.text(200, "scheduled switchover deleted");
            case WriteResult.Refused(String reason) ->
                    store.refused("scheduled switchover", scheduled, ClusterView::failover, reason);
            case WriteResult.Unknown(String problem) -> DcsCommands.uncertain(problem);
        };
    }
}
