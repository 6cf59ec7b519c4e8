package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.ScriptedStore;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The leader key names this member because of a request that the DCS applied late.
class LeaseVerificationRulesTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    /// This standby has won an election, and its request for the key has timed out.
    private static Given timedOut(Given race) {
        race.peer("c", standbyAt(1000))
                .leaseSays(Rule.WIN_RACE, new LeaseResult.Unknown("timeout"))
                .runCycle()
                .ends(Rule.LOST_RACE);
        return race.later(SECOND);
    }

    @Test
    void a_standby_releases_a_key_that_it_did_not_win_and_joins_a_new_election() {
        timedOut(given().nobodyLeads())
                .leader("a")
                .runCycle()
                .passes(Rule.RELEASE_FOR_ELECTION)
                .never(Rule.PROMOTE)
                .ends(Rule.POSITION_IS_FINAL);
    }

    @Test
    void a_standby_releases_a_key_that_it_did_not_win_in_a_pause_too() {
        timedOut(given().paused().nobodyLeads().switchover("b", "a"))
                .leader("a")
                .runCycle()
                .passes(Rule.RELEASE_FOR_ELECTION)
                .never(Rule.PROMOTE);
    }

    @Test
    void a_release_that_times_out_is_repeated() {
        Given standby =
                timedOut(given().nobodyLeads())
                        .leader("a")
                        .storeSays(Rule.RELEASE_FOR_ELECTION, new WriteResult.Unknown("timeout"));
        standby.runCycle().passes(Rule.RELEASE_FOR_ELECTION).never(Rule.PROMOTE);
        standby.later(SECOND).runCycle().passes(Rule.RELEASE_FOR_ELECTION).never(Rule.PROMOTE);
    }

    @Test
    void a_standby_that_may_have_been_asked_to_promote_is_stopped_first() {
        Given standby = timedOut(given().nobodyLeads());
        var reserved = new ClusterStatus.Reservation(Timeline.of(2), Given.A);
        standby.store(v -> v.status(standby.view.status().withReservation(reserved)))
                .leader("a")
                .runCycle()
                .begins(Rule.RELEASE_FOR_ELECTION, PostgresTask.Stop.class);
    }

    @Test
    void a_promotion_does_not_continue_under_a_reacquired_lease() {
        var promote =
                new PostgresTask.Promote(ScriptedStore.lease(Given.A, Given.TTL, 0), Given.TTL);
        given().nobodyLeads()
                .leader("a")
                .running(promote)
                .runCycle()
                .cancels(Rule.LOST_LEASE_BEFORE_PROMOTE);
    }

    /// This member led a second ago, and its server has stopped since.
    private static Given formerPrimary() {
        Given primary = given().iLead().primary();
        primary.runCycle();
        return primary.noLease().down(ControlData.State.IN_PRODUCTION).later(SECOND);
    }

    @Test
    void a_former_primary_starts_again_only_if_the_dcs_shows_no_later_leader() {
        formerPrimary().without("b").without("c").runCycle().ends(Rule.START_CRASHED_PRIMARY);

        Given reserved = formerPrimary();
        var byB = new ClusterStatus.Reservation(Timeline.of(2), Given.B);
        for (Given overtaken :
                new Given[] {
                    reserved.store(v -> v.status(reserved.view.status().withReservation(byB))),
                    formerPrimary().history(900),
                    formerPrimary().sync("b", "c", 0)
                }) {
            overtaken
                    .runCycle()
                    .passes(Rule.SUPERSEDED)
                    .never(Rule.START_CRASHED_PRIMARY)
                    .never(Rule.START_TO_PROMOTE);
        }
    }

    @Test
    void an_election_is_void_if_a_primary_has_published_a_position_since() {
        Given winner = given().nobodyLeads().peer("c", standbyAt(1000));
        winner.afterGrant(g -> g.optime(1001))
                .runCycle()
                .passes(Rule.SUPERSEDED)
                .never(Rule.PROMOTE);
    }

    /// It may be unable to lead again, and nobody outside the list runs for the lease.
    @Test
    void a_member_that_releases_the_lease_removes_nobody_from_the_failsafe_list() {
        Given winner = given().nobodyLeads().peer("c", standbyAt(1000));
        winner.afterGrant(g -> g.optime(1001));
        for (Given overtaken : new Given[] {winner, formerPrimary().history(900)}) {
            overtaken.config("failsafe_mode", true).failsafe("a", "b", "c", "d");

            Given after =
                    overtaken
                            .runCycle()
                            .passes(Rule.PUBLISH_FAILSAFE)
                            .passes(Rule.SUPERSEDED)
                            .after();

            assertThat(after.view.failsafe().value().members()).containsKey(MemberName.of("d"));
        }
    }

    @Test
    void a_history_that_arrives_after_an_election_does_not_exclude_its_winner() {
        for (MemberName winner : List.of(Given.A, Given.C)) {
            Given standby = given().nobodyLeads().history(900).peer("c", standbyAt(900));
            var reserved = new ClusterStatus.Reservation(Timeline.of(3), winner);
            standby.store(v -> v.status(standby.view.status().withReservation(reserved)))
                    .runCycle()
                    .ends(winner.equals(Given.A) ? Rule.PROMOTE : Rule.NOT_THE_HEALTHIEST);
        }
    }
}
