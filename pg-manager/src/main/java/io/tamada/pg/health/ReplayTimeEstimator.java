package io.tamada.pg.health;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.operations.protocol.MemberObservations.Backlog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Estimates how long a standby would need to replay the WAL that it has received. The rate is
/// measured only while there is a backlog. Without one, it would only show how fast the primary
/// writes.
final class ReplayTimeEstimator {
    private static final long BACKLOG_MIN = 1L << 20;
    private static final Duration WINDOW = Duration.ofSeconds(30);
    private static final Duration STEP = Duration.ofSeconds(1);

    /// The estimate for a replay that does not advance.
    private static final long SECONDS_MAX = Duration.ofDays(1).toSeconds();

    /// @param seconds the estimate at that time
    private record Sample(long nanos, Lsn replayed, long seconds) {}

    /// The samples of the present backlog, of which only the first may be older than the window.
    private final Deque<Sample> samples = new ArrayDeque<>();

    private volatile @Nullable Backlog backlog;

    /// Records the result of a probe. Not thread-safe.
    ///
    /// @param heldBack whether replay is held back by a delay or a query, which a promotion would
    ///   end
    void update(LocalPostgres seen, boolean heldBack, long nowNanos) {
        if (!(seen instanceof LocalPostgres.Standby standby)
                || heldBack
                || standby.replayPaused()
                || standby.received().minus(standby.replayed()) < BACKLOG_MIN) {
            samples.clear();
            backlog = null;
            return;
        }
        if (samples.isEmpty()) {
            samples.add(new Sample(nowNanos, standby.replayed(), SECONDS_MAX));
        }
        if (nowNanos - samples.getLast().nanos() < STEP.toNanos()) {
            return;
        }
        Sample first = samples.removeFirst();
        while (!samples.isEmpty() && nowNanos - samples.getFirst().nanos() >= WINDOW.toNanos()) {
            first = samples.removeFirst();
        }
        double rate = standby.replayed().minus(first.replayed()) * 1e9 / (nowNanos - first.nanos());
        long seconds =
                Math.min(
                        SECONDS_MAX,
                        Math.round(
                                standby.received().minus(standby.replayed()) / Math.max(1, rate)));
        samples.addFirst(first);
        samples.add(new Sample(nowNanos, standby.replayed(), seconds));
        long lasting =
                nowNanos - first.nanos() < WINDOW.toNanos()
                        ? 0
                        : samples.stream().mapToLong(Sample::seconds).min().orElse(0);
        backlog = new Backlog(seconds, lasting);
    }

    /// Returns null without a backlog.
    @Nullable Backlog backlog() {
        return backlog;
    }
}
