package io.tamada.dcs.consul;

import org.jspecify.annotations.Nullable;

/// What came of a request.
sealed interface Answer<T> {

    /// The start of a text, for a message.
    static String oneLine(@Nullable String text) {
        String line = String.valueOf(text).strip().replaceAll("\\s+", " ");
        return line.length() > 200 ? line.substring(0, 200) + "…" : line;
    }

    /// Consul answered.
    ///
    /// @param error the body of a response that is not a success
    /// @param value what the client made of the response; null when it failed
    /// @param resent the request was sent more than once, and only the last copy was answered
    record Answered<T>(int status, String error, @Nullable T value, boolean resent)
            implements Answer<T> {

        boolean isOk() {
            return status == 200;
        }

        /// True when the answer is a no to this request, and not a complaint of a server that is in
        /// trouble.
        boolean isRefusal() {
            return status >= 400 && status < 500 && status != 429;
        }

        /// True when the agent found nobody to pass the request on to, or has only just started and
        /// is not known to the others yet: it had no effect.
        boolean isTooEarly() {
            return status == 500
                    && (error.startsWith("No cluster leader")
                            || error.contains("Missing node registration"));
        }

        /// In one line.
        String problem() {
            String start = oneLine(error);
            return status == 403
                    ? "not authorised: consul.token lacks a permission (" + start + ")"
                    : "Consul answered " + status + ": " + start;
        }
    }

    /// Nobody answered, or not in time.
    ///
    /// @param sent false when it is certain that no server has seen the request
    record Silent<T>(String problem, boolean sent) implements Answer<T> {}
}
