package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.WALL;
import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.standby;
import static io.tamada.ha.policy.Given.streaming;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the rules for switchover and manual failover requests.
class SwitchoverRulesTest {

    private static Given leader() {
        return given().iLead().primary().peer("b", standbyAt(1000)).peer("c", standbyAt(990));
    }

    private static final Stop HAND_OVER =
            new Stop(Stop.Mode.FAST, true, null, Stop.Reason.SWITCHOVER);

    // ---- on the leader

    @Test
    void switchover_without_candidate_picks_the_best_standby() {
        CycleResult cycle = leader().switchover("a", null).runCycle();
        cycle.begins(Rule.HAND_OVER, HAND_OVER).because("in favor of b");
        assertThat(cycle.memory().rewind()).isEqualTo(new RewindState.Check());
        assertThat(cycle.memory().steppingDown())
                .isEqualTo(
                        new SteppingDown(
                                SteppingDown.Why.SWITCHOVER,
                                null,
                                Duration.ofHours(1).toNanos(),
                                null,
                                null,
                                null));
    }

    @Test
    void a_leader_hands_over_to_the_candidate() {
        leader().switchover("a", "c").runCycle().begins(Rule.HAND_OVER, HAND_OVER).because("of c");
    }

    @Test
    void a_leader_hands_over_on_a_manual_failover() {
        leader().failoverTo("c").runCycle().begins(Rule.HAND_OVER, HAND_OVER);
    }

    @Test
    void priority_decides_between_equally_good_successors() {
        leader().peer("c", standbyAt(1000).tag("failover_priority", 2))
                .switchover("a", null)
                .runCycle()
                .because("in favor of c");
    }

    @Test
    void the_stop_timeout_applies_only_in_synchronous_mode() {
        leader().config("primary_stop_timeout", 7)
                .switchover("a", null)
                .runCycle()
                .begins(Rule.HAND_OVER, HAND_OVER);
        leader().config("primary_stop_timeout", 7)
                .config("synchronous_mode", true)
                .sync("a", "b", 0)
                .switchover("a", "b")
                .runCycle()
                .begins(
                        Rule.HAND_OVER,
                        new Stop(
                                Stop.Mode.FAST,
                                true,
                                Duration.ofSeconds(7),
                                Stop.Reason.SWITCHOVER));
    }

    @Test
    void clients_wait_no_longer_than_the_bounded_gap_of_a_switchover() {
        Duration gap = Duration.ofSeconds(5);
        Given bounded = leader();
        bounded.store(v ->
                v.failover(new FailoverRequest.Switchover(Given.A, MemberName.of("b"), null, gap)));
        bounded.runCycle()
                .begins(
                        Rule.HAND_OVER,
                        new Stop(Stop.Mode.FAST, true, gap, Stop.Reason.BOUNDED_SWITCHOVER));
    }

    @Test
    void a_candidate_that_lacks_wal_is_queried_again_until_the_maximum_gap() {
        given().iLead()
                .steppingDownWithin5s()
                .later(Duration.ofSeconds(4))
                .down(Given.shutDown())
                .peer("b", standbyAt(999))
                .runCycle()
                .goes(Rule.ASK_SUCCESSORS, Rule.WAIT_FOR_CANDIDATE);
    }

    @Test
    void the_old_leader_resumes_if_the_candidate_lacks_wal_after_the_maximum_gap() {
        CycleResult cycle =
                given().iLead()
                        .steppingDownWithin5s()
                        .later(Duration.ofSeconds(5))
                        .down(Given.shutDown())
                        .peer("b", standbyAt(999))
                        .runCycle();
        cycle.goes(Rule.ASK_SUCCESSORS, Rule.CLEAR_REQUEST, Rule.GO_ON_LEADING)
                .begins(Rule.GO_ON_LEADING, new PostgresTask.StartPrimary(Duration.ofMinutes(5)));
        assertThat(cycle.memory().steppingDown()).isNull();
    }

    @Test
    void the_old_leader_resumes_if_it_stopped_without_a_shutdown_checkpoint() {
        given().iLead()
                .steppingDownWithin5s()
                .down(ControlData.State.SHUTTING_DOWN)
                .peer("b", standbyAt(1000))
                .runCycle()
                .goes(Rule.CLEAR_REQUEST, Rule.GO_ON_LEADING);
    }

    @Test
    void a_candidate_with_all_wal_gets_the_lease_within_the_maximum_gap() {
        given().iLead()
                .steppingDownWithin5s()
                .down(Given.shutDown())
                .peer("b", standbyAt(1100))
                .runCycle()
                .goes(Rule.ASK_SUCCESSORS, Rule.RELEASE_STEPPING_DOWN, Rule.WAIT_FOR_SUCCESSOR);
    }

    @Test
    void the_old_leader_does_not_resume_if_it_has_lost_the_lease() {
        given().leader("b")
                .steppingDownWithin5s()
                .down(Given.shutDown())
                .runCycle()
                .never(Rule.GO_ON_LEADING);
    }

    private static void isCleared(CycleResult cycle, String reason) {
        cycle.passes(Rule.CLEAR_REQUEST);
        Step step =
                cycle.steps().stream()
                        .filter(s -> s.decision().rule() == Rule.CLEAR_REQUEST)
                        .findFirst()
                        .orElseThrow();
        assertThat(step.says()).contains(reason);
        cycle.ends(Rule.LEADS);
    }

    @Test
    void a_request_that_names_another_leader_is_cleared() {
        isCleared(leader().switchover("b", "c").runCycle(), "names b as leader");
    }

    @Test
    void a_request_that_names_the_leader_as_candidate_is_cleared() {
        isCleared(leader().failoverTo("a").runCycle(), "already the leader");
    }

    @Test
    void a_request_in_pause_requires_a_candidate() {
        isCleared(leader().paused().switchover("a", null).runCycle(), "a candidate is required");
        leader().paused().switchover("a", "b").runCycle().ends(Rule.HAND_OVER);
    }

    @Test
    void a_request_without_an_eligible_candidate_is_cleared() {
        isCleared(
                given().iLead().primary().switchover("a", null).runCycle(), "no healthy candidate");
        isCleared(leader().switchover("a", "gone").runCycle(), "gone may not be promoted");
        isCleared(
                leader().peer("b", standbyAt(1000).watchdogFailed())
                        .switchover("a", "b")
                        .runCycle(),
                "no healthy candidate");
        isCleared(
                leader().peer("b", standbyAt(1000).tag("nofailover", true))
                        .switchover("a", "b")
                        .runCycle(),
                "no healthy candidate");
        isCleared(
                leader().member("b", m -> m.tags(new Tags(Map.of("nofailover", true))))
                        .switchover("a", "b")
                        .runCycle(),
                "b may not be promoted");
    }

    @Test
    void a_candidate_that_lags_too_far_is_refused() {
        isCleared(
                leader().primary(1, 2_000_000).switchover("a", "b").runCycle(),
                "no healthy candidate has enough WAL");
    }

    @Test
    void a_candidate_on_an_old_timeline_is_refused() {
        isCleared(
                leader().history(500).primary(2, 1000).switchover("a", "b").runCycle(),
                "no healthy candidate");
    }

    /// It is that of the cluster's own past, when it followed nobody.
    @Test
    void in_a_standby_cluster_the_history_excludes_no_candidate() {
        StandbyCluster far = new StandbyCluster("far", 5432, null, List.of(), null, null, null);
        given().standbyCluster()
                .iLead()
                .history(500, 800)
                .postgres(streaming(2, 1000, new Upstream.Remote(far)))
                .peer("b", standbyAt(1000).timeline(2))
                .switchover("a", "b")
                .runCycle()
                .begins(Rule.HAND_OVER, HAND_OVER);
    }

    @Test
    void a_candidate_that_has_not_followed_to_a_new_timeline_is_refused() {
        isCleared(leader().primary(2, 1000).failoverTo("b").runCycle(), "no healthy candidate");
    }

    @Test
    void in_synchronous_mode_a_switchover_without_candidate_goes_to_a_synchronous_standby() {
        leader().config("synchronous_mode", true)
                .sync("a", "b", 0)
                .switchover("a", null)
                .runCycle()
                .because("in favor of b");
    }

    @Test
    void in_synchronous_mode_a_manual_failover_may_go_to_an_asynchronous_standby() {
        leader().config("synchronous_mode", true)
                .sync("a", "b", 0)
                .failoverTo("c")
                .runCycle()
                .ends(Rule.HAND_OVER);
    }

    @Test
    void a_switchover_to_an_asynchronous_standby_that_is_unreachable_is_refused_at_once() {
        given().iLead()
                .primary()
                .config("synchronous_mode", "quorum")
                .member("c", m -> m.extra(MemberExtras.builder().software("tamada").build()))
                .sync("a", "b", 0)
                .switchover("a", "c")
                .runCycle()
                .passes(Rule.CLEAR_REQUEST);
    }

    @Test
    void an_asynchronous_standby_that_runs_patroni_is_not_made_synchronous() {
        leader().config("synchronous_mode", true)
                .sync("a", "b", 0)
                .switchover("a", "c")
                .runCycle()
                .passes(Rule.CLEAR_REQUEST);
    }

    @Test
    void in_quorum_mode_a_switchover_without_candidate_needs_enough_healthy_voters() {
        Given three =
                leader().config("synchronous_mode", "quorum")
                        .member("d", m -> m)
                        .sync("a", "bcd", 2)
                        .switchover("a", null);
        three.runCycle().passes(Rule.CLEAR_REQUEST);
        leader().config("synchronous_mode", "quorum")
                .member("d", m -> m)
                .sync("a", "bcd", 2)
                .peer("d", standbyAt(1000))
                .switchover("a", null)
                .runCycle()
                .ends(Rule.HAND_OVER);
    }

    // ---- scheduled

    @Test
    void a_scheduled_switchover_waits_exactly_until_its_time() {
        leader().switchover("a", "b", WALL.plusSeconds(3))
                .runCycle()
                .holds(Rule.LEADS)
                .holdsFor(Duration.ofSeconds(3));
    }

    @Test
    void a_scheduled_switchover_happens_when_it_is_due() {
        leader().switchover("a", "b", WALL).runCycle().ends(Rule.HAND_OVER);
        leader().switchover("a", "b", WALL.minusSeconds(15)).runCycle().ends(Rule.HAND_OVER);
    }

    /// Their clocks may be behind the leader's.
    @Test
    void the_other_members_see_a_due_switchover_without_its_time() {
        Given leader = leader().switchover("a", "b", WALL);
        leader.runCycle().ends(Rule.HAND_OVER);
        assertThat(leader.view.failover())
                .extracting(Versioned::value)
                .isEqualTo(new FailoverRequest.Switchover(Given.A, Given.B, null));
    }

    @Test
    void the_leader_stays_if_it_cannot_remove_the_time_from_the_request() {
        leader().switchover("a", "b", WALL)
                .refuses(Rule.BEGIN_SCHEDULED_SWITCHOVER)
                .runCycle()
                .holds(Rule.BEGIN_SCHEDULED_SWITCHOVER);
    }

    @Test
    void a_scheduled_switchover_that_is_long_overdue_is_cleared() {
        isCleared(leader().switchover("a", "b", WALL.minusSeconds(16)).runCycle(), "has passed");
    }

    @Test
    void a_schedule_that_can_not_be_read_is_cleared() {
        Given unreadable = leader();
        unreadable.store(v ->
                v.failover(
                        new FailoverRequest.Switchover(
                                Given.A, null, new FailoverRequest.Schedule("soon", null))));
        isCleared(unreadable.runCycle(), "soon");
    }

    @Test
    void a_scheduled_switchover_is_kept_in_pause() {
        leader().paused()
                .switchover("a", null, WALL.minusSeconds(60))
                .runCycle()
                .never(Rule.CLEAR_REQUEST)
                .ends(Rule.LEADS);
    }

    // ---- on the others, once the leader has stepped down

    private static Given heir() {
        return given().nobodyLeads().peer("b", standbyAt(1000)).peer("c", standbyAt(1000));
    }

    @Test
    void the_candidate_takes_the_lease_without_a_comparison() {
        heir().switchover("b", "a").runCycle().goes(Rule.WIN_RACE, Rule.PROMOTE);
    }

    @Test
    void the_candidate_of_a_switchover_must_be_within_the_lag_limit() {
        heir().optime(3_000_000).switchover("b", "a").runCycle().goes(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_switchover_without_candidate_also_applies_the_lag_limit() {
        // The leader may have been lost before it could step down.
        heir().optime(3_000_000).switchover("b", null).runCycle().goes(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void the_candidate_of_a_manual_failover_may_exceed_the_lag_limit() {
        heir().optime(3_000_000).failoverTo("a").runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void the_candidate_of_a_manual_failover_need_not_be_synchronous() {
        heir().config("synchronous_mode", true)
                .sync("b", "c", 0)
                .failoverTo("a")
                .runCycle()
                .passes(Rule.WIN_RACE);
        heir().config("synchronous_mode", true)
                .sync("b", "c", 0)
                .switchover("b", "a")
                .runCycle()
                .goes(Rule.NOT_SYNCHRONOUS);
    }

    @Test
    void in_quorum_mode_the_candidate_of_a_switchover_needs_votes() {
        Given voter = heir().config("synchronous_mode", "quorum").sync("b", "ac", 1);
        voter.switchover("b", "a")
                .runCycle()
                .goes(
                        Rule.ASK_PEERS,
                        Rule.WIN_RACE,
                        Rule.SYNC_KEY_BEFORE_PROMOTION,
                        Rule.SYNC_NAMES_BEFORE_PROMOTION,
                        Rule.PROMOTE);
        given().nobodyLeads()
                .config("synchronous_mode", "quorum")
                .sync("b", "ac", 1)
                .switchover("b", "a")
                .runCycle()
                .goes(Rule.ASK_PEERS, Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_healthy_requested_candidate_takes_precedence() {
        heir().switchover("b", "c").runCycle().goes(Rule.ASK_CANDIDATE, Rule.CANDIDATE_GOES_FIRST);
    }

    @Test
    void a_healthy_requested_candidate_takes_precedence_for_one_ttl() {
        Given other = heir().switchover("b", "c");
        other.runCycle().ends(Rule.CANDIDATE_GOES_FIRST);
        other.later(Duration.ofSeconds(30))
                .runCycle()
                .goes(Rule.ASK_PEERS, Rule.WIN_RACE, Rule.PROMOTE);
    }

    @Test
    void an_unreachable_or_ineligible_candidate_is_skipped() {
        given().nobodyLeads()
                .later(Duration.ofSeconds(6))
                .peer("b", standbyAt(1000))
                .switchover("b", "c")
                .runCycle()
                .passes(Rule.WIN_RACE);
        heir().peer("c", standbyAt(1000).tag("nofailover", true))
                .switchover("b", "c")
                .runCycle()
                .passes(Rule.WIN_RACE);
        heir().peer("c", standbyAt(1000).watchdogFailed())
                .switchover("b", "c")
                .runCycle()
                .passes(Rule.WIN_RACE);
        heir().switchover("b", "gone").runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void the_former_leader_waits_one_ttl_for_another_member_to_take_over() {
        Given former = heir().switchover("a", null);
        former.runCycle().goes(Rule.ASK_SUCCESSORS, Rule.OTHERS_GO_FIRST);
        former.later(Duration.ofSeconds(30)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void the_former_leader_comes_back_where_nobody_else_can_lead() {
        given().nobodyLeads().switchover("a", null).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void candidates_do_not_compare_their_position_with_the_former_leader() {
        heir().peer("b", standbyAt(5000)).switchover("b", null).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_switchover_scheduled_for_later_does_not_affect_an_election() {
        heir().switchover("b", "c", WALL.plusSeconds(60))
                .runCycle()
                .goes(Rule.ASK_PEERS, Rule.WIN_RACE, Rule.PROMOTE);
    }

    @Test
    void a_member_whose_clock_is_slightly_behind_still_honors_the_request() {
        heir().switchover("b", "c", WALL.plusSeconds(5))
                .runCycle()
                .goes(Rule.ASK_CANDIDATE, Rule.CANDIDATE_GOES_FIRST);
    }

    @Test
    void a_short_loop_wait_does_not_reduce_the_allowed_clock_skew() {
        heir().config("profile", "fast")
                .switchover("b", "c", WALL.plusSeconds(5))
                .runCycle()
                .goes(Rule.ASK_CANDIDATE, Rule.CANDIDATE_GOES_FIRST);
    }

    @Test
    void in_pause_the_candidate_alone_takes_the_lease() {
        heir().paused().failoverTo("a").runCycle().passes(Rule.WIN_RACE);
        heir().paused().failoverTo("c").runCycle().goes(Rule.NO_RACE_IN_PAUSE);
        heir().paused()
                .tag("nofailover", true)
                .failoverTo("a")
                .runCycle()
                .goes(Rule.NO_RACE_IN_PAUSE);
    }

    /// Member a has led and handed over to b; nobody leads now, and in pause nobody else will.
    private static Given handedOverInPause() {
        return given().paused()
                .iLead()
                .noLease()
                .nobodyLeads()
                .remember(m -> m.generation = "a@a")
                .peer("c", standbyAt(1000));
    }

    @Test
    void in_pause_the_former_leader_comes_back_when_the_candidate_is_lost() {
        handedOverInPause().switchover("a", "b").runCycle().ends(Rule.PROMOTE);
        handedOverInPause().failoverTo("b").runCycle().ends(Rule.PROMOTE);
    }

    @Test
    void in_pause_a_healthy_candidate_has_one_ttl_to_take_over() {
        // Its time begins with the request, however long there has been no leader.
        Given former =
                handedOverInPause()
                        .later(Given.TTL)
                        .peer("b", standbyAt(1000))
                        .switchover("a", "b");
        former.runCycle().goes(Rule.ASK_CANDIDATE, Rule.CANDIDATE_GOES_FIRST);
        former.later(Given.TTL).runCycle().ends(Rule.PROMOTE);
    }

    @Test
    void in_pause_the_former_leader_leads_by_request_only() {
        handedOverInPause().runCycle().goes(Rule.NO_RACE_IN_PAUSE);
    }

    @Test
    void the_former_leader_does_not_come_back_behind_a_successor_that_has_led() {
        heir().switchover("a", null).optime(3_000_000).runCycle().goes(Rule.NOT_THE_HEALTHIEST);
        given().nobodyLeads()
                .switchover("a", "b")
                .history(900)
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST);
        handedOverInPause()
                .switchover("a", "b")
                .history(900)
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST);
        handedOverInPause()
                .config("synchronous_mode", true)
                .sync("b", "c", 0)
                .switchover("a", "b")
                .runCycle()
                .goes(Rule.NO_RACE_IN_PAUSE);
    }

    @Test
    void in_quorum_mode_the_former_leader_does_not_resume_without_its_successors_commits() {
        Given former =
                given().nobodyLeads()
                        .config("synchronous_mode", "quorum")
                        .sync("b", "ac", 1)
                        .switchover("a", "b");
        former.peer("c", standbyAt(2000)).runCycle().ends(Rule.NOT_THE_HEALTHIEST);
        former.later(Given.TTL).runCycle().ends(Rule.NOT_THE_HEALTHIEST);
        former.peer("c", standbyAt(1000)).runCycle().ends(Rule.PROMOTE);
    }

    @Test
    void in_quorum_mode_the_former_leaders_vote_counts_when_its_successor_was_lost() {
        Given other =
                given().nobodyLeads()
                        .config("synchronous_mode", "quorum")
                        .sync("c", "ab", 1)
                        .peer("b", standbyAt(900))
                        .switchover("b", "c");
        other.runCycle().ends(Rule.NOT_THE_HEALTHIEST);
        other.later(Duration.ofSeconds(1)).runCycle().ends(Rule.PROMOTE);
    }

    @Test
    void the_request_is_cleared_while_the_winner_is_promoted() {
        CycleResult won = heir().switchover("b", "a").runCycle();
        assertThat(won.memory().election().wonRequest()).isEqualTo(Revision.of(1));
        PostgresTask promote = won.begun(Rule.PROMOTE);
        CycleResult busy = won.after().running(promote).runCycle();
        busy.goes(Rule.CLEAR_WON_REQUEST, Rule.KEEPS_LEASE_DURING_TASK);
        assertThat(busy.memory().election().wonRequest()).isNull();
    }

    @Test
    void in_pause_the_request_stays_until_the_winner_is_a_primary() {
        CycleResult won = heir().paused().switchover("b", "a").runCycle();
        PostgresTask promote = won.begun(Rule.PROMOTE);
        Given promoting = won.after().running(promote).runCycle().after();
        promoting
                .ended(promote, new TaskResult.Failed("no answer", true))
                .runCycle()
                .goes(Rule.PROMOTE_FAILED);
        promoting.runCycle().ends(Rule.PROMOTE);
        promoting.idle().primary().runCycle().passes(Rule.CLEAR_WON_REQUEST).ends(Rule.LEADS);
    }

    @Test
    void a_newer_request_is_not_cleared_with_the_completed_one() {
        CycleResult won = heir().failoverTo("a").runCycle();
        PostgresTask promote = won.begun(Rule.PROMOTE);
        Given promoting = won.after().running(promote);
        promoting
                .store(v -> v.failover(request("a", "c", 7)))
                .runCycle()
                .never(Rule.CLEAR_WON_REQUEST);
        promoting.idle().primary().runCycle().ends(Rule.HAND_OVER);
    }

    @Test
    void the_request_is_cleared_only_if_its_revision_is_unchanged() {
        CycleResult won = heir().failoverTo("a").runCycle();
        CycleResult busy = won.after().running(won.begun(Rule.PROMOTE)).runCycle();
        assertThat(busy.coordinated(Rule.CLEAR_WON_REQUEST))
                .isEqualTo(
                        new CoordinationStep.Write(
                                new DcsEntry.Failover(null), Precondition.at(Revision.of(1))));
    }

    private static Versioned<FailoverRequest> request(String from, String to, long revision) {
        return new Versioned<>(
                new FailoverRequest.Switchover(MemberName.of(from), MemberName.of(to), null),
                Revision.of(revision));
    }

    @Test
    void a_request_that_is_still_present_after_the_promotion_is_cleared() {
        given().iLead()
                .primary()
                .switchover("b", "a")
                .remember(m -> m.wonRequest = Revision.of(1))
                .runCycle()
                .passes(Rule.CLEAR_WON_REQUEST)
                .never(Rule.CLEAR_REQUEST);
    }

    @Test
    void a_member_without_an_address_is_no_successor() {
        leader().member("b", m -> m.apiUrl(null))
                .switchover("a", "b")
                .runCycle()
                .passes(Rule.CLEAR_REQUEST);
        assertThat(Candidates.members(given().observation().me().name(), given().view))
                .doesNotContainKey(MemberName.of("a"));
        assertThat(standby(1, 1000, Upstream.none(), null).isStreaming()).isFalse();
    }

    @Test
    void a_stop_that_was_abandoned_clears_the_request() {
        leader().switchover("a", null)
                .ended(HAND_OVER, new TaskResult.Failed("abandoned", false))
                .runCycle()
                .goes(Rule.CLEAR_REQUEST, Rule.LEADS);
    }
}
