package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Lease expiry depends on when the record was seen to change, never on the timestamps in it.
class LeaderClockTest {

    private static final Duration TTL = Duration.ofSeconds(30);

    private final ManualTime time = new ManualTime();
    private final LeaderClock clock = new LeaderClock(time, TTL);

    private static KubeObject leader(@Nullable String name, String renewed, String ttl) {
        Map<String, String> annotations =
                name == null
                        ? Map.of("ttl", ttl)
                        : Map.of("leader", name, "renewTime", renewed, "ttl", ttl);
        return new KubeObject("demo", "uid", 1, Map.of(), annotations, null, null, List.of());
    }

    private @Nullable String current() {
        LeaderRecord record = clock.current();
        return record == null ? null : record.leader();
    }

    @Test
    void the_ttl_is_measured_from_the_last_observed_change() {
        clock.observe(leader("a", "1999-01-01T00:00:00+00:00", "20"));
        time.advance(Duration.ofSeconds(19));
        clock.observe(leader("a", "1999-01-01T00:00:00+00:00", "20"));
        assertThat(current()).isEqualTo("a");
        time.advance(Duration.ofSeconds(1));
        assertThat(current()).isNull();
        clock.observe(leader("a", "1999-01-01T00:00:10+00:00", "20"));
        assertThat(current()).isEqualTo("a");
    }

    @Test
    void a_release_frees_the_lease_at_once_but_deleting_the_object_does_not() {
        clock.observe(leader("a", "x", "20"));
        clock.observe(null);
        assertThat(current()).isEqualTo("a");
        clock.observe(leader(null, "x", "20"));
        assertThat(current()).isNull();
    }

    @Test
    void a_record_without_a_ttl_uses_the_local_ttl() {
        clock.observe(leader("a", "x", "soon"));
        time.advance(TTL.minusSeconds(1));
        assertThat(current()).isEqualTo("a");
        time.advance(Duration.ofSeconds(1));
        assertThat(current()).isNull();
    }

    /// A process that stood still for a moment, or a machine that was suspended.
    @Test
    void expiry_is_noticed_when_the_clock_jumps_during_the_wait() throws Exception {
        long almost = TTL.toNanos() - 500_000;
        long afterwards = 2 * TTL.toNanos();
        Deque<Long> readings = new ArrayDeque<>(List.of(0L, almost, almost, afterwards));
        TimeSource leaping =
                new TimeSource() {
                    @Override
                    public long nanos() {
                        return readings.size() > 1 ? readings.removeFirst() : readings.getFirst();
                    }

                    @Override
                    public Instant wall() {
                        return Instant.EPOCH;
                    }
                };
        LeaderClock one = new LeaderClock(leaping, TTL);
        one.observe(leader("a", "x", "30"));
        one.awaitExpiry();
        assertThat(one.current()).isNull();
    }

    @Test
    void the_lease_is_fresh_until_a_renewal_is_overdue() {
        clock.observe(leader("a", "x", "30"));
        time.advance(Duration.ofSeconds(11));
        assertThat(clock.isFresh()).isTrue();
        time.advance(Duration.ofSeconds(2));
        assertThat(clock.isFresh()).isFalse();
        assertThat(Objects.requireNonNull(clock.current()).leader()).isEqualTo("a");
    }
}
