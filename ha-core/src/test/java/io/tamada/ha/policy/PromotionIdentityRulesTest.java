package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.questions.recovery.TimelineGaps;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Timeline numbers are reserved before a promotion, and positions are compared only within a
/// branch.
class PromotionIdentityRulesTest {

    private static final TaskResult REFUSED = new TaskResult.Failed("pre_promote", false);
    private static final long FORK = 0x200;
    private static final Lineage FIRST = Lineage.parse("1@0/0");
    private static final Lineage EARLIER = Lineage.parse("1@0/0 2@0/200#10");
    private static final Lineage LATER = Lineage.parse("1@0/0 2@0/200#20");
    private static final Lineage THIRD = Lineage.parse("1@0/0 3@0/200#30");

    private static Given on(Given member, Lineage lineage, long position) {
        TimelineHistory history =
                lineage.timeline() == 1
                        ? TimelineHistory.EMPTY
                        : given().history(FORK).view.history();
        return member.postgres(Given.standby(lineage.timeline(), position, Upstream.none(), null))
                .data(
                        new DataFacts(
                                Set.of(),
                                history,
                                DataFacts.Interrupted.NOTHING,
                                false,
                                lineage,
                                lineage.timeline()));
    }

    private static Given candidate(Lineage lineage, long position) {
        return on(given().nobodyLeads(), lineage, position);
    }

    private static Given reserved(Given member, int timeline, String by) {
        ClusterStatus.Reservation reservation =
                new ClusterStatus.Reservation(Timeline.of(timeline), MemberName.of(by));
        return member.store(v -> v.status(member.view.status().withReservation(reservation)));
    }

    private static Given published(Given member, Lineage lineage) {
        return member.history(FORK)
                .store(v ->
                        v.status(
                                new ClusterStatus(
                                        Lsn.of(1000), Map.of(), Set.of(), lineage, null)));
    }

    private static Given publishes(Given member, String other, Lineage lineage) {
        return member.member(
                other,
                m ->
                        m.timeline(Timeline.of(lineage.timeline()))
                                .extra(MemberExtras.parse(Map.of("lineage", lineage.toString()))));
    }

    private static Given quorum(Given member, String leader, String voters, int quorum) {
        return member.config("synchronous_mode", "quorum").sync(leader, voters, quorum);
    }

    private static List<Timeline> skipped(CycleResult cycle) {
        return ((PostgresTask.Promote) cycle.begun(Rule.PROMOTE)).skipped();
    }

    // ---- reservation

    @Test
    void the_next_number_is_reserved_before_the_promotion() {
        CycleResult cycle = candidate(FIRST, 1000).iLead().runCycle();

        assertThat(cycle.after().view.status().reservation())
                .isEqualTo(new ClusterStatus.Reservation(Timeline.of(2), Given.A));
        assertThat(skipped(cycle)).isEmpty();
    }

    @Test
    void numbers_that_another_member_may_have_used_are_skipped() {
        assertThat(skipped(reserved(candidate(FIRST, 1000).iLead(), 3, "b").runCycle()))
                .containsExactly(Timeline.of(2), Timeline.of(3));
        assertThat(skipped(published(candidate(FIRST, 1000).iLead(), THIRD).runCycle()))
                .containsExactly(Timeline.of(2), Timeline.of(3));
    }

    @Test
    void a_member_keeps_its_own_reservation_until_it_has_used_it() {
        assertThat(
                        skipped(
                                reserved(candidate(FIRST, 1000).iLead(), 2, "a")
                                        .runCycle()
                                        .never(Rule.RESERVE_TIMELINE)))
                .isEmpty();
        reserved(candidate(EARLIER, 1000).iLead(), 2, "a").runCycle().passes(Rule.RESERVE_TIMELINE);
    }

    @Test
    void there_is_no_promotion_without_a_reservation() {
        candidate(FIRST, 1000)
                .iLead()
                .refuses(Rule.RESERVE_TIMELINE)
                .runCycle()
                .holds(Rule.TIMELINE_NOT_RESERVED);
    }

    @Test
    void the_new_primary_replaces_the_reservation_with_its_lineage() {
        ClusterStatus status =
                reserved(candidate(THIRD, 1000).iLead().primary(3, 1000), 3, "a")
                        .runCycle()
                        .after()
                        .view
                        .status();

        assertThat(status.reservation()).isNull();
        assertThat(status.lineage()).isEqualTo(THIRD);
    }

    private static Given promotionEnds(Given member, TaskResult result) {
        CycleResult begun = member.runCycle();
        return begun.after().ended(begun.begun(Rule.PROMOTE), result);
    }

    @Test
    void a_reservation_is_withdrawn_if_pre_promote_fails() {
        CycleResult cycle = promotionEnds(candidate(FIRST, 1000).iLead(), REFUSED).runCycle();
        cycle.passes(Rule.WITHDRAW_TIMELINE).passes(Rule.PRE_PROMOTE_FAILED);
        assertThat(cycle.after().view.status().reservation()).isNull();
    }

    @Test
    void a_withdrawal_restores_the_reservation_of_a_lost_member() {
        CycleResult cycle =
                promotionEnds(reserved(candidate(FIRST, 1000).iLead(), 2, "b"), REFUSED).runCycle();
        assertThat(cycle.after().view.status().reservation())
                .isEqualTo(new ClusterStatus.Reservation(Timeline.of(2), MemberName.of("b")));
    }

    @Test
    void a_number_that_the_server_may_have_used_stays_reserved() {
        Given timedOut =
                promotionEnds(
                                candidate(FIRST, 1000).iLead(),
                                new TaskResult.Failed("timed out", true))
                        .runCycle()
                        .after()
                        .idle();
        promotionEnds(timedOut, REFUSED)
                .runCycle()
                .passes(Rule.PRE_PROMOTE_FAILED)
                .never(Rule.WITHDRAW_TIMELINE);
        // Reserved by an earlier agent, or under an earlier lease.
        promotionEnds(reserved(candidate(FIRST, 1000).iLead(), 2, "a"), REFUSED)
                .runCycle()
                .passes(Rule.PRE_PROMOTE_FAILED)
                .never(Rule.WITHDRAW_TIMELINE);
    }

    @Test
    void a_gap_is_reported_for_a_streamed_archive_until_it_is_confirmed() {
        Given leader =
                candidate(THIRD, 1000)
                        .iLead()
                        .primary(3, 1000, "", Given.sender("walreceiver", "async", 1000));
        assertThat(TimelineGaps.problem(leader.observation())).isNull();
        leader.primary(3, 1000, "", Given.sender("barman_receive_wal", "async", 1000));
        assertThat(String.valueOf(TimelineGaps.problem(leader.observation())))
                .contains("00000002.history", "archived_timeline=3");
        assertThat(TimelineGaps.problem(leader.config("archived_timeline", 3).observation()))
                .isNull();
        assertThat(TimelineGaps.problem(leader.config("archived_timeline", 9).observation()))
                .as("confirmed before a major upgrade")
                .isNotNull();
    }

    // ---- elections

    @Test
    void a_reserved_timeline_is_not_mistaken_for_a_restored_dcs() {
        Supplier<Given> voter =
                () ->
                        quorum(candidate(EARLIER, 1000), "b", "ac", 1)
                                .peer("c", standbyAt(900).lineage(EARLIER));

        reserved(voter.get(), 2, "b").runCycle().passes(Rule.WIN_RACE);
        voter.get().runCycle().holds(Rule.DCS_OUTDATED);
    }

    @Test
    void a_member_on_a_skipped_timeline_has_diverged() {
        published(candidate(EARLIER, 9000), THIRD)
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST)
                .because("not part of the cluster history");
    }

    @Test
    void more_wal_from_another_promotion_does_not_win() {
        published(candidate(EARLIER, 9000), LATER)
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST)
                .because("a different promotion");
        published(candidate(LATER, 1000), LATER)
                .peer("c", standbyAt(9000).lineage(EARLIER))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void the_later_promotion_wins_if_the_dcs_shows_neither() {
        candidate(EARLIER, 9000)
                .history(FORK)
                .peer("c", standbyAt(1000).lineage(LATER))
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST)
                .because("began later");
        candidate(LATER, 1000)
                .history(FORK)
                .peer("c", standbyAt(9000).lineage(EARLIER))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void a_member_outside_the_sync_key_must_have_the_wal_of_the_voters() {
        Supplier<Given> outsider =
                () -> reserved(quorum(candidate(LATER, 9000), "b", "c", 0), 3, "b");

        outsider.get()
                .peer("c", standbyAt(1000).lineage(EARLIER))
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST);
        outsider.get()
                .peer("c", standbyAt(FORK + 1).lineage(FIRST))
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST);
        outsider.get().peer("c", standbyAt(FORK).lineage(FIRST)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_voter_does_not_wait_for_a_reserved_timeline_outside_the_sync_key() {
        reserved(quorum(candidate(FIRST, 1000), "b", "a", 0), 3, "b")
                .member("c", m -> m.timeline(Timeline.of(2)))
                .peer("c", standbyAt(9000).lineage(EARLIER))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void a_voter_on_a_superseded_branch_votes_whatever_its_position() {
        reserved(quorum(candidate(THIRD, 1000), "b", "ac", 1), 3, "b")
                .peer("c", standbyAt(9000).lineage(EARLIER))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void a_member_without_a_lineage_is_compared_by_position() {
        published(candidate(LATER, 1000), LATER)
                .peer("c", standbyAt(9000).timeline(2))
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_successor_from_another_promotion_is_refused() {
        on(given().iLead(), LATER, 1000)
                .primary(2, 1000)
                .switchover("a", "c")
                .peer("c", standbyAt(9000).lineage(EARLIER))
                .runCycle()
                .never(Rule.HAND_OVER);
    }

    // ---- a peer that cannot be promoted

    @ParameterizedTest
    @EnumSource
    void a_later_timeline_is_ignored_only_if_it_has_diverged(PromotionObstacle obstacle) {
        PeerAnswerBuilder newer = standbyAt(9000).lineage(LATER).obstacle(obstacle);
        CycleResult crashed =
                given().leader("a")
                        .down(ControlData.State.IN_PRODUCTION)
                        .peer("b", newer)
                        .peer("c", standbyAt(1000))
                        .runCycle();
        CycleResult stale =
                candidate(FIRST, FORK)
                        .config("synchronous_mode", true)
                        .sync("b", "a", 0)
                        .member("c", m -> m.timeline(Timeline.of(2)))
                        .peer("c", newer)
                        .runCycle();

        if (obstacle == PromotionObstacle.DIVERGED) {
            crashed.ends(Rule.START_CRASHED_PRIMARY);
            stale.passes(Rule.WIN_RACE);
        } else {
            crashed.passes(Rule.SUPERSEDED).never(Rule.START_CRASHED_PRIMARY);
            stale.holds(Rule.NOT_THE_HEALTHIEST);
        }
    }

    @Test
    void an_unexplained_watchdog_flag_does_not_mean_divergence() {
        given().leader("a")
                .down(ControlData.State.IN_PRODUCTION)
                .peer("b", standbyAt(9000).timeline(2).watchdogFailed())
                .runCycle()
                .passes(Rule.SUPERSEDED);
    }

    // ---- following

    @Test
    void a_new_leader_is_followed_before_its_promotion_only_on_the_same_branch() {
        Supplier<Given> standby =
                () ->
                        on(given(), LATER, 1000)
                                .member(
                                        "b",
                                        m ->
                                                m.role(MemberRole.REPLICA)
                                                        .timeline(Timeline.of(LATER.timeline()))
                                                        .position(Lsn.of(1000)));

        publishes(standby.get(), "b", LATER).runCycle().passes(Rule.FOLLOW);
        publishes(standby.get(), "b", EARLIER)
                .runCycle()
                .never(Rule.FOLLOW)
                .holds(Rule.DIVERGENCE_UNKNOWN);
    }

    @Test
    void data_from_another_promotion_is_kept_whatever_the_settings() {
        Given standby =
                publishes(on(given(), LATER, 1000), "b", EARLIER)
                        .settings(me ->
                                new MemberSettings(
                                        me.name(),
                                        me.apiUrl(),
                                        me.connUrl(),
                                        me.tags(),
                                        true,
                                        true,
                                        true,
                                        true,
                                        true,
                                        false));

        CycleResult cycle = standby.runCycle().never(Rule.FOLLOW).holds(Rule.DIVERGED_FOR_GOOD);
        assertThat(LocalProblems.of(standby.observation(), cycle.memory()))
                .asString()
                .contains("different promotions", "tamadactl reinit");
    }

    @Test
    void a_member_on_another_branch_is_neither_a_relay_nor_a_clone_source() {
        Supplier<Given> cluster =
                () ->
                        publishes(publishes(given(), "b", THIRD), "c", EARLIER)
                                .member("c", m -> m.tags(new Tags(Map.of("clonefrom", true))));

        assertThat(
                        on(cluster.get(), FIRST, FORK)
                                .tag("replicatefrom", "c")
                                .runCycle()
                                .ordered(Rule.FOLLOW))
                .isEqualTo(new PostgresOrder.Follow(Given.upstreamOf("b"), false));
        cluster.get()
                .noData()
                .runCycle()
                .begins(Rule.CLONE, new PostgresTask.Clone(Given.upstreamOf("b"), false));
    }

    @Test
    void a_primary_admits_no_member_to_the_failsafe_list_before_it_publishes_its_timeline() {
        Given primary =
                reserved(
                        given().config("failsafe_mode", true)
                                .failsafe("a", "b")
                                .nobodyLeads()
                                .primary(2, 1000),
                        2,
                        "a");
        primary.runCycle().passes(Rule.RETAKE_LEASE).passes(Rule.PUBLISH_STATUS);
        assertThat(primary.view.failsafe().value().members()).hasSize(2);
        primary.runCycle();
        assertThat(primary.view.failsafe().value().members()).hasSize(3);
    }

    private static CycleResult followingThird(Lineage mine, long position) {
        return publishes(on(given(), mine, position), "b", THIRD)
                .rewind(new RewindState.Check())
                .runCycle();
    }

    @Test
    void the_leaders_lineage_replaces_the_comparison_of_a_standby_on_its_branch() {
        followingThird(FIRST, FORK).never(Rule.COMPARE_WITH_LEADER).passes(Rule.FOLLOW);
        followingThird(FIRST, FORK + 1).passes(Rule.COMPARE_WITH_LEADER);
        followingThird(EARLIER, FORK).passes(Rule.COMPARE_WITH_LEADER);
        followingThird(Lineage.parse("1@0/0 3@0/200"), 1000).passes(Rule.COMPARE_WITH_LEADER);
    }
}
