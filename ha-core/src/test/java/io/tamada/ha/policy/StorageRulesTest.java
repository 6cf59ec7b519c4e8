package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.policy.questions.recovery.ConnectionFailures;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.port.PostgresTask.Stop;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Tests the rules for storage that is full, faulty or unresponsive.
class StorageRulesTest {

    private static final StorageFault FULL =
            new StorageFault("the disk is full", true, Duration.ofSeconds(1));

    private static final StorageFault DETACHED =
            new StorageFault("the directory is not the server's", true, Duration.ZERO, true);

    private static final Stop STOP =
            new Stop(Stop.Mode.FAST, false, Duration.ofSeconds(5), Stop.Reason.DEMOTION);

    private static StorageFault silentFor(Duration elapsed) {
        return new StorageFault("writes don't come back", false, elapsed);
    }

    @Test
    void a_primary_whose_disk_is_full_hands_over_to_a_healthy_member() {
        CycleResult cycle =
                given().iLead().primary().storage(FULL).peer("b", standbyAt(1000)).runCycle();
        cycle.begins(Rule.HAND_OVER_STORAGE, STOP);
        assertThat(cycle.memory().steppingDown()).isNotNull();
    }

    @Test
    void a_primary_with_faulty_storage_keeps_running_if_no_member_can_take_over() {
        given().iLead().primary().storage(FULL).runCycle().ends(Rule.LEADS);
        given().iLead()
                .primary()
                .storage(FULL)
                .peer("b", standbyAt(1000).watchdogFailed())
                .runCycle()
                .ends(Rule.LEADS);
    }

    private static Given detached(Given given, boolean primary) {
        return given.postgres(new LocalPostgres.Unresponsive(null, primary, Duration.ZERO, "lost"))
                .connectionsFail(Cause.MONITORING_FAILS, Duration.ofHours(1))
                .storage(DETACHED);
    }

    @Test
    void a_detached_primary_hands_over_or_else_keeps_serving_under_its_guard() {
        detached(given().iLead(), true)
                .peer("b", standbyAt(1000))
                .runCycle()
                .begins(Rule.HAND_OVER_STORAGE, STOP);
        detached(given().iLead(), true).runCycle().holds(Rule.UNRESPONSIVE).passes(Rule.GUARD);
    }

    @Test
    void a_detached_server_without_the_lease_is_stopped_except_in_pause() {
        detached(given(), false).runCycle().ends(Rule.STOP_DETACHED);
        detached(given().nobodyLeads(), false).runCycle().ends(Rule.STOP_DETACHED);
        detached(given().nobodyLeads(), true).runCycle().passes(Rule.FENCE_WITHOUT_LEASE);
        detached(given().paused(), false).runCycle().holds(Rule.NOT_READY_TO_FOLLOW);
    }

    @Test
    void a_detached_server_has_one_alarm() {
        Observation seen = detached(given().iLead(), true).observation();
        assertThat(LocalProblems.ofStorage(seen))
                .extracting(Finding::message)
                .isEqualTo(DETACHED.problem());
        assertThat(ConnectionFailures.problem(seen)).isNull();
    }

    @Test
    void in_pause_a_storage_fault_causes_no_action() {
        given().iLead()
                .paused()
                .primary()
                .storage(FULL)
                .peer("b", standbyAt(1000))
                .runCycle()
                .ends(Rule.LEADS);
    }

    @Test
    void stalled_storage_is_tolerated_for_one_ttl() {
        given().iLead()
                .primary()
                .storage(silentFor(Duration.ofSeconds(29)))
                .peer("b", standbyAt(1000))
                .runCycle()
                .ends(Rule.LEADS);
        given().iLead()
                .unresponsive(true, Duration.ofSeconds(30))
                .storage(silentFor(Duration.ofSeconds(30)))
                .peer("b", standbyAt(1000))
                .runCycle()
                .begins(
                        Rule.HAND_OVER_STORAGE,
                        new Stop(
                                Stop.Mode.IMMEDIATE,
                                false,
                                Duration.ofSeconds(5),
                                Stop.Reason.DEMOTION));
    }

    @Test
    void a_crashed_leader_releases_the_lease_and_stays_down_until_there_is_free_space() {
        given().iLead()
                .down(ControlData.State.IN_PRODUCTION)
                .storage(FULL)
                .runCycle()
                .goes(Rule.RELEASE_STORAGE, Rule.WAIT_FOR_STORAGE);
        given().down(ControlData.State.IN_PRODUCTION)
                .storage(FULL)
                .runCycle()
                .goes(Rule.WAIT_FOR_STORAGE);
    }

    @Test
    void a_standby_whose_disk_is_full_does_not_race() {
        given().nobodyLeads().storage(FULL).runCycle().goes(Rule.NO_RACE_WITHOUT_STORAGE);
    }

    @Test
    void a_storage_fault_is_reported_to_operators_and_other_members() {
        Observation seen = given().iLead().primary().storage(FULL).observation();
        assertThat(LocalProblems.of(seen, seen.memory()))
                .extracting(Finding::message)
                .contains("the disk is full");
        Observation stall =
                given().primary().storage(silentFor(Duration.ofSeconds(1))).observation();
        assertThat(LocalProblems.of(stall, stall.memory())).isEmpty();
    }
}
