package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Tags;
import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `a` leads, `b` is the synchronous standby by its priority, and the switchover goes to `c`.
class SwitchoverToAsynchronousStandbyTest {

    private static final MemberName B = MemberName.of("b");

    private static Scenario cluster(Map<String, Object> tagsOfC) {
        return cluster(Map.of("synchronous_mode", true, "synchronous_mode_strict", true), tagsOfC);
    }

    private static Scenario cluster(Map<String, Object> settings, Map<String, Object> tagsOfC) {
        Map<String, Tags> tags =
                Map.of("b", new Tags(Map.of("sync_priority", 5)), "c", new Tags(tagsOfC));
        Scenario s =
                Scenario.of(
                        Variant.PRODUCTION,
                        Scenario.setup(List.of("a", "b", "c"), settings, tags, true));
        assertThat(s.dcs().sync().value().standbys()).containsExactly(B);
        return s;
    }

    private static void assertLeads(Scenario s, String leader) {
        s.passTtls(1);
        assertThat(s.primary()).isEqualTo(leader);
        assertThat(s.dcs().failover()).isNull();
        assertThat(s.dcs().sync().value().standbys()).containsExactly(B);
        assertThat(s.isWrittenToSoon()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_candidate_becomes_synchronous_and_then_leads(boolean paused) {
        Scenario s = cluster(Map.of());
        if (paused) {
            s.happens(new Fault.Pause());
            s.passTtls(1);
        }
        s.happens(new Fault.Switchover("c"));

        s.await("the promotion", () -> s.postgres("c").isWritable());
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_scheduled_switchover_changes_nothing_before_its_time() {
        Scenario s = cluster(Map.of());
        s.happens(new Fault.ScheduleSwitchover("c", Duration.ofSeconds(20)));
        s.pass(Duration.ofSeconds(15));
        assertThat(s.dcs().sync().value().standbys()).containsExactly(B);

        s.await("the promotion", () -> s.postgres("c").isWritable());
        assertLeads(s, "c");
    }

    @Test
    void in_quorum_mode_the_candidate_joins_the_voters_first() {
        // Only b is in the leader's site.
        Scenario s =
                cluster(
                        Map.of(
                                "synchronous_mode",
                                "quorum",
                                "synchronous_cross_site",
                                "prefer_local"),
                        Map.of());
        s.happens(new Fault.Switchover("c"));

        s.await("the promotion", () -> s.postgres("c").isWritable());
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_candidate_that_never_catches_up_holds_up_no_commit() {
        Scenario s = cluster(Map.of());
        s.happens(new Fault.StallWal("c"));
        s.pass(Duration.ofSeconds(2));
        s.happens(new Fault.Switchover("c"));

        for (int i = 0; i < 10; i++) {
            s.pass(Duration.ofSeconds(3));
            assertThat(s.isWrittenTo()).isTrue();
        }
        assertThat(s.decisions("a", Rule.HAND_OVER)).isEmpty();
        assertLeads(s, "a");
    }

    @Test
    void a_candidate_that_stalls_halfway_is_replaced_again() {
        Scenario s = cluster(Map.of());
        s.happens(new Fault.Switchover("c"));
        s.awaitDecision("a", Rule.SYNC_NAMES);
        s.happens(new Fault.StallWal("c"));

        s.await("the end of the request", () -> s.dcs().failover() == null);
        assertLeads(s, "a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SYNC_NAMES", "SYNC_KEY", "HAND_OVER"})
    void no_commit_is_lost_with_the_leader_halfway(Rule step) {
        Scenario s = cluster(Map.of());
        s.writeEvery(Duration.ofMillis(50));
        s.happens(new Fault.Switchover("c"));
        s.awaitDecision("a", step);
        s.pass(Duration.ofMillis(20));
        s.happens(new Fault.PowerOff("a"));

        s.await("a promotion", () -> s.postgres("b").isWritable() || s.postgres("c").isWritable());
        assertThat(s.broken()).isEmpty();
    }

    /// The synchronous standby does not wait for a candidate that cannot win the election.
    @ParameterizedTest
    @ValueSource(strings = {"true", "quorum"})
    void a_leader_that_is_lost_before_the_candidate_is_synchronous_is_replaced_in_time(
            String mode) {
        Scenario s =
                cluster(
                        Map.of("synchronous_mode", mode, "synchronous_cross_site", "prefer_local"),
                        Map.of());
        s.stopClients();
        s.awaitSamePosition("a", "b", "c");
        s.happens(new Fault.Switchover("c"), new Fault.PowerOff("a"));

        s.passTtls(1);
        s.pass(Duration.ofSeconds(5));
        assertThat(s.postgres("b").isWritable() || s.postgres("c").isWritable()).isTrue();
        assertThat(s.dcs().failover()).isNull();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void cancelling_halfway_leaves_only_the_former_standby_synchronous() {
        Scenario s = cluster(Map.of());
        // On an idle database, c would confirm in the same HA cycle.
        s.writeEvery(Duration.ofMillis(2));
        s.pass(Duration.ofSeconds(1));
        s.happens(new Fault.Switchover("c"));
        s.awaitDecision("a", Rule.SYNC_NAMES);
        s.happens(new Fault.StallWal("c"));
        s.cancelSwitchover();
        s.writeEvery(Duration.ofMillis(200));

        s.pass(Duration.ofSeconds(2));
        assertThat(s.isWrittenTo()).as("commits no longer wait for c").isTrue();
        assertThat(s.decisions("a", Rule.HAND_OVER)).isEmpty();
        assertLeads(s, "a");
    }

    @Test
    void a_restart_of_the_leaders_agent_halfway_loses_nothing() {
        Scenario s = cluster(Map.of());
        s.happens(new Fault.Switchover("c"));
        s.awaitDecision("a", Rule.SYNC_NAMES);
        s.happensFor(Duration.ofSeconds(2), new Fault.KillAgent("a"));

        s.await("the end of the request", () -> s.dcs().failover() == null);
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_switchover_to_a_site_makes_one_of_its_members_synchronous() {
        Scenario s =
                cluster(
                        Map.of("synchronous_mode", true, "synchronous_cross_site", "prefer_local"),
                        Map.of());
        s.switchOverToSite("s1");

        s.await("the promotion", () -> s.postgres("c").isWritable());
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void the_candidate_takes_the_place_of_one_of_several_synchronous_standbys() {
        Tags preferred = new Tags(Map.of("sync_priority", 5));
        Scenario s =
                Scenario.of(
                        Variant.PRODUCTION,
                        Scenario.setup(
                                List.of("a", "b", "c", "d"),
                                Map.of("synchronous_mode", true, "synchronous_node_count", 2),
                                Map.of("b", preferred, "d", preferred),
                                true));
        s.happens(new Fault.Switchover("c"));

        s.await("the promotion", () -> s.postgres("c").isWritable());
        s.passTtls(1);
        assertThat(s.dcs().sync().value().standbys()).containsExactly(B, MemberName.of("d"));
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_candidate_that_may_not_be_synchronous_is_refused_at_once() {
        Scenario s = cluster(Map.of("nosync", true));
        s.happens(new Fault.Switchover("c"));
        s.pass(Duration.ofSeconds(12));

        assertThat(s.dcs().failover()).isNull();
        assertLeads(s, "a");
    }
}
