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
    void a_lease_lives_its_time_from_when_it_was_seen_to_change() {
        clock.saw(leader("a", "1999-01-01T00:00:00+00:00", "20"));
        time.advance(Duration.ofSeconds(19));
        clock.saw(leader("a", "1999-01-01T00:00:00+00:00", "20"));
        assertThat(current()).isEqualTo("a");
        time.advance(Duration.ofSeconds(1));
        assertThat(current()).isNull();
        clock.saw(leader("a", "1999-01-01T00:00:10+00:00", "20"));
        assertThat(current()).isEqualTo("a");
    }

    @Test
    void who_gives_it_back_frees_it_at_once_and_who_deletes_the_object_does_not() {
        clock.saw(leader("a", "x", "20"));
        clock.saw(null);
        assertThat(current()).isEqualTo("a");
        clock.saw(leader(null, "x", "20"));
        assertThat(current()).isNull();
    }

    @Test
    void a_record_without_a_time_lives_as_long_as_ours_would() {
        clock.saw(leader("a", "x", "soon"));
        time.advance(TTL.minusSeconds(1));
        assertThat(current()).isEqualTo("a");
        time.advance(Duration.ofSeconds(1));
        assertThat(current()).isNull();
    }

    /// A process that stood still for a moment, or a machine that was suspended.
    @Test
    void the_end_is_noticed_though_time_leaps_while_it_is_waited_for() throws Exception {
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
        one.saw(leader("a", "x", "30"));
        one.awaitEnd();
        assertThat(one.current()).isNull();
    }

    @Test
    void it_is_fresh_until_a_renewal_is_overdue() {
        clock.saw(leader("a", "x", "30"));
        time.advance(Duration.ofSeconds(11));
        assertThat(clock.isFresh()).isTrue();
        time.advance(Duration.ofSeconds(2));
        assertThat(clock.isFresh()).isFalse();
        assertThat(Objects.requireNonNull(clock.current()).leader()).isEqualTo("a");
    }
}
