package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.POSTMASTER_START;
import static io.tamada.ha.policy.Given.WALL;
import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.upstreamOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.OperatorRequest.Reason;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.RestartFilter;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.rules.agent.RequestRules;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests the operator requests to restart and reinitialize a member.
class RequestRulesTest {

    private static OperatorRequest restart(
            @Nullable MemberRole role, @Nullable String below, boolean pending) {
        return new OperatorRequest.Restart(new RestartFilter(role, below, pending, null));
    }

    private static final OperatorRequest RESTART = new OperatorRequest.Restart(RestartFilter.NONE);

    private static void isRefused(CycleResult cycle, Reason reason) {
        cycle.answers(Rule.REFUSE_REQUEST);
        var answer = ((Decision.Answer) cycle.last().decision()).outcome();
        assertThat(answer).isInstanceOf(OperatorRequest.Outcome.Refused.class);
        assertThat(((OperatorRequest.Outcome.Refused) answer).reason()).isEqualTo(reason);
    }

    // ---- restart

    @Test
    void a_standby_is_restarted_on_request() {
        CycleResult cycle = given().request(RESTART).runCycle();
        cycle.begins(Rule.RESTART, new PostgresTask.Restart(null, Duration.ofMinutes(5)));
        assertThat(((Decision.Begin) cycle.last().decision()).request()).isEqualTo(1L);
    }

    @Test
    void a_leader_is_restarted_on_request_and_in_pause_too() {
        given().iLead().primary().request(RESTART).runCycle().ends(Rule.RESTART);
        given().paused().iLead().primary().request(RESTART).runCycle().ends(Rule.RESTART);
    }

    @Test
    void a_restart_has_the_configuration_that_arrives_in_the_same_cycle() {
        given().notConfigured()
                .request(RESTART)
                .runCycle()
                .passes(Rule.CONFIGURE)
                .ends(Rule.RESTART);
    }

    @Test
    void a_restart_may_have_its_own_timeout() {
        CycleResult cycle =
                given().request(
                                new OperatorRequest.Restart(
                                        new RestartFilter(
                                                null, null, false, Duration.ofSeconds(7))))
                        .runCycle();
        cycle.begins(Rule.RESTART, new PostgresTask.Restart(null, Duration.ofSeconds(7)));
        assertThat(cycle.memory().start().timeout()).isEqualTo(Duration.ofSeconds(7));
    }

    @Test
    void a_restart_is_given_time_to_complete_even_with_a_start_timeout_of_0() {
        given().iLead()
                .primary()
                .config("primary_start_timeout", 0)
                .request(RESTART)
                .runCycle()
                .begins(Rule.RESTART, new PostgresTask.Restart(null, Duration.ofMinutes(5)));
    }

    @Test
    void the_timeout_of_a_restart_applies_until_the_server_runs_again() {
        OperatorRequest quick =
                new OperatorRequest.Restart(
                        new RestartFilter(null, null, false, Duration.ofSeconds(7)));
        for (Given member : List.of(given(), given().iLead().primary())) {
            CycleResult begun = member.request(quick).runCycle();
            PostgresTask restart = begun.begun(Rule.RESTART);
            CycleResult stops = begun.after().answered().running(restart).runCycle();
            assertThat(stops.memory().start().timeout()).isEqualTo(Duration.ofSeconds(7));
            CycleResult runs = stops.after().ended(restart, TaskResult.success()).runCycle();
            assertThat(runs.memory().start().timeout()).isNull();
        }
    }

    @Test
    void a_restart_whose_conditions_do_not_hold_is_refused() {
        isRefused(
                given().request(restart(MemberRole.PRIMARY, null, false)).runCycle(),
                Reason.CONDITIONS_NOT_MET);
        isRefused(
                given().request(restart(null, "15.4", false)).runCycle(),
                Reason.CONDITIONS_NOT_MET);
        isRefused(given().request(restart(null, null, true)).runCycle(), Reason.CONDITIONS_NOT_MET);
    }

    @Test
    void a_server_that_does_not_answer_is_restarted_in_the_role_it_has() {
        Duration minute = Duration.ofMinutes(1);
        given().starting(true, minute).request(RESTART).runCycle().ends(Rule.RESTART);
        given().unresponsive(false, minute).request(RESTART).runCycle().ends(Rule.RESTART);
        given().paused().standbyDown().request(RESTART).runCycle().ends(Rule.RESTART);
        given().paused()
                .leader(null)
                .down(ControlData.State.SHUT_DOWN)
                .request(RESTART)
                .runCycle()
                .ends(Rule.RESTART);
    }

    @Test
    void no_restart_makes_a_second_primary() {
        isRefused(
                given().paused().down(ControlData.State.SHUT_DOWN).request(RESTART).runCycle(),
                Reason.NOT_READY);
        isRefused(
                given().paused().starting(false, Duration.ofMinutes(1)).request(RESTART).runCycle(),
                Reason.NOT_READY);
    }

    @Test
    void a_refused_restart_reports_the_reason() {
        isRefused(given().standbyDown().request(RESTART).runCycle(), Reason.NOT_READY);
        isRefused(given().noData().request(RESTART).runCycle(), Reason.NOT_READY);
        isRefused(
                given().paused().standbyDown().request(restart(null, null, true)).runCycle(),
                Reason.NOT_READY);
    }

    @Test
    void a_restart_whose_conditions_hold_is_done() {
        given().request(restart(MemberRole.REPLICA, "15.5", false)).runCycle().ends(Rule.RESTART);
        given().iLead()
                .primary()
                .request(restart(MemberRole.PRIMARY, "16", false))
                .runCycle()
                .ends(Rule.RESTART);
        given().standbyCluster()
                .iLead()
                .request(restart(MemberRole.STANDBY_LEADER, null, false))
                .postgres(
                        Given.standby(
                                1,
                                1000,
                                new Upstream.Remote(
                                        new StandbyCluster(
                                                "far", 5432, null, List.of(), null, null, null)),
                                "streaming"))
                .runCycle()
                .ends(Rule.RESTART);
    }

    @Test
    void an_invalid_version_is_refused() {
        isRefused(
                given().request(restart(null, "fifteen", false)).runCycle(),
                Reason.CONDITIONS_NOT_MET);
        isRefused(
                given().request(restart(null, "99999999999", false)).runCycle(),
                Reason.CONDITIONS_NOT_MET);
    }

    @Test
    void versions_are_converted_to_server_version_numbers() {
        assertThat(RequestRules.versionNumber("15.4")).isEqualTo(150_004);
        assertThat(RequestRules.versionNumber("16")).isEqualTo(160_000);
        assertThat(RequestRules.versionNumber("9.6.24")).isEqualTo(90_624);
        assertThat(RequestRules.versionNumber("9.6.24.1")).isEqualTo(-1);
        assertThat(RequestRules.versionNumber("")).isEqualTo(-1);
        assertThat(RequestRules.versionNumber("-1")).isEqualTo(-1);
    }

    @Test
    void a_synchronous_standby_is_removed_from_the_sync_key_before_it_restarts() {
        Given onDuty = given().config("synchronous_mode", true).sync("b", "a", 0).request(RESTART);
        CycleResult cycle = onDuty.runCycle();
        cycle.goes(Rule.GIVES_BACK_SYNC_DUTY);
        cycle.after().sync("b", "c", 0).runCycle().ends(Rule.RESTART);
    }

    @Test
    void a_synchronous_standby_restarts_even_if_the_leader_does_not_remove_it() {
        given().config("synchronous_mode", true)
                .sync("b", "a", 0)
                .request(RESTART)
                .remember(m ->
                        m.syncDutyReleasedAtNanos = given().now - Duration.ofSeconds(20).toNanos())
                .runCycle()
                .ends(Rule.RESTART)
                .because("still a synchronous standby");
    }

    // ---- scheduled

    private static Given scheduled(Instant at) {
        return given().remember(m ->
                m.scheduledRestart =
                        new ScheduledRestart(RestartFilter.NONE, at, POSTMASTER_START));
    }

    private static Given scheduledOnDuty(Duration ago) {
        return scheduled(WALL.minus(ago)).config("synchronous_mode", true).sync("b", "a", 0);
    }

    /// In strict mode with two members nobody else can take the duty over.
    @Test
    void a_scheduled_restart_is_kept_while_it_waits_for_removal_from_the_sync_key() {
        CycleResult cycle =
                scheduledOnDuty(Duration.ofSeconds(16))
                        .remember(m ->
                                m.syncDutyReleasedAtNanos =
                                        given().now - Duration.ofSeconds(16).toNanos())
                        .runCycle();
        cycle.goes(Rule.GIVES_BACK_SYNC_DUTY);
        cycle.after().later(Duration.ofSeconds(4)).runCycle().ends(Rule.RESTART);
    }

    @Test
    void a_standby_may_be_synchronous_again_if_its_restart_is_abandoned() {
        CycleResult asked = scheduledOnDuty(Duration.ZERO).runCycle();
        asked.goes(Rule.GIVES_BACK_SYNC_DUTY);
        assertThat(asked.memory().requests().syncDutyReleasedAtNanos()).isNotNull();
        CycleResult cancelled =
                asked.after().request(new OperatorRequest.CancelScheduledRestart()).runCycle();
        cancelled.answers(Rule.ACCEPT_REQUEST);
        CycleResult cycle = cancelled.after().answered().runCycle();
        assertThat(cycle.memory().requests().syncDutyReleasedAtNanos()).isNull();
    }

    private static final OperatorRequest TOMORROW =
            new OperatorRequest.ScheduleRestart(RestartFilter.NONE, WALL.plusSeconds(86_400));

    @Test
    void a_restart_is_scheduled() {
        CycleResult cycle = given().request(TOMORROW).runCycle();
        cycle.answers(Rule.ACCEPT_REQUEST);
        assertThat(cycle.memory().requests().scheduledRestart())
                .isEqualTo(
                        new ScheduledRestart(
                                RestartFilter.NONE, WALL.plusSeconds(86_400), POSTMASTER_START));
    }

    @Test
    void one_restart_can_be_scheduled_and_none_in_pause() {
        isRefused(
                scheduled(WALL.plusSeconds(60)).request(TOMORROW).runCycle(),
                Reason.ALREADY_SCHEDULED);
        isRefused(given().paused().request(TOMORROW).runCycle(), Reason.PAUSED);
    }

    @Test
    void a_scheduled_restart_can_be_cancelled() {
        CycleResult cycle =
                scheduled(WALL.plusSeconds(60))
                        .request(new OperatorRequest.CancelScheduledRestart())
                        .runCycle();
        cycle.answers(Rule.ACCEPT_REQUEST);
        assertThat(cycle.memory().requests().scheduledRestart()).isNull();
        isRefused(
                given().request(new OperatorRequest.CancelScheduledRestart()).runCycle(),
                Reason.NOTHING_SCHEDULED);
    }

    @Test
    void a_restart_that_was_scheduled_before_the_agent_was_restarted_is_still_planned() {
        ScheduledRestart published =
                new ScheduledRestart(RestartFilter.NONE, WALL.plusSeconds(60), POSTMASTER_START);
        Given restarted = given().member("a", m -> m.scheduledRestart(published));
        assertThat(restarted.runCycle().memory().requests().scheduledRestart())
                .as("what was cancelled stays cancelled")
                .isNull();
        restarted.remember(m -> m.lastHealthy = null);
        assertThat(restarted.runCycle().memory().requests().scheduledRestart())
                .isEqualTo(published);
    }

    @Test
    void a_scheduled_restart_waits_exactly_until_its_time() {
        scheduled(WALL.plusSeconds(4))
                .runCycle()
                .goes(Rule.FOLLOWS)
                .holdsFor(Duration.ofSeconds(4));
    }

    @Test
    void a_scheduled_restart_is_done_when_it_is_due_and_then_forgotten() {
        CycleResult cycle = scheduled(WALL).runCycle();
        cycle.ends(Rule.RESTART);
        assertThat(cycle.memory().requests().scheduledRestart()).isNull();
    }

    @Test
    void a_scheduled_restart_that_is_long_overdue_is_dropped() {
        CycleResult cycle = scheduled(WALL.minusSeconds(16)).runCycle();
        cycle.goes(Rule.FOLLOWS).because("too far in the past");
        assertThat(cycle.memory().requests().scheduledRestart()).isNull();
    }

    @Test
    void a_scheduled_restart_is_dropped_when_the_server_was_restarted_meanwhile() {
        CycleResult cycle =
                given().remember(m ->
                                m.scheduledRestart =
                                        new ScheduledRestart(
                                                RestartFilter.NONE, WALL, Instant.EPOCH))
                        .runCycle();
        cycle.goes(Rule.FOLLOWS).because("restarted in the meantime");
        assertThat(cycle.memory().requests().scheduledRestart()).isNull();
    }

    @Test
    void a_scheduled_restart_whose_conditions_do_not_hold_any_more_is_dropped() {
        CycleResult cycle =
                given().remember(m ->
                                m.scheduledRestart =
                                        new ScheduledRestart(
                                                new RestartFilter(
                                                        MemberRole.PRIMARY, null, false, null),
                                                WALL,
                                                POSTMASTER_START))
                        .runCycle();
        cycle.goes(Rule.FOLLOWS);
        assertThat(cycle.memory().requests().scheduledRestart()).isNull();
    }

    @Test
    void in_pause_a_scheduled_restart_is_kept() {
        CycleResult cycle = scheduled(WALL.minusSeconds(60)).paused().runCycle();
        cycle.goes(Rule.FOLLOWS);
        assertThat(cycle.memory().requests().scheduledRestart()).isNotNull();
    }

    // ---- reinitialize

    private static OperatorRequest reinitialize(boolean fromLeader) {
        return new OperatorRequest.Reinitialize(false, fromLeader);
    }

    @Test
    void a_member_is_reinitialized_on_request_even_in_pause() {
        given().request(reinitialize(false))
                .runCycle()
                .begins(Rule.REINITIALIZE, new PostgresTask.Reinitialize(upstreamOf("b"), false));
        given().paused().request(reinitialize(false)).runCycle().ends(Rule.REINITIALIZE);
        given().standbyDown().request(reinitialize(false)).runCycle().ends(Rule.REINITIALIZE);
    }

    @Test
    void a_member_is_reinitialized_from_the_leader_if_requested() {
        Given tagged = given().member("c", m -> m.tags(new Tags(Map.of("clonefrom", true))));
        tagged.request(reinitialize(true))
                .runCycle()
                .begins(Rule.REINITIALIZE, new PostgresTask.Reinitialize(upstreamOf("b"), true));
        given().member("c", m -> m.tags(new Tags(Map.of("clonefrom", true))))
                .request(reinitialize(false))
                .runCycle()
                .begins(Rule.REINITIALIZE, new PostgresTask.Reinitialize(upstreamOf("c"), false));
    }

    @Test
    void a_synchronous_standby_is_removed_from_the_sync_key_before_a_reinitialization() {
        Given onDuty =
                given().config("synchronous_mode", true)
                        .sync("b", "a", 0)
                        .request(reinitialize(false));
        onDuty.runCycle().goes(Rule.GIVES_BACK_SYNC_DUTY);
        given().config("synchronous_mode", true)
                .sync("b", "c", 0)
                .request(reinitialize(false))
                .runCycle()
                .ends(Rule.REINITIALIZE);
    }

    @Test
    void a_leader_is_not_reinitialized() {
        isRefused(
                given().iLead().primary().request(reinitialize(false)).runCycle(),
                Reason.IS_LEADER);
        isRefused(
                given().leader("a")
                        .deniesLease(Rule.LEASE_REGAINED)
                        .request(reinitialize(false))
                        .runCycle(),
                Reason.IS_LEADER);
    }

    @Test
    void a_standby_cluster_without_a_leader_replaces_only_unusable_data_from_its_source() {
        CycleResult cycle =
                leaderlessSite()
                        .data(new DataFacts(Set.of(), null, DataFacts.Interrupted.REWIND))
                        .runCycle()
                        .ends(Rule.REINITIALIZE);

        assertThat(cycle.last().decision())
                .matches(decision ->
                        decision
                                instanceof
                                Decision.Begin(
                                        _,
                                        PostgresTask.Reinitialize(Upstream.Remote _, _),
                                        _));
        isRefused(leaderlessSite().runCycle(), Reason.NO_LEADER);
    }

    private static Given leaderlessSite() {
        return given().standbyCluster().leader(null).standbyDown().request(reinitialize(false));
    }

    @Test
    void no_member_is_reinitialized_without_a_leader() {
        isRefused(given().leader(null).request(reinitialize(false)).runCycle(), Reason.NO_LEADER);
        isRefused(given().without("b").request(reinitialize(false)).runCycle(), Reason.NO_LEADER);
    }
}
