package io.tamada.ha.model.internal;

import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/// Turns exceptions into text for operators.
public final class Errors {

    private Errors() {}

    /// Returns the message of a failure, or its kind if it has none, as with a refused connection,
    /// a closed channel or an early end of input.
    public static String text(Throwable failure) {
        String message = failure.getMessage();
        if (failure instanceof FileSystemException file && file.getReason() == null) {
            // The message is only the path.
            return "'"
                    + message
                    + "': "
                    + switch (file) {
                        case NoSuchFileException _ -> "no such file or directory";
                        case AccessDeniedException _ -> "permission denied";
                        default -> file.getClass().getSimpleName();
                    };
        }
        return message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
    }
}
