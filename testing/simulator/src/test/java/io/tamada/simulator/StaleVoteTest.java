package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Tags;
import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.Fault.Direction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// In quorum mode, a voter's server acknowledges commits while its HA loop stands still.
class StaleVoteTest {

    /// The failsafe list keeps the address of a voter whose member key has expired.
    private static Scenario cluster(Map<String, Tags> tags) {
        Map<String, Object> settings =
                Map.of(
                        "synchronous_mode",
                        "quorum",
                        "failsafe_mode",
                        true,
                        "maximum_lag_on_failover",
                        1_000_000_000);
        return Scenario.of(
                Variant.PRODUCTION, Scenario.setup(List.of("a", "b", "c"), settings, tags, true));
    }

    @Test
    void a_voter_that_waits_for_the_dcs_reports_the_commits_since_its_last_cycle() {
        Scenario s = cluster(Map.of());
        s.happens(new Fault.FreezeAgent("b"), new Fault.CutFromStore("b", Direction.BOTH));
        s.pass(Duration.ofSeconds(2));
        s.happens(new Fault.StallWal("c"));
        s.pass(Duration.ofSeconds(2));
        s.happens(new Fault.PowerOff("a"));
        s.awaitDecision("c", Rule.NOT_THE_HEALTHIEST);
        assertThat(s.data("b").position()).isGreaterThan(s.data("c").position());

        s.ends(new Fault.FreezeAgent("b"));
        s.passTtls(1);

        assertThat(s.broken()).isEmpty();
        assertThat(s.leaseHolder()).isNull();
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_voter_that_waits_for_the_dcs_still_votes() {
        Scenario s = cluster(Map.of());
        s.stopClients();
        s.pass(Duration.ofSeconds(5));
        s.awaitSamePosition("a", "b", "c");
        s.happens(new Fault.PowerOff("a"), new Fault.CutFromStore("b", Direction.BOTH));

        assertThat(s.successorOf("a")).isEqualTo("c");
        assertThat(s.decisions("c", Rule.NOT_THE_HEALTHIEST)).isEmpty();
    }

    @Test
    void a_winner_that_froze_as_it_promoted_does_not_vote_with_its_old_position() {
        Tags preferred = new Tags(Map.of("failover_priority", 2));
        Scenario s = cluster(Map.of("b", preferred, "c", new Tags(Map.of("replicatefrom", "b"))));
        s.happens(new Fault.PowerOff("a"));
        s.awaitDecision("b", Rule.KEEPS_LEASE_DURING_TASK);
        s.pass(Duration.ofMillis(40));
        s.happens(new Fault.FreezeAgent("b"));
        s.await("the promotion", () -> s.postgres("b").isWritable());
        s.pass(Duration.ofSeconds(2));
        s.happens(new Fault.StallWal("c"));
        s.passTtls(2);
        assertThat(s.leaseHolder()).isNull();
        assertThat(s.data("b").position()).isGreaterThan(s.data("c").position());
        s.awaitDecision("c", Rule.ASK_PEERS);
        s.pass(Duration.ofMillis(100));

        s.ends(new Fault.FreezeAgent("b"));

        assertThat(s.successorOf("a")).isEqualTo("b");
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }
}
