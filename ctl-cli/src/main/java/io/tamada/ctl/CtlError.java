package io.tamada.ctl;

import io.tamada.client.ClientException;
import io.tamada.client.OperationResult;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/// Ends a command with exit code 1 and a one-line message that says what failed and what to do.
public final class CtlError extends ClientException {
    private static final long serialVersionUID = 1L;

    public CtlError(String message) {
        super(message);
    }

    /// Returns the reason of a failure for the user, also if the exception has no message.
    public static String text(Throwable failure) {
        return switch (failure) {
            case AccessDeniedException denied -> "'" + denied.getFile() + "': permission denied";
            case NoSuchFileException missing ->
                    "'" + missing.getFile() + "': no such file or directory";
            case FileSystemException file when file.getReason() == null -> file.toString();
            default ->
                    Objects.requireNonNullElse(
                            failure.getMessage(), failure.getClass().getSimpleName());
        };
    }

    /// Ends a command with the message of an operation that has not succeeded.
    public static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient OperationResult result;

        public Failed(OperationResult result) {
            super(result.message());
            this.result = result;
        }

        public OperationResult result() {
            return result;
        }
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
