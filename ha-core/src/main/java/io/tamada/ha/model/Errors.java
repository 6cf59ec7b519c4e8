package io.tamada.ha.model;

/// Turns exceptions into text for operators.
public final class Errors {

    private Errors() {}

    /// Returns the message of a failure, or its kind if it has none, as with a refused connection,
    /// a closed channel or an early end of input.
    public static String text(Throwable failure) {
        String message = failure.getMessage();
        return message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
    }
}
