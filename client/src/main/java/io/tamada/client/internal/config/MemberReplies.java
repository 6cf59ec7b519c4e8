package io.tamada.client.internal.config;

import io.tamada.client.internal.MemberFacts;
import io.tamada.client.internal.RestReply;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.MemberStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends one request to all members at once, and reads their JSON answers.
final class MemberReplies {

    private MemberReplies() {}

    /// @param request must have a timeout
    static Map<MemberStatus, RestReply> of(
            List<MemberStatus> members, Function<MemberStatus, RestReply> request) {
        List<RestReply> answers = MemberFacts.concurrently(members, request);
        Map<MemberStatus, RestReply> replies = new LinkedHashMap<>();
        for (int i = 0; i < members.size(); i++) {
            replies.put(members.get(i), answers.get(i));
        }
        return replies;
    }

    /// Returns null unless the member has answered with success and JSON.
    static @Nullable Object json(RestReply reply) {
        try {
            return reply instanceof RestReply.Answered(int status, String body, _) && status == 200
                    ? Json.parse(body)
                    : null;
        } catch (JsonException e) {
            return null;
        }
    }
}
