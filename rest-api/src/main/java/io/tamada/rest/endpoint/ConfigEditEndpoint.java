package io.tamada.rest.endpoint;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.config.ConfigMerge;
import io.tamada.dcs.config.ConfigPlan;
import io.tamada.dcs.config.ConfigPlan.Kind;
import io.tamada.dcs.config.ConfigPlan.Remark;
import io.tamada.dcs.config.Refusals;
import io.tamada.dcs.config.TrialResult;
import io.tamada.dcs.peer.ErrorCode;
import io.tamada.dcs.plan.internal.Plan;
import io.tamada.ha.HaNode;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.Errors;
import io.tamada.rest.MemberRelay.Reply;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Gathers the facts for a [ConfigPlan], and returns the plan or stores its result.
///
/// @param ownCheck this member's `POST /config-check`
record ConfigEditEndpoint(
        HaNode node, StoreCommands store, ConfigEndpoint config, Endpoint ownCheck) {

    static Operation operation() {
        return Operation.of(
                        "Reviews or stores an edit of the dynamic configuration. As with `tamadactl edit-config`, what others have changed meanwhile is kept, and all members try the result.")
                .body(
                        "`before`, the configuration that was edited, and the result: either the object `after`, or its JSON `text`. To store it, also the `revision` and optionally the `basis` that its review returned.")
                .query(
                        ConfigEndpoint.DRY_RUN,
                        "If `true`, stores nothing and returns the review: the `current` configuration and its `revision`, the resulting `config`, whether that is `acceptable`, the `findings`, the `basis`, which stands for the findings with `needs_confirmation`, and the `conflicts`, which are the settings that somebody else has changed in another way. `config` has their values.")
                .answers(200, "The review, or the new configuration.")
                .answers(
                        400,
                        "A field is missing, a key appears twice, or the edit is not acceptable.")
                .answers(
                        409,
                        "The configuration is no longer at that revision, the edit has conflicts, or a finding needs confirmation that is not in the `basis`.")
                .answers(502, "The DCS rejected the write.")
                .answers(503, "The DCS is unreachable, or another check is running.");
    }

    Response post(Request request) throws InterruptedException {
        if (Bodies.required(request) instanceof Bodies.Body.Bad(Response answer)) {
            return answer;
        }
        ConfigDocument body;
        try {
            body = strictly(((Request.Read.Complete) request.received()).text());
            if (body.at("text") instanceof String text) {
                body = body.with("after", strictly(text).root());
            }
        } catch (JsonException e) {
            return Response.error(400, ErrorCode.INVALID_CONFIG, Errors.text(e));
        }
        if (!(body.at("before") instanceof Map && body.at("after") instanceof Map)
                || !(request.isAsked(ConfigEndpoint.DRY_RUN)
                        || body.at("revision") instanceof String)) {
            return Response.text(
                    400, "before and after must be objects, and revision that of the review");
        }
        return switch (store.read()) {
            case ReadResult.Unknown(String problem) -> StoreCommands.unreachable(problem);
            case ReadResult.Seen(ClusterView view) -> edit(request, body, view);
        };
    }

    private static ConfigDocument strictly(String json) {
        return ConfigDocument.of(Json.parseWithUniqueKeys(json, Bodies.VALUES_MAX));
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
        boolean dryRun = request.isAsked(ConfigEndpoint.DRY_RUN);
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
            Response own = ownCheck.answer(request.with(new Request.Read.Complete(candidate)));
            if (own.status() != 200 && own.status() != 501) {
                return own;
            }
            Reply ownReply = new Reply.Answered(own.status(), "", own.bodyText());
            TrialResult review =
                    result(MemberStatus.builder(node.status().member().name()).build(), ownReply);
            plan =
                    new ConfigPlan(
                            view,
                            before,
                            after,
                            review.texts("problems"),
                            review.texts("notes"),
                            trials(view, candidate, ownReply));
        }
        if (dryRun) {
            Map<String, Object> document = new LinkedHashMap<>();
            document.put("revision", current.revision().value());
            document.put("current", before.root());
            document.put("config", after.root());
            document.put("conflicts", conflicts);
            document.put("acceptable", conflicts.isEmpty() && plan.problems().isEmpty());
            document.put("findings", findings(plan));
            document.put("basis", plan.accepted().token());
            return Response.json(200, document);
        }
        if (!plan.problems().isEmpty()) {
            return Response.error(
                    400, ErrorCode.INVALID_CONFIG, "Nothing was changed. " + plan.problems());
        }
        return body.at("basis") instanceof String basis && !plan.accepted().isCoveredBy(basis)
                ? Response.error(409, ErrorCode.CONFLICT, Plan.CHANGED)
                : config.store(current, after);
    }

    private List<TrialResult> trials(ClusterView view, String candidate, Reply own) {
        AllMembers all = new AllMembers(node);
        List<MemberStatus> members = List.copyOf(view.members().values());
        List<Reply> replies =
                all.ask(
                        members,
                        member ->
                                all.isSelf(member)
                                        ? own
                                        : all.send(
                                                member,
                                                "POST",
                                                "/config-check",
                                                candidate,
                                                TrialResult.TIMEOUT),
                        () -> new Reply.Silent("the request was cancelled"));
        return IntStream.range(0, members.size())
                .mapToObj(i -> result(members.get(i), replies.get(i)))
                .toList();
    }

    private static TrialResult result(MemberStatus member, Reply reply) {
        return switch (reply) {
            case Reply.Silent(String problem) -> TrialResult.of(member, 0, "", problem);
            case Reply.Answered(int status, _, String text) ->
                    TrialResult.of(member, status, text, text);
        };
    }

    private static List<Map<String, Object>> findings(ConfigPlan plan) {
        Map<Remark, List<String>> remarks = new LinkedHashMap<>(plan.remarks());
        remarks.keySet().removeIf(remark -> remark.kind() == Kind.NO_OBJECTION);
        if (plan.problems().isEmpty()) {
            plan.restarts()
                    .forEach((member, restart) -> {
                        String text =
                                "restart needed for %s, in this order: %s"
                                        .formatted(
                                                String.join(
                                                        ", ",
                                                        new TreeSet<>(restart.reasons().keySet())),
                                                String.join(
                                                        ", ", ConfigReviewEndpoint.order(restart)));
                        remarks.computeIfAbsent(
                                        new Remark(Kind.WARNING, text), _ -> new ArrayList<>())
                                .add(member);
                    });
        }
        List<Map<String, Object>> findings = new ArrayList<>();
        remarks.forEach((remark, members) -> {
            Map<String, Object> finding = new LinkedHashMap<>();
            finding.put("members", members);
            // A refused value is not stored, so nothing is used in its place.
            finding.put(
                    "message",
                    remark.isProblem() ? Refusals.of(List.of(remark.text())) : remark.text());
            finding.put("refuses", remark.isProblem());
            finding.put("needs_confirmation", remark.kind() == Kind.NEEDS_CONFIRMATION);
            findings.add(finding);
        });
        return findings;
    }
}
