package io.tamada.client;

/// Follows a long operation. It is called on the thread that runs the operation.
@FunctionalInterface
public interface ProgressListener {

    /// Ignores everything.
    ProgressListener NONE = _ -> {};

    /// A step has begun or ended.
    void step(String text);

    /// Something went wrong, and the operation goes on.
    default void warning(String text) {
        step(text);
    }

    /// What is being waited for, about once a second; empty when the wait is over.
    default void waiting(String text) {}

    /// Whether [#waiting] is shown to somebody. If so, members are asked for their progress.
    default boolean showsWaiting() {
        return false;
    }
}
