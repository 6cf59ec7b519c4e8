package io.tamada.pg.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.SystemId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplayTimeTest {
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

    private final ReplayTime time = new ReplayTime();

    private Map<String, Object> at(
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
        return time.observations();
    }

    @Test
    void aBacklogCountsAsLastingAfterHalfAMinute() {
        assertThat(at(0, 200, 0, false)).isEmpty();
        assertThat(at(10, 200, 20, false))
                .containsEntry("replay_seconds", 90L)
                .containsEntry("lasting_replay_seconds", 0L);
        assertThat(at(30, 200, 60, false))
                .containsEntry("replay_seconds", 70L)
                .containsEntry("lasting_replay_seconds", 70L);
        assertThat(at(40, 200, 200, false)).isEmpty();
    }

    @Test
    void aBurstOnAStandbyThatKeepsUpDoesNotLast() {
        for (int second = 0; second < 60; second++) {
            var _ = at(second, 10L * second + 2, 10L * second, false);
        }

        assertThat(at(60, 900, 600, false))
                .containsEntry("replay_seconds", 30L)
                .containsEntry("lasting_replay_seconds", 0L);
    }

    @Test
    void aReplayThatIsHeldBackHasNoRate() {
        var _ = at(0, 200, 0, true);

        assertThat(at(60, 200, 0, true)).isEmpty();
    }
}
