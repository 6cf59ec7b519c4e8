package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.upstreamOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// No path connects a standby to a leader that may lack some of its WAL.
class SharedHistoryRulesTest {
    private static final PostgresOrder DETACH = new PostgresOrder.Follow(Upstream.none(), false);
    private static final Divergence DIVERGED = new Divergence.Diverged("it is ahead");

    static List<RewindState> unrepaired() {
        return List.of(
                new RewindState.Needed("it is ahead", true), new RewindState.Failed("no WAL"));
    }

    /// `b` leads on the second timeline, and `pg_rewind` is off.
    private static Given afterFailover() {
        return given().member("b", m -> m.timeline(Timeline.of(2)))
                .settings(me ->
                        new MemberSettings(
                                me.name(),
                                me.apiUrl(),
                                me.connUrl(),
                                me.tags(),
                                true,
                                false,
                                false,
                                false,
                                false,
                                false));
    }

    private static Upstream startsFrom(Given member) {
        return ((PostgresTask.StartStandby) member.runCycle().begun(Rule.START_STANDBY)).upstream();
    }

    private static Given backup(Given member) {
        return member.postgres(
                new LocalPostgres.Stopped(
                        Given.control(ControlData.State.IN_PRODUCTION, 1),
                        false,
                        false,
                        true,
                        null));
    }

    @ParameterizedTest
    @MethodSource("unrepaired")
    void diverged_data_starts_without_an_upstream(RewindState state) {
        assertThat(startsFrom(afterFailover().rewind(state).standbyDown()))
                .isEqualTo(Upstream.none());
    }

    @ParameterizedTest
    @MethodSource("unrepaired")
    void a_diverged_standby_is_detached_and_stays_so(RewindState state) {
        for (Given member : List.of(afterFailover(), afterFailover().paused())) {
            CycleResult cycle =
                    member.rewind(state)
                            .postgres(Given.standby(1, 1000, upstreamOf("b"), null))
                            .runCycle();
            assertThat(cycle.ordered(Rule.FOLLOW)).isEqualTo(DETACH);
            member.postgres(Given.standby(1, 1000, Upstream.none(), null))
                    .runCycle()
                    .goes(Rule.DIVERGED_FOR_GOOD);
        }
    }

    @ParameterizedTest
    @MethodSource("unrepaired")
    void a_diverged_standby_follows_a_later_primary_that_has_its_wal(RewindState state) {
        CycleResult cycle =
                afterFailover()
                        .rewind(state)
                        .postgres(Given.standby(1, 1000, Upstream.none(), null))
                        .history(1000)
                        .runCycle();

        assertThat(cycle.passes(Rule.COMPARE_WITH_LEADER).ordered(Rule.FOLLOW))
                .isEqualTo(new PostgresOrder.Follow(upstreamOf("b"), false));
    }

    @Test
    void a_rewind_that_changed_nothing_does_not_clear_the_divergence() {
        assertThat(startsFrom(afterFailover().rewind(new RewindState.Rewound()).standbyDown()))
                .isEqualTo(Upstream.none());
    }

    @Test
    void a_backup_of_an_earlier_timeline_is_compared_but_not_repaired_before_its_start() {
        backup(given()).runCycle().goes(Rule.START_STANDBY);
        assertThat(startsFrom(backup(afterFailover()))).isEqualTo(upstreamOf("b"));
        assertThat(
                        startsFrom(
                                backup(given().member("b", m -> m.timeline(Timeline.of(2))))
                                        .compared(DIVERGED)))
                .isEqualTo(Upstream.none());
    }

    @Test
    void a_standby_that_is_ahead_of_the_winner_waits_for_the_promotion() {
        given().leader("c")
                .member("c", m -> m.timeline(Timeline.FIRST).position(Lsn.of(999)))
                .runCycle()
                .goes(Rule.DIVERGENCE_UNKNOWN);
    }

    @Test
    void a_stream_from_a_failed_host_does_not_replace_the_comparison() {
        CycleResult cycle =
                afterFailover()
                        .postgres(Given.streaming(1, 1000, upstreamOf("c")))
                        .compared(DIVERGED)
                        .runCycle();

        assertThat(cycle.ordered(Rule.FOLLOW)).isEqualTo(DETACH);
    }

    @Test
    void a_stream_on_a_timeline_that_the_leader_has_left_does_not_replace_the_comparison() {
        CycleResult cycle =
                afterFailover()
                        .member(
                                "b",
                                m ->
                                        m.extra(
                                                MemberExtras.parse(
                                                        Map.of("lineage", "1@0/0 2@0/100#7"))))
                        .data(
                                new DataFacts(
                                        Set.of(),
                                        null,
                                        DataFacts.Interrupted.NOTHING,
                                        false,
                                        Lineage.parse("1@0/0"),
                                        1))
                        .compared(DIVERGED)
                        .runCycle();

        assertThat(cycle.ordered(Rule.FOLLOW)).isEqualTo(DETACH);
    }

    @Test
    void a_starting_server_does_not_connect_before_the_comparison_either() {
        afterFailover()
                .startingFrom(upstreamOf("c"))
                .compared(DIVERGED)
                .runCycle()
                .never(Rule.FOLLOW);
    }

    @Test
    void the_primary_does_not_choose_a_diverged_standby_that_has_connected() {
        TimelineHistory history = Objects.requireNonNull(given().history(900).view.history());
        LocalPostgres primary =
                new LocalPostgres.Primary(
                        Given.server(2, List.of(Given.sender("c", "async", 1000)), Map.of()),
                        Lsn.of(1000),
                        "",
                        "on",
                        history,
                        true);
        LongFunction<CycleResult> standbyAt =
                end ->
                        given().config("synchronous_mode", true)
                                .iLead()
                                .sync("a", "", 0)
                                .history(900)
                                .postgres(primary)
                                .member(
                                        "c",
                                        m ->
                                                m.replicationState(null)
                                                        .timeline(Timeline.FIRST)
                                                        .position(Lsn.of(end)))
                                .runCycle();

        standbyAt.apply(900).passes(Rule.SYNC_NAMES);
        standbyAt.apply(901).never(Rule.SYNC_NAMES);
    }
}
