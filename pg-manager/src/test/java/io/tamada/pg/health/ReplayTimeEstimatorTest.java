package io.tamada.pg.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.SystemId;
import io.tamada.operations.protocol.MemberObservations.Backlog;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplayTimeEstimatorTest {
    private static final LocalPostgres.Server SERVER =
            new LocalPostgres.Server(
                    new SystemId("7000000000000000001"),
                    150_000,
                    Instant.EPOCH,
                    null,
                    true,
                    PendingRestart.NONE,
                    List.of(),
                    Map.of());

    private final ReplayTimeEstimator time = new ReplayTimeEstimator();

    private @Nullable Backlog at(
            int second, long receivedMegabytes, long replayedMegabytes, boolean heldBack) {
        time.update(
                new LocalPostgres.Standby(
                        SERVER,
                        Lsn.of(receivedMegabytes << 20),
                        Lsn.of(replayedMegabytes << 20),
                        null,
                        false,
                        "streaming",
                        null,
                        null),
                heldBack,
                Duration.ofSeconds(second).toNanos());
        return time.backlog();
    }

    @Test
    void a_backlog_counts_as_lasting_after_half_a_minute() {
        assertThat(at(0, 200, 0, false)).isNull();
        assertThat(at(10, 200, 20, false)).isEqualTo(new Backlog(90, 0));
        assertThat(at(30, 200, 60, false)).isEqualTo(new Backlog(70, 70));
        assertThat(at(40, 200, 200, false)).isNull();
    }

    @Test
    void a_burst_on_a_standby_that_keeps_up_does_not_last() {
        for (int second = 0; second < 60; second++) {
            var _ = at(second, 10L * second + 2, 10L * second, false);
        }

        assertThat(at(60, 900, 600, false)).isEqualTo(new Backlog(30, 0));
    }

    @Test
    void a_replay_that_is_held_back_has_no_rate() {
        var _ = at(0, 200, 0, true);

        assertThat(at(60, 200, 0, true)).isNull();
    }
}
