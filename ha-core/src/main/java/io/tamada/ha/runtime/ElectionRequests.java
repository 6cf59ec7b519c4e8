package io.tamada.ha.runtime;

import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.port.Threads;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Sends the status requests of an election, and cancels them when another member has won it.
///
/// A request to a lost host takes its whole timeout. Meanwhile the new leader's commits may be
/// waiting for this member to follow it.
final class ElectionRequests {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final EngineContext context;
    private final AtomicBoolean hinted = new AtomicBoolean();

    ElectionRequests(EngineContext context) {
        this.context = context;
    }

    /// Notes that the leader key may have changed. Thread-safe.
    void leaderHint() {
        hinted.set(true);
    }

    /// @return one result for each peer; null if the cluster has a leader before all have arrived
    @Nullable Map<MemberName, PeerAnswer> ask(Collection<Peer> peers, Deadline by)
            throws InterruptedException {
        var requests = new FutureTask<>(() -> context.peers().ask(peers, by));
        Threads.Running thread;
        try {
            thread = context.threads().start("tamada-election", requests);
        } catch (OutOfMemoryError _) {
            // The operating system refuses another thread.
            return context.peers().ask(peers, by);
        }
        try {
            while (!thread.join(POLL_INTERVAL)) {
                if (hinted.getAndSet(false) && hasLeader(by)) {
                    return null;
                }
            }
            return requests.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("could not query the other members", e.getCause());
        } finally {
            thread.interrupt();
        }
    }

    /// The view that is read here is not used for the election, because the election's other inputs
    /// are older.
    private boolean hasLeader(Deadline by) throws InterruptedException {
        return context.store().readRecent(by) instanceof ReadResult.Seen(ClusterView view)
                && !view.isLeaderless();
    }
}
