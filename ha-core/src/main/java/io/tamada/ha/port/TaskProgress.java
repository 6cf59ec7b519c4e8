package io.tamada.ha.port;

import io.tamada.ha.model.PostgresState;

/// Receives progress reports from a running task.
public interface TaskProgress {

    /// Sets the state that the member publishes during the task.
    void state(PostgresState state);

    /// Sets a human-readable progress message, such as the phase, percentage and rate.
    void detail(String text);

    /// Called just before a running server is stopped. The server serves clients until this
    /// returns.
    default void beforeStop() throws InterruptedException {}

    /// Discards all reports.
    TaskProgress SILENT =
            new TaskProgress() {
                @Override
                public void state(PostgresState state) {}

                @Override
                public void detail(String text) {}
            };
}
