package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.policy.Rule;
import io.tamada.simulator.world.Story;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The runs that are standby clusters reach the rules for them.
@Tag("slow")
class StandbyClustersTest {

    private static Stream<Rule> rulesOf(long seed) {
        DecisionLog log = new DecisionLog(Variant.PRODUCTION);
        Verdict verdict = new Simulation(seed, 3, 0.3, log, Story.untold()).run();
        assertThat(verdict.violations()).isEmpty();
        return Stream.of(Rule.values())
                .filter(rule ->
                        Stream.of("n0", "n1", "n2")
                                .anyMatch(member -> !log.of(member, rule).isEmpty()));
    }

    @Test
    void a_cluster_is_created_as_a_standby_cluster_and_promoted() {
        assertThat(rulesOf(10))
                .contains(
                        Rule.BOOTSTRAP_STANDBY_LEADER,
                        Rule.LEADS_STANDBY_CLUSTER,
                        Rule.FOLLOWS_STANDBY_LEADER,
                        Rule.PROMOTE)
                .doesNotContain(Rule.BOOTSTRAP);
    }

    @Test
    void a_cluster_is_demoted_and_promoted_again() {
        assertThat(rulesOf(5))
                .contains(
                        Rule.BOOTSTRAP,
                        Rule.DEMOTE_CLUSTER,
                        Rule.START_STANDBY_LEADER,
                        Rule.LEADS_STANDBY_CLUSTER,
                        Rule.PROMOTE);
    }
}
