package io.tamada.ctl;

import io.tamada.client.ClientException;

/// Ends a command: one line for the operator, which says what is wrong and what to try, and exit
/// code 1.
public final class CtlError extends ClientException {
    private static final long serialVersionUID = 1L;

    public CtlError(String message) {
        super(message);
    }

    /// The input ended where an answer was asked for.
    public static final class Aborted extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /// Nobody reads the output any more, as after `| head`.
    public static final class Unread extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }
}
