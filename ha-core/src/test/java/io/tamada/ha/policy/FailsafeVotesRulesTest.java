package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.Revision;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests that a successor needs a majority of votes if a majority can let a primary continue
/// without the DCS.
class FailsafeVotesRulesTest {

    /// `b` led, and is silent.
    private static Given race() {
        return given().nobodyLeads()
                .config("failsafe_mode", "quorum")
                .majorityOf("a", "b", "c")
                .peer("c", standbyAt(1000));
    }

    @Test
    void the_lease_is_requested_with_the_votes_of_a_majority() {
        CycleResult cycle = race().consents("c").runCycle();
        cycle.goes(
                Rule.ASK_PEERS, Rule.ASK_VOTES, Rule.WIN_RACE, Rule.PUBLISH_FAILSAFE, Rule.PROMOTE);
    }

    @Test
    void an_unreachable_member_is_not_asked_for_a_vote() {
        Step asks =
                race().runCycle().steps().stream()
                        .filter(step -> step.decision() instanceof Decision.AskVotes)
                        .findFirst()
                        .orElseThrow();
        assertThat(((Decision.AskVotes) asks.decision()).peers())
                .containsExactly(new Peer(Given.C, Given.api("c")));
    }

    @Test
    void without_a_majority_the_lease_is_left_free() {
        race().runCycle()
                .goes(Rule.ASK_PEERS, Rule.ASK_VOTES, Rule.TOO_FEW_VOTES)
                .because("c did not vote: timeout");
    }

    @Test
    void the_candidates_own_vote_may_be_bound_to_another_member() {
        race().iAmBound().consents("c").runCycle().holds(Rule.TOO_FEW_VOTES);
    }

    @Test
    void votes_that_arrive_after_half_of_their_validity_are_ignored() {
        race().consents("c")
                .answersTake(Duration.ofSeconds(15))
                .runCycle()
                .holds(Rule.TOO_FEW_VOTES)
                .because("too late");
    }

    @Test
    void nobody_has_to_vote_where_all_others_are_standbys() {
        race().peer("b", standbyAt(1000)).runCycle().never(Rule.ASK_VOTES).passes(Rule.PROMOTE);
    }

    @Test
    void an_operator_can_skip_the_vote_by_switching_failsafe_mode_off() {
        race().failoverTo("a").runCycle().holds(Rule.TOO_FEW_VOTES);
        race().config("failsafe_mode", false).runCycle().holds(Rule.TOO_FEW_VOTES);
        race().config("failsafe_mode", false).failoverTo("a").runCycle().passes(Rule.PROMOTE);
    }

    @Test
    void a_lease_requested_under_another_failsafe_list_is_released() {
        race().consents("c")
                .refuses(Rule.PUBLISH_FAILSAFE)
                .runCycle()
                .passes(Rule.FAILSAFE_LIST_CHANGED)
                .never(Rule.PROMOTE);
    }

    @Test
    void nobody_is_promoted_before_the_failsafe_list_is_confirmed() {
        Given unsure =
                race().consents("c")
                        .storeSays(Rule.PUBLISH_FAILSAFE, new WriteResult.Unknown("no answer"));
        Given next = unsure.runCycle().passes(Rule.PUBLISH_FAILSAFE).never(Rule.PROMOTE).after();
        next.storeSays(Rule.PUBLISH_FAILSAFE, new WriteResult.Applied(Revision.of(2)))
                .runCycle()
                .passes(Rule.PROMOTE);
    }

    @Test
    void a_lease_granted_after_the_votes_expired_is_released() {
        Given unsure =
                race().consents("c")
                        .storeSays(Rule.PUBLISH_FAILSAFE, new WriteResult.Unknown("no answer"));
        unsure.runCycle()
                .after()
                .later(Given.TTL)
                .iLead()
                .runCycle()
                .passes(Rule.FAILSAFE_LIST_CHANGED)
                .never(Rule.PROMOTE);
    }

    // ---- primaries

    private static Given primary() {
        return given().leader(null)
                .primary()
                .config("failsafe_mode", "quorum")
                .majorityOf("a", "b", "c");
    }

    @Test
    void a_primary_needs_votes_to_take_the_free_lease_again() {
        primary().consents("b").runCycle().passes(Rule.ASK_VOTES).ends(Rule.LEADS);
        primary().runCycle().goes(Rule.ASK_VOTES, Rule.FENCE_WITHOUT_LEASE);
    }

    @Test
    void a_primary_with_failsafe_consent_needs_no_votes() {
        primary()
                .remember(m -> m.consentUntilNanos = given().now + Given.TTL.toNanos())
                .runCycle()
                .never(Rule.ASK_VOTES)
                .passes(Rule.RETAKE_LEASE);
    }

    @Test
    void reacquiring_a_key_with_this_members_name_needs_votes_except_on_a_running_primary() {
        Given found = given().leader("a").config("failsafe_mode", "quorum");
        found.majorityOf("a", "b", "c")
                .runCycle()
                .passes(Rule.ASK_VOTES)
                .never(Rule.LEASE_REGAINED);
        found.consents("c").runCycle().passes(Rule.ASK_VOTES).passes(Rule.LEASE_REGAINED);

        Given primary = given().leader("a").primary().config("failsafe_mode", "quorum");
        primary.majorityOf("a", "b", "c")
                .runCycle()
                .never(Rule.ASK_VOTES)
                .passes(Rule.LEASE_REGAINED);
    }

    /// `b` has stopped its server and released the lease.
    private static Given afterRelease(Given given) {
        Map<MemberName, String> urls = Given.urls("a", "b", "c");
        urls.put(Given.B, Given.api("b") + "#stopped");
        return given.store(
                v -> v.failsafe(new FailsafeList(urls, given.view.failsafe().value().promise())));
    }

    @Test
    void a_leader_marks_itself_as_stopped_before_it_releases_the_lease() {
        Given a =
                given().config("failsafe_mode", "quorum")
                        .majorityOf("a", "b", "c")
                        .iLead()
                        .leaving()
                        .down(Given.shutDown());
        assertThat(a.runCycle().rules())
                .containsSubsequence(Rule.NOTE_STOP_IN_FAILSAFE, Rule.LEAVE_RELEASES);
        assertThat(a.view.failsafe().value().members())
                .containsEntry(Given.A, Given.api("a") + "#stopped");
    }

    @Test
    void no_votes_are_needed_after_the_leader_has_marked_itself_as_stopped() {
        afterRelease(race()).runCycle().never(Rule.ASK_VOTES).passes(Rule.PROMOTE);
        afterRelease(race().failsafe("a", "b", "c").remember(m -> m.firstTurnNanos = null))
                .runCycle()
                .passes(Rule.PROMOTE);
    }

    @Test
    void the_stop_mark_of_the_leader_does_not_cover_other_members() {
        afterRelease(
                        given().nobodyLeads()
                                .config("failsafe_mode", "quorum")
                                .majorityOf("a", "b", "c")
                                .without("c"))
                .runCycle()
                .holds(Rule.TOO_FEW_VOTES);
    }

    @Test
    void status_responses_replace_the_votes_of_agents_that_have_just_started() {
        afterRelease(race().config("synchronous_mode", true).sync("b", "a", 0))
                .runCycle()
                .passes(Rule.ASK_FAILSAFE_MEMBERS)
                .passes(Rule.PROMOTE);
    }
}
