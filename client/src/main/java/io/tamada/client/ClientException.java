package io.tamada.client;

/// Thrown when a call cannot be made, because the configuration is invalid or the DCS is
/// unreachable. The message says what to do.
public class ClientException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /// @param message a one-line description for the operator
    public ClientException(String message) {
        super(message);
    }

    /// The calling thread was interrupted. Its interrupt flag is set.
    public static final class Interrupted extends ClientException {

        private static final long serialVersionUID = 1L;

        /// Creates the exception.
        public Interrupted() {
            super("interrupted");
        }
    }
}
