package io.tamada.client.internal;

import io.tamada.dcs.health.MemberReport;
import io.tamada.operations.protocol.ErrorCode;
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

    /// Reads the response as a status document.
    default MemberReport report() {
        return this instanceof Answered(_, String body, _)
                ? MemberReport.parse(body)
                : MemberReport.unreachable(details());
    }
}
