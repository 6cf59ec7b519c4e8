package io.tamada.client;

/// Receives the progress of a long operation, on the thread that runs the operation.
@FunctionalInterface
public interface ProgressListener {

    /// Ignores all progress.
    ProgressListener NONE = _ -> {};

    /// Called when a step starts or ends.
    void step(String text);

    /// Called on a problem that does not stop the operation.
    default void warning(String text) {
        step(text);
    }

    /// Called when a request got no response, before its result is reported. The outcome is
    /// [Outcome#REFUSED] if the request certainly did not arrive, and otherwise [Outcome#UNKNOWN].
    /// An exception from this method ends the operation.
    default void unanswered(OperationResult result) {}

    /// Called about once a second with a description of the current wait, and with an empty text
    /// when the wait ends.
    default void waiting(String text) {}

    /// Returns whether [#waiting] is displayed. If so, members are polled for their progress.
    default boolean showsWaiting() {
        return false;
    }
}
