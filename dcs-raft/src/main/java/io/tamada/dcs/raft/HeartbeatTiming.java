package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.HeartbeatScaler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/// Scales the heartbeat interval and the election timeout to the shortest session TTL. Heartbeats
/// are most of the cost of an idle group, and need be no faster than that session requires.
///
/// Every node sees the same sessions in the log and computes the same result, but not at the same
/// time. To avoid spurious elections, slowing down starts with the election timeout and speeding up
/// starts with the heartbeats. The other value follows when all nodes have had time to apply the
/// change.
final class HeartbeatTiming {

    /// The election timeout is one sixth of the session TTL, so a failed Raft leader is replaced
    /// within one third: well before a primary must demote because the DCS is unreachable.
    private static final int TTL_DIVISOR = 6;

    private static final Duration ELECTION_TIMEOUT_MAX = Duration.ofSeconds(5);

    /// The number of consecutive grants with a long TTL that is required before the group slows
    /// down.
    private static final int GRANTS_BEFORE_SLOWDOWN = 16;

    private static final Duration PROPAGATION_DELAY = Duration.ofSeconds(6);

    private final RaftSettings.Timing timing;
    private final HeartbeatScaler heartbeats;
    private final LongConsumer timeoutMillis;
    private final ScheduledExecutorService timer;
    private final Deque<Long> ttls = new ArrayDeque<>();
    private double scaleFactor = 1;

    /// @param heartbeats receives the factor for the heartbeat interval
    /// @param timeoutMillis receives the election timeout
    HeartbeatTiming(
            RaftSettings.Timing timing,
            HeartbeatScaler heartbeats,
            LongConsumer timeoutMillis,
            ScheduledExecutorService timer) {
        this.timing = timing;
        this.heartbeats = heartbeats;
        this.timeoutMillis = timeoutMillis;
        this.timer = timer;
    }

    /// Records that a session was opened or renewed with this TTL.
    synchronized void granted(long ttlNanos) {
        ttls.addLast(ttlNanos);
        if (ttls.size() > GRANTS_BEFORE_SLOWDOWN) {
            ttls.removeFirst();
        }
        boolean known = ttls.size() == GRANTS_BEFORE_SLOWDOWN;
        double wanted = known && !timing.isConfigured() ? scaleFactorFor(Collections.min(ttls)) : 1;
        if (wanted == scaleFactor) {
            return;
        }
        boolean slower = wanted > scaleFactor;
        scaleFactor = wanted;
        Runnable timeout =
                () -> timeoutMillis.accept((long) (timing.election().toMillis() * wanted));
        Runnable scaler = () -> heartbeats.stretch(wanted);
        after(Duration.ZERO, wanted, slower ? timeout : scaler);
        after(PROPAGATION_DELAY, wanted, slower ? scaler : timeout);
    }

    private double scaleFactorFor(long ttlNanos) {
        long timeout = Math.min(ttlNanos / TTL_DIVISOR, ELECTION_TIMEOUT_MAX.toNanos());
        return Math.max(1, (double) timeout / timing.election().toNanos());
    }

    /// Applies the change if it is still wanted after the delay. Uses the timer thread, because the
    /// consensus library cannot be reconfigured from its own threads.
    private void after(Duration delay, double wanted, Runnable change) {
        try {
            var _ =
                    timer.schedule(
                            () -> {
                                synchronized (this) {
                                    if (scaleFactor == wanted) {
                                        change.run();
                                    }
                                }
                            },
                            delay.toMillis(),
                            TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The node is being stopped.
        }
    }
}
