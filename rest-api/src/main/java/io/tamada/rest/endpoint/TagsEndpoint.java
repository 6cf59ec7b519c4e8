package io.tamada.rest.endpoint;

import io.tamada.ha.HaNode;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.plan.internal.TagChange;
import io.tamada.operations.plan.internal.TagRequest;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Tags, drains and undrains a member. Any member can do that for any other.
record TagsEndpoint(
        HaNode node, DcsCommands store, HealthSurvey survey, SwitchoverEndpoint switchovers)
        implements TagChange.Cluster {

    private static final Duration POLL = Duration.ofMillis(250);

    static OpenApiOperation operation(String summary) {
        return OpenApiOperation.of(summary)
                .responses(
                        200,
                        "The change is in effect, or the member is down and will apply it when it starts.")
                .responses(400, "A tag or its value is invalid.")
                .responses(404, "The member does not exist.")
                .responses(
                        412,
                        "It is not possible now, for example because commits would block, or the member runs Patroni.")
                .responses(
                        503,
                        "The switchover failed, the DCS is unreachable, or the five minutes for waiting have passed.");
    }

    Response tag(Request request) throws InterruptedException {
        return RequestBodies.required(request, tags -> run(TagRequest.tag(member(request), tags)));
    }

    Response drain(Request request) throws InterruptedException {
        return run(TagRequest.drain(member(request)));
    }

    Response undrain(Request request) throws InterruptedException {
        return run(TagRequest.undrain(member(request)));
    }

    /// The path is `/members/NAME/ACTION`.
    private static String member(Request request) {
        return request.path().split("/", -1)[2];
    }

    Response run(TagRequest request) throws InterruptedException {
        TagChange.Result result = new TagChange(request, this).run(node.time(), TagChange.TIMEOUT);
        ErrorCode error = result.error();
        if (error == null) {
            return Response.text(200, result.message());
        }
        int status =
                switch (error) {
                    case INVALID_REQUEST, INVALID_CONFIG -> 400;
                    case NO_SUCH_MEMBER -> 404;
                    case FAILED, RESULT_UNKNOWN, NOT_READY, DCS_UNAVAILABLE, DCS_REJECTED -> 503;
                    default -> 412;
                };
        return Response.error(status, error, result.message());
    }

    @Override
    public @Nullable HealthFacts read() throws InterruptedException {
        return store.read() instanceof ReadResult.Seen(ClusterView view)
                ? survey.fresh(view, store.settings(view), _ -> true)
                : null;
    }

    @Override
    public TagChange.Result switchover(HealthFacts facts) throws InterruptedException {
        FailoverRequest request =
                new FailoverRequest.Switchover(
                        Objects.requireNonNull(facts.view().leaderName()), null, null);
        Response response = switchovers.run(request, facts.view(), true);
        if (response.status() == 200) {
            return new TagChange.Result(null, true, response.bodyText());
        }
        ErrorCode code = ErrorCode.parse(String.valueOf(response.code()));
        return new TagChange.Result(
                Objects.requireNonNullElse(code, ErrorCode.FAILED), false, response.bodyText());
    }

    @Override
    public WriteResult write(DcsEntry entry, Precondition when) throws InterruptedException {
        return store.write(entry, when);
    }

    @Override
    public boolean pause(String until) {
        LockSupport.parkNanos(POLL.toNanos());
        return !Thread.currentThread().isInterrupted();
    }
}
