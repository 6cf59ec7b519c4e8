package io.tamada.citus;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Sends a group's events to the coordinator's primary in order, so that Citus pauses queries
/// instead of failing them.
///
/// Delivery is best effort: the coordinator also detects changes by reading the DCS.
final class CoordinatorNotifier implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(CoordinatorNotifier.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int ATTEMPTS_MAX = 20;

    private final IntFunction<DistributedConfigStore> stores;
    private final Citus.EventSender relay;
    private final TimeSource time;
    private final Duration retryDelay;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(PlatformThreads.factory("citus-notifier"));

    /// The scheduled retry. Used only on the notifier's thread.
    private @Nullable Future<?> retry;

    CoordinatorNotifier(
            IntFunction<DistributedConfigStore> stores,
            Citus.EventSender relay,
            TimeSource time,
            Duration retryDelay) {
        this.stores = stores;
        this.relay = relay;
        this.time = time;
        this.retryDelay = retryDelay;
    }

    /// Returns immediately.
    void enqueue(GroupEvent event) {
        try {
            thread.execute(() -> attempt(event, TIMEOUT, ATTEMPTS_MAX));
        } catch (RejectedExecutionException e) {
            // The member is shutting down.
        }
    }

    /// Returns when the coordinator has processed the event or the timeout has expired. The timeout
    /// includes the planned stops of other groups, and the cooldown for running transactions.
    void sendAndWait(GroupEvent event) throws InterruptedException {
        Duration timeout = event.timeout();
        Future<?> sent = thread.submit(() -> attempt(event, timeout, 1));
        try {
            sent.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            sent.cancel(true);
        }
    }

    /// Sends an event, and cancels the pending retry of an earlier one. A retried `after_promote`
    /// that arrived after a later `before_demote` would resume the queries to a primary that is
    /// stopping.
    private void attempt(GroupEvent event, Duration timeout, int attempts) {
        if (retry != null) {
            retry.cancel(false);
        }
        boolean delivered = deliver(event, timeout);
        // A new group may start before its coordinator.
        if (!delivered && attempts > 1 && event.kind() == GroupEvent.Kind.AFTER_PROMOTE) {
            retry =
                    thread.schedule(
                            () -> attempt(event, timeout, attempts - 1),
                            retryDelay.toMillis(),
                            TimeUnit.MILLISECONDS);
        }
    }

    private boolean deliver(GroupEvent event, Duration timeout) {
        String problem;
        try {
            problem = send(event, Deadline.after(time, timeout));
        } catch (InterruptedException e) {
            problem = "timed out";
        } catch (IllegalArgumentException e) {
            problem = Errors.text(e);
        }
        if (problem != null) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "Citus: could not send {0} to the coordinator: {1}",
                    event.kind().text(),
                    problem);
        }
        return problem == null;
    }

    private @Nullable String send(GroupEvent event, Deadline by) throws InterruptedException {
        try (DistributedConfigStore store = stores.apply(Group.COORDINATOR)) {
            return switch (store.read(by)) {
                case ReadResult.Unknown(String problem) -> problem;
                case ReadResult.Seen(ClusterView view) -> {
                    MemberStatus leader = view.leaderMember();
                    String address = leader == null ? null : leader.apiUrl();
                    yield leader == null || address == null
                            ? "the coordinator group has no leader"
                            : relay.send(new Peer(leader.name(), address), event.document(), by);
                }
            };
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
