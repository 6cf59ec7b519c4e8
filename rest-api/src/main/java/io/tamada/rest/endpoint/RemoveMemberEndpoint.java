package io.tamada.rest.endpoint;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.OperatorRequest;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.operations.plan.internal.Plan;
import io.tamada.operations.plan.internal.RemovalPlan;
import io.tamada.operations.plan.internal.TagRequest;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Removes a missing member: the leader stops keeping its slots, and all members then drop them.
record RemoveMemberEndpoint(
        HaNode node,
        DcsCommands store,
        OperatorEndpoint operator,
        HealthSurvey survey,
        TagsEndpoint tags) {

    static final String PATH = "remove-member";

    private static final Duration VIEW_WAIT = Duration.ofMillis(500);

    static OpenApiOperation operation() {
        return OpenApiOperation.of(
                        "Removes a missing member, whose replication slots are then dropped. Only the leader accepts it. It is the last step of `tamadactl remove-member`.")
                .body("`member`.")
                .responses(200, "Removed.")
                .responses(400, "The body does not name a member.")
                .responses(404, "No member of this name is missing.")
                .responses(
                        409,
                        "The member still has its key or is still needed, or a permanent slot has its name.")
                .responses(
                        503, "This member is not the leader or is busy, or the result is unknown.");
    }

    Response post(Request request) throws InterruptedException {
        return RequestBodies.required(
                request, body -> remove(RequestBodies.member(body, "member")));
    }

    private Response remove(@Nullable MemberName name) throws InterruptedException {
        if (name == null) {
            return Response.text(400, "member: must be the name of a member");
        }
        HaStatus status = node.clusterStatus(VIEW_WAIT);
        ClusterView view = status.view();
        String slot = SlotNames.of(name);
        if (view == null || !status.storeReachable()) {
            return Response.error(
                    503, ErrorCode.DCS_UNAVAILABLE, "The DCS is unreachable; nothing was changed");
        }
        if (RemovalPlan.ofSlots(survey.fresh(view, status.settings(), _ -> true), name)
                instanceof Plan.Refused refused) {
            int refusal =
                    switch (refused.code()) {
                        case NOTHING_TO_DO -> 404;
                        case NO_LEADER, UNREACHABLE -> 503;
                        default -> 409;
                    };
            return Response.error(refusal, refused.code(), refused.message());
        }
        Predicate<ClusterView> removed = seen -> !seen.status().retainSlots().contains(slot);
        Duration timeout = status.settings().timings().retryTimeout();
        Response done = Response.text(200, name + " was removed");
        Response answer =
                operator.submit(new OperatorRequest.RemoveMember(name), done, PATH, timeout);
        if (answer.status() != done.status()) {
            return answer;
        }
        store.awaitSeen(removed, timeout);
        ClusterView after = node.status().view();
        if (after == null || !removed.test(after)) {
            return Response.error(
                    503,
                    ErrorCode.RESULT_UNKNOWN,
                    "The DCS does not show the removal of "
                            + name
                            + " yet; check with tamadactl list");
        }
        TagRequest forget = TagRequest.forget(name.value(), node.status().settings().document());
        return forget == null || tags.run(forget).status() == 200
                ? done
                : Response.error(
                        503,
                        ErrorCode.FAILED,
                        name
                                + " was removed, but its member_tags are still in the dynamic configuration");
    }
}
