package io.tamada.ha.policy;

import static io.tamada.ha.policy.Answers.standbyAt;
import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.questions.Waits;
import io.tamada.ha.policy.questions.recovery.Connections;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the rules for a server that cannot be queried, makes no progress, or is stopped outside the agent.
class ServerHealthRulesTest {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final PostgresTask CLONE = new PostgresTask.Clone(Given.upstreamOf("c"), false);

    private static Given leader() {
        return given().iLead().primary().peer("b", standbyAt(1000));
    }

    private static Given promoting() {
        Given winner = given().iLead().peer("c", standbyAt(1000));
        return winner.running(winner.turn().begun(Rule.PROMOTE));
    }

    @Test
    void a_primary_that_only_the_agent_can_not_reach_stays() {
        for (Cause cause : EnumSet.complementOf(EnumSet.of(Cause.NOT_ACCEPTING))) {
            Given leader = leader().unresponsive(true, HOUR).connectionsFail(cause, HOUR);

            leader.turn().holds(Rule.UNRESPONSIVE).passes(Rule.GUARD);
            assertThat(Connections.problem(leader.observation())).asString().contains("the error");
        }
    }

    @Test
    void a_reload_reaches_a_server_that_refuses_the_login() {
        leader().unresponsive(true, HOUR)
                .connectionsFail(Cause.LOGIN_REFUSED, HOUR)
                .notConfigured()
                .turn()
                .goes(Rule.CONFIGURE, Rule.UNRESPONSIVE);
        given().unresponsive(false, HOUR)
                .connectionsFail(Cause.LOGIN_REFUSED, HOUR)
                .notConfigured()
                .turn()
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
                .turn()
                .passes(Rule.RETAKE_LEASE)
                .holds(Rule.UNRESPONSIVE);
        leader().postgres(locked)
                .connectionsFail(Cause.LOGIN_REFUSED, HOUR)
                .switchover("a", "b")
                .turn()
                .ends(Rule.HAND_OVER);
    }

    @Test
    void a_primary_that_accepts_no_connections_is_replaced_or_restarted_within_the_timeout() {
        leader().connectionsFail(Cause.NOT_ACCEPTING, Duration.ofSeconds(200))
                .turn()
                .holds(Rule.LEADS);
        leader().connectionsFail(Cause.NOT_ACCEPTING, Duration.ofSeconds(225))
                .turn()
                .ends(Rule.HUNG);
        given().iLead()
                .primary()
                .connectionsFail(Cause.NOT_ACCEPTING, HOUR)
                .turn()
                .ends(Rule.RESTART_HUNG);
        leader().paused().connectionsFail(Cause.NOT_ACCEPTING, HOUR).turn().holds(Rule.LEADS);
    }

    @Test
    void a_standby_that_accepts_no_connections_does_not_race_and_is_restarted() {
        given().nobodyLeads()
                .connectionsFail(Cause.NOT_ACCEPTING, Duration.ZERO)
                .turn()
                .holds(Rule.NO_RACE_WHILE_HUNG);
        given().connectionsFail(Cause.NOT_ACCEPTING, HOUR).turn().ends(Rule.RESTART_HUNG);
    }

    @Test
    void a_recovery_is_ended_only_when_it_makes_no_progress() {
        leader().starting(false, HOUR)
                .stalledFor(Duration.ofSeconds(10))
                .turn()
                .holds(Rule.STILL_STARTING);
        leader().starting(false, HOUR)
                .stalledFor(Duration.ofMinutes(5))
                .turn()
                .ends(Rule.START_TOO_SLOW);
        given().iLead().starting(false, HOUR).stalledFor(HOUR).turn().ends(Rule.RESTART_HUNG);
        given().iLead()
                .running(new PostgresTask.CrashRecovery(), HOUR, false)
                .stalledFor(Duration.ZERO)
                .turn()
                .holds(Rule.KEEPS_LEASE_DURING_TASK);
    }

    @Test
    void a_shutdown_that_somebody_else_began_is_completed() {
        Given leader = leader().stoppingPrimary(null);
        leader.turn().holds(Rule.LEADER_STOPS);

        leader.later(Duration.ofSeconds(5)).turn().ends(Rule.COMPLETE_SHUTDOWN);
    }

    @Test
    void a_promotion_gives_way_only_when_it_stalls_and_somebody_can_take_over() {
        promoting().stalledFor(Duration.ofSeconds(39)).turn().holds(Rule.KEEPS_LEASE_DURING_TASK);
        promoting().stalledFor(Duration.ofSeconds(40)).turn().fences(Rule.PROMOTION_STALLED);
        promoting().without("c").stalledFor(HOUR).turn().holds(Rule.KEEPS_LEASE_DURING_TASK);
    }

    @Test
    void a_winner_whose_start_stalls_gives_way_too() {
        PostgresTask start = new PostgresTask.StartStandby(Upstream.none(), false, HOUR);
        Given winner = promoting().running(start).starting(true, HOUR);
        winner.stalledFor(Duration.ofSeconds(39)).turn().holds(Rule.KEEPS_LEASE_DURING_TASK);
        winner.stalledFor(Duration.ofSeconds(40)).turn().fences(Rule.PROMOTION_STALLED);
        promoting()
                .idle()
                .starting(true, HOUR)
                .stalledFor(Duration.ofSeconds(40))
                .turn()
                .fences(Rule.PROMOTION_STALLED);
    }

    @Test
    void a_winner_whose_server_dies_in_each_promotion_gives_way() {
        promoting()
                .idle()
                .standbyDown()
                .remember(m -> m.failedPromotions = 1)
                .turn()
                .ends(Rule.START_TO_PROMOTE);
        Given winner = promoting().idle().standbyDown().remember(m -> m.failedPromotions = 2);
        winner.turn().fences(Rule.PROMOTION_STALLED);
        winner.turn().passes(Rule.RELEASE_STEPPING_DOWN);
        promoting()
                .without("c")
                .idle()
                .standbyDown()
                .remember(m -> m.failedPromotions = 2)
                .turn()
                .ends(Rule.START_TO_PROMOTE);
    }

    @Test
    void the_synchronous_standbys_return_only_if_recovery_has_not_ended() {
        for (ControlData.State state :
                List.of(ControlData.State.IN_ARCHIVE_RECOVERY, ControlData.State.IN_PRODUCTION)) {
            Given winner =
                    given().config("synchronous_mode", true)
                            .sync("b", "ac", 0)
                            .iLead()
                            .peer("c", standbyAt(1000));
            SyncState election = winner.view.sync().value();
            winner.running(winner.turn().begun(Rule.PROMOTE))
                    .stalledFor(HOUR)
                    .turn()
                    .fences(Rule.PROMOTION_STALLED);

            Turn turn = winner.idle().down(state).turn();

            if (state == ControlData.State.IN_PRODUCTION) {
                turn.never(Rule.SYNC_KEY_RESTORED).ends(Rule.START_CRASHED_PRIMARY);
            } else {
                assertThat(turn.passes(Rule.RELEASE_STEPPING_DOWN).wrote(Rule.SYNC_KEY_RESTORED))
                        .isEqualTo(new DcsEntry.Sync(election));
            }
        }
    }

    @Test
    void a_stalled_copy_raises_an_alarm_and_is_cancelled_when_its_source_is_gone() {
        Given member = given().noData().running(CLONE).stalledFor(HOUR);
        Step step = member.turn().holds(Rule.TASK_RUNS).last();
        assertThat(Waits.problem(member.observation(), step))
                .asString()
                .contains("makes no progress", "reinit CLUSTER a --force");

        member.without("c").turn().cancels(Rule.COPY_STALLED);
    }

    @Test
    void a_stalled_rewind_is_cancelled_only_when_its_source_is_gone() {
        PostgresTask rewind = new PostgresTask.Rewind(Given.upstreamOf("c"));
        given().noData().running(rewind).stalledFor(HOUR).turn().holds(Rule.TASK_RUNS);
        given().noData().running(rewind).without("c").turn().holds(Rule.TASK_RUNS);
        given().noData()
                .running(rewind)
                .stalledFor(HOUR)
                .without("c")
                .turn()
                .cancels(Rule.COPY_STALLED);
    }

    @Test
    void a_rewind_that_failed_at_once_is_not_repeated_at_once() {
        given().postgres(Given.standby(1, 1000, Upstream.none(), null))
                .rewind(new RewindState.Needed("forked", true))
                .ended(
                        new PostgresTask.Rewind(Given.upstreamOf("b")),
                        new TaskResult.Failed("no login", true))
                .turn()
                .holds(Rule.REWIND_FAILED);
    }

    @Test
    void a_wait_that_lasts_raises_an_alarm_with_its_cause() {
        Given member = given().nobodyLeads().tag("nofailover", true);
        assertThat(Waits.problem(member.observation(), member.turn().last())).isNull();

        Step step = member.later(Given.TTL).turn().last();

        assertThat(Waits.problem(member.observation(), step))
                .asString()
                .contains("no leader", "not allowed to promote", "tamadactl failover");
    }

    @Test
    void the_old_primary_starts_as_a_standby_when_its_successor_is_not_promoted() {
        Given old = given().member("b", m -> m.role(MemberRole.REPLICA)).down(Given.shutDown());
        old.turn().holds(Rule.DIVERGENCE_UNKNOWN);

        old.later(Duration.ofSeconds(15)).turn().ends(Rule.START_STANDBY);
    }
}
