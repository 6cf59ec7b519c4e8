package io.tamada.ha.port.internal;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import java.util.List;

/// Is notified of the engine's probes of the local server and of its tasks on it.
public interface ServerListener {

    /// Is notified of the progress of one task, on the task's thread.
    interface TaskListener {
        TaskListener NONE = new TaskListener() {};

        /// Called right before the stop signal, while the server still serves clients.
        ///
        /// @throws InterruptedException to cancel the stop
        default void beforeStop(TaskProgress progress) throws InterruptedException {}

        /// Called if the stop is cancelled at that point. The server keeps running.
        default void stopCancelled() {}

        /// Called when the task has ended. Returns the result to report to the engine.
        default TaskResult ended(TaskResult result) {
            return result;
        }
    }

    /// Called before each probe, on the engine's thread. Returns immediately.
    default void probeBegins() {}

    /// Called after each probe, also one that was interrupted, on the engine's thread.
    default void probeEnds() {}

    /// Called with the result of each probe, on the engine's thread. Returns immediately.
    default void observed(LocalPostgres seen) {}

    /// Called on any thread, also repeatedly with the same value. Returns immediately.
    default void roleAnnounced(boolean leads) {}

    default TaskListener taskBegins(PostgresTask task) {
        return TaskListener.NONE;
    }

    /// Returns problems that become alarms of the member.
    default List<Finding> problems() {
        return List.of();
    }

    /// Called when the engine has released the lease, and has not closed the DCS yet.
    default void engineStops() {}
}
