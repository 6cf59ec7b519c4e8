package io.tamada.client.internal;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.operations.protocol.JsonBinding;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of a request to a member.
public sealed interface RestReply {

    /// The member responded.
    ///
    /// @param body without leading and trailing whitespace
    /// @param code null if the member has sent none that this release knows
    record Answered(int status, String body, @Nullable ErrorCode code) implements RestReply {

        public boolean isSuccess() {
            return status / 100 == 2;
        }
    }

    /// The request never reached the member: nothing was done.
    record Unreachable(String problem) implements RestReply {}

    /// The request was sent but no response arrived: it may be completed or in progress.
    record NoResponse(String problem) implements RestReply {}

    /// The HTTP status; 0 without a response.
    default int statusOrZero() {
        return this instanceof Answered answered ? answered.status() : 0;
    }

    /// The description of a failure for the operator.
    default String details() {
        return switch (this) {
            case Answered(int status, String body, _) -> status + ", " + body;
            case Unreachable(String problem) -> problem;
            case NoResponse(String problem) -> problem;
        };
    }

    /// Returns the tree of a response with status 200; null for any other, and if it is not JSON.
    default @Nullable Object json() {
        try {
            return this instanceof Answered(int status, String body, _) && status == 200
                    ? Json.parse(body)
                    : null;
        } catch (JsonException _) {
            return null;
        }
    }

    /// Returns the document of a response with status 200; null if there is no valid one.
    default <T extends Record> @Nullable T read(Class<T> type) {
        return JsonBinding.readOrNull(json(), type);
    }

    /// Returns the object of a response with status 200; null if there is none.
    default @Nullable ConfigDocument config() {
        return json() instanceof Map<?, ?> root
                ? ConfigDocument.of(Map.of("", root)).section("")
                : null;
    }

    /// Reads the response as a status document.
    default MemberReport report() {
        return this instanceof Answered(_, String body, _)
                ? MemberReport.parse(body)
                : MemberReport.unreachable(details());
    }
}
