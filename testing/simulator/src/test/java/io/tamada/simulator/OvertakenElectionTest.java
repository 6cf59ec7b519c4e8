package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Between a candidate's read of the DCS and its request for the lease, another member becomes the
/// leader, commits, and releases the lease.
class OvertakenElectionTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_candidate_is_not_promoted_on_its_old_result(boolean synchronous) {
        Map<String, Object> settings =
                Map.of("synchronous_mode", synchronous, "synchronous_node_count", 2);
        Scenario s =
                Scenario.of(
                        Variant.PRODUCTION,
                        Scenario.setup(List.of("a", "b", "c"), settings, Map.of(), true));
        s.pass(Duration.ofSeconds(25));
        s.awaitSamePosition("a", "b", "c");
        s.happens(new Fault.PowerOff("a"));
        s.awaitDecision("b", Rule.ASK_PEERS);
        Fault freeze = new Fault.FreezeAgent("b");
        s.happens(freeze);
        long before = s.acknowledged();
        s.await("a commit of c", () -> s.acknowledged() > before);
        s.happens(new Fault.StopAgent("c"));
        s.await("the release", () -> s.leaseHolder() == null);

        s.ends(freeze);
        s.passTtls(1);

        assertThat(s.broken()).isEmpty();
        assertThat(s.decisions("b", Rule.SUPERSEDED)).hasSize(1);
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }
}
