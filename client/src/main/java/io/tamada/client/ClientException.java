package io.tamada.client;

/// A call could not be made: the configuration is unusable, or the DCS is unreachable. The message
/// says what to do.
public class ClientException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /// @param message one line for an operator
    public ClientException(String message) {
        super(message);
    }

    /// The calling thread was interrupted. Its interrupt flag is set.
    public static final class Interrupted extends ClientException {

        private static final long serialVersionUID = 1L;

        /// Without details.
        public Interrupted() {
            super("interrupted");
        }
    }
}
