package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.world.PostgresServer;
import io.tamada.simulator.world.PostgresServer.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The plans for shutdowns and for sessions in the way of replay, each beside its mutant.
class StopPlansTest {

    private static Scenario cluster(
            String variant, Map<String, Object> settings, String... members) {
        return Scenario.of(
                variant.equals("production") ? Variant.PRODUCTION : Mutants.named(variant),
                Scenario.setup(List.of(members), settings, Map.of(), true));
    }

    @ParameterizedTest
    @CsvSource({"production, false", "shutdown-never-escalates, true"})
    void a_blocked_shutdown_ends(String variant, boolean hangs) {
        Scenario s = cluster(variant, Map.of(), "a", "b", "c");
        s.happens(new Fault.BlockShutdown("b"), new Fault.Restart("b"));
        s.passTtls(20);

        assertThat(s.postgres("b").isStreaming()).isEqualTo(!hangs);
        assertThat(s.broken()).isEqualTo(hangs ? List.of("WaitsEnd") : List.of());
    }

    @ParameterizedTest
    @CsvSource({"production, true", "senders-block-shutdown, false"})
    void a_restart_does_not_wait_for_a_stalled_standby(String variant, boolean serves) {
        Scenario s = cluster(variant, Map.of(), "a", "b", "c");
        s.happens(new Fault.StallWal("c"), new Fault.Restart("a"));
        s.await("the shutdown", () -> s.postgres("a").phase() == Phase.STOPPING);
        s.pass(Duration.ofSeconds(15));

        assertThat(s.isWrittenTo()).isEqualTo(serves);
        assertThat(s.broken()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "production, false, true, ''",
        "production, true, true, ''",
        "ends-oldest-sessions-first, false, true, BystandersStay",
        "pinned-buffer-holds-replay, true, false, ''"
    })
    void a_promotion_ends_the_session_in_its_way(
            String variant, boolean pins, boolean promoted, String broken) {
        Scenario s = cluster(variant, Map.of(), "a", "b");
        PostgresServer standby = s.postgres("b");
        standby.runReport(true);
        if (pins) {
            standby.pinBuffer();
        }
        s.pass(Duration.ofSeconds(5));
        s.happens(new Fault.PowerOff("a"));
        s.passTtls(2);

        assertThat(standby.isWritable()).isEqualTo(promoted);
        assertThat(String.join(",", s.broken())).isEqualTo(broken);
    }
}
