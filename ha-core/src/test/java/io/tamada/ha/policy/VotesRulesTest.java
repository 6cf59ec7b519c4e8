package io.tamada.ha.policy;

import static io.tamada.ha.policy.Answers.standbyAt;
import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.Revision;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests that a successor needs a majority of votes if a majority can let a primary continue without the DCS.
class VotesRulesTest {

    /// `b` led, and is silent.
    private static Given race() {
        return given().nobodyLeads()
                .config("failsafe_mode", "quorum")
                .majorityOf("a", "b", "c")
                .peer("c", standbyAt(1000));
    }

    @Test
    void the_lease_is_asked_for_with_the_votes_of_a_majority() {
        Turn turn = race().consents("c").turn();
        turn.goes(
                Rule.ASK_PEERS, Rule.ASK_VOTES, Rule.WIN_RACE, Rule.PUBLISH_FAILSAFE, Rule.PROMOTE);
    }

    @Test
    void who_was_silent_is_not_asked_for_a_vote() {
        Step asks =
                race().turn().steps().stream()
                        .filter(step -> step.decision() instanceof Decision.AskVotes)
                        .findFirst()
                        .orElseThrow();
        assertThat(((Decision.AskVotes) asks.decision()).peers())
                .containsExactly(new Peer(Given.C, Given.api("c")));
    }

    @Test
    void without_a_majority_the_lease_is_left_free() {
        race().turn()
                .goes(Rule.ASK_PEERS, Rule.ASK_VOTES, Rule.TOO_FEW_VOTES)
                .because("c did not vote");
    }

    @Test
    void my_own_vote_may_be_bound_as_well() {
        race().iAmBound().consents("c").turn().holds(Rule.TOO_FEW_VOTES);
    }

    @Test
    void votes_that_took_half_their_time_to_come_do_not_count() {
        race().consents("c")
                .answersTake(Duration.ofSeconds(15))
                .turn()
                .holds(Rule.TOO_FEW_VOTES)
                .because("too late");
    }

    @Test
    void nobody_has_to_vote_where_all_others_are_standbys() {
        race().peer("b", standbyAt(1000)).turn().never(Rule.ASK_VOTES).passes(Rule.PROMOTE);
    }

    @Test
    void people_may_do_without_votes_once_they_have_switched_the_mode_off() {
        race().failoverTo("a").turn().holds(Rule.TOO_FEW_VOTES);
        race().config("failsafe_mode", false).turn().holds(Rule.TOO_FEW_VOTES);
        race().config("failsafe_mode", false).failoverTo("a").turn().passes(Rule.PROMOTE);
    }

    @Test
    void a_lease_that_was_asked_for_by_another_list_is_given_back() {
        race().consents("c")
                .refuses(Rule.PUBLISH_FAILSAFE)
                .turn()
                .passes(Rule.FAILSAFE_LIST_CHANGED)
                .never(Rule.PROMOTE);
    }

    @Test
    void nobody_is_promoted_before_the_list_is_certain() {
        Given unsure =
                race().consents("c")
                        .storeSays(Rule.PUBLISH_FAILSAFE, new WriteResult.Unknown("no answer"));
        Given next = unsure.turn().passes(Rule.PUBLISH_FAILSAFE).never(Rule.PROMOTE).after();
        next.storeSays(Rule.PUBLISH_FAILSAFE, new WriteResult.Applied(Revision.of(2)))
                .turn()
                .passes(Rule.PROMOTE);
    }

    @Test
    void a_lease_that_came_after_the_votes_had_run_out_is_given_back() {
        Given unsure =
                race().consents("c")
                        .storeSays(Rule.PUBLISH_FAILSAFE, new WriteResult.Unknown("no answer"));
        unsure.turn()
                .after()
                .later(Given.TTL)
                .iLead()
                .turn()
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
        primary().consents("b").turn().passes(Rule.ASK_VOTES).ends(Rule.LEADS);
        primary().turn().goes(Rule.ASK_VOTES, Rule.FENCE_WITHOUT_LEASE);
    }

    @Test
    void a_primary_that_the_others_let_go_on_needs_none() {
        primary()
                .remember(m -> m.consentUntilNanos = given().now + Given.TTL.toNanos())
                .turn()
                .never(Rule.ASK_VOTES)
                .passes(Rule.RETAKE_LEASE);
    }

    @Test
    void a_lease_found_under_my_name_needs_votes_unless_i_am_a_running_primary() {
        Given found = given().leader("a").config("failsafe_mode", "quorum");
        found.majorityOf("a", "b", "c").turn().passes(Rule.ASK_VOTES).never(Rule.LEASE_REGAINED);
        found.consents("c").turn().passes(Rule.ASK_VOTES).passes(Rule.LEASE_REGAINED);

        Given primary = given().leader("a").primary().config("failsafe_mode", "quorum");
        primary.majorityOf("a", "b", "c").turn().never(Rule.ASK_VOTES).passes(Rule.LEASE_REGAINED);
    }

    /// `b` has stopped its server and released the lease.
    private static Given afterRelease(Given given) {
        Map<MemberName, String> urls = Given.urls("a", "b", "c");
        urls.put(Given.B, Given.api("b") + "#stopped");
        return given.store(
                v -> v.failsafe(new FailsafeList(urls, given.view.failsafe().value().promise())));
    }

    @Test
    void a_leader_notes_its_stop_before_it_releases_the_lease() {
        Given a =
                given().config("failsafe_mode", "quorum")
                        .majorityOf("a", "b", "c")
                        .iLead()
                        .leaving()
                        .down(Given.shutDown());
        assertThat(a.turn().rules())
                .containsSubsequence(Rule.NOTE_STOP_IN_FAILSAFE, Rule.LEAVE_RELEASES);
        assertThat(a.view.failsafe().value().members())
                .containsEntry(Given.A, Given.api("a") + "#stopped");
    }

    @Test
    void nobody_has_to_vote_after_the_leader_has_noted_its_stop() {
        afterRelease(race()).turn().never(Rule.ASK_VOTES).passes(Rule.PROMOTE);
        afterRelease(race().failsafe("a", "b", "c").remember(m -> m.firstTurnNanos = null))
                .turn()
                .passes(Rule.PROMOTE);
    }

    @Test
    void the_note_says_nothing_about_other_members() {
        afterRelease(
                        given().nobodyLeads()
                                .config("failsafe_mode", "quorum")
                                .majorityOf("a", "b", "c")
                                .without("c"))
                .turn()
                .holds(Rule.TOO_FEW_VOTES);
    }

    @Test
    void answers_replace_the_votes_of_agents_that_have_just_started() {
        afterRelease(race().config("synchronous_mode", true).sync("b", "a", 0))
                .turn()
                .passes(Rule.ASK_FAILSAFE_MEMBERS)
                .passes(Rule.PROMOTE);
    }
}
