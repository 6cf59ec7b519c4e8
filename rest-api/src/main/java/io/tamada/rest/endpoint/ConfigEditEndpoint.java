package io.tamada.rest.endpoint;

import io.tamada.dcs.Json;
import io.tamada.dcs.config.ConfigMerge;
import io.tamada.dcs.config.Finding;
import io.tamada.dcs.config.MemberTrials;
import io.tamada.dcs.peer.ErrorCode;
import io.tamada.ha.HaNode;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.settings.Refusals;
import io.tamada.rest.MemberRelay.Reply;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Edits the dynamic configuration as `tamadactl edit-config` does: a concurrent change of other
/// settings is kept, and every member tries the result before it is stored.
///
/// @param ownCheck this member's `POST /config-check`
record ConfigEditEndpoint(
        HaNode node, StoreCommands store, ConfigEndpoint config, Endpoint ownCheck) {

    private static final Duration TRIAL_TIMEOUT = Duration.ofSeconds(30);

    static Operation operation() {
        return Operation.of(
                        "Reviews or stores an edit of the dynamic configuration. As with `tamadactl edit-config`, what others have changed meanwhile is kept, and all members try the result.")
                .body(
                        "`before`, the configuration that was edited, and `after`, the result. To store it, also the `revision` that its review returned.")
                .query(
                        ConfigEndpoint.DRY_RUN,
                        "If `true`, stores nothing and returns the review: the `current` configuration and its `revision`, the resulting `config`, whether that is `acceptable`, the `findings`, and the `conflicts`, which are the settings that somebody else has changed in another way. `config` has their values.")
                .answers(200, "The review, or the new configuration.")
                .answers(400, "A field is missing, or the edit is not acceptable.")
                .answers(
                        409,
                        "The configuration is no longer at that revision, or the edit has conflicts.")
                .answers(502, "The DCS rejected the write.")
                .answers(503, "The DCS is unreachable, or another check is running.");
    }

    Response post(Request request) throws InterruptedException {
        return switch (Bodies.required(request)) {
            case Bodies.Body.Bad(Response answer) -> answer;
            case Bodies.Body.Given(var body)
                    when !(body.get("before") instanceof Map && body.get("after") instanceof Map)
                            || !(request.isAsked(ConfigEndpoint.DRY_RUN)
                                    || body.get("revision") instanceof String) ->
                    Response.text(
                            400,
                            "before and after must be objects, and revision that of the review");
            case Bodies.Body.Given(var body) ->
                    switch (store.read()) {
                        case ReadResult.Unknown(String problem) ->
                                StoreCommands.unreachable(problem);
                        case ReadResult.Seen(ClusterView view) ->
                                edit(request, ConfigDocument.of(body), view);
                    };
        };
    }

    private Response edit(Request request, ConfigDocument body, ClusterView view)
            throws InterruptedException {
        Versioned<ConfigDocument> current = view.config();
        if (current == null) {
            return ConfigEndpoint.noConfig(view);
        }
        List<String> conflicts = new ArrayList<>();
        ConfigDocument merged =
                ConfigMerge.of(
                        body.section("before"), body.section("after"), current.value(), conflicts);
        boolean dryRun = request.isAsked(ConfigEndpoint.DRY_RUN);
        if (!dryRun
                && !(conflicts.isEmpty()
                        && current.revision().value().equals(body.at("revision")))) {
            return Response.error(
                    409,
                    ErrorCode.CONFLICT,
                    "The configuration was changed meanwhile; review the edit again");
        }
        Review review = new Review();
        if (conflicts.isEmpty() && !merged.equals(current.value())) {
            Response untried = review(request, view, current.value(), merged, review);
            if (untried != null) {
                return untried;
            }
        }
        List<String> problems = review.problems();
        if (!dryRun) {
            return problems.isEmpty()
                    ? config.store(current, merged)
                    : Response.error(
                            400,
                            ErrorCode.INVALID_CONFIG,
                            "Nothing was changed. " + Refusals.of(problems));
        }
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("revision", current.revision().value());
        document.put("current", current.value().root());
        document.put("config", merged.root());
        document.put("conflicts", conflicts);
        document.put("acceptable", conflicts.isEmpty() && problems.isEmpty());
        document.put("findings", review.document());
        return Response.json(200, document);
    }

    /// Returns the response of this member if it could not judge the change, otherwise null.
    private @Nullable Response review(
            Request request,
            ClusterView view,
            ConfigDocument before,
            ConfigDocument after,
            Review review)
            throws InterruptedException {
        Response refusal = ConfigEndpoint.refusal(view, before, after);
        if (refusal != null) {
            review.add(new Finding(true, refusal.bodyText()), null);
            return null;
        }
        String candidate = Json.compact(after.root());
        Response own = ownCheck.answer(request.with(new Request.Read.Complete(candidate)));
        if (own.status() != 200 && own.status() != 501) {
            return own;
        }
        Reply ownReply = new Reply.Answered(own.status(), "", own.bodyText());
        Map<?, ?> general = MemberTrials.answer(own.status(), own.bodyText());
        Finding.ofDocument(
                        before,
                        after,
                        Finding.texts(general.get("problems")),
                        Finding.texts(general.get("notes")))
                .forEach(finding -> review.add(finding, null));

        AllMembers all = new AllMembers(node);
        List<MemberStatus> members = List.copyOf(view.members().values());
        List<Reply> replies =
                all.ask(
                        members,
                        member ->
                                all.isSelf(member)
                                        ? ownReply
                                        : all.send(
                                                member,
                                                "POST",
                                                "/config-check",
                                                candidate,
                                                TRIAL_TIMEOUT),
                        () -> new Reply.Silent("the request was cancelled"));
        boolean needsTrial = Finding.needsTrial(before, after);
        MemberTrials trials =
                MemberTrials.of(
                        IntStream.range(0, members.size())
                                .mapToObj(i -> reply(members.get(i), replies.get(i), needsTrial))
                                .toList(),
                        true);
        trials.findings().forEach((finding, whose) -> whose.forEach(m -> review.add(finding, m)));
        trials.answers()
                .forEach((member, answer) -> {
                    if (answer.get("restart") instanceof Map<?, ?> restart
                            && !restart.isEmpty()
                            && trials.findingsOf(member).stream().noneMatch(Finding::refuses)) {
                        review.add(restartNeeded(restart, answer.get("restart_order")), member);
                    }
                });
        return null;
    }

    private static MemberTrials.Reply reply(MemberStatus member, Reply reply, boolean needsTrial) {
        return switch (reply) {
            case Reply.Silent(String problem) ->
                    new MemberTrials.Reply(member, 0, "", problem, false);
            case Reply.Answered(int status, _, String text) ->
                    new MemberTrials.Reply(
                            member,
                            status,
                            text,
                            text,
                            needsTrial && ErrorCode.ofStatus(status) == ErrorCode.ACCESS_DENIED);
        };
    }

    private static Finding restartNeeded(Map<?, ?> parameters, @Nullable Object order) {
        return new Finding(
                false,
                "restart needed for %s, in this order: %s"
                        .formatted(
                                String.join(", ", Finding.texts(List.copyOf(parameters.keySet()))),
                                String.join(", ", Finding.texts(order))));
    }

    /// The findings, each with the members that have it.
    private static final class Review {
        private final Map<Finding, List<String>> found = new LinkedHashMap<>();

        /// @param member null for a finding that is the same on all
        void add(Finding finding, @Nullable MemberStatus member) {
            // A refused value is not stored, so nothing is used in its place.
            Finding worded =
                    finding.refuses()
                            ? new Finding(true, Refusals.of(List.of(finding.text())))
                            : finding;
            List<String> members = found.computeIfAbsent(worded, _ -> new ArrayList<>());
            if (member != null) {
                members.add(member.name().value());
            }
        }

        List<String> problems() {
            return found.keySet().stream().filter(Finding::refuses).map(Finding::text).toList();
        }

        List<Map<String, Object>> document() {
            List<Map<String, Object>> all = new ArrayList<>();
            found.forEach((finding, members) ->
                    all.add(
                            new TreeMap<>(
                                    Map.of(
                                            "refuses",
                                            finding.refuses(),
                                            "message",
                                            finding.text(),
                                            "members",
                                            members))));
            return all;
        }
    }
}
