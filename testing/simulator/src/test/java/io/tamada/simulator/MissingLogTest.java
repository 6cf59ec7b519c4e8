package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Standbys that were away find the log gone that they need next.
class MissingLogTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    @Tag("slow")
    void they_are_copied_anew_one_after_the_other(long seed) {
        Scenario s = new Scenario(seed, Variant.PRODUCTION, Map.of());
        String primary = s.primary();
        s.happens(s.standbys().stream().map(Fault.CutFromPeers::new).toArray(Fault[]::new));
        s.passTtls(1);
        s.happens(new Fault.RemoveLog(primary));
        s.heal();
        int most = 0;
        for (int i = 0; i < 8 * Scenario.TTL; i++) {
            s.pass(Duration.ofSeconds(1));
            most = Math.max(most, s.withoutData());
        }
        assertThat(most).isEqualTo(1);
        assertThat(s.primary()).isEqualTo(primary);
        assertThat(s.streaming()).isEqualTo(2);
        assertThat(s.broken()).isEmpty();
    }
}
