package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.Fault.Direction;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// In pause nobody takes over but the candidate that people named; and that one may be lost.
class SwitchoverInPauseTest {

    @ParameterizedTest
    @ValueSource(strings = {"false", "true", "quorum"})
    void the_old_primary_goes_on_when_the_candidate_does_not_take_over(String synchronousMode) {
        Scenario s =
                new Scenario(
                        8,
                        Variant.PRODUCTION,
                        Map.of("synchronous_mode", synchronousMode, "synchronous_node_count", 2));
        String before = s.primary();
        s.happens(new Fault.Pause());
        s.pass(Duration.ofSeconds(20));
        String candidate = s.standbys().getFirst();
        s.happens(
                new Fault.CutFromStore(candidate, Direction.BOTH), new Fault.Switchover(candidate));
        s.pass(Duration.ofSeconds(10));
        assertThat(s.isWrittenTo()).isFalse();
        s.passTtls(2);
        assertThat(s.primary()).isEqualTo(before);
        assertThat(s.isWrittenTo()).isTrue();
        s.heal();
        s.passTtls(2);
        assertThat(s.streaming()).isEqualTo(2);
        assertThat(s.broken()).isEmpty();
    }
}
