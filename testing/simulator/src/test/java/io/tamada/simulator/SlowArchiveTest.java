package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// All hosts lose power, and only the standbys return. Their archive is slow.
class SlowArchiveTest {

    private static Scenario afterPowerCut(Variant variant) {
        Map<String, Object> settings =
                Map.of("synchronous_mode", "quorum", "synchronous_mode_strict", true);
        Scenario s =
                Scenario.of(
                        variant, Scenario.setup(List.of("a", "b", "c"), settings, Map.of(), true));
        s.useArchive(Duration.ofMillis(800));
        s.happens(new Fault.PowerOff("a"));
        s.happensFor(Duration.ofSeconds(5), new Fault.PowerOff("b"), new Fault.PowerOff("c"));
        s.passTtls(6);
        return s;
    }

    @Test
    void a_standby_is_promoted() {
        Scenario s = afterPowerCut(Variant.PRODUCTION);

        assertThat(s.primary()).isIn("b", "c");
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void nobody_leads_if_the_archive_hides_the_end_of_replay() {
        Scenario s = afterPowerCut(Mutants.named("archive-hides-end-of-replay"));

        assertThat(s.leaseHolder()).isNull();
    }
}
