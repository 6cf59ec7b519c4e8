package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.world.PostgresServer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// An operator pauses the cluster to repair a standby by hand.
class PauseTest {

    private static Scenario withStoppedStandby(Variant variant) {
        Scenario s =
                Scenario.of(
                        variant, Scenario.setup(List.of("a", "b", "c"), Map.of(), Map.of(), true));
        s.happens(new Fault.StopStreaming("b"));
        s.passTtls(1);
        s.happens(new Fault.Pause());
        s.passTtls(1);
        s.happens(new Fault.CrashPostgres("b"));
        s.passTtls(3);
        return s;
    }

    @Test
    void the_standby_stays_down_until_the_resume() {
        Scenario s = withStoppedStandby(Variant.PRODUCTION);
        assertThat(s.postgres("b").phase()).isEqualTo(PostgresServer.Phase.DOWN);
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void an_agent_that_starts_it_is_caught() {
        assertThat(withStoppedStandby(Mutants.named("pause-ignored-by-stopped-standby")).broken())
                .containsExactly("PauseIsHonored");
    }
}
