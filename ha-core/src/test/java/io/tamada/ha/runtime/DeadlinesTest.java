package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DeadlinesTest {

    private static final ClusterSettings USUAL =
            ClusterSettings.of(
                    ConfigDocument.of(Map.of("ttl", 30L, "loop_wait", 10L, "retry_timeout", 10L)));

    private long now = 1_000_000_000L;
    private @Nullable Long expiry;
    private final Deadlines deadlines = new Deadlines(new Clock(), () -> expiry, Watchdog.NONE);

    private final class Clock implements TimeSource {
        @Override
        public long nanos() {
            return now;
        }

        @Override
        public Instant wall() {
            return Instant.EPOCH;
        }
    }

    private void writableFor(Duration time) {
        expiry = now + time.toNanos();
    }

    private void pass(Duration time) {
        now += time.toNanos();
    }

    @Test
    void a_dcs_timeout_leaves_time_for_failsafe_consent_and_a_stop() {
        // The last renewal and the last turn before the silence may both be ten seconds ago.
        writableFor(Duration.ofSeconds(10));
        Duration read = deadlines.store(USUAL).remaining();
        assertThat(read).isEqualTo(Duration.ofSeconds(3));
        pass(read);
        assertThat(deadlines.peers(USUAL).remaining()).isEqualTo(Duration.ofSeconds(2));
        pass(Duration.ofSeconds(2));
        assertThat(deadlines.peers(USUAL).remaining())
                .as("it is time to stop")
                .isEqualTo(Duration.ofMillis(200));
    }

    @Test
    void a_standby_has_time_to_acquire_the_lease_over_a_slow_link() {
        var fast = ClusterSettings.of(ConfigDocument.of(Map.of("profile", "fast")));
        Duration requestThroughRaftFollowerAt150Millis = Duration.ofMillis(600);
        assertThat(deadlines.acquisition(fast).remaining())
                .isGreaterThan(requestThroughRaftFollowerAt150Millis.multipliedBy(4));

        writableFor(Duration.ofSeconds(2));
        assertThat(deadlines.acquisition(fast).remaining())
                .as("a primary must still stop in time")
                .isLessThanOrEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void the_full_timeout_applies_when_no_expiry_is_near() {
        assertThat(deadlines.store(USUAL).remaining()).isEqualTo(Duration.ofSeconds(5));
        writableFor(Duration.ofSeconds(30));
        assertThat(deadlines.store(USUAL).remaining()).isEqualTo(Duration.ofSeconds(5));
    }
}
