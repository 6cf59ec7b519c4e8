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
        return voteState.giveConsent(ping(primary, true), LASTS) == null;
    }

    private boolean votes(MemberName candidate) {
        return voteState.vote(new Candidacy(candidate, LASTS)) == null;
    }

    @BeforeEach
    void startedLongAgo() {
        pass(LASTS);
    }

    @Test
    void consent_to_a_primary_blocks_votes_for_others_until_it_expires() {
        assertThat(promises(PRIMARY)).isTrue();
        assertThat(votes(CANDIDATE)).isFalse();
        assertThat(votes(ME)).isFalse();
        assertThat(votes(PRIMARY)).isTrue();
        pass(LASTS);
        assertThat(votes(CANDIDATE)).isTrue();
    }

    @Test
    void a_vote_blocks_consent_to_others_until_it_expires() {
        assertThat(votes(CANDIDATE)).isTrue();
        assertThat(promises(PRIMARY)).isFalse();
        assertThat(promises(ME)).isFalse();
        assertThat(promises(CANDIDATE)).isTrue();
        pass(LASTS);
        assertThat(promises(PRIMARY)).isTrue();
    }

    @Test
    void several_candidates_can_get_a_vote_because_only_one_gets_the_lease() {
        assertThat(votes(CANDIDATE)).isTrue();
        assertThat(votes(ME)).isTrue();
    }

    @Test
    void a_later_consent_does_not_replace_an_earlier_one_to_another_member() {
        assertThat(promises(PRIMARY)).isTrue();
        assertThat(promises(ME)).isTrue();
        assertThat(votes(ME)).isFalse();
    }

    @Test
    void a_shorter_consent_does_not_shorten_an_earlier_one() {
        assertThat(promises(PRIMARY)).isTrue();
        assertThat(voteState.giveConsent(ping(PRIMARY, true), Duration.ofSeconds(1))).isNull();
        pass(Duration.ofSeconds(29));
        assertThat(votes(CANDIDATE)).isFalse();
    }

    @Test
    void after_a_restart_votes_and_consents_wait_until_earlier_ones_have_expired() {
        FailsafeVoteState young = new FailsafeVoteState(ME, new Clock());
        pass(LASTS.minusNanos(1));
        assertThat(young.vote(new Candidacy(CANDIDATE, LASTS))).contains("just started");
        assertThat(young.giveConsent(ping(PRIMARY, true), LASTS)).contains("just started");
        // Where everybody has to consent no votes are given that could be forgotten.
        assertThat(young.giveConsent(ping(PRIMARY, false), LASTS)).isNull();
    }

    @Test
    void a_member_gives_no_consent_while_it_requests_the_lease() {
        assertThat(voteState.declareCandidacy(nanos, LASTS)).isTrue();
        assertThat(voteState.giveConsent(ping(PRIMARY, false), LASTS)).contains("voted for me");
        voteState.withdrawCandidacy();
        assertThat(voteState.giveConsent(ping(PRIMARY, false), LASTS)).isNull();
    }

    @Test
    void the_lease_is_not_requested_if_consent_was_given_since_the_decision() {
        long decided = nanos;
        pass(Duration.ofMillis(1));
        assertThat(promises(PRIMARY)).isTrue();
        assertThat(voteState.declareCandidacy(decided, LASTS)).isFalse();
        assertThat(voteState.declareCandidacy(nanos, LASTS)).isTrue();
    }

    @Test
    void the_engine_sees_the_consent_to_another_member_that_expires_last() {
        assertThat(voteState.promiseToAnother()).isNull();
        assertThat(promises(ME)).isTrue();
        assertThat(voteState.promiseToAnother()).isNull();
        assertThat(promises(PRIMARY)).isTrue();
        FailsafePromise promise = Objects.requireNonNull(voteState.promiseToAnother());
        assertThat(promise.ping().name()).isEqualTo(PRIMARY);
        assertThat(promise.untilNanos()).isEqualTo(nanos + LASTS.toNanos());
    }

    @Test
    void expired_commitments_are_removed() {
        assertThat(promises(PRIMARY)).isTrue();
        pass(LASTS);
        assertThat(promises(ME)).isTrue();
        assertThat(voteState.promiseToAnother()).isNull();
    }
}
