package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The store falls silent just after a new leader has taken the lease; the leader writes on as long
/// as it may, and is lost. The one before it comes back, sees nobody but the store, and knows of
/// nothing.
class LostSuccessorTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5, 10, 20, 50, 100, 200, 500, 1000})
    @Tag("slow")
    void what_it_acknowledged_is_not_lost(int millisBeforeSilence) {
        Scenario s = new Scenario(3, Variant.PRODUCTION, Map.of("synchronous_mode", "quorum"));
        String first = s.primary();
        s.happensFor(Duration.ofSeconds(4 * Scenario.TTL), new Fault.PowerOff(first));
        String second = s.successorOf(first);
        String third =
                s.members().stream()
                        .filter(name -> !name.equals(first) && !name.equals(second))
                        .findFirst()
                        .orElseThrow();
        s.pass(Duration.ofMillis(millisBeforeSilence));
        s.happensFor(Duration.ofSeconds(20), new Fault.SilentStore());
        s.pass(Duration.ofSeconds(15));
        s.happens(new Fault.PowerOff(second), new Fault.CutFromPeers(third));
        s.passTtls(6);
        assertThat(s.broken()).isEmpty();
        s.heal();
        s.passTtls(3);
        assertThat(s.isWrittenToSoon()).isTrue();
        assertThat(s.broken()).isEmpty();
    }
}
