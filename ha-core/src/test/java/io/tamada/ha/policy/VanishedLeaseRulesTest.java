package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.state.RewindState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VanishedLeaseRulesTest {

    private static final MemberExtras WAITS = MemberExtras.builder().waitsForLease(true).build();

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// This standby has just seen a renewal by `b`.
    private static Given follower() {
        Given member =
                given().peer("c", standbyAt(1000))
                        .member(
                                "b",
                                m ->
                                        m.extra(
                                                MemberExtras.parse(
                                                        Map.of(
                                                                "lease_renewal",
                                                                "1",
                                                                "lease_ttl_ms",
                                                                30_000))));
        member.runCycle();
        return member;
    }

    private static Given candidate() {
        return vanished(follower());
    }

    private static Given vanished(Given follower) {
        return follower.nobodyLeads().store(v -> v.withoutMember(Given.B));
    }

    private static Given holder(MemberExtras ofC) {
        Given holder =
                given().iLead()
                        .primary()
                        .member("b", m -> m.extra(WAITS))
                        .member("c", m -> m.extra(ofC));
        holder.runCycle();
        return holder.leaseRefused().leader(null).deniesLease(Rule.RETAKE_LEASE);
    }

    @Test
    void a_candidate_waits_until_the_last_renewal_has_run_out() {
        Given candidate = candidate();
        candidate.runCycle().goes(Rule.WAIT_FOR_LEASE_END);
        candidate.later(Duration.ofSeconds(29)).runCycle().holds(Rule.WAIT_FOR_LEASE_END);

        candidate.later(Duration.ofSeconds(1)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_candidate_that_may_have_missed_a_renewal_counts_from_the_loss_of_the_key() {
        for (int second : List.of(10, 60)) {
            Given candidate = candidate().later(Duration.ofSeconds(second));
            candidate.runCycle().holds(Rule.WAIT_FOR_LEASE_END);

            candidate.later(Duration.ofSeconds(29)).runCycle().holds(Rule.WAIT_FOR_LEASE_END);
        }
    }

    @Test
    void a_reacquired_key_is_a_renewal_before_the_member_key_shows_it() {
        Given candidate = candidate();
        candidate.runCycle().goes(Rule.WAIT_FOR_LEASE_END);
        candidate.later(Duration.ofSeconds(3)).leader("b").runCycle();

        waitsOneTtl(vanished(candidate));
    }

    @Test
    void a_new_session_is_a_renewal_even_if_the_key_was_never_seen_missing() {
        Given follower = follower().later(Duration.ofSeconds(3));
        follower.store(v ->
                        v.withoutMember(Given.B)
                                .leader(new LeaderKey.HeldBy(Given.B, Revision.of(2), "second")))
                .runCycle();

        waitsOneTtl(vanished(follower));
    }

    private static void waitsOneTtl(Given candidate) {
        candidate.runCycle().holds(Rule.WAIT_FOR_LEASE_END);
        candidate.later(Duration.ofSeconds(29)).runCycle().holds(Rule.WAIT_FOR_LEASE_END);
        candidate.later(Duration.ofSeconds(1)).runCycle().never(Rule.WAIT_FOR_LEASE_END);
    }

    @Test
    void a_candidate_that_has_missed_the_expiry_probes_the_leader_while_it_waits() {
        Given candidate = candidate().peersTake(TIMEOUT).later(Duration.ofSeconds(60));
        candidate.runCycle().goes(Rule.PROBE_LEADER, Rule.WAIT_FOR_LEASE_END);
        candidate
                .later(Duration.ofSeconds(20))
                .runCycle()
                .goes(Rule.PROBE_LEADER, Rule.WAIT_FOR_LEASE_END);

        CycleResult election =
                candidate.later(Duration.ofSeconds(6)).runCycle().passes(Rule.WIN_RACE);
        assertThat(asked(election)).containsOnly(Given.C);
    }

    @Test
    void a_probe_that_ends_just_before_the_wait_is_not_repeated() {
        Given candidate = candidate().later(Duration.ofSeconds(10));
        candidate.runCycle().goes(Rule.WAIT_FOR_LEASE_END);
        candidate.peersTake(Duration.ofSeconds(2)).later(Duration.ofMillis(26_500));
        candidate.runCycle().goes(Rule.PROBE_LEADER, Rule.WAIT_FOR_LEASE_END);

        candidate.peersTake(Duration.ZERO).later(Duration.ofSeconds(1));
        assertThat(asked(candidate.runCycle().passes(Rule.WIN_RACE))).containsOnly(Given.C);
    }

    @Test
    void a_holder_without_a_key_is_probed_even_if_that_outlasts_the_wait() {
        Given candidate = candidate();
        candidate.runCycle().goes(Rule.WAIT_FOR_LEASE_END);
        candidate.later(Duration.ofMillis(27_500)).runCycle().holdsFor(Duration.ofMillis(400));

        candidate.peersTake(Duration.ofSeconds(2)).later(Duration.ofMillis(400));
        CycleResult election = candidate.runCycle().passes(Rule.PROBE_LEADER);
        assertThat(asked(election)).containsOnlyOnce(Given.B);
        assertThat(asked(candidate.runCycle())).doesNotContain(Given.B);
    }

    @Test
    void the_wait_for_lease_expiry_shortens_the_wait_for_a_member_without_the_dcs() {
        Given candidate = candidate().peer("b", standbyAt(2000)).later(Duration.ofSeconds(60));
        candidate.runCycle().holds(Rule.WAIT_FOR_LEASE_END);
        candidate.later(Duration.ofSeconds(29)).runCycle().holds(Rule.WAIT_FOR_LEASE_END);
        candidate.later(Duration.ofSeconds(1)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void the_wait_ends_when_the_holder_says_that_it_has_stopped() {
        candidate()
                .member("b", m -> m.state(PostgresState.STOPPED))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void the_holder_keeps_trying_while_the_others_wait() {
        Given holder = holder(WAITS);
        holder.runCycle().holds(Rule.RETAKE_LEASE_AGAIN);

        holder.later(Duration.ofSeconds(25)).runCycle().fences(Rule.FENCE_WITHOUT_LEASE);
    }

    @Test
    void the_holder_stops_at_once_if_any_member_would_not_wait() {
        holder(MemberExtras.NONE).runCycle().fences(Rule.FENCE_WITHOUT_LEASE);
    }

    /// The follower's request to `b` times out just before the lease expires.
    private static Given followerThatProbed() {
        Given follower = follower().later(Duration.ofSeconds(25));
        follower.runCycle().never(Rule.PROBE_LEADER).holdsFor(Duration.ofMillis(2900));
        follower.later(Duration.ofMillis(2900))
                .peersTake(TIMEOUT)
                .runCycle()
                .goes(Rule.PROBE_LEADER, Rule.FOLLOWS);
        follower.runCycle().never(Rule.PROBE_LEADER);
        return follower;
    }

    @Test
    void a_failed_read_of_the_dcs_does_not_postpone_the_probe() {
        Given follower = follower().storeSilent();
        follower.later(Duration.ofMillis(27_500)).runCycle().holdsFor(Duration.ofMillis(400));
        follower.later(Duration.ofSeconds(1)).runCycle().holdsFor(Duration.ofMillis(100));
        follower.later(Duration.ofSeconds(2)).runCycle().holdsFor(Duration.ofSeconds(1));
    }

    private static List<MemberName> asked(CycleResult cycle) {
        return cycle.steps().stream()
                .flatMap(step ->
                        step.decision() instanceof Decision.AskPeers(_, var peers)
                                ? peers.stream()
                                : Stream.empty())
                .map(Peer::name)
                .toList();
    }

    @Test
    void the_election_does_not_wait_again_for_a_leader_that_was_just_unreachable() {
        CycleResult election =
                vanished(followerThatProbed())
                        .later(Duration.ofMillis(500))
                        .runCycle()
                        .passes(Rule.WIN_RACE);
        assertThat(asked(election)).isNotEmpty().doesNotContain(Given.B);
    }

    @Test
    void the_probe_replaces_the_request_after_an_election_of_the_dcs() {
        assertThat(askedAfter(Duration.ofSeconds(35))).containsOnly(Given.C);
    }

    @Test
    void a_standby_does_not_log_in_to_a_leader_that_has_stopped_renewing() {
        Given follower = follower().postgres(Given.standby(1, 1000, Upstream.none(), null));
        follower.later(Duration.ofSeconds(16))
                .rewind(new RewindState.Check())
                .runCycle()
                .never(Rule.COMPARE_WITH_LEADER)
                .holds(Rule.DIVERGENCE_UNKNOWN);
        follower.later(Duration.ofSeconds(13)).runCycle().passes(Rule.PROBE_LEADER);
    }

    /// The leader key stays for this long after the probe.
    private static List<MemberName> askedAfter(Duration time) {
        Given follower = followerThatProbed().later(time);
        follower.runCycle();
        return asked(vanished(follower).runCycle());
    }

    @Test
    void an_older_probe_does_not_replace_the_request() {
        Given candidate =
                vanished(followerThatProbed().storeSilent().later(Duration.ofSeconds(10)));
        assertThat(asked(candidate.storeReturns().runCycle())).contains(Given.B);
    }

    /// It was stopping its server then, and may be a standby with more WAL by now.
    @Test
    void a_leader_that_responded_without_a_position_is_asked_again() {
        Given follower = follower().later(Duration.ofMillis(29_900));
        follower.runCycle().goes(Rule.PROBE_LEADER, Rule.FOLLOWS);
        vanished(follower)
                .peer("b", standbyAt(2000))
                .later(Duration.ofMillis(500))
                .runCycle()
                .ends(Rule.NOT_THE_HEALTHIEST);
    }

    /// This is a wait, which raises an alarm when it lasts.
    @Test
    void a_standby_that_cannot_reacquire_its_own_key_does_not_claim_to_follow() {
        given().leader("a")
                .deniesLease(Rule.LEASE_REGAINED)
                .runCycle()
                .holds(Rule.LEASE_NOT_REGAINED);
    }
}
