package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.SlotPlan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests the routine work that continues without the DCS or a leader.
class RoutineWorkRulesTest {

    private static final Duration LATER = Duration.ofSeconds(10);
    private static final Upstream.Member B = Given.upstreamOf("b");

    private static Given withSlots() {
        return given().config("postgresql", Map.of("use_slots", true));
    }

    private static SlotPlan plan(CycleResult cycle) {
        return ((PostgresOrder.SyncSlots) cycle.ordered(Rule.SYNC_SLOTS)).plan();
    }

    private static LocalPostgres.Server serverWith(String slot) {
        return Given.server(1, List.of(), Map.of(slot, SlotFacts.physical(false, Lsn.of(10))));
    }

    @Test
    void a_reload_is_applied_without_the_dcs() {
        given().storeSilent().notConfigured().runCycle().goes(Rule.CONFIGURE, Rule.STORE_SILENT);
        given().iLead().primary().storeSilent().notConfigured().runCycle().passes(Rule.CONFIGURE);
    }

    @Test
    void routine_work_does_not_delay_a_demotion() {
        given().iLeadFor(Duration.ofSeconds(8))
                .primary()
                .storeSilent()
                .notConfigured()
                .runCycle()
                .never(Rule.CONFIGURE);
    }

    @Test
    void without_a_leader_configuration_and_slots_are_maintained() {
        CycleResult cycle =
                withSlots()
                        .config("slots", Map.of("backup", Map.of("type", "physical")))
                        .nobodyLeads()
                        .watchdogUnhealthy()
                        .later(LATER)
                        .notConfigured()
                        .runCycle();

        assertThat(plan(cycle.passes(Rule.CONFIGURE)).wanted()).containsKey("backup");
    }

    @Test
    void a_standby_advances_its_slots_to_the_positions_in_a_failsafe_request_and_creates_none() {
        CycleResult cycle =
                withSlots()
                        .config("slots", Map.of("backup", Map.of("type", "physical")))
                        .postgres(
                                new LocalPostgres.Standby(
                                        serverWith("backup"),
                                        Lsn.of(1000),
                                        Lsn.of(1000),
                                        null,
                                        false,
                                        "streaming",
                                        B,
                                        null))
                        .storeSilent()
                        .promised("b", Duration.ZERO, Map.of("backup", Lsn.of(900)))
                        .runCycle();

        assertThat(plan(cycle).keepUnknown()).isTrue();
        assertThat(plan(cycle).wanted())
                .containsOnlyKeys("backup")
                .extractingByKey("backup")
                .extracting(SlotPlan.Wanted::position)
                .isEqualTo(Lsn.of(900));
    }

    @Test
    void the_primary_advances_the_slot_of_a_cascading_standby_to_its_reported_position() {
        CycleResult cycle =
                withSlots()
                        .config("failsafe_mode", true)
                        .iLead()
                        .failsafe("a", "b", "c")
                        .member("c", m -> m.tags(new Tags(Map.of("replicatefrom", "b"))))
                        .postgres(
                                new LocalPostgres.Primary(
                                        serverWith("c"), Lsn.of(1000), "", "on", null, true))
                        .storeSilent()
                        .consents("b")
                        .consents("c", Lsn.of(800))
                        .runCycle()
                        .holds(Rule.LEADS_BY_CONSENT);

        assertThat(plan(cycle).wanted())
                .extractingByKey("c")
                .extracting(SlotPlan.Wanted::position)
                .isEqualTo(Lsn.of(800));
    }

    @Test
    void a_member_of_a_standby_cluster_that_can_not_lead_follows_the_remote_source() {
        CycleResult cycle =
                given().standbyCluster()
                        .nobodyLeads()
                        .tag("nofailover", true)
                        .later(LATER)
                        .runCycle();

        assertThat(((PostgresOrder.Follow) cycle.ordered(Rule.FOLLOW)).upstream())
                .isInstanceOf(Upstream.Remote.class);
    }

    @Test
    void a_standby_leader_without_wal_compares_timelines_again() {
        Given leader = given().standbyCluster().iLead();
        Upstream remote =
                new Upstream.Remote(
                        Objects.requireNonNull(leader.observation().settings().standbyCluster()));
        leader.postgres(Given.standby(1, 1000, remote, null))
                .compared(new Divergence.Diverged("forked"));
        leader.runCycle().never(Rule.COMPARE_WITH_LEADER);
        leader.runCycle().never(Rule.COMPARE_WITH_LEADER);

        leader.later(LATER).runCycle().ends(Rule.REWIND);
    }

    private static Given receiver(Given leader, @Nullable String state) {
        Upstream remote =
                new Upstream.Remote(
                        Objects.requireNonNull(leader.observation().settings().standbyCluster()));
        return leader.postgres(Given.standby(1, 1000, remote, state));
    }

    /// A standby leader that has diverged from its source, and receives no WAL.
    private static Given starvedStandbyLeader() {
        Given leader = given().standbyCluster().iLead().compared(new Divergence.Diverged("forked"));
        receiver(leader, null).runCycle();
        leader.runCycle();
        return leader;
    }

    @Test
    void streams_that_end_at_once_do_not_postpone_the_comparison() {
        Given leader = starvedStandbyLeader();

        receiver(leader.later(LATER), "streaming").runCycle().never(Rule.COMPARE_WITH_LEADER);
        receiver(leader, null).runCycle().ends(Rule.REWIND);
    }

    @Test
    void streams_that_resend_one_segment_over_a_slow_link_do_not_postpone_the_comparison() {
        Given leader = starvedStandbyLeader();

        receiver(leader, "streaming").runCycle();
        leader.later(LATER).runCycle().never(Rule.COMPARE_WITH_LEADER);
        receiver(leader, null).runCycle().ends(Rule.REWIND);
    }
}
