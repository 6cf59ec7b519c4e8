package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.questions.slots.ForeignSlots;
import io.tamada.ha.policy.questions.slots.LostSlots;
import io.tamada.ha.policy.questions.slots.SlotPlanner;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.port.SlotRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The agent drops only the slots that it has managed, and remembers which have existed.
class ForeignSlotsRulesTest {

    private static final SlotFacts PHYSICAL = SlotFacts.physical(false, Lsn.of(900));
    private static final SlotFacts LOGICAL =
            new SlotFacts(
                    true, false, Lsn.of(5), "app", "pgoutput", false, false, false, false, false);
    private static final Map<String, SlotFacts> THEIRS = Map.of("feed", LOGICAL, "wal", PHYSICAL);
    private static final Map<String, Object> FEED =
            Map.of("feed", Map.of("database", "app", "plugin", "pgoutput"));

    private static Given cluster() {
        Given given = given().config("postgresql", Map.of("use_slots", true));
        given.slotRecord = SlotRecord.EMPTY;
        return given;
    }

    private static Given primary(Given given, Map<String, SlotFacts> slots) {
        LocalPostgres.Server server = Given.server(1, List.of(), slots);
        return probe(
                given.iLead(),
                new LocalPostgres.Primary(server, Lsn.of(1000), "", "on", null, true));
    }

    private static Given standby(Given given, Map<String, SlotFacts> slots) {
        LocalPostgres.Standby usual = (LocalPostgres.Standby) given().postgres;
        return probe(
                given,
                new LocalPostgres.Standby(
                        Given.server(1, List.of(), slots),
                        usual.received(),
                        usual.replayed(),
                        null,
                        false,
                        usual.replicationState(),
                        usual.upstream(),
                        null));
    }

    private static Given probe(Given given, LocalPostgres seen) {
        given.postgres(seen);
        given.slotRecord = record(given).seen(seen, given.observation().settings());
        return given;
    }

    private static SlotRecord record(Given given) {
        return Objects.requireNonNull(given.slotRecord);
    }

    /// The same member in another situation, with nothing but its record.
    private static Given later(Given before, Given after) {
        after.slotRecord = before.slotRecord;
        return after;
    }

    private static Given synced(Given given) {
        var order = (PostgresOrder.SyncSlots) given.runCycle().ordered(Rule.SYNC_SLOTS);
        given.slotRecord = record(given).planned(order.plan());
        return given;
    }

    private static SlotPlan plan(Given given) {
        SlotPlanner planner = new SlotPlanner(new DecisionContext(given.observation()), given.view);
        return given.observation().settings().useSlots() ? planner.plan() : planner.noSlots();
    }

    private static List<String> dropped(Given given) {
        SlotPlan plan = plan(given);
        return Objects.requireNonNull(given.postgres.running()).slots().entrySet().stream()
                .filter(slot -> !plan.wanted().containsKey(slot.getKey()))
                .filter(slot ->
                        plan.ignored().stream()
                                .noneMatch(m -> m.matches(slot.getKey(), slot.getValue())))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    @Test
    void a_primary_keeps_and_reports_the_slots_of_other_programs() {
        Given primary = primary(cluster(), THEIRS);

        assertThat(dropped(primary)).isEmpty();
        assertThat(ForeignSlots.problem(primary.observation())).asString().contains("[feed, wal]");
    }

    @Test
    void without_use_slots_only_the_slots_of_members_are_dropped() {
        Given given = cluster().config("postgresql", Map.of("use_slots", false));

        assertThat(dropped(primary(given, Map.of("b", PHYSICAL, "wal", PHYSICAL))))
                .containsExactly("b");
    }

    @Test
    void routine_work_and_ignored_slots_raise_no_alarm() {
        Given primary =
                primary(
                        cluster().config("ignore_slots", List.of(Map.of("name", "feed"))),
                        Map.of(
                                "feed", LOGICAL,
                                "b", PHYSICAL,
                                "pg_16400_sync_16390_7301234567890123456", LOGICAL,
                                "citus_shard_move_slot_3_10", LOGICAL));

        assertThat(dropped(primary)).isEmpty();
        assertThat(ForeignSlots.problem(primary.observation())).isNull();
    }

    @Test
    void the_slot_of_a_member_that_has_left_is_dropped_even_if_another_agent_created_it() {
        SlotFacts streams = SlotFacts.physical(true, Lsn.of(1000));
        Given takenOver = synced(primary(cluster(), Map.of("b", streams, "c", streams)));

        Given left = later(takenOver, cluster().without("c"));
        assertThat(dropped(primary(left, Map.of("b", streams, "c", PHYSICAL))))
                .containsExactly("c");
    }

    @Test
    void a_slot_that_was_removed_from_the_configuration_is_dropped_once() {
        Given declared = standby(cluster().config("slots", FEED), Map.of("feed", LOGICAL));

        Given promoted = primary(later(declared, cluster()), THEIRS);
        assertThat(dropped(promoted)).containsExactly("feed");

        primary(promoted, Map.of());
        assertThat(dropped(primary(promoted, THEIRS))).as("created by its consumer").isEmpty();
    }

    @Test
    void a_demoted_primary_keeps_foreign_slots_until_it_follows_another_primary() {
        Given primary = primary(cluster(), THEIRS);

        assertThat(dropped(standby(later(primary, cluster().leader(null)), THEIRS))).isEmpty();
        assertThat(dropped(standby(later(primary, cluster().iLead()), THEIRS))).isEmpty();
        assertThat(dropped(standby(later(primary, cluster()), THEIRS)))
                .containsExactly("feed", "wal");
    }

    private static Map<String, SlotFacts> failoverSlot(boolean synced) {
        return Map.of(
                "capture",
                new SlotFacts(
                        true,
                        false,
                        Lsn.of(5),
                        "app",
                        "pgoutput",
                        false,
                        true,
                        synced,
                        false,
                        false));
    }

    private static Given ignoring() {
        return cluster().config("ignore_slots", List.of(Map.of("type", "logical")));
    }

    @Test
    void a_former_primary_reports_a_failover_slot_that_it_may_not_drop() {
        Given stale = standby(ignoring(), failoverSlot(false));

        assertThat(dropped(stale)).isEmpty();
        assertThat(LocalProblems.of(stale.observation(), stale.observation().memory()))
                .singleElement()
                .asString()
                .contains("stale_failover_slot", "[capture]");
        assertThat(
                        List.of(
                                standby(ignoring(), failoverSlot(true)),
                                standby(ignoring().leader(null), failoverSlot(false)),
                                standby(cluster(), failoverSlot(false))))
                .allMatch(
                        given -> ForeignSlots.staleFailoverSlotAlarm(given.observation()) == null);
    }

    @Test
    void a_new_slot_gets_the_failover_option_only_without_patroni_members() {
        Given given = primary(cluster(), Map.of());
        for (String name : List.of("a", "b", "c")) {
            given.member(name, m -> m.extra(MemberExtras.builder().software("tamada").build()));
        }
        assertThat(plan(given).failoverOption()).isTrue();

        assertThat(
                        plan(given.member("c", m -> m.extra(MemberExtras.builder().build())))
                                .failoverOption())
                .isFalse();
    }

    @Test
    void a_standby_keeps_a_slot_that_was_created_on_it() {
        assertThat(dropped(standby(cluster(), Map.of("wal", PHYSICAL)))).isEmpty();
    }

    @Test
    void a_lost_logical_slot_stays_lost_when_the_dcs_is_emptied() {
        Given before = primary(cluster().config("slots", FEED), Map.of("feed", LOGICAL));

        assertLost(primary(later(before, cluster().config("slots", FEED)), Map.of()));
    }

    @Test
    void a_standby_remembers_a_logical_slot_that_has_not_reached_it() {
        var status = new ClusterStatus(Lsn.of(1000), Map.of("feed", Lsn.of(500)), Set.of());
        Given standby =
                synced(
                        standby(
                                cluster().config("slots", FEED).store(v -> v.status(status)),
                                Map.of()));

        assertLost(primary(later(standby, cluster().config("slots", FEED)), Map.of()));
    }

    private static void assertLost(Given primary) {
        assertThat(plan(primary).wanted()).doesNotContainKey("feed");
        assertThat(LostSlots.problem(primary.observation())).asString().contains("[feed]");
        primary.runCycle();
        assertThat(primary.view.status().slots()).containsEntry("feed", Lsn.ZERO);
    }

    @Test
    void a_logical_slot_that_is_declared_again_is_created() {
        Given declared = primary(cluster().config("slots", FEED), Map.of("feed", LOGICAL));
        Given removed = primary(later(declared, cluster()), Map.of());

        assertThat(
                        plan(primary(later(removed, cluster().config("slots", FEED)), Map.of()))
                                .wanted())
                .containsKey("feed");
    }
}
