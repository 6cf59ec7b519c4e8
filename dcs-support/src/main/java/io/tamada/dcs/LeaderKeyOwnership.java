package io.tamada.dcs;

import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.time.TimeSource;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Tracks whether the session is known to own the leader key without reading the key.
///
/// A live session keeps its key unless another client takes or deletes it deliberately, and the DCS
/// reports that to watchers. If checking the key needs a separate request, a renewal can therefore
/// skip it while a watch is active, no change was reported since the last check, and that check is
/// more recent than the session's TTL.
final class LeaderKeyOwnership {

    private record OwnerCheck(String session, long atNanos, long changeCount) {}

    private final AtomicInteger watching = new AtomicInteger();
    private final AtomicLong changeCount = new AtomicLong();
    private volatile @Nullable OwnerCheck last;

    /// Wraps a listener so that its hints also invalidate the last check.
    WakeUps observing(WakeUps wakeUps) {
        watching.incrementAndGet();
        return hint -> {
            if (hint == Hint.LEADER || hint == Hint.CONNECTION || hint == Hint.OTHER) {
                changeCount.incrementAndGet();
            }
            wakeUps.wake(hint);
        };
    }

    /// Records that a listener was removed.
    void watchEnded() {
        watching.decrementAndGet();
    }

    /// Returns the change counter. Call it before reading the key, and pass the result to
    /// [#recordOwner].
    long changeCount() {
        return changeCount.get();
    }

    /// Records that a read showed this session as the key's owner.
    void recordOwner(String session, long atNanos, long changeCountBefore) {
        last = new OwnerCheck(session, atNanos, changeCountBefore);
    }

    boolean isCertain(Session session, TimeSource time) {
        OwnerCheck check = last;
        return check != null
                && watching.get() > 0
                && check.session().equals(session.id())
                && check.changeCount() == changeCount.get()
                && time.nanos() - check.atNanos() < session.ttl().toNanos();
    }
}
