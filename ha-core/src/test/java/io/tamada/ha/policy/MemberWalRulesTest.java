package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.WalShortage;
import io.tamada.ha.policy.questions.slots.MemberWalRetention;
import io.tamada.ha.policy.questions.slots.SlotPlanner;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.port.SlotPlan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// How much WAL the slots of members retain. Positions are in megabytes.
class MemberWalRulesTest {
    private final Map<String, SlotFacts> slots =
            new HashMap<>(
                    Map.of(
                            "b",
                            SlotFacts.physical(true, at(1000)),
                            "c",
                            SlotFacts.physical(false, at(100))));

    private static Lsn at(long megabytes) {
        return Lsn.of(megabytes << 20);
    }

    private static Given withSlots() {
        return given().config("postgresql", Map.of("use_slots", true));
    }

    private static SlotPlan plan(Given given) {
        return new SlotPlanner(new DecisionContext(given.observation()), given.view).plan();
    }

    private static @Nullable Lsn targetOfLeadersSlot(long published, long end, long own) {
        Given a =
                withSlots()
                        .store(v ->
                                v.status(
                                        new ClusterStatus(
                                                        at(end),
                                                        Map.of("b", at(published)),
                                                        Set.of())
                                                .withAuthor(Given.B)))
                        .postgres(Given.streaming(1, at(own).value(), Given.upstreamOf("b")));
        a.redo = at(100);
        SlotPlan.Wanted slot = plan(a).wanted().get("b");
        return slot == null ? null : slot.position();
    }

    @Test
    void a_standby_retains_the_wal_since_the_last_checkpoint_that_it_shares() {
        assertThat(targetOfLeadersSlot(400, 900, 900))
                .as("it has the leader's last one")
                .isEqualTo(at(400));
        assertThat(targetOfLeadersSlot(400, 900, 800)).as("it may lack that").isEqualTo(at(100));
        assertThat(targetOfLeadersSlot(900, 900, 900))
                .as("the leader does not publish it")
                .isEqualTo(at(100));
    }

    @Test
    void the_leader_publishes_its_redo_point_as_its_slot() {
        Given a = leader(1000);
        a.redo = at(400);

        assertThat(((DcsEntry.Status) a.runCycle().wrote(Rule.PUBLISH_STATUS)).status().slots())
                .containsEntry("a", at(400));
    }

    private Given leader(long freeMegabytes) {
        Given a =
                withSlots()
                        .iLead()
                        .store(v ->
                                v.status(new ClusterStatus(at(1000), Map.of(), Set.of("b", "c"))))
                        .postgres(
                                new LocalPostgres.Primary(
                                        Given.server(1, List.of(), slots),
                                        at(1000),
                                        "",
                                        "on",
                                        null,
                                        true));
        a.walShortage = new WalShortage(freeMegabytes << 20, at(900));
        return a;
    }

    @Test
    void a_member_slot_that_fills_the_disk_is_dropped() {
        assertThat(plan(leader(200).without("c")).wanted()).containsOnlyKeys("b");
        assertThat(plan(leader(200)).wanted()).as("its agent runs").containsOnlyKeys("b");
        assertThat(plan(leader(200)).absent()).containsExactly("c");
    }

    @Test
    void a_wal_sender_protects_only_the_slot_of_a_member_with_a_member_key() {
        slots.put("c", SlotFacts.physical(true, at(100)));

        assertThat(plan(leader(200)).wanted()).containsKey("c");
        assertThat(plan(leader(200).without("c")).wanted()).doesNotContainKey("c");
    }

    @Test
    void a_member_slot_is_kept_if_it_is_not_what_fills_the_disk() {
        assertThat(plan(leader(900).without("c")).wanted())
                .as("it frees too little")
                .containsKey("c");

        slots.put("backup", SlotFacts.physical(false, at(120)));
        SlotPlan plan =
                plan(
                        leader(10)
                                .without("c")
                                .config("slots", Map.of("backup", Map.of("type", "physical"))));
        assertThat(plan.wanted())
                .as("a user's slot retains the same WAL")
                .containsKeys("c", "backup");
    }

    @Test
    void a_slot_that_fills_the_disk_is_kept_if_it_is_permanent_or_the_cluster_is_paused() {
        assertThat(
                        plan(leader(200)
                                        .without("c")
                                        .config("slots", Map.of("c", Map.of("type", "physical"))))
                                .wanted())
                .containsKey("c");
        assertThat(
                        plan(leader(200)
                                        .without("c")
                                        .config("ignore_slots", List.of(Map.of("name", "c"))))
                                .wanted())
                .containsKey("c");
        assertThat(plan(leader(200).without("c").paused()).wanted()).containsKey("c");
    }

    @Test
    void a_dropped_member_slot_is_not_recreated_and_an_alarm_names_the_member() {
        assertThat(MemberWalRetention.problem(leader(200).without("c").observation())).isNull();

        slots.remove("c");

        assertThat(plan(leader(200).without("c")).wanted()).containsOnlyKeys("b");
        assertThat(MemberWalRetention.problem(leader(200).without("c").observation()))
                .asString()
                .contains("[c]", "reinit");
    }

    @Test
    void slots_are_not_changed_on_a_standby_that_refuses_queries() {
        Given a = withSlots();
        a.refusesQueries = true;

        a.runCycle().never(Rule.SYNC_SLOTS).holds(Rule.FOLLOWS);
    }
}
