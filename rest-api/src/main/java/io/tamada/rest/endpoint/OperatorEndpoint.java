package io.tamada.rest.endpoint;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.OperatorRequest;
import io.tamada.ha.OperatorRequest.Outcome;
import io.tamada.ha.model.RestartFilter;
import io.tamada.ha.model.internal.Values;
import io.tamada.operations.plan.internal.MemberPlans;
import io.tamada.operations.plan.internal.Plan;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Passes restart and reinitialize requests to this member's engine.
record OperatorEndpoint(HaNode node, DcsCommands store, AsyncOperations operations) {

    static final String TRACK = "track";

    /// Added to the time that the operation itself may take.
    private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(60);

    private static final Duration VISIBILITY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CONFIGURATION_WAIT = Duration.ofSeconds(30);

    Response restart(Request request) throws InterruptedException {
        return RequestBodies.optional(request, this::restart);
    }

    private Response restart(Map<String, @Nullable Object> body) throws InterruptedException {
        Plan.Refused refused =
                MemberPlans.refusalOfRestart(
                        node.status().settings(), body.containsKey("schedule"));
        if (refused != null) {
            return PlanEndpoint.response(refused);
        }
        return switch (RestartRequests.parse(body, node.time().wall())) {
            case RestartRequests.Parsed.Refused(int status, String text) ->
                    Response.error(status, ErrorCode.INVALID_REQUEST, text);
            case RestartRequests.Parsed.Now(var filter) -> restartNow(filter);
            case RestartRequests.Parsed.Later(var filter, var at) ->
                    submit(
                            new OperatorRequest.ScheduleRestart(filter, at),
                            Response.text(202, "Restart scheduled"),
                            "restart",
                            timeout(null));
        };
    }

    private Response restartNow(RestartFilter filter) throws InterruptedException {
        if (filter.onlyPending()
                && !store.awaitCurrent(this::canCheckRestartConditions, CONFIGURATION_WAIT)) {
            return unavailable(
                    ErrorCode.NOT_READY,
                    "cannot check the restart conditions: the configuration was not applied within "
                            + CONFIGURATION_WAIT.toSeconds()
                            + " seconds");
        }
        return submit(
                new OperatorRequest.Restart(filter),
                Response.text(200, "restarted successfully"),
                "restart",
                timeout(filter.timeout()));
    }

    /// Whether the conditions of a restart can be checked now: the configuration is applied, or
    /// PostgreSQL is busy or not running, in which case the engine refuses a conditional restart
    /// anyway.
    private boolean canCheckRestartConditions(HaStatus status) {
        return status.task() != null
                || status.postgres().running() == null
                || node.hasApplied(status);
    }

    /// Returns the timeout for a command.
    ///
    /// @param startTimeout the PostgreSQL start timeout; null for the configured one
    Duration timeout(@Nullable Duration startTimeout) {
        HaStatus status = node.status();
        Duration start =
                startTimeout == null ? status.settings().primaryStartTimeout() : startTimeout;
        return start.plus(status.settings().primaryStopTimeout())
                .plus(status.settings().timings().loopWait().multipliedBy(2))
                .plus(TIMEOUT_MARGIN);
    }

    Response cancelRestart(Request request) throws InterruptedException {
        return submit(
                new OperatorRequest.CancelScheduledRestart(),
                Response.text(200, "scheduled restart deleted"),
                "restart",
                timeout(Duration.ZERO));
    }

    Response reinitialize(Request request) throws InterruptedException {
        return RequestBodies.optional(request, body -> reinitialize(request, body));
    }

    private Response reinitialize(Request request, Map<String, @Nullable Object> body)
            throws InterruptedException {
        Optional<Boolean> force = flag(body, "force");
        Optional<Boolean> fromLeader =
                flag(body, body.containsKey("from_leader") ? "from_leader" : "from-leader");
        if (force.isEmpty() || fromLeader.isEmpty()) {
            return Response.text(400, "force and from_leader must be true or false");
        }
        var order = new OperatorRequest.Reinitialize(force.get(), fromLeader.get());
        CompletableFuture<Outcome> end = new CompletableFuture<>();
        Response answer =
                awaitOutcome(
                        node.request(order, end::complete),
                        Response.text(200, "reinitialize started"),
                        "reinitialize",
                        timeout(Duration.ZERO));
        return answer.status() == 200 && request.hasFlag(TRACK)
                ? Objects.requireNonNullElse(
                        operations.track(request, end.thenApply(OperatorEndpoint::cloned)), answer)
                : answer;
    }

    private static Response cloned(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done() -> Response.text(200, "the data was cloned");
            case Outcome.Refused(_, String text) -> unavailable(ErrorCode.FAILED, text);
        };
    }

    /// Returns empty for a value that is not a boolean.
    private static Optional<Boolean> flag(Map<String, @Nullable Object> body, String key) {
        Object value = body.get(key);
        return value == null ? Optional.of(false) : Values.bool(value);
    }

    Response submit(OperatorRequest request, Response done, String action, Duration atMost)
            throws InterruptedException {
        return awaitOutcome(node.request(request), done, action, atMost);
    }

    private Response awaitOutcome(
            CompletionStage<Outcome> outcome, Response done, String action, Duration atMost)
            throws InterruptedException {
        CompletableFuture<Outcome> answer = outcome.toCompletableFuture();
        try {
            return switch (answer.get(atMost.toMillis(), TimeUnit.MILLISECONDS)) {
                case Outcome.Done() -> {
                    // The HA cycle that completes the request writes the member key at its end.
                    // Scripts run `list` next, so wait until another cycle has begun.
                    HaStatus _ = node.freshStatus(VISIBILITY_TIMEOUT);
                    yield done;
                }
                case Outcome.Refused(var reason, String text) -> refused(reason, text, action);
            };
        } catch (TimeoutException e) {
            return unavailable(
                    ErrorCode.RESULT_UNKNOWN,
                    action
                            + " status unknown after "
                            + atMost.toSeconds()
                            + " seconds; operation may still be in progress");
        } catch (ExecutionException e) {
            return Response.error(500, ErrorCode.FAILED, action + " failed");
        }
    }

    /// Returns the Patroni-compatible text that tools expect, instead of the engine's message. A
    /// failure also includes its cause.
    private Response refused(OperatorRequest.Reason reason, String text, String action) {
        return switch (reason) {
            case CONDITIONS_NOT_MET ->
                    unavailable(ErrorCode.NOTHING_TO_DO, "restart conditions are not satisfied");
            case BUSY -> unavailable(ErrorCode.BUSY, text.isBlank() ? busy() : text);
            case STILL_STARTING -> unavailable(ErrorCode.NOT_READY, "postgres is still starting");
            case NOT_READY -> unavailable(ErrorCode.NOT_READY, text);
            case FAILED ->
                    unavailable(ErrorCode.FAILED, text.isBlank() ? action + " failed" : text);
            case PAUSED ->
                    Response.error(
                            500, ErrorCode.PAUSED, "Can't schedule restart in the paused state");
            case ALREADY_SCHEDULED ->
                    Response.error(
                            409,
                            ErrorCode.ALREADY_SCHEDULED,
                            "Another restart is already scheduled");
            case NOTHING_SCHEDULED ->
                    Response.error(404, ErrorCode.NOTHING_TO_DO, "no restarts are scheduled");
            case NO_LEADER ->
                    unavailable(ErrorCode.NO_LEADER, "Cluster has no leader, can not reinitialize");
            case IS_LEADER ->
                    unavailable(ErrorCode.IS_LEADER, "I am the leader, can not reinitialize");
            // An agent that shuts down also aborts a request that it has begun, so something may
            // have changed.
            case STOPPING ->
                    unavailable(
                            ErrorCode.FAILED,
                            text.isBlank() ? "this member is shutting down" : text);
        };
    }

    private static Response unavailable(ErrorCode code, String text) {
        return Response.error(503, code, text);
    }

    private String busy() {
        String task = node.status().task();
        return (task == null ? "another action" : task) + " already in progress";
    }
}
