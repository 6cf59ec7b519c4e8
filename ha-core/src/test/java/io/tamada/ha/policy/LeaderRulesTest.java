package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.server;
import static io.tamada.ha.policy.Given.standby;
import static io.tamada.ha.policy.Given.upstreamOf;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests the rules for a member that holds the lease and has a running server.
class LeaderRulesTest {

    private static final Stop AT_ONCE =
            new Stop(Stop.Mode.IMMEDIATE, false, Duration.ofSeconds(5), Stop.Reason.DEMOTION);

    private static Given leader() {
        return given().iLead().primary();
    }

    private static Given newLeader() {
        return given().iLead().postgres(standby(1, 1000, Upstream.none(), null));
    }

    // ---- a primary

    @Test
    void a_primary_with_the_lease_arms_the_watchdog_and_publishes_positions() {
        CycleResult cycle = leader().runCycle();
        cycle.goes(Rule.GUARD, Rule.PUBLISH_STATUS, Rule.LEADS).holdsFor(Duration.ofSeconds(10));
    }

    @Test
    void a_primary_without_the_required_watchdog_is_stopped() {
        CycleResult cycle = leader().watchdogFails().runCycle();
        cycle.begins(Rule.DEMOTE_WITHOUT_WATCHDOG, AT_ONCE);
        assertThat(cycle.memory().steppingDown()).isNotNull();
    }

    @Test
    void in_pause_the_watchdog_is_off() {
        leader().paused().watchdogFails().runCycle().goes(Rule.GUARD_OFF_IN_PAUSE, Rule.LEADS);
    }

    @Test
    void a_wait_ends_before_the_lease_expires() {
        given().iLeadFor(Duration.ofSeconds(8))
                .primary()
                .runCycle()
                .holds(Rule.LEADS)
                .holdsFor(Duration.ofSeconds(3));
        given().iLeadFor(Duration.ofSeconds(2))
                .primary()
                .runCycle()
                .holdsFor(Duration.ofMillis(50));
    }

    @Test
    void a_missing_configuration_is_written_again() {
        CycleResult cycle = leader().configMissing().runCycle();
        assertThat(cycle.wrote(Rule.RESTORE_CONFIG)).isInstanceOf(DcsEntry.Config.class);
        cycle.ends(Rule.LEADS);
    }

    @Test
    void a_configuration_that_is_too_large_to_read_is_not_overwritten() {
        leader().configMissing()
                .store(view -> view.unreadConfig(ConfigDocument.EMPTY))
                .runCycle()
                .ends(Rule.LEADS)
                .never(Rule.RESTORE_CONFIG);
    }

    @Test
    void the_first_checkpoint_after_a_promotion_is_begun_and_waited_for() {
        LocalPostgres.Primary p =
                new LocalPostgres.Primary(
                        server(2, List.of(), Map.of()), Lsn.of(1000), "", "on", null, false);
        given().iLead()
                .postgres(p)
                .runCycle()
                .goes(Rule.CHECKPOINT_AFTER_PROMOTE, Rule.LEADS)
                .holdsFor(Duration.ofSeconds(1));
    }

    // ---- what it tells

    private static LocalPostgres primaryWith(
            int timeline, @Nullable TimelineHistory history, Map<String, SlotFacts> slots) {
        return new LocalPostgres.Primary(
                server(timeline, List.of(), slots), Lsn.of(1000), "", "on", history, true);
    }

    private static TimelineHistory.Switch ended(int timeline, long at, @Nullable String leader) {
        return new TimelineHistory.Switch(
                Timeline.of(timeline), Lsn.of(at), "why", "2040-01-01T00:00:00Z", leader);
    }

    @Test
    void the_first_timeline_has_no_history() {
        leader().runCycle().never(Rule.PUBLISH_HISTORY);
    }

    @Test
    void a_history_left_by_another_cluster_is_emptied() {
        assertThat(leader().history(500).runCycle().wrote(Rule.PUBLISH_HISTORY))
                .isEqualTo(new DcsEntry.History(TimelineHistory.EMPTY));
    }

    @Test
    void a_new_timeline_is_published_with_the_name_of_the_promoted_member() {
        TimelineHistory local =
                new TimelineHistory(List.of(ended(1, 500, null), ended(2, 900, null)));
        CycleResult cycle =
                given().iLead()
                        .postgres(primaryWith(3, local, Map.of()))
                        .store(v -> v.history(new TimelineHistory(List.of(ended(1, 500, "b")))))
                        .runCycle();
        assertThat(cycle.wrote(Rule.PUBLISH_HISTORY))
                .isEqualTo(
                        new DcsEntry.History(
                                new TimelineHistory(
                                        List.of(ended(1, 500, "b"), ended(2, 900, "a")))));
    }

    @Test
    void a_history_that_is_complete_is_left_alone() {
        TimelineHistory local = new TimelineHistory(List.of(ended(1, 500, null)));
        given().iLead()
                .postgres(primaryWith(2, local, Map.of()))
                .store(v -> v.history(new TimelineHistory(List.of(ended(1, 500, "b")))))
                .runCycle()
                .never(Rule.PUBLISH_HISTORY);
    }

    @Test
    void the_history_is_limited_to_max_timelines_history() {
        TimelineHistory local =
                new TimelineHistory(List.of(ended(1, 500, null), ended(2, 900, null)));
        CycleResult cycle =
                given().config("max_timelines_history", 1)
                        .iLead()
                        .postgres(primaryWith(3, local, Map.of()))
                        .runCycle();
        assertThat(cycle.wrote(Rule.PUBLISH_HISTORY))
                .isEqualTo(new DcsEntry.History(new TimelineHistory(List.of(ended(2, 900, "a")))));
    }

    @Test
    void the_status_lists_all_slots_including_the_leaders_and_the_retained_members() {
        CycleResult cycle =
                given().iLead()
                        .postgres(
                                primaryWith(
                                        1,
                                        null,
                                        Map.of("b", SlotFacts.physical(true, Lsn.of(800)))))
                        .runCycle();
        var status = ((DcsEntry.Status) cycle.wrote(Rule.PUBLISH_STATUS)).status();
        assertThat(status.optime()).isEqualTo(Lsn.of(1000));
        assertThat(status.slotPositions())
                .containsExactlyInAnyOrderEntriesOf(Map.of("a", Lsn.of(1000), "b", Lsn.of(800)));
        assertThat(status.retainSlots()).containsExactly("a", "b", "c");
    }

    @Test
    void slots_of_absent_members_are_kept_for_member_slots_ttl() {
        Given soon =
                leader().without("c")
                        .remember(m -> m.slotsSeen = Map.of("c", given().now))
                        .later(Duration.ofMinutes(29));
        assertThat(retained(soon)).contains("c");
        Given late =
                leader().without("c")
                        .remember(m -> m.slotsSeen = Map.of("c", given().now))
                        .later(Duration.ofMinutes(31));
        late.iLead();
        assertThat(retained(late)).doesNotContain("c");
        assertThat(retained(leader().config("member_slots_ttl", 0))).isEmpty();
    }

    @Test
    void an_operator_ends_the_retention_of_a_member_that_left() {
        Given g =
                leader().without("c").request(new OperatorRequest.RemoveMember(MemberName.of("c")));
        g.store(v -> v.status(new ClusterStatus(Lsn.of(1000), Map.of(), Set.of("a", "b", "c"))));
        g.iLead();
        CycleResult accepted = g.runCycle();
        accepted.answers(Rule.ACCEPT_REQUEST);
        assertThat(retained(accepted.after().answered())).containsExactly("a", "b");
        given().request(new OperatorRequest.RemoveMember(MemberName.of("c")))
                .runCycle()
                .answers(Rule.REFUSE_REQUEST);
    }

    @Test
    void a_new_leader_restarts_the_retention_of_all_retained_slots() {
        Given following =
                given().without("c").remember(m -> m.slotsSeen = Map.of("c", given().now));
        Given again = following.runCycle().after().later(Duration.ofHours(1)).primary();
        again.store(
                v -> v.status(new ClusterStatus(Lsn.of(1000), Map.of(), Set.of("a", "b", "c"))));
        assertThat(retained(again)).contains("c");
    }

    @Test
    void a_member_slot_that_is_also_permanent_is_not_listed_as_retained() {
        assertThat(retained(leader().config("slots", Map.of("b", Map.of("type", "physical")))))
                .containsExactly("a", "c");
    }

    private static Set<String> retained(Given given) {
        given.iLead();
        return ((DcsEntry.Status) given.runCycle().wrote(Rule.PUBLISH_STATUS))
                .status()
                .retainSlots();
    }

    @Test
    void the_failsafe_list_is_kept_while_the_mode_is_on() {
        CycleResult cycle = leader().config("failsafe_mode", true).runCycle();
        assertThat(cycle.wrote(Rule.PUBLISH_FAILSAFE))
                .isEqualTo(new DcsEntry.Failsafe(FailsafeList.ofAll(Given.urls("a", "b", "c"))));
        leader().runCycle().never(Rule.PUBLISH_FAILSAFE);
    }

    private static Given withAgents(String... names) {
        Given g = leader().config("failsafe_mode", "quorum");
        for (String name : names) {
            g.member(name, m -> m.extra(MemberExtras.builder().software("tamada").build()));
        }
        return g;
    }

    @Test
    void majority_consent_is_used_if_three_members_support_voting() {
        assertThat(withAgents("b", "c").runCycle().wrote(Rule.PUBLISH_FAILSAFE))
                .isEqualTo(
                        new DcsEntry.Failsafe(
                                new FailsafeList(Given.urls("a", "b", "c"), Given.TTL)));
    }

    @Test
    void with_a_patroni_or_two_members_all_have_to_consent() {
        CycleResult mixed = withAgents("b").runCycle();
        assertThat(mixed.wrote(Rule.PUBLISH_FAILSAFE))
                .isEqualTo(new DcsEntry.Failsafe(FailsafeList.ofAll(Given.urls("a", "b", "c"))));
        assertThat(mixed.steps().toString()).contains("requires at least three members");
        assertThat(withAgents("b").without("c").runCycle().wrote(Rule.PUBLISH_FAILSAFE))
                .isEqualTo(new DcsEntry.Failsafe(FailsafeList.ofAll(Given.urls("a", "b"))));
    }

    @Test
    void the_failsafe_list_is_rewritten_by_each_leader_and_after_an_unknown_result() {
        Given sound = leader().config("failsafe_mode", true).failsafe("a", "b", "c");
        sound.runCycle().never(Rule.PUBLISH_FAILSAFE);
        sound.remember(m -> m.listIsOurs = false).runCycle().passes(Rule.PUBLISH_FAILSAFE);
        sound.remember(m -> m.listInDoubt = FailsafeList.EMPTY)
                .runCycle()
                .passes(Rule.PUBLISH_FAILSAFE);
    }

    @Test
    void switching_failsafe_mode_off_removes_the_requirement_for_votes() {
        assertThat(leader().majorityOf("a", "b", "c").runCycle().wrote(Rule.PUBLISH_FAILSAFE))
                .isEqualTo(new DcsEntry.Failsafe(FailsafeList.ofAll(Given.urls("a", "b", "c"))));
    }

    // ---- a standby that is to lead

    @Test
    void a_standby_with_the_lease_is_promoted() {
        CycleResult cycle = newLeader().runCycle();
        cycle.goes(
                Rule.GUARD, Rule.RESERVE_TIMELINE, Rule.SYNC_NAMES_BEFORE_PROMOTION, Rule.PROMOTE);
        assertThat(cycle.memory().rewind()).isEqualTo(new RewindState.Unsuspected());
    }

    @Test
    void a_lease_that_is_about_to_end_is_renewed_before_anybody_is_promoted() {
        newLeader()
                .iLeadFor(Duration.ofSeconds(9))
                .runCycle()
                .goes(Rule.LEASE_TOO_SHORT_TO_PROMOTE)
                .after()
                .iLeadFor(Duration.ofSeconds(30))
                .runCycle()
                .passes(Rule.PROMOTE);
    }

    @Test
    void a_standby_without_the_required_watchdog_releases_the_lease() {
        newLeader()
                .watchdogFails()
                .runCycle()
                .passes(Rule.NO_PROMOTION_WITHOUT_WATCHDOG)
                .never(Rule.PROMOTE);
    }

    private static Given promotionEnded(TaskResult result) {
        Given g = newLeader();
        HeldLease lease = Objects.requireNonNull(g.observation().lease());
        return g.ended(new PostgresTask.Promote(lease, Duration.ofMinutes(1)), result);
    }

    @Test
    void a_promotion_that_failed_temporarily_is_retried() {
        promotionEnded(new TaskResult.Failed("no answer", true))
                .runCycle()
                .goes(Rule.PROMOTE_FAILED);
    }

    @Test
    void a_promotion_that_keeps_failing_leaves_the_lease_to_another() {
        CycleResult cycle =
                promotionEnded(new TaskResult.Failed("no answer", true))
                        .remember(m -> m.failedPromotions = 2)
                        .runCycle();
        cycle.goes(Rule.CANNOT_PROMOTE);
        assertThat(cycle.memory().election().noRaceUntilNanos())
                .isEqualTo(given().now + Given.TTL.toNanos());
        CycleResult stopped = cycle.after().down(ControlData.State.IN_ARCHIVE_RECOVERY).runCycle();
        stopped.goes(Rule.RELEASE_STEPPING_DOWN, Rule.WAIT_FOR_SUCCESSOR);
        assertThat(cycle.memory().leader().failedPromotions()).isEqualTo(3);
        assertThat(stopped.memory().leader().failedPromotions()).isZero();
    }

    @Test
    void a_successful_promotion_resets_the_count_of_failures() {
        CycleResult cycle =
                given().iLead().primary().remember(m -> m.failedPromotions = 2).runCycle();
        assertThat(cycle.memory().leader().failedPromotions()).isZero();
    }

    @Test
    void a_refused_promotion_releases_the_lease_and_skips_races_for_one_ttl() {
        CycleResult cycle = promotionEnded(new TaskResult.Failed("pre_promote", false)).runCycle();
        cycle.goes(Rule.PRE_PROMOTE_FAILED, Rule.RACE_AFTER_FAILED_PROMOTE);
        assertThat(cycle.memory().election().noRaceUntilNanos())
                .isEqualTo(given().now + Given.TTL.toNanos());
    }

    @Test
    void a_lease_acquired_during_the_backoff_after_a_failed_promotion_is_released() {
        newLeader()
                .remember(m -> m.noRaceUntilNanos = given().now + 1)
                .runCycle()
                .passes(Rule.PRE_PROMOTE_FAILED);
    }

    @Test
    void in_pause_a_standby_with_the_lease_releases_it() {
        newLeader()
                .paused()
                .runCycle()
                .goes(Rule.RELEASE_NOT_PRIMARY_IN_PAUSE, Rule.NO_RACE_IN_PAUSE);
    }

    @Test
    void in_pause_a_standby_that_was_asked_to_lead_is_promoted() {
        newLeader().paused().failoverTo("a").watchdogFails().runCycle().ends(Rule.PROMOTE);
    }

    // ---- not there yet

    @Test
    void a_starting_leader_is_waited_for_until_the_start_timeout() {
        given().iLead()
                .starting(false, Duration.ofSeconds(299))
                .runCycle()
                .goes(Rule.STILL_STARTING)
                .because("1 seconds");
    }

    @Test
    void a_leader_that_starts_too_slowly_is_stopped_if_another_member_can_take_over() {
        given().iLead()
                .starting(false, Duration.ofMinutes(5))
                .peer("b", standbyAt(1000))
                .runCycle()
                .begins(Rule.START_TOO_SLOW, AT_ONCE);
    }

    @Test
    void a_leader_that_starts_too_slowly_continues_if_no_member_can_take_over() {
        given().iLead()
                .starting(false, Duration.ofMinutes(5))
                .runCycle()
                .goes(Rule.ASK_SUCCESSORS, Rule.NO_SUCCESSOR);
    }

    @Test
    void a_requested_restart_has_its_own_timeout() {
        given().iLead()
                .starting(false, Duration.ofSeconds(20))
                .remember(m -> m.startTimeout = Duration.ofSeconds(10))
                .peer("b", standbyAt(1000))
                .runCycle()
                .ends(Rule.START_TOO_SLOW);
    }

    @Test
    void a_starting_leader_hands_over_only_on_a_manual_failover() {
        Given starting = given().iLead().starting(false, Duration.ZERO).peer("b", standbyAt(1000));
        starting.switchover("a", "b")
                .runCycle()
                .passes(Rule.CLEAR_REQUEST)
                .ends(Rule.STILL_STARTING);
        starting.failoverTo("b").runCycle().ends(Rule.HAND_OVER);
    }

    @Test
    void in_pause_a_leader_starts_for_as_long_as_it_takes() {
        given().iLead()
                .paused()
                .starting(false, Duration.ofHours(9))
                .peer("b", standbyAt(1000))
                .runCycle()
                .goes(Rule.STILL_STARTING);
    }

    @Test
    void an_unresponsive_leader_is_stopped_after_a_timeout() {
        given().iLead()
                .unresponsive(true, Duration.ofSeconds(299))
                .runCycle()
                .goes(Rule.UNRESPONSIVE);
        given().iLead()
                .unresponsive(true, Duration.ofMinutes(5))
                .peer("b", standbyAt(1000))
                .runCycle()
                .begins(Rule.HUNG, AT_ONCE);
    }

    @Test
    void one_slow_response_causes_no_failover_even_with_a_start_timeout_of_0() {
        given().iLead()
                .config("primary_start_timeout", 0)
                .unresponsive(true, Duration.ofSeconds(29))
                .peer("b", standbyAt(1000))
                .runCycle()
                .goes(Rule.UNRESPONSIVE);
    }

    @Test
    void a_leader_that_stops_is_waited_for() {
        given().iLead().stoppingPrimary(null).runCycle().goes(Rule.LEADER_STOPS);
    }

    // ---- a standby cluster

    private static final Upstream REMOTE =
            new Upstream.Remote(new StandbyCluster("far", 5432, null, List.of(), null, null, null));

    private static Given standbyLeader() {
        return given().standbyCluster().iLead().postgres(standby(1, 1000, REMOTE, "streaming"));
    }

    @Test
    void a_standby_leader_follows_the_remote_source() {
        standbyLeader().runCycle().goes(Rule.LEADS_STANDBY_CLUSTER);
        CycleResult cycle =
                standbyLeader().postgres(standby(1, 1000, upstreamOf("b"), null)).runCycle();
        assertThat(cycle.ordered(Rule.FOLLOW_REMOTE))
                .isEqualTo(new PostgresOrder.Follow(REMOTE, true));
    }

    @Test
    void a_standby_leader_restarts_where_a_reload_is_not_enough() {
        standbyLeader()
                .postgres(standby(1, 1000, upstreamOf("b"), null))
                .orderEnds(Rule.FOLLOW_REMOTE, new OrderResult.NeedsRestart("version 11"))
                .runCycle()
                .begins(
                        Rule.FOLLOW_REMOTE_BY_RESTART,
                        new PostgresTask.Restart(REMOTE, Duration.ofMinutes(5)));
    }

    @Test
    void a_standby_leader_is_rewound_from_the_remote_source() {
        standbyLeader()
                .rewind(new RewindState.Check())
                .compared(new Divergence.Diverged("beyond the fork"))
                .runCycle()
                .begins(Rule.REWIND, new PostgresTask.Rewind(REMOTE));
    }

    @Test
    void a_standby_leader_hands_over_on_request() {
        standbyLeader()
                .switchover("a", "b")
                .peer("b", standbyAt(1000))
                .runCycle()
                .ends(Rule.HAND_OVER);
    }

    @Test
    void a_primary_becomes_standby_leader_when_the_cluster_is_demoted() {
        given().config("standby_cluster", Map.of("host", "far", "handover_from", "a"))
                .iLead()
                .primary()
                .runCycle()
                .begins(
                        Rule.DEMOTE_CLUSTER,
                        new Stop(Stop.Mode.FAST, true, null, Stop.Reason.DEMOTE_CLUSTER));
    }

    @Test
    void history_abandoned_to_follow_another_cluster_excludes_no_member_from_later_races() {
        Given follows =
                given().standbyCluster()
                        .iLead()
                        .history(500, 800, 900)
                        .postgres(standby(2, 1000, REMOTE, "streaming"));
        follows.runCycle().goes(Rule.PUBLISH_HISTORY, Rule.LEADS_STANDBY_CLUSTER);
        follows.config("standby_cluster", Map.of())
                .noLease()
                .nobodyLeads()
                .postgres(standby(2, 1000, Upstream.none(), null))
                .remember(m -> m.generation = "a@a")
                .without("b")
                .without("c")
                .runCycle()
                .ends(Rule.PROMOTE);
    }

    @Test
    void a_history_that_the_followed_cluster_shares_is_kept() {
        standbyLeader().history().runCycle().never(Rule.PUBLISH_HISTORY);
        given().standbyCluster()
                .iLead()
                .history(500, 800)
                .postgres(standby(4, 1000, REMOTE, "streaming"))
                .runCycle()
                .never(Rule.PUBLISH_HISTORY);
    }

    @Test
    void in_pause_a_primary_is_not_demoted_when_a_standby_cluster_is_configured() {
        given().standbyCluster().paused().iLead().primary().runCycle().ends(Rule.LEADS);
    }

    @Test
    void a_standby_leader_with_unrewindable_data_hands_over_on_request() {
        Given diverged = standbyLeader().rewind(new RewindState.Needed("two branches", false));
        diverged.runCycle().goes(Rule.DIVERGED_FOR_GOOD);
        diverged.switchover("a", "b").peer("b", standbyAt(1000)).runCycle().ends(Rule.HAND_OVER);
    }

    @Test
    void a_standby_leader_is_promoted_when_the_cluster_stops_following_another() {
        given().iLead()
                .postgres(standby(1, 1000, REMOTE, "streaming"))
                .runCycle()
                .ends(Rule.PROMOTE);
    }

    // ---- the lease

    @Test
    void a_lease_is_dropped_if_the_dcs_shows_another_leader() {
        leader().leader("b")
                .runCycle()
                .goes(Rule.LEASE_GONE, Rule.FENCE_STALE_PRIMARY)
                .fences(Rule.FENCE_STALE_PRIMARY);
    }

    @Test
    void a_lease_whose_key_has_disappeared_is_reacquired() {
        leader().leader(null).runCycle().passes(Rule.LEASE_GONE).passes(Rule.RETAKE_LEASE);
    }

    @Test
    void a_leader_key_with_this_members_name_from_an_earlier_run_is_reacquired() {
        given().leader("a")
                .primary()
                .runCycle()
                .goes(Rule.LEASE_REGAINED, Rule.ASK_PEERS, Rule.LEADS);
    }

    @Test
    void the_primary_stops_if_the_leader_key_with_its_name_cannot_be_reacquired() {
        given().leader("a")
                .primary()
                .deniesLease(Rule.LEASE_REGAINED)
                .runCycle()
                .fences(Rule.FENCE_STALE_PRIMARY);
    }

    @Test
    void the_leader_key_is_left_to_expire_while_the_member_steps_down() {
        given().leader("a")
                .steppingDown(SteppingDown.Why.SWITCHOVER, "b", Duration.ZERO, true)
                .down(Given.shutDown())
                .runCycle()
                .goes(Rule.WAIT_FOR_SUCCESSOR);
    }
}
