package io.tamada.ha.port;

import org.jspecify.annotations.Nullable;

/// The result of a task.
public sealed interface TaskResult {

    /// The task succeeded.
    ///
    /// @param note additional information for operators; null for none
    record Succeeded(@Nullable String note) implements TaskResult {
        @Override
        public String toString() {
            return note == null ? "succeeded" : "succeeded: " + note;
        }
    }

    /// The task failed.
    ///
    /// @param problem a message for operators
    /// @param retry whether a retry may succeed
    record Failed(String problem, boolean retry) implements TaskResult {}

    /// The server was still starting when the timeout expired.
    record StillStarting() implements TaskResult {}

    record Cancelled() implements TaskResult {}

    static TaskResult success() {
        return new Succeeded(null);
    }

    default boolean succeeded() {
        return this instanceof Succeeded;
    }
}
