package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.FailsafePromise;
import io.tamada.ha.port.PeerClient.Candidacy;
import io.tamada.ha.port.PeerClient.FailsafePing;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A member's failsafe consent to one member and its vote for another exclude each other.
class FailsafeVoteStateTest {

    private static final MemberName ME = MemberName.of("me");
    private static final MemberName PRIMARY = MemberName.of("primary");
    private static final MemberName CANDIDATE = MemberName.of("candidate");
    private static final Duration LASTS = Duration.ofSeconds(30);

    private long nanos;
    private final FailsafeVoteState voteState = new FailsafeVoteState(ME, new Clock());

    private final class Clock implements TimeSource {
        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public Instant wall() {
            return Instant.EPOCH;
        }
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }

    private static FailsafePing ping(MemberName primary, boolean majority) {
        return new FailsafePing(primary, "", "", Map.of(), LASTS, majority);
    }

    private boolean promises(MemberName primary) {
        return voteState.promise(ping(primary, true), LASTS) == null;
    }

    private boolean votes(MemberName candidate) {
        return voteState.vote(new Candidacy(candidate, LASTS)) == null;
    }

    @BeforeEach
    void startedLongAgo() {
        pass(LASTS);
    }

    @Test
    void who_lets_a_primary_go_on_votes_for_nobody_else_until_that_has_run_out() {
        assertThat(promises(PRIMARY)).isTrue();
        assertThat(votes(CANDIDATE)).isFalse();
        assertThat(votes(ME)).isFalse();
        assertThat(votes(PRIMARY)).isTrue();
        pass(LASTS);
        assertThat(votes(CANDIDATE)).isTrue();
    }

    @Test
    void who_has_voted_lets_nobody_else_go_on_until_that_has_run_out() {
        assertThat(votes(CANDIDATE)).isTrue();
        assertThat(promises(PRIMARY)).isFalse();
        assertThat(promises(ME)).isFalse();
        assertThat(promises(CANDIDATE)).isTrue();
        pass(LASTS);
        assertThat(promises(PRIMARY)).isTrue();
    }

    @Test
    void several_candidates_may_have_the_vote_for_only_one_gets_the_lease() {
        assertThat(votes(CANDIDATE)).isTrue();
        assertThat(votes(ME)).isTrue();
    }

    @Test
    void a_later_promise_does_not_take_the_place_of_an_earlier_one_to_another() {
        assertThat(promises(PRIMARY)).isTrue();
        assertThat(promises(ME)).isTrue();
        assertThat(votes(ME)).isFalse();
    }

    @Test
    void a_shorter_promise_does_not_shorten_the_one_before() {
        assertThat(promises(PRIMARY)).isTrue();
        assertThat(voteState.promise(ping(PRIMARY, true), Duration.ofSeconds(1))).isNull();
        pass(Duration.ofSeconds(29));
        assertThat(votes(CANDIDATE)).isFalse();
    }

    @Test
    void after_the_start_nothing_is_given_that_something_forgotten_may_forbid() {
        FailsafeVoteState young = new FailsafeVoteState(ME, new Clock());
        pass(LASTS.minusNanos(1));
        assertThat(young.vote(new Candidacy(CANDIDATE, LASTS))).contains("just started");
        assertThat(young.promise(ping(PRIMARY, true), LASTS)).contains("just started");
        // Where everybody has to consent no votes are given that could be forgotten.
        assertThat(young.promise(ping(PRIMARY, false), LASTS)).isNull();
    }

    @Test
    void who_asks_for_the_lease_lets_nobody_go_on_until_it_has_the_answer() {
        assertThat(voteState.declareCandidacy(nanos, LASTS)).isTrue();
        assertThat(voteState.promise(ping(PRIMARY, false), LASTS)).contains("voted for me");
        voteState.withdrawCandidacy();
        assertThat(voteState.promise(ping(PRIMARY, false), LASTS)).isNull();
    }

    @Test
    void the_lease_is_not_asked_for_when_another_was_let_go_on_since_the_decision() {
        long decided = nanos;
        pass(Duration.ofMillis(1));
        assertThat(promises(PRIMARY)).isTrue();
        assertThat(voteState.declareCandidacy(decided, LASTS)).isFalse();
        assertThat(voteState.declareCandidacy(nanos, LASTS)).isTrue();
    }

    @Test
    void the_engine_sees_the_promise_to_another_that_binds_longest() {
        assertThat(voteState.promiseToAnother()).isNull();
        assertThat(promises(ME)).isTrue();
        assertThat(voteState.promiseToAnother()).isNull();
        assertThat(promises(PRIMARY)).isTrue();
        FailsafePromise promise = Objects.requireNonNull(voteState.promiseToAnother());
        assertThat(promise.ping().name()).isEqualTo(PRIMARY);
        assertThat(promise.untilNanos()).isEqualTo(nanos + LASTS.toNanos());
    }

    @Test
    void what_has_run_out_is_forgotten() {
        assertThat(promises(PRIMARY)).isTrue();
        pass(LASTS);
        assertThat(promises(ME)).isTrue();
        assertThat(voteState.promiseToAnother()).isNull();
    }
}
