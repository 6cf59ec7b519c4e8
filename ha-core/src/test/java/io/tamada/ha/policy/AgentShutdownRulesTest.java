package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.upstreamOf;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Tests the rules for agent shutdown.
class AgentShutdownRulesTest {

    private static Stop stop(boolean checkpoint) {
        return new Stop(Stop.Mode.FAST, checkpoint, null, Stop.Reason.SHUTDOWN);
    }

    @Test
    void a_standby_is_stopped_and_the_agent_exits() {
        given().leaving().runCycle().begins(Rule.LEAVE_STOPS, stop(false));
        given().leaving().standbyDown().runCycle().exits(Rule.LEAVE, 0);
    }

    @Test
    void a_leader_is_stopped_and_releases_the_lease() {
        given().leaving().iLead().primary().runCycle().begins(Rule.LEAVE_HANDS_OVER, stop(true));
        CycleResult cycle = given().leaving().iLead().down(Given.shutDown()).runCycle();
        cycle.goes(Rule.LEAVE_RELEASES, Rule.LEAVE);
        assertThat(cycle.coordinated(Rule.LEAVE_RELEASES))
                .isEqualTo(new CoordinationStep.Release(Lsn.of(990)));
    }

    @Test
    void the_lease_is_released_as_soon_as_a_standby_has_the_shutdown_checkpoint() {
        given().leaving()
                .iLead()
                .steppingDown(SteppingDown.Why.SHUTDOWN, null, Duration.ofSeconds(1), false)
                .stoppingPrimary(Given.shutDown())
                .running(stop(true))
                .peer("c", standbyAt(1100))
                .runCycle()
                .goes(Rule.ASK_SUCCESSORS, Rule.RELEASE_EARLY, Rule.LEAVE_WAITS_FOR_TASK);
    }

    @Test
    void a_leader_stops_even_if_the_dcs_is_unreachable() {
        given().leaving().iLead().primary().storeSilent().runCycle().ends(Rule.LEAVE_HANDS_OVER);
        given().leaving()
                .iLead()
                .storeSilent()
                .stoppingPrimary(Given.shutDown())
                .running(stop(true))
                .runCycle()
                .goes(Rule.LEAVE_WAITS_FOR_TASK);
    }

    @Test
    void a_server_that_does_not_stop_is_stopped_by_force() {
        given().leaving()
                .primary()
                .ended(stop(true), new TaskResult.Failed("hangs", true))
                .runCycle()
                .fences(Rule.FENCE_LEAVING);
    }

    @Test
    void a_server_probed_just_before_it_stopped_is_not_stopped_by_force() {
        given().leaving()
                .primary()
                .ended(stop(true), TaskResult.success())
                .runCycle()
                .ends(Rule.LEAVE_STOPS);
    }

    @Test
    void a_running_task_is_cancelled() {
        PostgresTask clone = new PostgresTask.Clone(upstreamOf("b"), false);
        given().leaving().running(clone).runCycle().cancels(Rule.LEAVE_CANCELS_TASK);
        given().leaving()
                .running(clone, Duration.ofSeconds(1), true)
                .runCycle()
                .goes(Rule.LEAVE_WAITS_FOR_TASK);
    }

    @Test
    void a_synchronous_standby_is_removed_from_the_sync_key_before_it_stops() {
        given().leaving()
                .config("synchronous_mode", true)
                .sync("b", "a", 0)
                .runCycle()
                .goes(Rule.GIVES_BACK_SYNC_DUTY);
    }

    @Test
    void in_pause_the_server_keeps_running_and_the_lease_is_left_to_expire() {
        given().leaving()
                .paused()
                .iLead()
                .primary()
                .runCycle()
                .goes(Rule.LEAVE_RUNNING)
                .exits(Rule.LEAVE_RUNNING, 0);
    }
}
