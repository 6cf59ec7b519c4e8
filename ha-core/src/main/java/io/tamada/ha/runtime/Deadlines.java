package io.tamada.ha.runtime;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Computes the deadlines of the engine's blocking calls. While this member may accept writes, no
/// deadline extends past the time at which PostgreSQL must be stopped.
final class Deadlines {

    private static final Duration MIN_TIMEOUT = Duration.ofMillis(200);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration DCS_TIMEOUT = Duration.ofSeconds(5);

    private final TimeSource time;
    private final Supplier<@Nullable Long> expiry;
    private final Watchdog watchdog;

    /// @param expiry until when this member may accept writes; null if it may not
    Deadlines(TimeSource time, Supplier<@Nullable Long> expiry, Watchdog watchdog) {
        this.watchdog = watchdog;
        this.time = time;
        this.expiry = expiry;
    }

    /// Returns the deadline of a DCS request. If the request fails, the peers are asked for
    /// failsafe consent, so the deadline reserves their timeout or half of the remaining time,
    /// whichever is less.
    Deadline store(ClusterSettings settings) {
        Duration most = LeaseMargins.callTimeout(settings.timings(), DCS_TIMEOUT);
        Duration left = timeUntilStop(settings);
        if (left == null) {
            return Deadline.after(time, most);
        }
        Duration half = Duration.ofNanos(left.toNanos() / 2);
        Duration own = left.minus(LeaseMargins.peerTimeout(settings.timings()));
        return Deadline.after(time, most).within(atLeast(MIN_TIMEOUT, atLeast(half, own)));
    }

    /// Returns the deadline for acquiring the lease, which takes several requests. It allows extra
    /// time, because an attempt that times out may still renew the leader key, and so keep all
    /// members from leading. It ends early enough to leave part of the lease for the promotion.
    Deadline acquisition(ClusterSettings settings) {
        if (timeUntilStop(settings) != null) {
            return store(settings);
        }
        Duration one = LeaseMargins.callTimeout(settings.timings(), DCS_TIMEOUT);
        Duration ttl = settings.timings().ttl();
        return Deadline.after(time, one.multipliedBy(2))
                .within(atLeast(one, ttl.minus(LeaseMargins.promotion(ttl))));
    }

    Deadline probe(ClusterSettings settings) {
        return within(LeaseMargins.callTimeout(settings.timings(), PROBE_TIMEOUT), settings);
    }

    Deadline peers(ClusterSettings settings) {
        return within(LeaseMargins.peerTimeout(settings.timings()), settings);
    }

    private Deadline within(Duration atMost, ClusterSettings settings) {
        Duration left = timeUntilStop(settings);
        return left == null
                ? Deadline.after(time, atMost)
                : Deadline.after(time, atMost).within(atLeast(MIN_TIMEOUT, left));
    }

    /// Returns the time until PostgreSQL must be stopped; null if this member may not accept
    /// writes.
    private @Nullable Duration timeUntilStop(ClusterSettings settings) {
        Long until = expiry.get();
        return until == null
                ? null
                : Duration.ofNanos(until - time.nanos()).minus(stopMargin(settings));
    }

    /// Returns how long before its lease or failsafe consent expires this member begins to stop
    /// PostgreSQL.
    Duration stopMargin(ClusterSettings settings) {
        Duration ttl = settings.timings().ttl();
        return LeaseMargins.stop(LeaseMargins.effectiveTtl(ttl, watchdog.safetyMargin(ttl)));
    }

    private static Duration atLeast(Duration least, Duration d) {
        return d.compareTo(least) < 0 ? least : d;
    }
}
