package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.SlotPlan;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

class EditedSlotsRulesTest {

    private static final SlotDefinition ACTUAL =
            new SlotDefinition.Logical("shop", "pgoutput", null);

    static final List<Map<String, String>> EDITS =
            List.of(
                    Map.of("database", "shpo", "plugin", "pgoutput"),
                    Map.of("database", "shop", "plugin", "wal2json"),
                    Map.of("type", "physical"),
                    Map.of("type", "logical", "database", "shop"));

    private static Map<String, SlotFacts> feed(boolean lost) {
        return Map.of(
                "feed",
                new SlotFacts(
                        true,
                        false,
                        Lsn.of(500),
                        "shop",
                        "pgoutput",
                        false,
                        false,
                        false,
                        lost,
                        false));
    }

    private static Given cluster(Map<String, String> definition) {
        Given member = given();
        member.invalidSettings = SlotDefinition.of(definition) == null ? 1 : 0;
        return member.config("postgresql", Map.of("use_slots", true))
                .config("slots", Map.of("feed", definition))
                .store(v ->
                        v.status(
                                new ClusterStatus(
                                        Lsn.of(1000), Map.of("feed", Lsn.of(600)), Set.of())));
    }

    private static Given leader(Map<String, String> definition, boolean lost) {
        return cluster(definition)
                .iLead()
                .postgres(
                        new LocalPostgres.Primary(
                                Given.server(1, List.of(), feed(lost)),
                                Lsn.of(1000),
                                "",
                                "on",
                                null,
                                true));
    }

    private static Given standby(Map<String, String> definition) {
        return cluster(definition)
                .without("c")
                .postgres(
                        new LocalPostgres.Standby(
                                Given.server(1, List.of(), feed(false)),
                                Lsn.of(1000),
                                Lsn.of(1000),
                                null,
                                false,
                                "streaming",
                                Given.upstreamOf("b"),
                                null));
    }

    private static SlotPlan plan(CycleResult cycle) {
        return ((PostgresOrder.SyncSlots) cycle.ordered(Rule.SYNC_SLOTS)).plan();
    }

    @ParameterizedTest
    @FieldSource("EDITS")
    void the_primary_keeps_and_reports_a_slot_that_differs_from_its_definition(
            Map<String, String> edit) {
        Given primary = leader(edit, false);
        CycleResult cycle = primary.runCycle();

        assertThat(plan(cycle).wanted())
                .containsEntry("feed", new SlotPlan.Wanted(ACTUAL, Lsn.of(500), true));
        assertThat(LocalProblems.of(primary.observation(), cycle.memory()))
                .asString()
                .contains("replication_slots_differ", "feed has database shop and plugin pgoutput");
    }

    @ParameterizedTest
    @FieldSource("EDITS")
    void an_edit_does_not_recreate_an_invalidated_slot(Map<String, String> edit) {
        SlotPlan plan = plan(leader(edit, true).runCycle());

        assertThat(plan.wanted()).doesNotContainKey("feed");
        assertThat(plan.ignored()).extracting(SlotDefinition.Matcher::name).contains("feed");
    }

    @ParameterizedTest
    @FieldSource("EDITS")
    void a_standby_keeps_advancing_its_copy_of_an_edited_slot(Map<String, String> edit) {
        assertThat(plan(standby(edit).runCycle()).wanted())
                .containsEntry("feed", new SlotPlan.Wanted(ACTUAL, Lsn.of(600), false));
    }

    @Test
    void a_standby_asks_whether_the_leader_has_the_slot_as_it_is_now_defined() {
        standby(EDITS.getFirst()).runCycle().passes(Rule.CHECK_LOGICAL_SLOTS);
    }
}
