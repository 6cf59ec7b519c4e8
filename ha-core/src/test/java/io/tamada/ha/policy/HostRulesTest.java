package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The agent cannot read the control file or start the server, which says nothing about the data.
class HostRulesTest {
    private static final Duration BRIEFLY = Duration.ofSeconds(2);
    private static final Duration TOO_LONG = Duration.ofMinutes(5);

    private static Given unreadLeader() {
        return given().iLead().peer("b", standbyAt(1000)).down((ControlData) null);
    }

    private static List<Finding> problems(Given member) {
        return LocalProblems.of(member.observation(), Memory.EMPTY);
    }

    @Test
    void a_leader_keeps_its_lease_while_it_can_still_start_in_time() {
        Given leader = unreadLeader().hostFault(BRIEFLY);

        leader.runCycle().holds(Rule.WAIT_FOR_HOST).never(Rule.RELEASE_HOST_FAULT);
        assertThat(problems(leader)).isEmpty();
    }

    @Test
    void a_short_primary_start_timeout_hands_over_only_to_a_successor() {
        unreadLeader()
                .config("primary_start_timeout", 0)
                .hostFault(BRIEFLY)
                .runCycle()
                .passes(Rule.RELEASE_HOST_FAULT);
        given().iLead()
                .config("primary_start_timeout", 0)
                .down((ControlData) null)
                .hostFault(BRIEFLY)
                .runCycle()
                .never(Rule.RELEASE_HOST_FAULT)
                .holds(Rule.WAIT_FOR_HOST);
    }

    @Test
    void a_leader_that_cannot_read_its_control_file_gives_up_the_key_after_thirty_seconds() {
        for (Given leader :
                List.of(
                        unreadLeader(),
                        given().iLead().down((ControlData) null),
                        switchingOver(),
                        switchingOver().paused())) {
            leader.hostFault(Duration.ofSeconds(29)).runCycle().never(Rule.RELEASE_HOST_FAULT);
            leader.hostFault(Duration.ofSeconds(30)).runCycle().passes(Rule.RELEASE_HOST_FAULT);
        }
    }

    private static Given switchingOver() {
        return unreadLeader()
                .switchover("a", "b")
                .steppingDown(SteppingDown.Why.SWITCHOVER, "b", BRIEFLY, false);
    }

    @Test
    void after_a_host_fault_the_candidate_needs_the_wal_that_another_standby_has() {
        CycleResult cycle =
                switchingOver().peer("c", standbyAt(1200)).hostFault(TOO_LONG).runCycle();

        assertThat(cycle.coordinated(Rule.RELEASE_HOST_FAULT))
                .isEqualTo(new CoordinationStep.Release(Lsn.of(1200)));
    }

    @Test
    void the_best_standby_position_is_also_published_after_the_failsafe_list_is_updated() {
        CycleResult cycle =
                switchingOver()
                        .config("failsafe_mode", true)
                        .failsafe("a", "b", "c")
                        .peer("c", standbyAt(1200))
                        .hostFault(TOO_LONG)
                        .runCycle()
                        .passes(Rule.NOTE_STOP_IN_FAILSAFE);

        assertThat(cycle.coordinated(Rule.RELEASE_HOST_FAULT))
                .isEqualTo(new CoordinationStep.Release(Lsn.of(1200)));
    }

    @Test
    void in_maintenance_mode_the_switchover_is_still_to_be_completed_after_the_release() {
        CycleResult cycle = switchingOver().paused().hostFault(TOO_LONG).runCycle();

        assertThat(cycle.passes(Rule.RELEASE_HOST_FAULT).memory().steppingDown())
                .extracting(SteppingDown::why)
                .isEqualTo(SteppingDown.Why.SWITCHOVER);
    }

    @Test
    void in_maintenance_mode_the_old_primary_starts_if_nobody_has_taken_over() {
        given().iLead()
                .primary(1, 1000)
                .paused()
                .switchover("a", "b")
                .peer("b", standbyAt(1000))
                .runCycle()
                .ends(Rule.HAND_OVER)
                .after()
                .nobodyLeads()
                .down(ControlData.State.IN_PRODUCTION)
                .later(TOO_LONG)
                .runCycle()
                .ends(Rule.RECOVER_IN_SINGLE_USER_MODE)
                .after()
                .down(Given.shutDown())
                .runCycle()
                .ends(Rule.START_STANDBY);
    }

    @Test
    void a_switchover_waits_for_the_end_of_the_wal_even_if_crashes_fail_over_at_once() {
        unreadLeader()
                .config("primary_start_timeout", 0)
                .steppingDown(SteppingDown.Why.SWITCHOVER, "b", BRIEFLY, false)
                .hostFault(BRIEFLY)
                .runCycle()
                .never(Rule.RELEASE_HOST_FAULT)
                .holds(Rule.WAIT_FOR_HOST);
    }

    @Test
    void a_failover_that_was_decided_does_not_wait() {
        unreadLeader()
                .steppingDown(SteppingDown.Why.FAILED_POSTGRES, null, BRIEFLY, false)
                .hostFault(BRIEFLY)
                .runCycle()
                .passes(Rule.RELEASE_HOST_FAULT);
    }

    @Test
    void a_start_that_the_host_prevented_is_repeated_under_the_lease() {
        Given leader =
                given().iLead().peer("b", standbyAt(1000)).down(ControlData.State.IN_PRODUCTION);
        ControlData control = leader.observation().postgres().control();
        leader.postgres(new LocalPostgres.Stopped(control, false, false, false, "no space"))
                .ended(
                        new PostgresTask.StartPrimary(TOO_LONG),
                        new TaskResult.Failed("no space", true))
                .hostFault(BRIEFLY);

        leader.runCycle().never(Rule.RELEASE_CANNOT_START).holds(Rule.START_FAILED);
        assertThat(problems(leader))
                .extracting(problem -> problem.code().id())
                .containsExactly("host_fault");

        leader.idle().hostFault(TOO_LONG).runCycle().passes(Rule.RELEASE_HOST_FAULT);
    }

    @Test
    void a_fault_that_lasts_raises_one_alarm_that_does_not_blame_the_data() {
        assertThat(problems(unreadLeader().hostFault(TOO_LONG)))
                .singleElement()
                .extracting(Finding::text)
                .asString()
                .contains("pg_controldata timed out")
                .doesNotContain("reinit");
    }

    @Test
    void damaged_data_is_to_be_replaced_only_if_another_member_leads() {
        assertThat(problems(given().down((ControlData) null)))
                .singleElement()
                .extracting(Finding::text)
                .asString()
                .contains("damaged", "tamadactl reinit");
        assertThat(problems(given().leader(null).down((ControlData) null)))
                .singleElement()
                .extracting(Finding::text)
                .asString()
                .contains("only copy")
                .doesNotContain("reinit");
    }
}
