package io.tamada.ctl;

import io.tamada.client.ClientException;

/// Ends a command with exit code 1 and a one-line message that says what failed and what to do.
public final class CtlError extends ClientException {
    private static final long serialVersionUID = 1L;

    public CtlError(String message) {
        super(message);
    }

    /// The input ended at a prompt.
    public static final class Aborted extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /// Standard output was closed, for example by `| head`.
    public static final class OutputClosed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }
}
