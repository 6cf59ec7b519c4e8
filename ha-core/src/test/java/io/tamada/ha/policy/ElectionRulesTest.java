package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.standby;
import static io.tamada.ha.policy.Given.streaming;
import static io.tamada.ha.policy.Given.upstreamOf;
import static io.tamada.ha.policy.PeerAnswerBuilder.primaryAt;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.StandbyState;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the rules for a cluster without a leader.
class ElectionRulesTest {

    /// A race with `b`, which led, and `c`.
    private static Given race() {
        return given().nobodyLeads().peer("b", standbyAt(1000)).peer("c", standbyAt(1000));
    }

    private static Given raceAt(long position) {
        return race().postgres(standby(1, position, Upstream.none(), null));
    }

    // ---- what the winner notes

    @Test
    void a_leader_that_has_shut_down_is_not_reported_as_unreachable() {
        assertThat(reasonsAfter(PostgresState.STOPPED))
                .startsWith("b was the leader and has shut down")
                .noneMatch(line -> line.contains("unreachable"));
        assertThat(reasonsAfter(PostgresState.CRASHED))
                .anyMatch(line -> line.startsWith("b is unreachable"))
                .noneMatch(line -> line.contains("shut down"));
    }

    @Test
    void the_winner_records_the_former_leader_and_why_its_term_ended() {
        assertThat(factsOf(given().nobodyLeads().member("b", m -> m.state(PostgresState.STOPPED))))
                .isEqualTo(Map.of("former_leader", "b", "cause", "shutdown"));
        assertThat(factsOf(race().switchover("b", "a")))
                .isEqualTo(Map.of("former_leader", "b", "cause", "switchover"));
        assertThat(factsOf(race().failoverTo("a"))).containsEntry("cause", "manual_failover");
    }

    @Test
    void a_request_that_the_former_leader_has_won_is_not_the_cause() {
        Given asked = given().nobodyLeads().switchover("c", "b");
        asked.runCycle().never(Rule.WIN_RACE);
        assertThat(factsOf(asked.later(Given.TTL))).isEqualTo(Map.of("former_leader", "b"));
    }

    private static Map<String, String> factsOf(Given given) {
        return given.peer("c", standbyAt(1000)).runCycle().decided(Rule.WIN_RACE).facts();
    }

    private static List<String> reasonsAfter(PostgresState ofLeader) {
        return given().nobodyLeads()
                .member("b", m -> m.state(ofLeader))
                .peer("c", standbyAt(1000))
                .runCycle()
                .decided(Rule.WIN_RACE)
                .because();
    }

    // ---- a running primary

    @Test
    void a_primary_takes_the_free_lease_again() {
        given().leader(null).primary().runCycle().passes(Rule.RETAKE_LEASE).ends(Rule.LEADS);
    }

    @Test
    void a_primary_that_does_not_get_the_lease_is_stopped() {
        given().leader(null)
                .primary()
                .deniesLease(Rule.RETAKE_LEASE)
                .runCycle()
                .fences(Rule.FENCE_WITHOUT_LEASE);
    }

    @Test
    void a_primary_is_stopped_if_the_result_of_its_lease_request_is_unknown() {
        given().leader(null)
                .primary()
                .leaseSays(Rule.RETAKE_LEASE, new LeaseResult.Unknown("timeout"))
                .runCycle()
                .fences(Rule.FENCE_WITHOUT_LEASE);
    }

    @Test
    void a_primary_on_an_old_timeline_must_not_take_the_lease() {
        CycleResult cycle = given().leader(null).history(900).primary(1, 5000).runCycle();
        cycle.fences(Rule.FENCE_OLD_TIMELINE);
        assertThat(cycle.memory().rewind()).isEqualTo(new RewindState.Check());
    }

    @Test
    void a_primary_on_the_clusters_timeline_takes_the_lease() {
        given().leader(null).history(900).primary(2, 1000).runCycle().passes(Rule.RETAKE_LEASE);
    }

    @Test
    void a_primary_that_may_not_fail_over_takes_its_lease_again() {
        given().tag("nofailover", true).leader(null).primary().runCycle().passes(Rule.RETAKE_LEASE);
    }

    @Test
    void in_pause_a_primary_that_does_not_get_the_lease_keeps_running() {
        given().paused()
                .leader(null)
                .primary()
                .deniesLease(Rule.RETAKE_LEASE)
                .runCycle()
                .goes(Rule.RETAKE_LEASE, Rule.PRIMARY_WITHOUT_LEASE_IN_PAUSE);
    }

    @Test
    void in_pause_a_primary_takes_the_lease_whatever_its_timeline() {
        given().paused().leader(null).history(900).primary().runCycle().passes(Rule.RETAKE_LEASE);
    }

    @Test
    void in_pause_a_primary_of_another_cluster_takes_no_lease() {
        given().paused()
                .initialization(new Initialization.Done(Given.FOREIGN))
                .leader(null)
                .primary()
                .runCycle()
                .goes(Rule.PRIMARY_WITHOUT_LEASE_IN_PAUSE);
    }

    @Test
    void an_unresponsive_primary_is_stopped() {
        given().leader(null)
                .unresponsive(true, Duration.ZERO)
                .runCycle()
                .fences(Rule.FENCE_WITHOUT_LEASE);
    }

    @Test
    void a_primary_that_is_starting_is_stopped() {
        given().leader(null)
                .starting(false, Duration.ZERO)
                .runCycle()
                .fences(Rule.FENCE_WITHOUT_LEASE);
    }

    @Test
    void a_primary_that_waits_for_its_clients_to_leave_is_stopped() {
        given().leader(null).stoppingPrimary(null).runCycle().fences(Rule.FENCE_WITHOUT_LEASE);
    }

    @Test
    void a_starting_standby_does_not_join_the_race() {
        given().leader(null).starting(true, Duration.ZERO).runCycle().goes(Rule.NOT_READY_FOR_RACE);
    }

    @Test
    void in_pause_an_unresponsive_primary_is_left_alone() {
        given().paused()
                .leader(null)
                .unresponsive(true, Duration.ZERO)
                .runCycle()
                .goes(Rule.NOT_READY_FOR_RACE);
    }

    // ---- who stays out

    @Test
    void a_member_skips_the_race_after_a_failed_promotion() {
        race().remember(m -> m.noRaceUntilNanos = Duration.ofHours(1).toNanos() + 1)
                .runCycle()
                .goes(Rule.RACE_AFTER_FAILED_PROMOTE);
    }

    @Test
    void there_is_no_race_in_pause() {
        race().paused().runCycle().goes(Rule.NO_RACE_IN_PAUSE);
    }

    @Test
    void a_member_tagged_nofailover_skips_the_race() {
        race().tag("nofailover", true).runCycle().goes(Rule.NOT_ALLOWED_TO_PROMOTE);
    }

    @Test
    void a_member_with_failover_priority_0_skips_the_race() {
        race().tag("failover_priority", 0).runCycle().goes(Rule.NOT_ALLOWED_TO_PROMOTE);
    }

    @Test
    void a_member_without_the_required_watchdog_skips_the_race() {
        race().watchdogUnhealthy().runCycle().goes(Rule.NO_RACE_WITHOUT_WATCHDOG);
    }

    @Test
    void a_member_outside_the_failsafe_list_skips_the_race() {
        race().config("failsafe_mode", true).failsafe("b").runCycle().goes(Rule.NOT_IN_FAILSAFE);
    }

    /// `/sync` names this member, and the failsafe list does not.
    private static Given unlistedVoter() {
        return race().config("failsafe_mode", true)
                .config("synchronous_mode", true)
                .sync("b", "a", 0)
                .failsafe("b", "c");
    }

    private static CycleResult afterOneTtl(Given member) {
        return member.runCycle()
                .goes(Rule.NOT_IN_FAILSAFE)
                .after()
                .later(Duration.ofSeconds(30))
                .runCycle();
    }

    @Test
    void an_unlisted_synchronous_member_races_last_if_all_listed_members_are_standbys() {
        afterOneTtl(unlistedVoter()).passes(Rule.WIN_RACE);
    }

    @Test
    void an_unlisted_member_of_a_standby_cluster_races_last_if_all_listed_members_are_standbys() {
        afterOneTtl(unlistedInStandbyCluster()).passes(Rule.WIN_RACE);
        afterOneTtl(unlistedInStandbyCluster().peer("c", primaryAt(1000)))
                .ends(Rule.NOT_IN_FAILSAFE);
    }

    private static Given unlistedInStandbyCluster() {
        return race().standbyCluster().config("failsafe_mode", true).failsafe("b", "c");
    }

    @Test
    void an_unlisted_member_skips_the_race_if_a_primary_runs_or_it_is_not_synchronous() {
        afterOneTtl(unlistedVoter().peer("c", primaryAt(1000))).ends(Rule.NOT_IN_FAILSAFE);
        afterOneTtl(unlistedVoter().failsafe("b", "c", "d")).ends(Rule.NOT_IN_FAILSAFE);
        afterOneTtl(unlistedVoter().sync("b", "c", 0)).ends(Rule.NOT_IN_FAILSAFE);
        afterOneTtl(unlistedVoter().config("synchronous_mode", false)).ends(Rule.NOT_IN_FAILSAFE);
    }

    private static Given raceWithoutCInTheList() {
        return race().config("failsafe_mode", true).failsafe("a", "b");
    }

    @Test
    void a_member_outside_the_failsafe_list_does_not_block_other_candidates() {
        raceWithoutCInTheList()
                .peer("c", standbyAt(1000).tag("failover_priority", 2))
                .runCycle()
                .passes(Rule.WIN_RACE);
        raceWithoutCInTheList().peer("c", standbyAt(1001)).runCycle().passes(Rule.WIN_RACE);
    }

    private static Given justStarted() {
        Given g =
                given().nobodyLeads()
                        .peer("c", standbyAt(1000))
                        .config("failsafe_mode", true)
                        .failsafe("a", "b");
        return g.remember(m -> m.firstTurnNanos = g.now - Given.TTL.toNanos() + 1);
    }

    @Test
    void a_restarted_member_that_may_have_given_consent_skips_the_race() {
        justStarted().runCycle().holds(Rule.PROMISE_MAY_RUN);
    }

    @Test
    void a_restarted_member_that_may_have_given_consent_skips_the_race_even_on_request() {
        justStarted()
                .store(v -> v.failover(new FailoverRequest.Failover(Given.A)))
                .runCycle()
                .holds(Rule.PROMISE_MAY_RUN);
    }

    @Test
    void a_restarted_member_that_may_have_given_consent_skips_the_race_while_a_primary_runs() {
        justStarted()
                .peer("b", PeerAnswerBuilder.primaryAt(1000))
                .runCycle()
                .holds(Rule.PROMISE_MAY_RUN);
    }

    @Test
    void earlier_consent_is_ignored_if_all_members_are_standbys() {
        justStarted().peer("b", PeerAnswerBuilder.standbyAt(1000)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void consent_from_before_the_agent_restart_expires_after_one_ttl() {
        Given g = justStarted();
        g.remember(m -> m.firstTurnNanos = g.now - Given.TTL.toNanos())
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void an_empty_failsafe_list_excludes_nobody() {
        race().config("failsafe_mode", true).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_stale_failsafe_list_is_ignored_while_failsafe_mode_is_off() {
        race().failsafe("b").runCycle().passes(Rule.WIN_RACE);
    }

    // ---- backoff

    private static Given backoff(long before, long now) {
        return given().config("primary_race_backoff", 20)
                .nobodyLeads()
                .postgres(streaming(1, now, upstreamOf("b")))
                .remember(m -> m.wal = new StandbyState.WalProgress(Lsn.of(before), true, null));
    }

    @Test
    void wal_that_still_arrives_postpones_the_race() {
        backoff(900, 1000).runCycle().goes(Rule.RACE_BACKOFF);
    }

    @Test
    void the_race_backoff_waits_one_loop_wait_for_new_wal() {
        Given member = backoff(1000, 1000);
        member.later(Duration.ofSeconds(9)).runCycle().goes(Rule.RACE_BACKOFF);

        member.later(Duration.ofSeconds(1)).runCycle().never(Rule.RACE_BACKOFF);
    }

    @Test
    void new_wal_extends_the_race_backoff_by_another_loop_wait() {
        Given member = backoff(900, 1000).later(Duration.ofSeconds(8));
        member.runCycle().goes(Rule.RACE_BACKOFF);
        member.later(Duration.ofSeconds(9)).runCycle().goes(Rule.RACE_BACKOFF);

        member.later(Duration.ofSeconds(1)).runCycle().never(Rule.RACE_BACKOFF);
    }

    @Test
    void the_race_is_postponed_for_as_long_as_configured_and_no_longer() {
        backoff(900, 1000).later(Duration.ofSeconds(20)).runCycle().never(Rule.RACE_BACKOFF);
    }

    @Test
    void the_race_backoff_does_not_delay_a_requested_leader_change() {
        backoff(900, 1000).failoverTo("a").runCycle().passes(Rule.WIN_RACE);
    }

    // ---- revoke, then count

    @Test
    void the_receiver_is_stopped_before_positions_are_compared() {
        CycleResult cycle = race().postgres(streaming(1, 1000, upstreamOf("b"))).runCycle();
        cycle.goes(Rule.STOP_RECEIVER, Rule.RECEIVER_STOPS);
        assertThat(cycle.ordered(Rule.STOP_RECEIVER))
                .isEqualTo(new PostgresOrder.Follow(Upstream.none(), false));
    }

    @Test
    void a_receiver_that_does_not_stop_delays_the_race_by_one_second_at_most() {
        CycleResult cycle =
                race().postgres(streaming(1, 1000, upstreamOf("b")))
                        .remember(m -> m.generation = null)
                        .later(Duration.ofSeconds(1))
                        .runCycle();
        cycle.goes(Rule.STOP_RECEIVER, Rule.POSITION_IS_FINAL);
        cycle.after().runCycle().goes(Rule.ASK_PEERS, Rule.WIN_RACE, Rule.PROMOTE);
    }

    @Test
    void the_position_is_published_as_final_before_peers_are_queried() {
        CycleResult cycle = race().remember(m -> m.generation = null).runCycle();
        cycle.goes(Rule.POSITION_IS_FINAL);
        assertThat(cycle.memory().election().generation()).isEqualTo("b@b");
        cycle.after().runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void positions_of_the_same_lease_are_final() {
        race().peer("c", standbyAt(1000).generation("b@b"))
                .runCycle()
                .goes(Rule.ASK_PEERS, Rule.WIN_RACE, Rule.PROMOTE);
    }

    @Test
    void a_peer_that_still_receives_is_waited_for() {
        race().peer("c", standbyAt(1000).generation("x@old"))
                .runCycle()
                .goes(Rule.ASK_PEERS, Rule.POSITIONS_NOT_FINAL);
    }

    @Test
    void a_peer_that_keeps_receiving_delays_the_race_by_one_second_at_most() {
        race().peer("c", standbyAt(1000).generation("x@old"))
                .later(Duration.ofSeconds(1))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    // ---- the comparison

    @Test
    void the_healthiest_takes_the_lease_and_is_promoted() {
        race().runCycle()
                .goes(Rule.ASK_PEERS, Rule.WIN_RACE, Rule.PROMOTE)
                .begins(Rule.PROMOTE, PostgresTask.Promote.class);
    }

    @Test
    void a_member_that_fails_to_acquire_the_lease_checks_for_a_new_leader() {
        race().deniesLease(Rule.WIN_RACE)
                .runCycle()
                .goes(Rule.ASK_PEERS, Rule.WIN_RACE, Rule.LOST_RACE);
    }

    @Test
    void nobody_is_promoted_if_the_result_of_the_lease_request_is_unknown() {
        race().leaseSays(Rule.WIN_RACE, new LeaseResult.Unknown("timeout"))
                .runCycle()
                .ends(Rule.LOST_RACE);
    }

    @Test
    void a_peer_that_is_ahead_goes_first() {
        raceAt(999).runCycle().ends(Rule.NOT_THE_HEALTHIEST).because("ahead of my wal position");
    }

    @Test
    void peers_that_are_behind_or_unreachable_do_not_block_a_promotion() {
        given().nobodyLeads().peer("c", standbyAt(10)).runCycle().passes(Rule.WIN_RACE);
    }

    /// Patroni's members would wait for it without end, also where its time is yet to come.
    @Test
    void a_requested_candidate_that_is_behind_for_one_ttl_clears_the_request() {
        Given asked = raceAt(999).switchover("b", "a", Given.WALL.plusSeconds(7200));
        asked.runCycle().ends(Rule.NOT_THE_HEALTHIEST);
        asked.later(Given.TTL).runCycle().passes(Rule.CLEAR_REQUEST);
    }

    @Test
    void a_failover_that_is_requested_long_after_the_loss_of_the_leader_is_carried_out() {
        Given behind = raceAt(999).later(Given.TTL.multipliedBy(10));
        behind.runCycle().ends(Rule.NOT_THE_HEALTHIEST);

        behind.failoverTo("a").runCycle().never(Rule.CLEAR_REQUEST).ends(Rule.PROMOTE);
    }

    @Test
    void every_candidate_is_named_with_its_reason() {
        CycleResult cycle =
                raceAt(999)
                        .peer("b", standbyAt(1000))
                        .peer("c", standbyAt(500))
                        .member("d", m -> m)
                        .peer("d", standbyAt(2000).tag("nofailover", true))
                        .member("e", m -> m)
                        .runCycle();
        cycle.ends(Rule.NOT_THE_HEALTHIEST)
                .because("Wal position of b is ahead of my wal position: 0/3E8 versus 0/3E7")
                .because("c is behind: 0/1F4, the local position is 0/3E7")
                .because("d is ahead at 0/7D0 but may not be promoted")
                .because("e is unreachable");
    }

    @Test
    void the_winner_records_the_members_that_were_not_queried() {
        CycleResult cycle =
                given().nobodyLeads()
                        .config("synchronous_mode", true)
                        .sync("b", "a", 0)
                        .peer("c", standbyAt(5000))
                        .runCycle()
                        .passes(Rule.WIN_RACE);
        assertThat(cycle.decided(Rule.WIN_RACE).because())
                .anyMatch(line -> line.startsWith("c is not a candidate"));
    }

    @Test
    void a_peer_that_accepts_writes_ends_the_race() {
        race().peer("c", primaryAt(5)).runCycle().ends(Rule.NOT_THE_HEALTHIEST).because("writes");
    }

    @Test
    void a_nofailover_peer_that_accepts_writes_also_ends_the_race() {
        race().peer("c", primaryAt(5).tag("nofailover", true))
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_peer_that_is_ahead_but_may_not_be_promoted_is_skipped() {
        raceAt(999)
                .peer("b", standbyAt(1000).tag("nofailover", true))
                .peer("c", standbyAt(1000).watchdogFailed())
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    /// `c` may not lead, and is on timeline 2. The last leader published only its reservation.
    private static Given unpublished(String leader, int reserved, long ahead) {
        var reservation =
                new ClusterStatus.Reservation(Timeline.of(reserved), MemberName.of(leader));
        Given race = race();
        ClusterStatus status = race.view.status().withReservation(reservation);
        return race.store(v -> v.status(status))
                .config("maximum_lag_on_failover", 500)
                .peer("c", standbyAt(1000 + ahead).timeline(2).tag("nofailover", true));
    }

    @Test
    void the_lag_limit_also_applies_to_a_timeline_that_was_never_published() {
        unpublished("d", 2, 501)
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST)
                .because("maximum_lag_on_failover");
        unpublished("d", 2, 500).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void an_operator_can_give_up_an_unpublished_timeline() {
        unpublished("d", 2, 501).failoverTo("a").runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void nobody_waits_for_an_unpublished_timeline_if_its_leader_could_not_win() {
        unpublished("d", 3, 501).runCycle().passes(Rule.WIN_RACE);
        unpublished("c", 2, 501).runCycle().passes(Rule.WIN_RACE);
        unpublished("d", 2, 501)
                .config("failsafe_mode", true)
                .failsafe("a", "b", "c")
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void a_member_whose_key_has_expired_is_still_queried() {
        given().nobodyLeads()
                .store(v -> v.withoutMember(Given.C))
                .peer("c", standbyAt(2000))
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST);
    }

    // ---- priority

    @Test
    void at_an_equal_position_the_higher_priority_goes_first() {
        race().peer("c", standbyAt(1000).tag("failover_priority", 2))
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST)
                .because("priority 2");
    }

    @Test
    void a_preference_expires_after_one_ttl() {
        Given a = race().peer("c", standbyAt(1000).tag("failover_priority", 2));
        a.later(Given.TTL.minusSeconds(1)).runCycle().ends(Rule.NOT_THE_HEALTHIEST);
        a.later(Duration.ofSeconds(1)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_peer_that_is_ahead_and_cannot_reach_the_dcs_is_awaited_for_one_ttl() {
        for (Given a :
                new Given[] {
                    race().peer("c", standbyAt(1001).withoutDcs()),
                    race().peer("c", standbyAt(1001)).store(v -> v.withoutMember(Given.C))
                }) {
            a.runCycle().ends(Rule.NOT_THE_HEALTHIEST).because("cannot reach the DCS");
            a.later(Given.TTL).runCycle().passes(Rule.WIN_RACE);
        }
    }

    @Test
    void the_wait_for_a_peer_that_is_ahead_restarts_after_a_dcs_outage() {
        Given a = race().peer("c", standbyAt(1001).withoutDcs());
        a.runCycle();
        a.later(Given.TTL).storeSilent().runCycle();
        a.storeReturns().runCycle().ends(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_peer_on_an_earlier_timeline_is_not_preferred() {
        race().history(1000)
                .postgres(standby(2, 1000, Upstream.none(), null))
                .peer("c", standbyAt(1000).tag("failover_priority", 2))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void a_peer_with_equal_priority_does_not_block_a_promotion() {
        race().tag("failover_priority", 2)
                .peer("c", standbyAt(1000).tag("failover_priority", 2))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void priority_is_ignored_if_positions_differ() {
        race().peer("c", standbyAt(999).tag("failover_priority", 9))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void the_priority_of_the_former_leader_is_ignored() {
        race().peer("b", standbyAt(1000).tag("failover_priority", 9))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    // ---- lag and timeline

    @Test
    void a_member_exactly_at_the_lag_limit_may_be_promoted() {
        race().optime(1000 + 1_048_576).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_member_beyond_the_lag_limit_may_not_be_promoted() {
        race().optime(1001 + 1_048_576)
                .runCycle()
                .goes(Rule.NOT_THE_HEALTHIEST)
                .because("maximum_lag_on_failover");
    }

    @Test
    void the_lag_limit_is_configurable() {
        race().config("maximum_lag_on_failover", 10)
                .optime(1011)
                .runCycle()
                .goes(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void with_check_timeline_a_member_on_an_old_timeline_may_not_lead() {
        race().config("check_timeline", true)
                .history(2000)
                .runCycle()
                .goes(Rule.NOT_THE_HEALTHIEST)
                .because("timeline 1");
    }

    @Test
    void an_unknown_timeline_excludes_a_member_only_with_check_timeline() {
        Given unknown = race().history(900).postgres(standby(0, 1000, Upstream.none(), null));
        unknown.peer("b", standbyAt(900)).peer("c", standbyAt(900));
        unknown.runCycle().passes(Rule.WIN_RACE);
        race().history(900)
                .config("check_timeline", true)
                .postgres(standby(0, 1000, Upstream.none(), null))
                .runCycle()
                .goes(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_peer_on_a_newer_timeline_goes_first() {
        race().peer("c", standbyAt(10).timeline(2))
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST)
                .because("timeline 2");
    }

    /// It waits for nobody, but takes no part in the race either.
    @Test
    void a_peer_on_a_newer_timeline_that_can_not_lead_is_not_waited_for() {
        race().peer("c", standbyAt(1000).timeline(2).watchdogFailed())
                .runCycle()
                .passes(Rule.WIN_RACE);
        race().optime(1000 + 1_048_576)
                .peer("b", standbyAt(999))
                .peer("c", standbyAt(999).timeline(2))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    /// Whoever led on it may have acknowledged commits there.
    @Test
    void in_quorum_mode_a_newer_timeline_blocks_the_race_even_without_a_candidate_on_it() {
        given().nobodyLeads()
                .config("synchronous_mode", "quorum")
                .sync("a", "bc", 1)
                .remember(m -> {
                    m.lastHealthy = null;
                    m.generation = "none";
                })
                .peer("c", standbyAt(1000).timeline(2).watchdogFailed())
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST);
    }

    private static Given diverged() {
        return race().rewind(new RewindState.Needed("a timeline of its own", true));
    }

    @Test
    void diverged_data_is_promoted_only_on_an_operators_request() {
        diverged().runCycle().goes(Rule.NOT_THE_HEALTHIEST).because("diverged from b");
        diverged().failoverTo("a").runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void an_earlier_divergence_is_ignored_once_the_member_has_streamed_from_the_leader() {
        diverged()
                .member("a", m -> m.replicationState("streaming"))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void data_that_is_on_an_older_timeline_is_judged_by_the_clusters_history() {
        diverged().member("b", m -> m.timeline(Timeline.of(2))).runCycle().passes(Rule.WIN_RACE);
        diverged()
                .member("b", m -> m.timeline(Timeline.of(2)))
                .history(900)
                .runCycle()
                .goes(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_diverged_peer_that_is_ahead_is_skipped() {
        race().history(900)
                .postgres(standby(2, 1000, Upstream.none(), null))
                .peer("b", standbyAt(5000))
                .peer("c", standbyAt(1000).timeline(2))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    /// It waits for me, too.
    @Test
    void a_peer_ahead_on_an_older_timeline_is_skipped_before_the_dcs_shows_the_new_one() {
        race().postgres(standby(2, 1000, Upstream.none(), null))
                .peer("b", standbyAt(5000))
                .peer("c", standbyAt(1000).timeline(2))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void a_diverged_synchronous_member_that_is_ahead_is_not_waited_for() {
        for (Object mode : new Object[] {true, "quorum"}) {
            Given both =
                    race().config("synchronous_mode", mode)
                            .sync("a", "b", 0)
                            .history(900)
                            .postgres(standby(2, 1000, Upstream.none(), null));
            both.peer("b", standbyAt(5000)).runCycle().passes(Rule.WIN_RACE);
        }
    }

    @Test
    void wal_beyond_the_end_of_its_timeline_has_diverged() {
        var history = given().history(900, 2000).view.history();
        assertThat(Eligibility.hasDiverged(history, 1, Lsn.of(900))).isFalse();
        assertThat(Eligibility.hasDiverged(history, 1, Lsn.of(901))).isTrue();
        assertThat(Eligibility.hasDiverged(history, 2, Lsn.of(2000))).isFalse();
        assertThat(Eligibility.hasDiverged(history, 2, Lsn.of(2001))).isTrue();
        assertThat(Eligibility.hasDiverged(history, 3, Lsn.of(9000))).isFalse();
        assertThat(Eligibility.hasDiverged(history, 0, Lsn.of(9000))).isFalse();
        assertThat(Eligibility.hasDiverged(null, 1, Lsn.of(9000))).isFalse();
    }

    // ---- synchronous

    @Test
    void only_synchronous_members_race() {
        race().config("synchronous_mode", true)
                .sync("b", "c", 0)
                .runCycle()
                .goes(Rule.NOT_SYNCHRONOUS);
    }

    @Test
    void a_synchronous_standby_races_with_synchronous_members_only() {
        given().nobodyLeads()
                .config("synchronous_mode", true)
                .sync("b", "a", 0)
                .peer("c", standbyAt(5000))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void a_synchronous_standby_wins_over_a_former_leader_that_is_ahead() {
        race().config("synchronous_mode", true)
                .sync("b", "a", 0)
                .peer("b", standbyAt(5000))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void before_synchronous_replication_is_active_everybody_races() {
        race().config("synchronous_mode", true).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void the_sync_key_is_ignored_while_synchronous_mode_is_off() {
        race().sync("b", "c", 0).runCycle().passes(Rule.WIN_RACE);
    }

    // ---- quorum votes

    /// Five members; the key names `b` as leader.
    private static Given quorum(String voters, int quorum) {
        return race().config("synchronous_mode", "quorum")
                .member("d", m -> m)
                .member("e", m -> m)
                .sync("b", voters, quorum);
    }

    @Test
    void a_candidate_wins_with_exactly_the_required_votes() {
        quorum("acde", 2)
                .peer("b", new0())
                .peer("c", standbyAt(1000))
                .peer("d", standbyAt(900))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    /// It has no position, so that it can't vote.
    private static PeerAnswerBuilder new0() {
        return standbyAt(0);
    }

    @Test
    void one_vote_too_few_is_not_enough() {
        quorum("acde", 2)
                .peer("b", new0())
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST)
                .because("1 of 2");
    }

    /// It may have what nobody else has.
    @Test
    void a_voter_that_still_replays_its_own_wal_gives_no_vote() {
        Given started = quorum("ac", 1).peer("b", new0()).peer("c", standbyAt(900).replaying());
        started.runCycle().ends(Rule.NOT_THE_HEALTHIEST).because("0 of 1");
        started.peer("c", standbyAt(900)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void commits_confirmed_by_a_quorum_require_votes_after_the_mode_has_changed() {
        quorum("ac", 1)
                .config("synchronous_mode", true)
                .peer("b", new0())
                .peer("c", new0())
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST)
                .because("0 of 1");
    }

    @Test
    void a_voter_that_is_ahead_goes_first() {
        quorum("acde", 1).peer("d", standbyAt(1001)).runCycle().ends(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_voter_that_may_not_lead_and_is_ahead_gives_no_vote() {
        quorum("acde", 1)
                .peer("b", new0())
                .peer("c", standbyAt(1001).tag("nofailover", true))
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST)
                .because("0 of 1");
    }

    @Test
    void a_voter_that_may_not_lead_votes() {
        quorum("acde", 1)
                .peer("b", new0())
                .peer("c", standbyAt(1000).tag("nofailover", true))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void the_former_leader_votes_when_it_is_not_ahead() {
        quorum("ac", 1).peer("c", new0()).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_former_leader_that_is_ahead_does_not_vote() {
        quorum("ac", 1)
                .peer("c", new0())
                .peer("b", standbyAt(1001))
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_candidate_outside_the_sync_key_needs_one_more_vote() {
        quorum("cde", 1).peer("b", new0()).runCycle().ends(Rule.NOT_THE_HEALTHIEST);
        quorum("cde", 1)
                .peer("b", new0())
                .peer("d", standbyAt(1000))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void the_last_leader_needs_no_votes_while_nobody_is_ahead() {
        quorum("cd", 1)
                .sync("a", "cd", 1)
                .remember(m -> {
                    m.lastHealthy = given().iLead().view;
                    m.generation = "a@a";
                })
                .peer("b", new0())
                .peer("c", new0())
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void a_former_leader_needs_votes_if_another_member_has_led_since() {
        quorum("cd", 1)
                .sync("a", "cd", 1)
                .peer("c", new0())
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void only_the_priority_of_voters_counts_in_quorum_mode() {
        quorum("ac", 1)
                .peer("d", standbyAt(1000).tag("failover_priority", 9))
                .runCycle()
                .passes(Rule.WIN_RACE);
        quorum("ac", 1)
                .peer("c", standbyAt(1000).tag("failover_priority", 9))
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST);
    }

    // ---- in a standby cluster

    @Test
    void in_a_standby_cluster_timelines_and_receivers_are_left_alone() {
        given().standbyCluster()
                .nobodyLeads()
                .history(2000)
                .postgres(streaming(1, 1000, upstreamOf("b")))
                .peer("c", standbyAt(1000))
                .runCycle()
                .passes(Rule.WIN_RACE)
                .never(Rule.STOP_RECEIVER)
                .never(Rule.PROMOTE);
    }
}
