package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.port.PostgresOrder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SyncGuaranteeRulesTest {

    private static final DcsEntry NOBODY = new DcsEntry.Sync(SyncState.of(Given.A, Set.of(), 0));
    private static final WalSender B = Given.sender("b", "sync", 1000);

    private static Given strict() {
        return given().iLead()
                .config("synchronous_mode", true)
                .config("synchronous_mode_strict", true)
                .sync("a", "b", 0)
                .member("b", m -> m.role(MemberRole.REPLICA).replicationState("streaming"));
    }

    private static Given withSlot(boolean active) {
        return withSlot(active, 1000);
    }

    private static Given withSlot(boolean active, long endOfWal) {
        Map<String, SlotFacts> slots = Map.of("b", SlotFacts.physical(active, Lsn.of(1000)));
        return strict().config("postgresql", Map.of("use_slots", true))
                .postgres(
                        new LocalPostgres.Primary(
                                Given.server(1, List.of(B), slots),
                                Lsn.of(endOfWal),
                                "b",
                                "on",
                                null,
                                true));
    }

    @Test
    void an_overridden_setting_empties_the_key_before_it_is_restored() {
        for (String names : List.of("", "*", "other", "1 (b,other)")) {
            CycleResult cycle = strict().primary(1, 1000, names).runCycle();

            assertThat(cycle.wrote(Rule.SYNC_KEY_VOID)).isEqualTo(NOBODY);
            assertThat(cycle.rules()).containsSubsequence(Rule.SYNC_KEY_VOID, Rule.SYNC_NAMES);
        }
    }

    @Test
    void a_standby_that_is_merely_away_stays_in_the_key() {
        strict().primary(1, 1000, "b").runCycle().never(Rule.SYNC_KEY_VOID).never(Rule.SYNC_KEY);
    }

    @Test
    void two_senders_of_one_name_take_that_member_out_and_raise_an_alarm() {
        Given primary = strict().primary(1, 1000, "b", B, Given.sender("B", "potential", 1000));
        CycleResult cycle = primary.runCycle();

        assertThat(cycle.wrote(Rule.SYNC_KEY_VOID)).isEqualTo(NOBODY);
        assertThat(cycle.ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys(MemberName.RESERVED));
        assertThat(LocalProblems.of(primary.observation(), cycle.memory()))
                .asString()
                .contains("application_name of [b]");
    }

    @Test
    void without_slots_the_sender_that_is_left_is_not_trusted_for_a_ttl() {
        Given primary = strict().primary(1, 1000, "b", B, B);
        primary.runCycle();

        primary.primary(1, 1000, MemberName.RESERVED, B)
                .later(Duration.ofSeconds(10))
                .runCycle()
                .never(Rule.SYNC_NAMES);
        primary.later(Given.TTL).iLead().runCycle().passes(Rule.SYNC_NAMES);
    }

    @Test
    void a_sender_that_does_not_hold_the_members_slot_is_not_the_member() {
        withSlot(false).runCycle().passes(Rule.SYNC_KEY_VOID);
        withSlot(true).runCycle().never(Rule.SYNC_KEY_VOID);
    }

    @Test
    void a_sender_without_the_members_slot_raises_the_alarm_even_if_it_confirms_nothing() {
        Given primary = withSlot(false, 2000);
        primary.runCycle();
        CycleResult cycle = primary.later(Duration.ofSeconds(13)).runCycle();

        assertThat(LocalProblems.of(primary.observation(), cycle.memory()))
                .asString()
                .contains("application_name of [b]");
    }

    @Test
    void a_sender_is_another_client_if_the_member_keeps_reporting_that_it_does_not_stream() {
        Given primary = withSlot(true).member("b", m -> m.replicationState("in archive recovery"));

        primary.runCycle().never(Rule.SYNC_KEY_VOID);
        primary.later(Duration.ofSeconds(13)).runCycle().passes(Rule.SYNC_KEY_VOID);
    }

    @Test
    void a_standby_that_streams_while_it_starts_is_not_synchronous_and_raises_no_alarm() {
        Given primary =
                withSlot(true)
                        .member(
                                "b",
                                m ->
                                        m.state(PostgresState.STARTING)
                                                .replicationState(null)
                                                .extra(
                                                        MemberExtras.builder()
                                                                .software("tamada")
                                                                .build()));
        primary.runCycle();
        CycleResult cycle = primary.later(Duration.ofSeconds(13)).runCycle();

        cycle.passes(Rule.SYNC_KEY_VOID);
        assertThat(LocalProblems.of(primary.observation(), cycle.memory()))
                .asString()
                .doesNotContain("application_name");
    }

    @Test
    void the_sender_of_a_host_that_was_lost_before_it_reported_its_stream_is_no_other_client() {
        Lsn at = Lsn.of(1000);
        WalSender catchingUp =
                new WalSender("b", "replicator", null, "catchup", "potential", 1, at, at, at);
        for (WalSender left : List.of(B, catchingUp)) {
            Given primary =
                    strict().member("b", m -> m.replicationState("in archive recovery"))
                            .primary(1, 2000, "b", left);

            primary.runCycle();
            primary.later(Duration.ofSeconds(3)).runCycle();
            primary.later(Duration.ofSeconds(10)).runCycle().never(Rule.SYNC_KEY_VOID);
        }
    }

    @Test
    void strict_quorum_mode_never_clears_the_setting_between_two_standbys() {
        CycleResult cycle =
                strict().config("synchronous_mode", "quorum")
                        .primary(1, 1000, "ANY 1 (b)", Given.sender("c", "async", 1000))
                        .runCycle();

        assertThat(cycle.passes(Rule.SYNC_NAMES).steps())
                .extracting(Step::decision)
                .doesNotContain(
                        new Decision.Operate(
                                Rule.SYNC_NAMES, new PostgresOrder.SetSynchronousStandbys("")));
    }
}
