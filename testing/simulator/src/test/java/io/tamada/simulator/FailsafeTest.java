package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.Fault.Direction;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What `failsafe_mode` is for: who goes on, and who takes over, while the store is silent.
class FailsafeTest {

    private static Scenario cluster(Object failsafeMode) {
        return cluster(failsafeMode, Variant.PRODUCTION);
    }

    private static Scenario cluster(Object failsafeMode, Variant variant) {
        return new Scenario(5, variant, Map.of("failsafe_mode", failsafeMode));
    }

    @Test
    void a_majority_keeps_the_primary_through_a_store_outage_with_a_dead_member() {
        Scenario s = cluster("quorum");
        String before = s.primary();
        s.happens(new Fault.PowerOff(s.standbys().getFirst()), new Fault.SilentStore());
        for (int i = 0; i < 5 * Scenario.TTL; i++) {
            s.pass(Duration.ofSeconds(1));
            assertThat(s.isWrittenTo()).isTrue();
            assertThat(s.isToldToClients()).isTrue();
        }
        assertThat(s.primary()).isEqualTo(before);
    }

    @Test
    void where_all_have_to_consent_a_dead_member_stops_the_primary() {
        Scenario s = cluster(true);
        s.happens(new Fault.PowerOff(s.standbys().getFirst()), new Fault.SilentStore());
        s.passTtls(2);
        assertThat(s.isWrittenTo()).isFalse();
    }

    /// One standby alone sees the store; the primary and the other standby see each other.
    private static void storeIsWithOneStandby(Scenario s) {
        s.happens(
                new Fault.CutFromStore(s.primary(), Direction.BOTH),
                new Fault.CutFromStore(s.standbys().getLast(), Direction.BOTH),
                new Fault.CutFromPeers(s.standbys().getFirst()));
        s.passTtls(5);
    }

    @Test
    void who_sees_the_store_but_has_no_votes_does_not_take_over() {
        Scenario s = cluster("quorum");
        String before = s.primary();
        storeIsWithOneStandby(s);
        assertThat(s.primary()).isEqualTo(before);
        assertThat(s.isWrittenTo()).isTrue();
    }

    @Test
    void the_lease_alone_would_make_two_primaries() {
        Scenario s = cluster("quorum", Mutants.named("lease-without-votes"));
        storeIsWithOneStandby(s);
        assertThat(s.broken()).contains("OneWritablePrimary");
    }

    @Test
    void a_primary_that_is_alone_is_replaced() {
        Scenario s = cluster("quorum");
        String before = s.primary();
        s.happens(new Fault.Isolate(before, false));
        s.passTtls(3);
        assertThat(s.primary()).isNotEqualTo(before);
        assertThat(s.isWrittenTo()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_cluster_that_was_off_as_a_whole_starts_without_waiting_for_votes() {
        Scenario s = cluster("quorum");
        s.members().forEach(name -> s.happens(new Fault.PowerOff(name)));
        s.passTtls(3);
        s.heal();
        s.pass(Duration.ofSeconds(Scenario.TTL / 2));
        assertThat(s.isWrittenTo()).isTrue();
    }
}
