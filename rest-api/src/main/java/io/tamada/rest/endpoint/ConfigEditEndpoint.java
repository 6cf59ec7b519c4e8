package io.tamada.rest.endpoint;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.HaNode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.Errors;
import io.tamada.operations.config.ConfigMerge;
import io.tamada.operations.config.ConfigPlan;
import io.tamada.operations.config.ConfigPlan.Kind;
import io.tamada.operations.config.ConfigPlan.Remark;
import io.tamada.operations.config.ConfigRefusalText;
import io.tamada.operations.config.TrialAnswer;
import io.tamada.operations.config.TrialResult;
import io.tamada.operations.plan.internal.Plan;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.rest.MemberRelay.Reply;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Gathers the facts for a [ConfigPlan], and returns the plan or stores its result.
///
/// @param ownCheck this member's `POST /config-check`
record ConfigEditEndpoint(
        HaNode node, DcsCommands store, ConfigEndpoint config, Endpoint ownCheck) {

    record ShownRemark(
            List<String> members, String message, boolean refuses, boolean needsConfirmation) {

        static ShownRemark of(Remark remark, List<String> members) {
            // A refused value is not stored, so nothing is used in its place.
            String message =
                    remark.isProblem()
                            ? ConfigRefusalText.of(List.of(remark.text()))
                            : remark.text();
            return new ShownRemark(
                    members, message, remark.isProblem(), remark.kind() == Kind.NEEDS_CONFIRMATION);
        }
    }

    /// The response to a dry run.
    record Review(
            String revision,
            ConfigDocument current,
            ConfigDocument config,
            List<String> conflicts,
            boolean acceptable,
            List<ShownRemark> findings,
            String basis) {}

    static OpenApiOperation operation() {
        return OpenApiOperation.of(
                        "Reviews or stores an edit of the dynamic configuration. As with `tamadactl edit-config`, what others have changed meanwhile is kept, and all members try the result.")
                .body(
                        "`before`, the configuration that was edited, and the result: either the object `after`, or its JSON `text`. To store it, also the `revision` and optionally the `basis` that its review returned.")
                .query(
                        ConfigEndpoint.DRY_RUN,
                        "If `true`, stores nothing and returns the review. It has the `current` configuration and its `revision`, the resulting `config`, the `findings`, and whether the edit is `acceptable`. `conflicts` lists the settings that somebody else has changed differently; `config` has their values. Send `basis` back to confirm the findings that have `needs_confirmation`.")
                .responses(200, "The review, or the new configuration.")
                .responses(
                        400,
                        "A field is missing, a key appears twice, or the edit is not acceptable.")
                .responses(
                        409,
                        "The configuration is no longer at that revision, the edit has conflicts, or a finding needs confirmation that is not in the `basis`.")
                .responses(502, "The DCS rejected the write.")
                .responses(503, "The DCS is unreachable, or another check is running.");
    }

    Response post(Request request) throws InterruptedException {
        return RequestBodies.required(request, _ -> parseAndEdit(request));
    }

    private Response parseAndEdit(Request request) throws InterruptedException {
        ConfigDocument body;
        try {
            ConfigDocument sent = strictly(((Request.Read.Complete) request.received()).text());
            body =
                    sent.at("text") instanceof String text
                            ? sent.with("after", strictly(text).root())
                            : sent;
        } catch (JsonException e) {
            return Response.error(400, ErrorCode.INVALID_CONFIG, Errors.text(e));
        }
        if (!(body.at("before") instanceof Map && body.at("after") instanceof Map)
                || !(request.hasFlag(ConfigEndpoint.DRY_RUN)
                        || body.at("revision") instanceof String)) {
            return Response.text(
                    400, "before and after must be objects, and revision that of the review");
        }
        return store.withView(view -> edit(request, body, view));
    }

    private static ConfigDocument strictly(String json) {
        return ConfigDocument.of(Json.parseWithUniqueKeys(json, RequestBodies.VALUES_MAX));
    }

    private Response edit(Request request, ConfigDocument body, ClusterView view)
            throws InterruptedException {
        Versioned<ConfigDocument> current = view.config();
        if (current == null) {
            return ConfigEndpoint.noConfig(view);
        }
        ConfigDocument before = current.value();
        List<String> conflicts = new ArrayList<>();
        ConfigDocument after =
                ConfigMerge.of(body.section("before"), body.section("after"), before, conflicts);
        boolean dryRun = request.hasFlag(ConfigEndpoint.DRY_RUN);
        if (!dryRun
                && !(conflicts.isEmpty()
                        && current.revision().value().equals(body.at("revision")))) {
            return Response.error(
                    409,
                    ErrorCode.CONFLICT,
                    "The configuration was changed meanwhile; review the edit again");
        }
        ConfigPlan plan = new ConfigPlan(view, before, after, List.of(), List.of(), List.of());
        if (conflicts.isEmpty() && !after.equals(before) && plan.refusal() == null) {
            String candidate = Json.compact(after.root());
            Response own = ownCheck.handle(request.with(new Request.Read.Complete(candidate)));
            if (own.status() != 200 && own.status() != 501) {
                return own;
            }
            Reply ownReply = new Reply.Answered(own.status(), "", own.bodyText());
            TrialAnswer review =
                    result(MemberStatus.builder(node.status().member().name()).build(), ownReply)
                            .answer();
            List<TrialResult> trials = trials(view, candidate, ownReply);
            plan = new ConfigPlan(view, before, after, review.problems(), review.notes(), trials);
        }
        if (dryRun) {
            return Response.json(
                    200,
                    new Review(
                            current.revision().value(),
                            before,
                            after,
                            conflicts,
                            conflicts.isEmpty() && plan.problems().isEmpty(),
                            findings(plan),
                            plan.accepted().token()));
        }
        if (!plan.problems().isEmpty()) {
            return Response.error(
                    400, ErrorCode.INVALID_CONFIG, "Nothing was changed. " + plan.problems());
        }
        return body.at("basis") instanceof String basis && !plan.accepted().isCoveredBy(basis)
                ? Response.error(409, ErrorCode.CONFLICT, Plan.CHANGED)
                : config.store(current, after, _ -> false);
    }

    private List<TrialResult> trials(ClusterView view, String candidate, Reply own) {
        AllMembers all = new AllMembers(node);
        AllMembers.Call<Reply> trial =
                member -> all.send(member, "POST", "/config-check", candidate, TrialResult.TIMEOUT);
        return all.ask(
                view.members().values(),
                member -> result(member, all.isSelf(member) ? own : trial.to(member)),
                member -> TrialResult.of(member, 0, "", "the request was cancelled"));
    }

    private static TrialResult result(MemberStatus member, Reply reply) {
        return switch (reply) {
            case Reply.NoMemberResponse(String problem) -> TrialResult.of(member, 0, "", problem);
            case Reply.Answered(int status, _, String text) ->
                    TrialResult.of(member, status, text, text);
        };
    }

    private static List<ShownRemark> findings(ConfigPlan plan) {
        Map<Remark, List<String>> remarks = new LinkedHashMap<>(plan.remarks());
        if (plan.problems().isEmpty()) {
            plan.restarts()
                    .forEach((member, restart) ->
                            remarks.computeIfAbsent(remark(restart), _ -> new ArrayList<>())
                                    .add(member));
        }
        return remarks.entrySet().stream()
                .filter(entry -> entry.getKey().kind() != Kind.NO_OBJECTION)
                .map(entry -> ShownRemark.of(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static Remark remark(PendingRestart restart) {
        String names = String.join(", ", restart.reasons().keySet());
        String order = String.join(", ", ConfigReviewEndpoint.order(restart));
        return new Remark(
                Kind.WARNING, "restart needed for " + names + ", in this order: " + order);
    }
}
