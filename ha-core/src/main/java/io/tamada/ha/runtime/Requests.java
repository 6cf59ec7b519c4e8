package io.tamada.ha.runtime;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.policy.PendingRequest;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes operator requests from the calling threads to the HA loop.
final class Requests {

    private static final int PENDING_MAX = 16;
    private static final Duration CHECKS_MAX = Duration.ofSeconds(5);
    private static final OperatorRequest.Outcome STOPPING =
            refused(OperatorRequest.Reason.STOPPING, "the agent is shutting down");

    private record Waiting(
            PendingRequest pending,
            CompletableFuture<OperatorRequest.Outcome> answer,
            Consumer<OperatorRequest.Outcome> taskEnded) {}

    private final Map<Long, Waiting> waiting = new LinkedHashMap<>();
    private @Nullable Waiting underway;
    private long lastId;
    private boolean closed;

    synchronized CompletionStage<OperatorRequest.Outcome> add(
            OperatorRequest request, Consumer<OperatorRequest.Outcome> taskEnded) {
        if (closed) {
            return CompletableFuture.completedFuture(STOPPING);
        }
        if (waiting.size() >= PENDING_MAX) {
            String text = "too many requests are pending; try again later";
            return CompletableFuture.completedFuture(refused(OperatorRequest.Reason.BUSY, text));
        }
        Waiting entry =
                new Waiting(
                        new PendingRequest(++lastId, request),
                        new CompletableFuture<>(),
                        taskEnded);
        waiting.put(lastId, entry);
        return entry.answer().minimalCompletionStage();
    }

    synchronized List<PendingRequest> pending() {
        return waiting.values().stream().map(Waiting::pending).toList();
    }

    synchronized void answer(long id, OperatorRequest.Outcome outcome) {
        Waiting request = waiting.remove(id);
        if (request != null) {
            request.answer().complete(outcome);
        }
    }

    /// Records that a task was started for this request, which is answered when the task ends.
    synchronized void begun(long id) {
        Waiting request = waiting.remove(id);
        if (request != null) {
            underway = request;
        }
    }

    /// Answers a running reinitialize request early, because its task can take hours. It is
    /// answered when the task has passed its checks, or when the checks take too long.
    ///
    /// @param acted whether the task has begun to change the server or its data
    synchronized void observe(TaskView task, boolean acted) {
        boolean slow =
                task instanceof TaskView.Running running
                        && running.elapsed().compareTo(CHECKS_MAX) >= 0;
        if (underway != null
                && underway.pending().request() instanceof OperatorRequest.Reinitialize
                && (acted || slow)) {
            underway.answer().complete(new OperatorRequest.Outcome.Done());
        }
    }

    synchronized void ended(PostgresTask task, TaskResult result) {
        boolean restart = task instanceof PostgresTask.Restart;
        if (underway != null && (restart || task instanceof PostgresTask.Reinitialize)) {
            OperatorRequest.Outcome outcome = outcome(restart ? "restart" : "reinitialize", result);
            underway.taskEnded().accept(outcome);
            underway.answer().complete(outcome);
            underway = null;
        }
    }

    /// Refuses future requests, because the agent is shutting down, which can take a long time.
    synchronized void refuseNew() {
        closed = true;
    }

    /// Refuses all pending and future requests.
    synchronized void refuseAll() {
        refuseNew();
        waiting.values().forEach(w -> w.answer().complete(STOPPING));
        waiting.clear();
        if (underway != null) {
            underway.answer().complete(STOPPING);
            underway = null;
        }
    }

    private static OperatorRequest.Outcome outcome(String action, TaskResult result) {
        return switch (result) {
            case TaskResult.Succeeded _ -> new OperatorRequest.Outcome.Done();
            case TaskResult.StillStarting _ ->
                    refused(OperatorRequest.Reason.STILL_STARTING, "postgres is still starting");
            case TaskResult.Failed(String problem, _) ->
                    refused(OperatorRequest.Reason.FAILED, action + " failed: " + problem);
            case TaskResult.Cancelled _ ->
                    refused(OperatorRequest.Reason.FAILED, action + " failed: cancelled");
        };
    }

    private static OperatorRequest.Outcome refused(OperatorRequest.Reason reason, String text) {
        return new OperatorRequest.Outcome.Refused(reason, text);
    }
}
