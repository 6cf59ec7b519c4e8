package io.tamada.dcs.kubernetes;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The result of a Kubernetes API request.
sealed interface ApiReply {

    /// Returns how long to wait before the next request: the `Retry-After` delay, if there is one.
    default Duration retryAfterOr(Duration fallback) {
        Duration asked = this instanceof Answered answered ? answered.retryAfter() : null;
        return asked != null && asked.isPositive() ? asked : fallback;
    }

    /// A response from the API server.
    ///
    /// @param body an object, a list, or a Status that describes the error
    /// @param retryAfter the `Retry-After` delay; null if there is none
    /// @param lacksPermission whether the request failed because no RBAC rule allows it
    record Answered(
            int status,
            Map<String, @Nullable Object> body,
            @Nullable Duration retryAfter,
            boolean lacksPermission)
            implements ApiReply {

        /// Matches the message for a missing RBAC rule. A quota, an admission policy and a
        /// terminating namespace give the same status and reason, so only the wording distinguishes
        /// them.
        private static final Pattern UNAUTHORIZED =
                Pattern.compile("forbidden: User \".*\" cannot \\w+ resource ");

        Answered(int status, Map<String, @Nullable Object> body, @Nullable Duration pause) {
            this(
                    status,
                    body,
                    pause,
                    status == 403
                            && UNAUTHORIZED.matcher(String.valueOf(body.get("message"))).find());
        }

        boolean isOk() {
            return status >= 200 && status < 300;
        }

        boolean isMissing() {
            return status == 404;
        }

        /// True for an error of the server or of a proxy. The request may still have been applied.
        boolean isServerError() {
            return status >= 500;
        }

        /// True if the object was changed concurrently or already exists.
        boolean isConflict() {
            return status == 409;
        }

        /// Describes the server's error in one line.
        String problem() {
            Object message = body.get("message");
            String said = message == null ? "" : ": " + message.toString().replaceAll("\\s+", " ");
            return "the API server returned HTTP "
                    + status
                    + (said.length() > 300 ? said.substring(0, 300) + "…" : said);
        }
    }

    /// No response arrived before the deadline, or the connection failed.
    ///
    /// @param sent false if it is certain that no server received the request
    record NoResponse(String problem, boolean sent) implements ApiReply {}
}
