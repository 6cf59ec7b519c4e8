package io.tamada.dcs.config;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.MemberStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What the members say about a dynamic configuration.
///
/// @param findings each with the members that have it
/// @param answers the responses of the members that have tried it
/// @param denials the members that do not admit the caller, with their responses; empty if another
///   member has tried the configuration
public record MemberTrials(
        Map<Finding, List<MemberStatus>> findings,
        Map<MemberStatus, Map<?, ?>> answers,
        List<String> denials) {

    /// The result of `POST /config-check` on one member.
    ///
    /// @param status 0 without a response
    /// @param details describes a failure for the operator
    /// @param denied whether the member has refused the caller a trial that the change needs
    public record Reply(
            MemberStatus member, int status, String body, String details, boolean denied) {}

    /// @param changed false if the members have tried the present configuration
    public static MemberTrials of(List<Reply> replies, boolean changed) {
        MemberTrials all =
                new MemberTrials(new LinkedHashMap<>(), new LinkedHashMap<>(), new ArrayList<>());
        boolean untried =
                replies.stream().allMatch(reply -> answer(reply.status(), reply.body()).isEmpty());
        for (Reply reply : replies) {
            MemberStatus member = reply.member();
            Map<?, ?> answer = answer(reply.status(), reply.body());
            List<Finding> own;
            if (!answer.isEmpty()) {
                all.answers.put(member, answer);
                own = Finding.ofTrial(answer, changed);
            } else if (untried && reply.denied() && member.software() != null) {
                // Patroni would not try it with any credentials.
                all.denials.add(member.name() + ": " + reply.details());
                own = List.of(Finding.denied(reply.details()));
            } else {
                own = List.of(Finding.notTried(member, reply.status(), reply.details()));
            }
            own.forEach(f -> all.findings.computeIfAbsent(f, _ -> new ArrayList<>()).add(member));
        }
        return all;
    }

    /// Returns an empty map unless the member has tried the configuration.
    public static Map<?, ?> answer(int status, String body) {
        try {
            return status == 200
                            && Json.parse(body) instanceof Map<?, ?> answer
                            && answer.containsKey("rejected")
                    ? answer
                    : Map.of();
        } catch (JsonException _) {
            return Map.of();
        }
    }

    /// Returns the findings of one member.
    public List<Finding> findingsOf(MemberStatus member) {
        return findings.keySet().stream()
                .filter(finding -> findings.getOrDefault(finding, List.of()).contains(member))
                .toList();
    }
}
