package io.tamada.client;

import org.jspecify.annotations.Nullable;

/// Thrown when a call cannot be made. The message says what to do. The subclasses distinguish a
/// wrong configuration from an outage.
public class ClientException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /// @param message a one-line description for the operator
    public ClientException(String message) {
        super(message);
    }

    /// @param message a one-line description for the operator
    /// @param cause null if the failure was not reported as an exception
    public ClientException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /// The configuration is invalid or incomplete, or the DCS rejects its credentials. The call
    /// fails again until it is corrected.
    public static final class InvalidConfiguration extends ClientException {

        private static final long serialVersionUID = 1L;

        /// @param cause null if the failure was not reported as an exception
        public InvalidConfiguration(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /// The request is invalid in the current state of the cluster, and has changed nothing. The
    /// methods of [ClusterClient] that return an [OperationResult] report this as
    /// [Outcome#REFUSED].
    public static final class InvalidRequest extends ClientException {
        private static final long serialVersionUID = 1L;

        private final Reason reason;

        /// @param message a one-line description for the operator
        public InvalidRequest(Reason reason, String message) {
            super(message);
            this.reason = reason;
        }

        /// Returns why the request is invalid.
        public Reason reason() {
            return reason;
        }
    }

    /// The DCS did not serve the request. A later call may succeed. A change may have been applied.
    public static final class Unavailable extends ClientException {

        private static final long serialVersionUID = 1L;

        /// @param cause the failure as the DCS backend reported it
        public Unavailable(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /// The calling thread was interrupted. Its interrupt flag is set.
    public static final class Interrupted extends ClientException {

        private static final long serialVersionUID = 1L;

        /// Creates the exception.
        public Interrupted() {
            super("interrupted");
        }

        /// @param cause the interruption
        public Interrupted(InterruptedException cause) {
            super("interrupted", cause);
        }
    }
}
