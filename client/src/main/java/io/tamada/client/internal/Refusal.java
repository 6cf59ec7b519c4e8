package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.operations.plan.internal.Plan;
import io.tamada.operations.protocol.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts a member's error response into an error code or an operation result. Has no side
/// effects.
public final class Refusal {

    /// The texts by which errors without a code are recognized. Patroni and release 0.6.0 send no
    /// code, and the status 503 for all of these. The texts are already released, and so will not
    /// change.
    private static final List<Map.Entry<String, ErrorCode>> LEGACY_TEXTS =
            List.of(
                    Map.entry("restart failed", ErrorCode.FAILED),
                    Map.entry("status unknown", ErrorCode.RESULT_UNKNOWN),
                    Map.entry("may or may not have been applied", ErrorCode.RESULT_UNKNOWN),
                    Map.entry("does not show the removal", ErrorCode.RESULT_UNKNOWN),
                    Map.entry("already in progress", ErrorCode.BUSY),
                    Map.entry("too many requests", ErrorCode.BUSY),
                    Map.entry("restart conditions are not satisfied", ErrorCode.NOTHING_TO_DO),
                    Map.entry("postgres is still starting", ErrorCode.NOT_READY),
                    Map.entry("Cluster has no leader", ErrorCode.NO_LEADER),
                    Map.entry("I am the leader", ErrorCode.IS_LEADER),
                    Map.entry("The DCS is unreachable", ErrorCode.DCS_UNAVAILABLE));

    private Refusal() {}

    /// Returns the error code of a response; null for a success, or if there was no response.
    public static @Nullable ErrorCode code(RestReply reply) {
        if (!(reply instanceof RestReply.Answered answer) || answer.isSuccess()) {
            return null;
        }
        return answer.code() != null ? answer.code() : withoutCode(answer.status(), answer.body());
    }

    private static ErrorCode withoutCode(int status, String body) {
        return switch (status) {
            case 400, 500 -> {
                ErrorCode otherwise = status == 400 ? ErrorCode.INVALID_REQUEST : ErrorCode.FAILED;
                yield body.endsWith(" paused state") ? ErrorCode.PAUSED : otherwise;
            }
            case 404 -> ErrorCode.UNSUPPORTED;
            case 409 -> ErrorCode.CONFLICT;
            case 412 ->
                    switch (body) {
                        case "leader name does not match" -> ErrorCode.CONFLICT;
                        case "candidate does not exists" -> ErrorCode.NO_SUCH_MEMBER;
                        default -> ErrorCode.NO_CANDIDATE;
                    };
            case 503 ->
                    LEGACY_TEXTS.stream()
                            .filter(words -> body.contains(words.getKey()))
                            .map(Map.Entry::getValue)
                            .findFirst()
                            .orElse(ErrorCode.FAILED);
            default -> Objects.requireNonNullElse(ErrorCode.ofStatus(status), ErrorCode.FAILED);
        };
    }

    /// Returns the result of a command that did not get the response that was expected.
    public static OperationResult of(RestReply reply, String message) {
        return switch (reply) {
            case RestReply.Unreachable _ -> Results.refused(Reason.UNREACHABLE, message);
            case RestReply.NoResponse _ ->
                    Results.unknown(Reason.UNREACHABLE, Changed.MAYBE, message);
            case RestReply.Answered _ ->
                    of(Objects.requireNonNullElse(code(reply), ErrorCode.FAILED), message);
        };
    }

    static OperationResult of(ErrorCode code, String message) {
        return switch (code) {
            case RESULT_UNKNOWN -> Results.unknown(Reason.TIMED_OUT, Changed.MAYBE, message);
            case FAILED -> Results.failed(Reason.FAILED, Changed.MAYBE, message);
            case NOTHING_TO_DO -> Results.already(message);
            default -> Results.refused(reason(code), message);
        };
    }

    /// Converts an error code that means that nothing was changed. Each such code has a reason of
    /// the same name.
    static Reason reason(ErrorCode code) {
        return Reason.valueOf(code.name());
    }

    /// @throws InvalidRequest if the plan is a refusal
    public static Plan.Ready requireReady(Plan plan) {
        return switch (plan) {
            case Plan.Ready ready -> ready;
            case Plan.Refused(ErrorCode code, String message, _) ->
                    throw new InvalidRequest(reason(code), message);
        };
    }
}
