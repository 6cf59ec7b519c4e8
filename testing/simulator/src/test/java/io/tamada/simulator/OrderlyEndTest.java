package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A leader's agent is stopped, and its server is gone while it still waits for the others'
/// answers: it ends within a turn that began with a primary.
class OrderlyEndTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void leaves_nothing_armed(long seed) {
        Scenario s = new Scenario(seed, Variant.PRODUCTION, Map.of());
        String leader = s.primary();
        s.happens(new Fault.SlowNetwork(s.standbys().getFirst(), Duration.ofMillis(500)));
        s.happens(new Fault.StopAgent(leader));
        s.passTtls(1);
        assertThat(s.broken()).isEmpty();
        assertThat(s.primary()).isNotEqualTo(leader);
    }
}
