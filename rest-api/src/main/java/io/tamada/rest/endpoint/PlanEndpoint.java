package io.tamada.rest.endpoint;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.plan.Candidate;
import io.tamada.operations.plan.Consequence;
import io.tamada.operations.plan.Consequence.Severity;
import io.tamada.operations.plan.internal.Candidates;
import io.tamada.operations.plan.internal.ClusterPlans;
import io.tamada.operations.plan.internal.LeaderChangePlan;
import io.tamada.operations.plan.internal.MemberPlans;
import io.tamada.operations.plan.internal.Plan;
import io.tamada.operations.plan.internal.RemovalPlan;
import io.tamada.operations.plan.internal.TagPlan;
import io.tamada.operations.plan.internal.TagRequest;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.operations.protocol.JsonBinding.OmitEmpty;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Shows the plan of an action, and keeps a command from running if its plan has changed since.
record PlanEndpoint(HaNode node, HealthSurvey survey) {

    static final String BASIS = "basis";

    private static final Duration VIEW_WAIT = Duration.ofMillis(500);

    private enum Action {
        SWITCHOVER,
        FAILOVER,
        CANCEL_SWITCHOVER,
        PAUSE,
        RESUME,
        RESTART,
        CANCEL_RESTART,
        REINITIALIZE,
        REMOVE_MEMBER,
        TAG,
        DRAIN,
        UNDRAIN;

        boolean changesLeader() {
            return this == SWITCHOVER || this == FAILOVER;
        }

        boolean needsMember() {
            return compareTo(RESTART) >= 0;
        }
    }

    private static final String ACTIONS =
            Stream.of(Action.values())
                    .map(action -> "`" + code(action) + "`")
                    .collect(Collectors.joining(", "));

    /// The parameters of a request for a plan, and the facts to plan with.
    ///
    /// @param name the member or the candidate; null for none
    /// @param voters the servers of the embedded DCS, for a drain; otherwise null
    private record Query(
            Action action,
            @Nullable MemberName name,
            boolean scheduled,
            Map<String, @Nullable Object> tags,
            HealthFacts facts,
            StoreServers.@Nullable Listing voters) {

        boolean needsCandidate() {
            return action == Action.FAILOVER
                    || facts.view().leaderName() == null
                    || facts.settings().paused();
        }

        @Nullable MemberName candidate() {
            return name == null && needsCandidate() ? new Candidates(facts).best() : name;
        }

        Plan plan() {
            String member = String.valueOf(name);
            return switch (action) {
                case SWITCHOVER, FAILOVER -> leaderChange();
                case CANCEL_SWITCHOVER -> ClusterPlans.cancelSwitchover(facts.view());
                case PAUSE -> ClusterPlans.pause(facts.view());
                case RESUME -> ClusterPlans.resume();
                case RESTART -> MemberPlans.restart(facts, List.of(member), scheduled);
                case CANCEL_RESTART -> MemberPlans.cancelRestart(facts, member);
                case REINITIALIZE -> MemberPlans.reinitialize(facts, List.of(member));
                case REMOVE_MEMBER -> RemovalPlan.ofSlots(facts, MemberName.of(member));
                case TAG -> TagPlan.of(TagRequest.tag(member, tags), facts, voters);
                case DRAIN -> TagPlan.of(TagRequest.drain(member), facts, voters);
                case UNDRAIN -> TagPlan.of(TagRequest.undrain(member), facts, voters);
            };
        }

        private Plan leaderChange() {
            MemberName leader = facts.view().leaderName();
            MemberName candidate = candidate();
            FailoverRequest request;
            if (action == Action.SWITCHOVER && leader != null) {
                var at = scheduled ? new FailoverRequest.Schedule("", null) : null;
                request = new FailoverRequest.Switchover(leader, candidate, at);
            } else if (action == Action.SWITCHOVER) {
                return LeaderChangePlan.NO_LEADER;
            } else if (candidate != null) {
                request = new FailoverRequest.Failover(candidate);
            } else {
                return new Plan.Refused(
                        ErrorCode.NO_CANDIDATE, "No member that may be promoted responds.");
            }
            return new LeaderChangePlan(facts, request, true).plan();
        }
    }

    record Document(
            boolean possible,
            List<String> steps,
            List<Effect> effects,
            @Nullable String basis,
            @Nullable MemberName leader,
            @Nullable MemberName candidate,
            @Nullable MemberName bestCandidate,
            List<Candidate> candidates,
            boolean needsCandidate,
            boolean canSchedule) {}

    record Effect(
            Severity severity,
            String code,
            String message,
            boolean needsConfirmation,
            @OmitEmpty @Nullable String scheduledAt) {

        static Effect of(Consequence cost) {
            return new Effect(
                    cost.severity(),
                    cost.code(),
                    cost.message(),
                    cost.needsConfirmation(),
                    Objects.toString(cost.scheduledAt(), null));
        }
    }

    static OpenApiOperation operation() {
        return OpenApiOperation.of(
                        "Asks all members, and returns what an action would do and cost. Changes nothing. To run only what was confirmed, add the same parameters and the plan's `basis` to the query of the command. If the plan has a new effect or is no longer possible, the command then responds with 409.")
                .query("action", "One of " + ACTIONS + ".")
                .query(
                        "member",
                        "The member to restart, reinitialize, remove, tag, drain or undrain.")
                .query("tags", "For `tag`: the body of the command, a JSON object.")
                .query("candidate", "The member to promote. Default: the best one.")
                .query("scheduled", "If `true`, plans a switchover or restart for later.")
                .responses(
                        200,
                        "Whether the action is `possible`, its `steps`, its `basis`, and its `effects`, each with a `code`, a `severity`, a `message` and `needs_confirmation`. Also the `leader`, `needs_candidate`, `can_schedule`, the planned `candidate`, the `best_candidate` and all `candidates`, best first, each with `name`, `allowed`, `lag_bytes`, `loses_more` and a `summary`.")
                .responses(400, "The action is unknown, or the member is not named.")
                .responses(503, ReadEndpoints.NO_VIEW_DESCRIPTION);
    }

    Response get(Request request) throws InterruptedException {
        return Objects.requireNonNull(
                planned(request, (query, plan) -> Response.json(200, document(query, plan))));
    }

    /// Returns null if the command may run: it names no plan, or that plan still holds.
    @Nullable Response refusalOfChangedPlan(Request command) throws InterruptedException {
        String basis = command.parameter(BASIS);
        return basis == null
                ? null
                : planned(
                        command,
                        (_, plan) ->
                                plan instanceof Plan.Ready now && now.isCoveredBy(basis)
                                        ? null
                                        : Response.error(409, ErrorCode.CONFLICT, Plan.CHANGED));
    }

    /// Returns the response to a refused command, which is Patroni's if Patroni refuses it too.
    static Response response(Plan.Refused refused) {
        Plan.PatroniResponse patroni = refused.patroni();
        return patroni == null
                ? Response.error(412, refused.code(), refused.message())
                : Response.error(patroni.status(), refused.code(), patroni.text());
    }

    private @Nullable Response planned(
            Request request, BiFunction<Query, Plan, @Nullable Response> present)
            throws InterruptedException {
        Action action =
                Stream.of(Action.values())
                        .filter(each -> code(each).equals(request.parameter("action")))
                        .findFirst()
                        .orElse(null);
        if (action == null) {
            return Response.text(400, "action must be one of " + ACTIONS);
        }
        String key = action.needsMember() ? "member" : "candidate";
        String name = Objects.requireNonNullElse(request.parameter(key), "");
        if (name.equals(MemberName.RESERVED) || (name.isBlank() && action.needsMember())) {
            return Response.text(400, key + " must be the name of a member");
        }
        Map<String, @Nullable Object> tags;
        try {
            tags = Json.parseObject(Objects.requireNonNullElse(request.parameter("tags"), "{}"));
        } catch (JsonException _) {
            return Response.text(400, "tags must be a JSON object");
        }
        HaStatus status = node.clusterStatus(VIEW_WAIT);
        ClusterView view = status.view();
        if (view == null) {
            return ReadEndpoints.NO_VIEW;
        }
        Query query =
                new Query(
                        action,
                        name.isBlank() ? null : MemberName.of(name),
                        request.hasFlag("scheduled"),
                        tags,
                        survey.fresh(view, status.settings(), _ -> true),
                        action == Action.DRAIN ? survey.voters() : null);
        return present.apply(query, query.plan());
    }

    private static Document document(Query query, Plan plan) {
        HealthFacts facts = query.facts();
        List<Consequence> effects = new ArrayList<>();
        if (!facts.dcsReachable()) {
            effects.add(
                    new Consequence(
                            Severity.WARNING,
                            "outdated",
                            "The DCS is unreachable, so this plan may be outdated."));
        }
        switch (plan) {
            case Plan.Refused(ErrorCode code, String message, _) ->
                    effects.add(new Consequence(Severity.CRITICAL, code.text(), message));
            case Plan.Ready ready -> effects.addAll(ready.consequences());
        }
        MemberName leader = facts.view().leaderName();
        Candidates candidates = query.action().changesLeader() ? new Candidates(facts) : null;
        return new Document(
                plan instanceof Plan.Ready,
                plan instanceof Plan.Ready ready ? ready.steps() : List.of(),
                effects.stream().map(Effect::of).toList(),
                plan instanceof Plan.Ready ready ? ready.token() : null,
                leader,
                candidates == null ? null : query.candidate(),
                candidates == null ? null : candidates.best(),
                candidates == null ? List.of() : candidates.all(),
                query.needsCandidate(),
                leader != null && !facts.settings().paused());
    }

    private static String code(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
