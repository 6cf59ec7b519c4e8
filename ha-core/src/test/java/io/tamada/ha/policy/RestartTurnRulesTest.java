package io.tamada.ha.policy;

import static io.tamada.ha.policy.FollowerRulesTest.logicalSlot;
import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.port.OrderResult;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A standby wants to restart on its own initiative, beside other standbys.
class RestartTurnRulesTest {

    private static Given claiming(Given given, String member) {
        return given.member(
                member, m -> m.extra(MemberExtras.builder().claimsRestart(true).build()));
    }

    /// This member has published its claim.
    private static Given claimed(Given given) {
        CycleResult first = given.runCycle().ends(Rule.FOLLOWS);
        assertThat(first.memory().requests().restartTurn()).isNotNull();
        return claiming(first.after(), "a");
    }

    @Test
    void a_standby_restarts_when_it_reads_its_own_claim_and_no_other() {
        claimed(logicalSlot()).runCycle().ends(Rule.COPY_LOGICAL_SLOTS);
    }

    @Test
    void a_standby_claims_no_restart_while_another_standby_has_a_claim() {
        CycleResult cycle = claiming(logicalSlot(), "c").runCycle().because("c restarts first");

        assertThat(cycle.memory().requests().restartTurn()).isNull();
    }

    @Test
    void of_two_claims_that_of_the_later_name_is_withdrawn() {
        CycleResult earlier = claiming(claimed(logicalSlot()), "c").runCycle().ends(Rule.FOLLOWS);
        CycleResult later = claiming(claimed(logicalSlot()), "0").runCycle().ends(Rule.FOLLOWS);

        assertThat(earlier.memory().requests().restartTurn()).isNotNull();
        assertThat(later.memory().requests().restartTurn()).isNull();
    }

    @Test
    void a_synchronous_standby_first_leaves_the_synchronous_set() {
        CycleResult waits =
                claimed(logicalSlot().config("synchronous_mode", true).sync("b", "a", 0))
                        .runCycle()
                        .ends(Rule.GIVES_BACK_SYNC_DUTY);

        waits.after().sync("b", "c", 0).runCycle().ends(Rule.COPY_LOGICAL_SLOTS);
    }

    @Test
    void a_standby_stays_out_of_the_synchronous_set_while_a_later_claim_is_withdrawn() {
        CycleResult cycle = claiming(leavingTheSet(), "c").runCycle().because("c restarts first");

        assertThat(cycle.memory().requests().syncDutyReleasedAtNanos()).isNotNull();
    }

    @Test
    void a_standby_returns_to_the_synchronous_set_if_another_restarts_first() {
        CycleResult earlier = claiming(leavingTheSet(), "0").runCycle().because("0 restarts first");
        CycleResult requested =
                leavingTheSet()
                        .member("c", m -> m.state(PostgresState.RESTARTING.text()))
                        .runCycle()
                        .because("c restarts first");

        assertThat(earlier.memory().requests().syncDutyReleasedAtNanos()).isNull();
        assertThat(requested.memory().requests().syncDutyReleasedAtNanos()).isNull();
    }

    private static Given leavingTheSet() {
        return claimed(logicalSlot().config("synchronous_mode", true).sync("b", "a", 0))
                .runCycle()
                .ends(Rule.GIVES_BACK_SYNC_DUTY)
                .after();
    }

    @Test
    void a_leader_that_keeps_the_standby_synchronous_delays_the_restart_only_briefly() {
        Given waiting = claimed(logicalSlot().config("synchronous_mode", true).sync("b", "a", 0));
        for (int second = 0; second < 20; second++) {
            waiting =
                    waiting.runCycle()
                            .ends(Rule.GIVES_BACK_SYNC_DUTY)
                            .after()
                            .later(Duration.ofSeconds(1));
        }

        waiting.runCycle().ends(Rule.COPY_LOGICAL_SLOTS);
    }

    @Test
    void a_slot_copy_that_would_fail_claims_no_restart() {
        CycleResult cycle =
                logicalSlot()
                        .orderEnds(Rule.CHECK_LOGICAL_SLOTS, new OrderResult.Failed("denied"))
                        .runCycle()
                        .because("denied");

        assertThat(cycle.memory().requests().restartTurn()).isNull();
        cycle.after().runCycle().never(Rule.CHECK_LOGICAL_SLOTS);
    }

    @Test
    void a_claim_that_is_no_longer_needed_ends() {
        CycleResult cycle =
                claimed(logicalSlot())
                        .config("slots", Map.of())
                        .later(Duration.ofSeconds(6))
                        .runCycle();

        assertThat(cycle.memory().requests().restartTurn()).isNull();
    }

    @Test
    void a_standby_that_leaves_a_running_primary_takes_its_turn_too() {
        Given moves =
                given().tag("replicatefrom", "c")
                        .orderEnds(Rule.FOLLOW, new OrderResult.NeedsRestart("old version"));

        claimed(moves).runCycle().ends(Rule.FOLLOW_BY_RESTART);
    }
}
