package io.tamada.dcs;

import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.model.ClusterView;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Caches the last full read of the DCS and tracks whether it is still valid.
///
/// It is valid while a watch is active, no change was reported, this client wrote nothing, and
/// every call got a response. It also has a maximum age, in case a notification was lost.
final class ReadCache {

    /// @param changeCount the change counter when the read started
    /// @param failures the number of calls without a response when the read started
    private record CachedRead(ClusterView view, long atNanos, long changeCount, long failures) {}

    private final AtomicInteger watching = new AtomicInteger();
    private final AtomicLong changeCount = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private volatile @Nullable CachedRead last;

    /// Wraps a listener so that its hints also invalidate the cache.
    WakeUps observing(WakeUps wakeUps) {
        watching.incrementAndGet();
        return hint -> {
            invalidate();
            wakeUps.wake(hint);
        };
    }

    /// Records that a listener was removed.
    void watchEnded() {
        watching.decrementAndGet();
    }

    /// Records that a key has changed or may have changed.
    void invalidate() {
        changeCount.incrementAndGet();
    }

    /// Records a call without a response, which invalidates earlier reads and watch data.
    void recordNoResponse() {
        failures.incrementAndGet();
    }

    /// Records the start of a full read.
    PendingRead startRead(long atNanos) {
        long changesAtStart = changeCount.get();
        long failuresAtStart = failures.get();
        return view -> last = new CachedRead(view, atNanos, changesAtStart, failuresAtStart);
    }

    /// Receives the result of a full read.
    @FunctionalInterface
    interface PendingRead {
        void complete(ClusterView view);
    }

    /// Whether a watch is active and every call since the last full read got a response.
    boolean isWatchReliable() {
        CachedRead cached = last;
        return cached != null && watching.get() > 0 && cached.failures() == failures.get();
    }

    /// Returns the last read, or null if it is no longer valid.
    @Nullable ClusterView validView(long now, Duration maxAge) {
        CachedRead cached = last;
        return cached != null
                        && isWatchReliable()
                        && cached.changeCount() == changeCount.get()
                        && now - cached.atNanos() < maxAge.toNanos()
                ? cached.view()
                : null;
    }
}
