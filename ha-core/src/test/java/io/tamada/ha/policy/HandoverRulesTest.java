package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.policy.state.SteppingDown;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HandoverRulesTest {

    private static Given stopped(SteppingDown.Why why) {
        return given().iLead()
                .switchover("a", "b")
                .steppingDown(why, "b", Duration.ofMinutes(1), false)
                .down(Given.shutDown());
    }

    /// `b` has released the lease for this member, whose position is 1000.
    private static Given appointed() {
        return given().nobodyLeads().switchover("b", "a");
    }

    @Test
    void the_primary_is_not_stopped_for_a_candidate_that_does_not_stream() {
        CycleResult cycle =
                given().iLead()
                        .primary()
                        .member("b", m -> m.replicationState(null))
                        .switchover("a", "b")
                        .peer("b", standbyAt(1000))
                        .runCycle();

        assertThat(cycle.never(Rule.HAND_OVER).decided(Rule.CLEAR_REQUEST).says())
                .contains("no WAL is streaming to [b]");
    }

    @Test
    void the_old_primary_stays_when_the_candidate_lacks_the_checkpoint_record() {
        Given leader = stopped(SteppingDown.Why.SWITCHOVER).peer("b", standbyAt(1000));

        leader.runCycle().holds(Rule.WAIT_FOR_CANDIDATE);
        leader.later(Duration.ofSeconds(10))
                .runCycle()
                .goes(Rule.ASK_SUCCESSORS, Rule.CLEAR_REQUEST, Rule.GO_ON_LEADING);
    }

    @Test
    void a_failover_releases_the_lease_whatever_the_candidate_has() {
        stopped(SteppingDown.Why.FAILOVER)
                .peer("b", standbyAt(1))
                .runCycle()
                .passes(Rule.RELEASE_STEPPING_DOWN);
    }

    @Test
    void a_candidate_that_lacks_wal_does_not_acquire_the_released_lease() {
        appointed()
                .optime(1001)
                .runCycle()
                .never(Rule.WIN_RACE)
                .because("last WAL of the former leader");
    }

    @Test
    void the_candidate_of_a_leader_that_was_lost_is_compared_like_any_other() {
        appointed()
                .store(v -> v.withoutMember(Given.B))
                .peer("c", standbyAt(1001))
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST);
        appointed()
                .store(v -> v.withoutMember(Given.B))
                .peer("c", standbyAt(1000).tag("failover_priority", 9))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void nobody_waits_for_a_candidate_that_has_less_wal() {
        given().nobodyLeads()
                .switchover("b", "c")
                .peer("c", standbyAt(999).generation("b@b"))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void a_live_member_that_answers_slowly_is_asked_again_for_a_bounded_time() {
        Given candidate = given().nobodyLeads();

        candidate.runCycle().holds(Rule.WAIT_FOR_LIVE_PEERS).because("[c]");
        candidate.later(Duration.ofSeconds(5)).runCycle().holds(Rule.WAIT_FOR_LIVE_PEERS);
        candidate.later(Duration.ofSeconds(1)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_member_whose_key_has_expired_is_not_waited_for() {
        given().nobodyLeads().store(v -> v.withoutMember(Given.C)).runCycle().passes(Rule.WIN_RACE);
    }
}
