package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.upstreamOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A paused agent leaves the server alone, whatever it found out before the pause.
class PauseRulesTest {

    static Stream<RewindState> leftovers() {
        return Stream.of(
                new RewindState.Check(),
                new RewindState.Needed("ahead", true),
                new RewindState.Rewound());
    }

    @ParameterizedTest
    @MethodSource("leftovers")
    void a_standby_that_the_operator_stopped_stays_down(RewindState leftover) {
        given().paused().rewind(leftover).standbyDown().turn().goes(Rule.DOWN_IN_PAUSE);
    }

    @Test
    void a_running_standby_is_not_stopped_for_a_rewind() {
        Turn turn = given().paused().rewind(new RewindState.Needed("ahead", true)).turn();
        turn.goes(Rule.FOLLOW, Rule.WAIT_FOR_RESUME);
        assertThat(turn.last().says()).contains("rewind");
    }

    @Test
    void the_start_after_a_reinitialization_is_owed_once() {
        Turn started =
                given().paused()
                        .standbyDown()
                        .ended(
                                new PostgresTask.Reinitialize(upstreamOf("b"), false),
                                TaskResult.success())
                        .turn();
        started.ends(Rule.START_STANDBY);
        started.after()
                .ended(
                        new PostgresTask.StartStandby(
                                upstreamOf("b"), false, Duration.ofMinutes(5)),
                        TaskResult.success())
                .turn()
                .goes(Rule.DOWN_IN_PAUSE);
    }
}
