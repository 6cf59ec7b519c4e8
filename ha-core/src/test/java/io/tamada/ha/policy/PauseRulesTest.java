package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.upstreamOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
        given().paused().rewind(leftover).standbyDown().runCycle().goes(Rule.DOWN_IN_PAUSE);
    }

    @Test
    void a_running_standby_is_not_stopped_for_a_rewind() {
        CycleResult cycle =
                given().paused().rewind(new RewindState.Needed("ahead", true)).runCycle();
        cycle.goes(Rule.FOLLOW, Rule.WAIT_FOR_RESUME);
        assertThat(cycle.last().says()).contains("rewind");
    }

    @Test
    void a_server_is_started_only_once_after_a_reinitialization() {
        CycleResult started =
                given().paused()
                        .standbyDown()
                        .ended(
                                new PostgresTask.Reinitialize(upstreamOf("b"), false),
                                TaskResult.success())
                        .runCycle();
        started.ends(Rule.START_STANDBY);
        started.after()
                .ended(
                        new PostgresTask.StartStandby(
                                upstreamOf("b"), false, Duration.ofMinutes(5)),
                        TaskResult.success())
                .runCycle()
                .goes(Rule.DOWN_IN_PAUSE);
    }

    /// A member of a paused standby cluster whose leader key has expired.
    private static Given withoutLeader(@Nullable Upstream upstream) {
        return given().standbyCluster()
                .paused()
                .knownStore(view -> view.leader(Given.A))
                .nobodyLeads()
                .postgres(Given.standby(1, 1000, upstream, "streaming"));
    }

    private static Upstream source() {
        ConfigDocument config =
                ConfigDocument.of(Map.of("standby_cluster", Map.of("host", "far", "port", 5432)));
        return new Upstream.Remote(
                Objects.requireNonNull(ClusterSettings.of(config).standbyCluster()));
    }

    @Test
    void a_standby_leader_takes_its_key_again() {
        withoutLeader(source())
                .runCycle()
                .passes(Rule.RETAKE_LEASE)
                .ends(Rule.LEADS_STANDBY_CLUSTER);
    }

    @Test
    void a_standby_leader_takes_its_key_again_after_a_restart_of_its_agent() {
        Given restarted = withoutLeader(null).remember(m -> m.lastHealthy = null);
        restarted.lastUpstream =
                new Upstream.Member(MemberName.of("far:5432"), "postgres://far:5432");
        restarted.runCycle().passes(Rule.RETAKE_LEASE);
    }

    @Test
    void the_other_members_of_a_standby_cluster_do_not_take_the_key() {
        withoutLeader(upstreamOf("b"))
                .runCycle()
                .never(Rule.RETAKE_LEASE)
                .ends(Rule.NO_RACE_IN_PAUSE);
        withoutLeader(null).runCycle().never(Rule.RETAKE_LEASE).ends(Rule.NO_RACE_IN_PAUSE);
    }

    @Test
    void a_standby_leader_leaves_the_key_to_a_requested_candidate() {
        withoutLeader(source()).failoverTo("b").runCycle().never(Rule.RETAKE_LEASE);
    }

    @Test
    void a_nofailover_member_that_follows_the_source_does_not_take_the_key() {
        withoutLeader(source())
                .tag("nofailover", true)
                .runCycle()
                .never(Rule.RETAKE_LEASE)
                .ends(Rule.NO_RACE_IN_PAUSE);
    }

    @Test
    void a_member_that_has_seen_another_leader_does_not_take_the_key() {
        withoutLeader(source())
                .remember(m -> m.lastHealthy = given().view)
                .runCycle()
                .never(Rule.RETAKE_LEASE)
                .ends(Rule.NO_RACE_IN_PAUSE);
    }
}
