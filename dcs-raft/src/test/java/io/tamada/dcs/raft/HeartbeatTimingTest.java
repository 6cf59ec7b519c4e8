package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.raft.wire.HeartbeatScaler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// How the heartbeat interval and the election timeout follow the TTLs of the sessions.
class HeartbeatTimingTest {

    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofSeconds(5);

    private final List<String> changes = new ArrayList<>();
    private final ByHand timer = new ByHand();

    private final class Told extends HeartbeatScaler {
        Told() {
            super(Duration.ofMillis(300));
        }

        @Override
        public void stretch(double times) {
            changes.add("signs every " + Math.round(300 * times) + " ms");
        }
    }

    /// Does at once what is due at once, and the rest when it is told to.
    private static final class ByHand extends ScheduledThreadPoolExecutor {
        private final List<Runnable> later = new ArrayList<>();

        ByHand() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
            if (delay == 0) {
                command.run();
            } else {
                later.add(command);
            }
            return super.schedule(() -> {}, 1, TimeUnit.DAYS);
        }

        void comes() {
            List.copyOf(later).forEach(Runnable::run);
            later.clear();
        }
    }

    @AfterEach
    void close() {
        timer.shutdownNow();
    }

    private HeartbeatTiming heartbeatTiming(boolean given) {
        return new HeartbeatTiming(
                new RaftSettings.Timing(
                        Duration.ofMillis(900),
                        Duration.ofMillis(500),
                        Duration.ofMillis(300),
                        Duration.ofMillis(3500),
                        given),
                new Told(),
                millis -> changes.add("patience of " + millis + " ms"),
                timer);
    }

    private static void grant(HeartbeatTiming heartbeatTiming, int times, Duration ttl) {
        for (int i = 0; i < times; i++) {
            heartbeatTiming.granted(ttl.toNanos());
        }
    }

    @Test
    void the_election_timeout_stays_long_enough_while_the_timing_changes() {
        HeartbeatTiming heartbeatTiming = heartbeatTiming(false);
        grant(heartbeatTiming, 15, LONG);
        assertThat(changes).isEmpty();
        grant(heartbeatTiming, 5, LONG);
        assertThat(changes).containsExactly("patience of 5000 ms");
        timer.comes();
        assertThat(changes).containsExactly("patience of 5000 ms", "signs every 1667 ms");

        changes.clear();
        grant(heartbeatTiming, 1, SHORT);
        assertThat(changes).containsExactly("signs every 300 ms");
        timer.comes();
        assertThat(changes).containsExactly("signs every 300 ms", "patience of 900 ms");
    }

    @Test
    void the_second_step_of_a_superseded_change_is_skipped() {
        HeartbeatTiming heartbeatTiming = heartbeatTiming(false);
        grant(heartbeatTiming, 16, LONG);
        grant(heartbeatTiming, 1, Duration.ofSeconds(1));
        timer.comes();
        assertThat(changes)
                .containsExactly("patience of 5000 ms", "signs every 300 ms", "patience of 900 ms");
    }

    @Test
    void configured_timing_is_not_scaled() {
        grant(heartbeatTiming(true), 20, LONG);
        timer.comes();
        assertThat(changes).isEmpty();
    }
}
