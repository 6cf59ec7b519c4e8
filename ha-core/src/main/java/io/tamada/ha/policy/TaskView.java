package io.tamada.ha.policy;

import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;

/// The state of the single background task.
public sealed interface TaskView {

    record Idle() implements TaskView {}

    record Running(PostgresTask task, Duration elapsed, boolean cancelled) implements TaskView {}

    /// The task has just ended. This state is observed once.
    record Ended(PostgresTask task, TaskResult result) implements TaskView {}

    TaskView IDLE = new Idle();

    /// Whether the server accepts writes once this task has succeeded.
    static boolean makesWritable(PostgresTask task) {
        return task instanceof PostgresTask.StartPrimary || task instanceof PostgresTask.Promote;
    }
}
