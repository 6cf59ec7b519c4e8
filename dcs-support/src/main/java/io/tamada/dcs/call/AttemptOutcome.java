package io.tamada.dcs.call;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The result of a request to one server.
///
/// @param response null if the server gave none
/// @param problem empty for [Kind#ANSWERED]
/// @param pause how long the server wants no further request; zero if it has not said so
public record AttemptOutcome<R>(Kind kind, @Nullable R response, String problem, Duration pause) {

    /// Every kind but the first makes later calls start with another server.
    public enum Kind {
        /// Any other server would respond the same way. A refusal is an answer too.
        ANSWERED,

        /// The request certainly had no effect, so any call may be repeated.
        REJECTED,

        /// The request may have been applied.
        FAILED,

        /// Like [#FAILED], but asking this server again is useless.
        UNSUITABLE,

        /// The deadline has passed. The request may have been applied.
        TIMED_OUT
    }

    public static <R> AttemptOutcome<R> answered(R response) {
        return new AttemptOutcome<>(Kind.ANSWERED, response, "", Duration.ZERO);
    }

    /// The server responded with an error.
    public static <R> AttemptOutcome<R> error(Kind kind, R response, String problem) {
        return new AttemptOutcome<>(kind, response, problem, Duration.ZERO);
    }

    public static <R> AttemptOutcome<R> noResponse(Kind kind, String problem) {
        return new AttemptOutcome<>(kind, null, problem, Duration.ZERO);
    }
}
