package io.tamada.dcs.consul;

import org.jspecify.annotations.Nullable;

/// The result of a Consul request.
sealed interface ConsulReply<T> {

    /// Shortens a text to one line, for a message.
    static String oneLine(@Nullable String text) {
        String line = String.valueOf(text).strip().replaceAll("\\s+", " ");
        return line.length() > 200 ? line.substring(0, 200) + "…" : line;
    }

    /// A response from Consul.
    ///
    /// @param error the body of an error response
    /// @param value the parsed response; null if the request failed
    /// @param resent whether the request was sent more than once, and only the last copy got a
    ///   response
    record Answered<T>(int status, String error, @Nullable T value, boolean resent)
            implements ConsulReply<T> {

        boolean isOk() {
            return status == 200;
        }

        /// True if Consul rejected this request, as opposed to a server error or overload.
        boolean isRefusal() {
            return status >= 400 && status < 500 && status != 429;
        }

        /// True for a server error or overload. The request may still have been applied.
        boolean isServerError() {
            return status >= 500 || status == 429;
        }

        /// True if the request had no effect because the agent knows no Consul leader, or has just
        /// started and is not registered yet.
        boolean isAgentNotReady() {
            return status == 500
                    && (error.startsWith("No cluster leader")
                            || error.contains("Missing node registration"));
        }

        /// Describes the error in one line.
        String problem() {
            String start = oneLine(error);
            return status == 403
                    ? "permission denied: consul.token lacks a required permission (" + start + ")"
                    : "Consul returned HTTP " + status + ": " + start;
        }
    }

    /// No response arrived before the deadline, or the connection failed.
    ///
    /// @param sent false if it is certain that no server received the request
    record NoResponse<T>(String problem, boolean sent) implements ConsulReply<T> {}
}
