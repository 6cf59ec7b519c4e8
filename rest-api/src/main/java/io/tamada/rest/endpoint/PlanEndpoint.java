package io.tamada.rest.endpoint;

import io.tamada.dcs.health.internal.ActionPlan;
import io.tamada.dcs.health.internal.ActionPlan.Action;
import io.tamada.ha.HaNode;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Says what an action would cost, without taking it.
record PlanEndpoint(HaNode node, HealthSurvey survey) {

    private static final String ACTIONS =
            Stream.of(Action.values())
                    .map(action -> "`" + action.code() + "`")
                    .collect(Collectors.joining(", "));

    static Operation operation() {
        return Operation.of(
                        "Asks all members, and returns what an action would cost and what it would replace. Changes nothing.")
                .query("action", "One of " + ACTIONS + ".")
                .query("member", "The member to restart, reinitialize or remove.")
                .answers(
                        200,
                        "Whether the action is `possible`, and its `effects`, each with a `code`, a `severity` and a `message`. Also the `leader`, the `candidates`, `needs_candidate` and `can_schedule`.")
                .answers(400, "The action is unknown, or the member is not named.")
                .answers(503, ReadEndpoints.UNINFORMED);
    }

    Response get(Request request) throws InterruptedException {
        Action action =
                Stream.of(Action.values())
                        .filter(each -> each.code().equals(request.parameter("action")))
                        .findFirst()
                        .orElse(null);
        String member = Objects.requireNonNullElse(request.parameter("member"), "");
        if (action == null) {
            return Response.text(400, "action must be one of " + ACTIONS);
        }
        if (action.needsMember() && member.isEmpty()) {
            return Response.text(400, "member must be the name of a member");
        }
        if (node.status().view() == null) {
            return ReadEndpoints.NO_VIEW;
        }
        HealthSurvey.Result now = survey.current();
        return Response.json(
                200, ActionPlan.of(action, member, now.facts(), now.health().failover()));
    }
}
