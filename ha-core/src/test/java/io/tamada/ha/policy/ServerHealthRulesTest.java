package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.questions.WaitAlarms;
import io.tamada.ha.policy.questions.recovery.ConnectionFailures;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the rules for a server that cannot be queried, makes no progress, or is stopped outside
/// the agent.
class ServerHealthRulesTest {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final PostgresTask CLONE = new PostgresTask.Clone(Given.upstreamOf("c"), false);

    private static Given leader() {
        return given().iLead().primary().peer("b", standbyAt(1000));
    }

    private static Given promoting() {
        Given winner = given().iLead().peer("c", standbyAt(1000));
        return winner.running(winner.runCycle().begun(Rule.PROMOTE));
    }

    @Test
    void a_primary_that_only_the_agent_cannot_reach_stays_the_leader() {
        for (Cause cause : EnumSet.complementOf(EnumSet.of(Cause.NOT_ACCEPTING))) {
            Given leader = leader().unresponsive(true, HOUR).connectionsFail(cause, HOUR);

            leader.runCycle().holds(Rule.UNRESPONSIVE).passes(Rule.GUARD);
            assertThat(ConnectionFailures.problem(leader.observation()))
                    .asString()
                    .contains("the error");
        }
    }

    @Test
    void a_reload_reaches_a_server_that_refuses_the_login() {
        leader().unresponsive(true, HOUR)
                .connectionsFail(Cause.LOGIN_REFUSED, HOUR)
                .notConfigured()
                .runCycle()
                .goes(Rule.CONFIGURE, Rule.UNRESPONSIVE);
        given().unresponsive(false, HOUR)
                .connectionsFail(Cause.LOGIN_REFUSED, HOUR)
                .notConfigured()
                .runCycle()
                .goes(Rule.CONFIGURE, Rule.NOT_READY_TO_FOLLOW);
    }

    @Test
    void a_primary_that_refuses_the_login_takes_a_free_key_back_and_can_be_handed_over() {
        LocalPostgres locked =
                new LocalPostgres.Unresponsive(
                        Given.control(ControlData.State.IN_PRODUCTION, 1), true, HOUR, "refused");

        given().nobodyLeads()
                .postgres(locked)
                .connectionsFail(Cause.LOGIN_REFUSED, HOUR)
                .runCycle()
                .passes(Rule.RETAKE_LEASE)
                .holds(Rule.UNRESPONSIVE);
        leader().postgres(locked)
                .connectionsFail(Cause.LOGIN_REFUSED, HOUR)
                .switchover("a", "b")
                .runCycle()
                .ends(Rule.HAND_OVER);
    }

    @Test
    void a_primary_that_accepts_no_connections_is_replaced_or_restarted_within_the_timeout() {
        leader().connectionsFail(Cause.NOT_ACCEPTING, Duration.ofSeconds(200))
                .runCycle()
                .holds(Rule.LEADS);
        leader().connectionsFail(Cause.NOT_ACCEPTING, Duration.ofSeconds(225))
                .runCycle()
                .ends(Rule.HUNG);
        given().iLead()
                .primary()
                .connectionsFail(Cause.NOT_ACCEPTING, HOUR)
                .runCycle()
                .ends(Rule.RESTART_HUNG);
        leader().paused().connectionsFail(Cause.NOT_ACCEPTING, HOUR).runCycle().holds(Rule.LEADS);
    }

    @Test
    void a_standby_that_accepts_no_connections_does_not_race_and_is_restarted() {
        given().nobodyLeads()
                .connectionsFail(Cause.NOT_ACCEPTING, Duration.ZERO)
                .runCycle()
                .holds(Rule.NO_RACE_WHILE_HUNG);
        given().connectionsFail(Cause.NOT_ACCEPTING, HOUR).runCycle().ends(Rule.RESTART_HUNG);
    }

    @Test
    void a_recovery_is_ended_only_when_it_makes_no_progress() {
        leader().starting(false, HOUR)
                .stalledFor(Duration.ofSeconds(10))
                .runCycle()
                .holds(Rule.STILL_STARTING);
        leader().starting(false, HOUR)
                .stalledFor(Duration.ofMinutes(5))
                .runCycle()
                .ends(Rule.START_TOO_SLOW);
        given().iLead().starting(false, HOUR).stalledFor(HOUR).runCycle().ends(Rule.RESTART_HUNG);
        given().iLead()
                .running(new PostgresTask.CrashRecovery(), HOUR, false)
                .stalledFor(Duration.ZERO)
                .runCycle()
                .holds(Rule.KEEPS_LEASE_DURING_TASK);
    }

    @Test
    void a_shutdown_that_somebody_else_began_is_completed() {
        Given leader = leader().stoppingPrimary(null);
        leader.runCycle().holds(Rule.LEADER_STOPS);

        leader.later(Duration.ofSeconds(5)).runCycle().ends(Rule.COMPLETE_SHUTDOWN);
    }

    @Test
    void a_promotion_is_given_up_only_if_it_stalls_and_another_member_can_take_over() {
        promoting()
                .stalledFor(Duration.ofSeconds(39))
                .runCycle()
                .holds(Rule.KEEPS_LEASE_DURING_TASK);
        promoting().stalledFor(Duration.ofSeconds(40)).runCycle().fences(Rule.PROMOTION_STALLED);
        promoting().without("c").stalledFor(HOUR).runCycle().holds(Rule.KEEPS_LEASE_DURING_TASK);
    }

    @Test
    void a_winner_whose_start_stalls_lets_another_member_take_over() {
        PostgresTask start = new PostgresTask.StartStandby(Upstream.none(), false, HOUR);
        Given winner = promoting().running(start).starting(true, HOUR);
        winner.stalledFor(Duration.ofSeconds(39)).runCycle().holds(Rule.KEEPS_LEASE_DURING_TASK);
        winner.stalledFor(Duration.ofSeconds(40)).runCycle().fences(Rule.PROMOTION_STALLED);
        promoting()
                .idle()
                .starting(true, HOUR)
                .stalledFor(Duration.ofSeconds(40))
                .runCycle()
                .fences(Rule.PROMOTION_STALLED);
    }

    @Test
    void a_winner_whose_server_crashes_in_each_promotion_lets_another_member_take_over() {
        promoting()
                .idle()
                .standbyDown()
                .remember(m -> m.failedPromotions = 1)
                .runCycle()
                .ends(Rule.START_TO_PROMOTE);
        Given winner = promoting().idle().standbyDown().remember(m -> m.failedPromotions = 2);
        winner.runCycle().fences(Rule.PROMOTION_STALLED);
        winner.runCycle().passes(Rule.RELEASE_STEPPING_DOWN);
        promoting()
                .without("c")
                .idle()
                .standbyDown()
                .remember(m -> m.failedPromotions = 2)
                .runCycle()
                .ends(Rule.START_TO_PROMOTE);
    }

    @Test
    void the_sync_key_is_restored_only_if_recovery_has_not_ended() {
        for (ControlData.State state :
                List.of(ControlData.State.IN_ARCHIVE_RECOVERY, ControlData.State.IN_PRODUCTION)) {
            Given winner =
                    given().config("synchronous_mode", true)
                            .sync("b", "ac", 0)
                            .iLead()
                            .peer("c", standbyAt(1000));
            SyncState election = winner.view.sync().value();
            winner.running(winner.runCycle().begun(Rule.PROMOTE))
                    .stalledFor(HOUR)
                    .runCycle()
                    .fences(Rule.PROMOTION_STALLED);

            CycleResult cycle = winner.idle().down(state).runCycle();

            if (state == ControlData.State.IN_PRODUCTION) {
                cycle.never(Rule.SYNC_KEY_RESTORED).ends(Rule.START_CRASHED_PRIMARY);
            } else {
                assertThat(cycle.passes(Rule.RELEASE_STEPPING_DOWN).wrote(Rule.SYNC_KEY_RESTORED))
                        .isEqualTo(new DcsEntry.Sync(election));
            }
        }
    }

    @Test
    void a_stalled_copy_raises_an_alarm_and_is_cancelled_when_its_source_is_gone() {
        Given member = given().noData().running(CLONE).stalledFor(HOUR);
        Step step = member.runCycle().holds(Rule.TASK_RUNS).last();
        assertThat(WaitAlarms.problem(member.observation(), step))
                .asString()
                .contains("makes no progress", "reinit CLUSTER a --force");

        member.without("c").runCycle().cancels(Rule.COPY_STALLED);
    }

    @Test
    void a_stalled_rewind_is_cancelled_only_when_its_source_is_gone() {
        PostgresTask rewind = new PostgresTask.Rewind(Given.upstreamOf("c"));
        given().noData().running(rewind).stalledFor(HOUR).runCycle().holds(Rule.TASK_RUNS);
        given().noData().running(rewind).without("c").runCycle().holds(Rule.TASK_RUNS);
        given().noData()
                .running(rewind)
                .stalledFor(HOUR)
                .without("c")
                .runCycle()
                .cancels(Rule.COPY_STALLED);
    }

    @Test
    void a_rewind_that_failed_at_once_is_not_repeated_at_once() {
        given().postgres(Given.standby(1, 1000, Upstream.none(), null))
                .rewind(new RewindState.Needed("forked", true))
                .ended(
                        new PostgresTask.Rewind(Given.upstreamOf("b")),
                        new TaskResult.Failed("no login", true))
                .runCycle()
                .holds(Rule.REWIND_FAILED);
    }

    @Test
    void a_wait_that_lasts_raises_an_alarm_with_its_cause() {
        Given member = given().nobodyLeads().tag("nofailover", true);
        assertThat(WaitAlarms.problem(member.observation(), member.runCycle().last())).isNull();

        Step step = member.later(Given.TTL).runCycle().last();

        assertThat(WaitAlarms.problem(member.observation(), step))
                .asString()
                .contains("no leader", "not allowed to promote", "tamadactl failover");
    }

    @Test
    void the_old_primary_starts_as_a_standby_when_its_successor_is_not_promoted() {
        Given old = given().member("b", m -> m.role(MemberRole.REPLICA)).down(Given.shutDown());
        old.runCycle().holds(Rule.DIVERGENCE_UNKNOWN);

        old.later(Duration.ofSeconds(15)).runCycle().ends(Rule.START_STANDBY);
    }
}
