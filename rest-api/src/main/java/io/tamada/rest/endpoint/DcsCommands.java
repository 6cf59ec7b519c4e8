package io.tamada.rest.endpoint;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.time.Deadline;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// DCS operations for REST commands. Each call is limited to the cluster's `retry_timeout`.
record DcsCommands(HaNode node) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private Deadline deadline() {
        return Deadline.after(node.time(), node.status().settings().timings().retryTimeout());
    }

    ReadResult read() throws InterruptedException {
        return node.store().read(deadline());
    }

    /// Returns the settings in a view, or else those that this member has.
    ClusterSettings settings(ClusterView view) {
        return view.config() == null
                ? node.status().settings()
                : ClusterSettings.of(view.config().value());
    }

    interface ViewHandler {
        Response handle(ClusterView view) throws InterruptedException;
    }

    /// Reads the DCS for a command. Responds with 503 if the DCS is unreachable.
    Response withView(ViewHandler handler) throws InterruptedException {
        return switch (read()) {
            case ReadResult.Seen(ClusterView view) -> handler.handle(view);
            case ReadResult.Unknown(String problem) ->
                    Response.error(
                            503,
                            ErrorCode.DCS_UNAVAILABLE,
                            "The DCS is unreachable; nothing was changed: " + problem);
        };
    }

    /// Writes an entry, and wakes the engine if the write may have been applied.
    WriteResult write(DcsEntry entry, Precondition when) throws InterruptedException {
        WriteResult result = node.store().write(entry, when, deadline());
        if (!(result instanceof WriteResult.Refused)) {
            node.wake(WakeReason.REQUEST);
        }
        return result;
    }

    /// Waits until this member's view includes the write, so that a subsequent read returns it.
    /// Returns after the timeout regardless; the write is applied either way.
    void awaitSeen(Predicate<ClusterView> written, Duration atMost) {
        boolean _ =
                awaitStatus(
                        status -> status.view() != null && written.test(status.view()),
                        Deadline.after(node.time(), atMost));
    }

    /// Makes the engine read the DCS, and then waits until the member's status meets the condition.
    ///
    /// @return false on timeout
    boolean awaitCurrent(Predicate<HaStatus> condition, Duration atMost)
            throws InterruptedException {
        Deadline by = Deadline.after(node.time(), atMost);
        node.wake(WakeReason.REQUEST);
        HaStatus _ = node.freshStatus(atMost);
        return awaitStatus(condition, by);
    }

    private boolean awaitStatus(Predicate<HaStatus> condition, Deadline by) {
        while (!condition.test(node.status())) {
            if (by.hasPassed() || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return true;
    }

    /// Explains the refusal of a conditional write. A DCS also refuses for its quota or its
    /// permissions, and a retry does not help then.
    Response refused(
            String subject,
            Versioned<?> expected,
            Function<ClusterView, @Nullable Versioned<?>> key,
            String reason)
            throws InterruptedException {
        return read() instanceof ReadResult.Seen(ClusterView view)
                        && !expected.equals(key.apply(view))
                ? Response.error(
                        409,
                        ErrorCode.CONFLICT,
                        "The " + subject + " was changed concurrently; retry the request")
                : Response.error(
                        502,
                        ErrorCode.DCS_REJECTED,
                        "The DCS rejected the change of the " + subject + ": " + reason);
    }

    static Response uncertain(String problem) {
        return Response.error(
                503,
                ErrorCode.RESULT_UNKNOWN,
                "The DCS did not respond; the change may or may not have been applied, so check before retrying: "
                        + problem);
    }
}
