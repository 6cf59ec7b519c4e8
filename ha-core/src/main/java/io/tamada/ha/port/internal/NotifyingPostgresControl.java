package io.tamada.ha.port.internal;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ServerListener.TaskListener;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.stream.Stream;

/// A control that notifies [ServerListener]s of probes, tasks and role changes. It calls them in
/// their order, and in reverse order when a task has ended.
public final class NotifyingPostgresControl extends ForwardingPostgresControl {

    private final List<ServerListener> listeners;

    public NotifyingPostgresControl(PostgresControl server, List<ServerListener> listeners) {
        super(server);
        this.listeners = List.copyOf(listeners);
    }

    @Override
    public LocalPostgres look(Deadline by) throws InterruptedException {
        LocalPostgres seen;
        try {
            listeners.forEach(ServerListener::probeBegins);
            seen = super.look(by);
        } finally {
            listeners.forEach(ServerListener::probeEnds);
        }
        listeners.forEach(listener -> listener.observed(seen));
        return seen;
    }

    @Override
    public void announceRole(boolean leads) {
        listeners.forEach(listener -> listener.roleAnnounced(leads));
        super.announceRole(leads);
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        List<TaskListener> following =
                listeners.stream().map(listener -> listener.taskBegins(task)).toList();
        TaskResult result = super.run(task, new NotifyingProgress(progress, following));
        for (TaskListener listener : following.reversed()) {
            result = listener.ended(result);
        }
        return result;
    }

    @Override
    public List<Finding> currentProblems() {
        return Stream.concat(
                        super.currentProblems().stream(),
                        listeners.stream().flatMap(listener -> listener.problems().stream()))
                .toList();
    }

    @Override
    public void close() {
        super.close();
        listeners.forEach(ServerListener::engineStops);
    }

    private record NotifyingProgress(TaskProgress progress, List<TaskListener> listeners)
            implements TaskProgress {
        @Override
        public void state(PostgresState state) {
            progress.state(state);
        }

        @Override
        public void detail(String text) {
            progress.detail(text);
        }

        @Override
        public void beforeStop() throws InterruptedException {
            try {
                progress.beforeStop();
                for (TaskListener listener : listeners) {
                    listener.beforeStop(progress);
                }
            } catch (InterruptedException e) {
                listeners.forEach(TaskListener::stopCancelled);
                throw e;
            }
        }
    }
}
