package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.state.SlotCopy;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.SlotPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LostSlotsRulesTest {

    private static final SlotFacts INVALIDATED =
            new SlotFacts(
                    true, false, Lsn.of(500), "shop", "pgoutput", false, false, false, true, false);

    private static Given cluster(boolean recreate) {
        return given().config("postgresql", Map.of("use_slots", true))
                .config(
                        "slots",
                        Map.of(
                                "feed",
                                Map.of(
                                        "database",
                                        "shop",
                                        "plugin",
                                        "pgoutput",
                                        "recreate_if_lost",
                                        recreate)));
    }

    private static Given published(Given given, long position) {
        return given.store(v ->
                v.status(
                        new ClusterStatus(
                                Lsn.of(1000), Map.of("feed", Lsn.of(position)), Set.of())));
    }

    private static Given leader(Given given, Map<String, SlotFacts> slots) {
        return given.iLead()
                .postgres(
                        new LocalPostgres.Primary(
                                Given.server(1, List.of(), slots),
                                Lsn.of(1000),
                                "",
                                "on",
                                null,
                                true));
    }

    private static SlotPlan plan(CycleResult cycle) {
        return ((PostgresOrder.SyncSlots) cycle.ordered(Rule.SYNC_SLOTS)).plan();
    }

    @Test
    void a_slot_that_was_synchronized_before_the_promotion_is_published() {
        SlotFacts synced =
                new SlotFacts(
                        true,
                        false,
                        Lsn.of(600),
                        "shop",
                        "pgoutput",
                        false,
                        true,
                        true,
                        false,
                        false);
        Given primary = leader(published(cluster(false), 500), Map.of("feed", synced));

        primary.runCycle();

        assertThat(primary.view.status().slots()).containsEntry("feed", Lsn.of(600));
    }

    @Test
    void a_slot_that_never_existed_is_created() {
        assertThat(plan(leader(cluster(false), Map.of()).runCycle()).wanted()).containsKey("feed");
    }

    @Test
    void a_slot_that_did_not_reach_the_new_primary_is_not_created_and_stays_on_record() {
        Given primary = leader(published(cluster(false), 500), Map.of());
        CycleResult cycle = primary.runCycle();

        assertThat(plan(cycle).wanted()).doesNotContainKey("feed");
        assertThat(primary.view.status().slots()).containsEntry("feed", Lsn.ZERO);
        assertThat(LocalProblems.of(primary.observation(), cycle.memory()))
                .asString()
                .contains("[feed] have lost their position");
        assertThat(plan(primary.runCycle()).wanted()).doesNotContainKey("feed");
    }

    @Test
    void an_invalidated_slot_is_left_as_it_is() {
        SlotPlan plan = plan(leader(cluster(false), Map.of("feed", INVALIDATED)).runCycle());

        assertThat(plan.wanted()).doesNotContainKey("feed");
        assertThat(plan.ignored()).anyMatch(m -> m.matches("feed", INVALIDATED));
    }

    @Test
    void recreate_if_lost_drops_an_invalidated_slot_and_creates_a_missing_one() {
        SlotPlan first = plan(leader(cluster(true), Map.of("feed", INVALIDATED)).runCycle());
        assertThat(first.wanted()).doesNotContainKey("feed");
        assertThat(first.ignored()).noneMatch(m -> m.matches("feed", INVALIDATED));

        assertThat(plan(leader(published(cluster(true), 0), Map.of()).runCycle()).wanted())
                .containsKey("feed");
    }

    @Test
    void a_primary_tagged_nostream_keeps_its_logical_slots() {
        assertThat(plan(leader(cluster(false).tag("nostream", true), Map.of()).runCycle()).wanted())
                .containsKey("feed");
    }

    @Test
    void a_standby_does_not_try_to_copy_a_lost_slot() {
        published(cluster(false), 0).runCycle().never(Rule.COPY_LOGICAL_SLOTS);
    }

    @Test
    void an_attempt_that_copied_nothing_is_repeated_in_the_next_cycle() {
        Given standby = published(cluster(false), 500).without("c");
        for (int attempt = 0; attempt < 4; attempt++) {
            standby.runCycle().ends(Rule.COPY_LOGICAL_SLOTS);
            standby.runCycle().never(Rule.COPY_LOGICAL_SLOTS);
            standby.later(Duration.ofSeconds(10));
        }
    }

    @Test
    void repeated_restarts_for_one_slot_slow_down() {
        Given standby = published(cluster(false), 500).without("c");
        standby.remember(
                m -> m.slotCopy = new SlotCopy(Set.of("feed"), standby.now, Instant.EPOCH, 2));

        standby.later(Duration.ofSeconds(39)).runCycle().never(Rule.COPY_LOGICAL_SLOTS);
        standby.later(Duration.ofSeconds(1)).runCycle().ends(Rule.COPY_LOGICAL_SLOTS);
    }
}
