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

    private static void isRefused(Turn turn, Reason reason) {
        turn.answers(Rule.REFUSE_REQUEST);
        var answer = ((Decision.Answer) turn.last().decision()).outcome();
        assertThat(answer).isInstanceOf(OperatorRequest.Outcome.Refused.class);
        assertThat(((OperatorRequest.Outcome.Refused) answer).reason()).isEqualTo(reason);
    }

    // ---- restart

    @Test
    void a_standby_is_restarted_on_request() {
        Turn turn = given().request(RESTART).turn();
        turn.begins(Rule.RESTART, new PostgresTask.Restart(null, Duration.ofMinutes(5)));
        assertThat(((Decision.Begin) turn.last().decision()).request()).isEqualTo(1L);
    }

    @Test
    void a_leader_is_restarted_on_request_and_in_pause_too() {
        given().iLead().primary().request(RESTART).turn().ends(Rule.RESTART);
        given().paused().iLead().primary().request(RESTART).turn().ends(Rule.RESTART);
    }

    @Test
    void a_restart_has_the_configuration_that_arrives_in_the_same_cycle() {
        given().notConfigured().request(RESTART).turn().passes(Rule.CONFIGURE).ends(Rule.RESTART);
    }

    @Test
    void a_restart_may_have_its_own_limit() {
        Turn turn =
                given().request(
                                new OperatorRequest.Restart(
                                        new RestartFilter(
                                                null, null, false, Duration.ofSeconds(7))))
                        .turn();
        turn.begins(Rule.RESTART, new PostgresTask.Restart(null, Duration.ofSeconds(7)));
        assertThat(turn.memory().start().timeout()).isEqualTo(Duration.ofSeconds(7));
    }

    @Test
    void where_a_crash_is_to_fail_over_at_once_a_restart_still_gets_its_time() {
        given().iLead()
                .primary()
                .config("primary_start_timeout", 0)
                .request(RESTART)
                .turn()
                .begins(Rule.RESTART, new PostgresTask.Restart(null, Duration.ofMinutes(5)));
    }

    @Test
    void the_limit_of_a_restart_holds_until_the_server_runs_again() {
        OperatorRequest quick =
                new OperatorRequest.Restart(
                        new RestartFilter(null, null, false, Duration.ofSeconds(7)));
        for (Given member : List.of(given(), given().iLead().primary())) {
            Turn begun = member.request(quick).turn();
            PostgresTask restart = begun.begun(Rule.RESTART);
            Turn stops = begun.after().answered().running(restart).turn();
            assertThat(stops.memory().start().timeout()).isEqualTo(Duration.ofSeconds(7));
            Turn runs = stops.after().ended(restart, TaskResult.success()).turn();
            assertThat(runs.memory().start().timeout()).isNull();
        }
    }

    @Test
    void a_restart_whose_conditions_do_not_hold_is_refused() {
        isRefused(
                given().request(restart(MemberRole.PRIMARY, null, false)).turn(),
                Reason.CONDITIONS_NOT_MET);
        isRefused(given().request(restart(null, "15.4", false)).turn(), Reason.CONDITIONS_NOT_MET);
        isRefused(given().request(restart(null, null, true)).turn(), Reason.CONDITIONS_NOT_MET);
    }

    @Test
    void a_server_that_does_not_answer_is_restarted_in_the_role_it_has() {
        Duration minute = Duration.ofMinutes(1);
        given().starting(true, minute).request(RESTART).turn().ends(Rule.RESTART);
        given().unresponsive(false, minute).request(RESTART).turn().ends(Rule.RESTART);
        given().paused().standbyDown().request(RESTART).turn().ends(Rule.RESTART);
        given().paused()
                .leader(null)
                .down(ControlData.State.SHUT_DOWN)
                .request(RESTART)
                .turn()
                .ends(Rule.RESTART);
    }

    @Test
    void no_restart_makes_a_second_primary() {
        isRefused(
                given().paused().down(ControlData.State.SHUT_DOWN).request(RESTART).turn(),
                Reason.NOT_READY);
        isRefused(
                given().paused().starting(false, Duration.ofMinutes(1)).request(RESTART).turn(),
                Reason.NOT_READY);
    }

    @Test
    void what_can_not_be_restarted_says_why() {
        isRefused(given().standbyDown().request(RESTART).turn(), Reason.NOT_READY);
        isRefused(given().noData().request(RESTART).turn(), Reason.NOT_READY);
        isRefused(
                given().paused().standbyDown().request(restart(null, null, true)).turn(),
                Reason.NOT_READY);
    }

    @Test
    void a_restart_whose_conditions_hold_is_done() {
        given().request(restart(MemberRole.REPLICA, "15.5", false)).turn().ends(Rule.RESTART);
        given().iLead()
                .primary()
                .request(restart(MemberRole.PRIMARY, "16", false))
                .turn()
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
                .turn()
                .ends(Rule.RESTART);
    }

    @Test
    void what_is_no_version_is_refused_and_breaks_nothing() {
        isRefused(
                given().request(restart(null, "fifteen", false)).turn(), Reason.CONDITIONS_NOT_MET);
        isRefused(
                given().request(restart(null, "99999999999", false)).turn(),
                Reason.CONDITIONS_NOT_MET);
    }

    @Test
    void versions_are_numbers_as_the_server_counts_them() {
        assertThat(RequestRules.versionNumber("15.4")).isEqualTo(150_004);
        assertThat(RequestRules.versionNumber("16")).isEqualTo(160_000);
        assertThat(RequestRules.versionNumber("9.6.24")).isEqualTo(90_624);
        assertThat(RequestRules.versionNumber("9.6.24.1")).isEqualTo(-1);
        assertThat(RequestRules.versionNumber("")).isEqualTo(-1);
        assertThat(RequestRules.versionNumber("-1")).isEqualTo(-1);
    }

    @Test
    void a_synchronous_standby_gives_its_duty_back_before_it_restarts() {
        Given onDuty = given().config("synchronous_mode", true).sync("b", "a", 0).request(RESTART);
        Turn turn = onDuty.turn();
        turn.goes(Rule.GIVES_BACK_SYNC_DUTY);
        turn.after().sync("b", "c", 0).turn().ends(Rule.RESTART);
    }

    @Test
    void a_synchronous_standby_that_nobody_relieves_restarts_all_the_same() {
        given().config("synchronous_mode", true)
                .sync("b", "a", 0)
                .request(RESTART)
                .remember(m ->
                        m.syncDutyReleasedAtNanos = given().now - Duration.ofSeconds(20).toNanos())
                .turn()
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
    void a_scheduled_restart_that_waits_to_be_relieved_is_not_dropped_meanwhile() {
        Turn turn =
                scheduledOnDuty(Duration.ofSeconds(16))
                        .remember(m ->
                                m.syncDutyReleasedAtNanos =
                                        given().now - Duration.ofSeconds(16).toNanos())
                        .turn();
        turn.goes(Rule.GIVES_BACK_SYNC_DUTY);
        turn.after().later(Duration.ofSeconds(4)).turn().ends(Rule.RESTART);
    }

    @Test
    void a_standby_that_is_not_restarted_after_all_takes_its_synchronous_duty_again() {
        Turn asked = scheduledOnDuty(Duration.ZERO).turn();
        asked.goes(Rule.GIVES_BACK_SYNC_DUTY);
        assertThat(asked.memory().requests().syncDutyReleasedAtNanos()).isNotNull();
        Turn cancelled = asked.after().request(new OperatorRequest.CancelScheduledRestart()).turn();
        cancelled.answers(Rule.ACCEPT_REQUEST);
        Turn turn = cancelled.after().answered().turn();
        assertThat(turn.memory().requests().syncDutyReleasedAtNanos()).isNull();
    }

    private static final OperatorRequest TOMORROW =
            new OperatorRequest.ScheduleRestart(RestartFilter.NONE, WALL.plusSeconds(86_400));

    @Test
    void a_restart_is_scheduled() {
        Turn turn = given().request(TOMORROW).turn();
        turn.answers(Rule.ACCEPT_REQUEST);
        assertThat(turn.memory().requests().scheduledRestart())
                .isEqualTo(
                        new ScheduledRestart(
                                RestartFilter.NONE, WALL.plusSeconds(86_400), POSTMASTER_START));
    }

    @Test
    void one_restart_can_be_scheduled_and_none_in_pause() {
        isRefused(
                scheduled(WALL.plusSeconds(60)).request(TOMORROW).turn(), Reason.ALREADY_SCHEDULED);
        isRefused(given().paused().request(TOMORROW).turn(), Reason.PAUSED);
    }

    @Test
    void a_scheduled_restart_can_be_cancelled() {
        Turn turn =
                scheduled(WALL.plusSeconds(60))
                        .request(new OperatorRequest.CancelScheduledRestart())
                        .turn();
        turn.answers(Rule.ACCEPT_REQUEST);
        assertThat(turn.memory().requests().scheduledRestart()).isNull();
        isRefused(
                given().request(new OperatorRequest.CancelScheduledRestart()).turn(),
                Reason.NOTHING_SCHEDULED);
    }

    @Test
    void a_restart_that_was_scheduled_before_the_agent_was_restarted_is_still_planned() {
        ScheduledRestart published =
                new ScheduledRestart(RestartFilter.NONE, WALL.plusSeconds(60), POSTMASTER_START);
        Given restarted = given().member("a", m -> m.scheduledRestart(published));
        assertThat(restarted.turn().memory().requests().scheduledRestart())
                .as("what was cancelled stays cancelled")
                .isNull();
        restarted.remember(m -> m.lastHealthy = null);
        assertThat(restarted.turn().memory().requests().scheduledRestart()).isEqualTo(published);
    }

    @Test
    void a_scheduled_restart_waits_for_its_time_to_the_moment() {
        scheduled(WALL.plusSeconds(4)).turn().goes(Rule.FOLLOWS).holdsFor(Duration.ofSeconds(4));
    }

    @Test
    void a_scheduled_restart_is_done_when_it_is_due_and_then_forgotten() {
        Turn turn = scheduled(WALL).turn();
        turn.ends(Rule.RESTART);
        assertThat(turn.memory().requests().scheduledRestart()).isNull();
    }

    @Test
    void a_scheduled_restart_whose_time_is_long_over_is_dropped() {
        Turn turn = scheduled(WALL.minusSeconds(16)).turn();
        turn.goes(Rule.FOLLOWS).because("too far in the past");
        assertThat(turn.memory().requests().scheduledRestart()).isNull();
    }

    @Test
    void a_scheduled_restart_is_dropped_when_the_server_was_restarted_meanwhile() {
        Turn turn =
                given().remember(m ->
                                m.scheduledRestart =
                                        new ScheduledRestart(
                                                RestartFilter.NONE, WALL, Instant.EPOCH))
                        .turn();
        turn.goes(Rule.FOLLOWS).because("restarted in the meantime");
        assertThat(turn.memory().requests().scheduledRestart()).isNull();
    }

    @Test
    void a_scheduled_restart_whose_conditions_do_not_hold_any_more_is_dropped() {
        Turn turn =
                given().remember(m ->
                                m.scheduledRestart =
                                        new ScheduledRestart(
                                                new RestartFilter(
                                                        MemberRole.PRIMARY, null, false, null),
                                                WALL,
                                                POSTMASTER_START))
                        .turn();
        turn.goes(Rule.FOLLOWS);
        assertThat(turn.memory().requests().scheduledRestart()).isNull();
    }

    @Test
    void in_pause_a_scheduled_restart_is_kept() {
        Turn turn = scheduled(WALL.minusSeconds(60)).paused().turn();
        turn.goes(Rule.FOLLOWS);
        assertThat(turn.memory().requests().scheduledRestart()).isNotNull();
    }

    // ---- reinitialize

    private static OperatorRequest reinitialize(boolean fromLeader) {
        return new OperatorRequest.Reinitialize(false, fromLeader);
    }

    @Test
    void a_member_is_made_anew_on_request_and_in_pause_too() {
        given().request(reinitialize(false))
                .turn()
                .begins(Rule.REINITIALIZE, new PostgresTask.Reinitialize(upstreamOf("b"), false));
        given().paused().request(reinitialize(false)).turn().ends(Rule.REINITIALIZE);
        given().standbyDown().request(reinitialize(false)).turn().ends(Rule.REINITIALIZE);
    }

    @Test
    void a_member_is_made_anew_from_the_leader_where_that_is_asked_for() {
        Given tagged = given().member("c", m -> m.tags(new Tags(Map.of("clonefrom", true))));
        tagged.request(reinitialize(true))
                .turn()
                .begins(Rule.REINITIALIZE, new PostgresTask.Reinitialize(upstreamOf("b"), true));
        given().member("c", m -> m.tags(new Tags(Map.of("clonefrom", true))))
                .request(reinitialize(false))
                .turn()
                .begins(Rule.REINITIALIZE, new PostgresTask.Reinitialize(upstreamOf("c"), false));
    }

    @Test
    void a_synchronous_standby_gives_its_duty_back_before_it_is_made_anew() {
        Given onDuty =
                given().config("synchronous_mode", true)
                        .sync("b", "a", 0)
                        .request(reinitialize(false));
        onDuty.turn().goes(Rule.GIVES_BACK_SYNC_DUTY);
        given().config("synchronous_mode", true)
                .sync("b", "c", 0)
                .request(reinitialize(false))
                .turn()
                .ends(Rule.REINITIALIZE);
    }

    @Test
    void a_leader_is_not_made_anew() {
        isRefused(given().iLead().primary().request(reinitialize(false)).turn(), Reason.IS_LEADER);
        isRefused(
                given().leader("a")
                        .deniesLease(Rule.LEASE_REGAINED)
                        .request(reinitialize(false))
                        .turn(),
                Reason.IS_LEADER);
    }

    @Test
    void a_standby_cluster_without_a_leader_replaces_only_unusable_data_from_its_source() {
        Turn turn =
                leaderlessSite()
                        .data(new DataFacts(Set.of(), null, DataFacts.Interrupted.REWIND))
                        .turn()
                        .ends(Rule.REINITIALIZE);

        assertThat(turn.last().decision())
                .matches(decision ->
                        decision
                                instanceof
                                Decision.Begin(
                                        _,
                                        PostgresTask.Reinitialize(Upstream.Remote _, _),
                                        _));
        isRefused(leaderlessSite().turn(), Reason.NO_LEADER);
    }

    private static Given leaderlessSite() {
        return given().standbyCluster().leader(null).standbyDown().request(reinitialize(false));
    }

    @Test
    void without_a_leader_nothing_is_made_anew() {
        isRefused(given().leader(null).request(reinitialize(false)).turn(), Reason.NO_LEADER);
        isRefused(given().without("b").request(reinitialize(false)).turn(), Reason.NO_LEADER);
    }
}
