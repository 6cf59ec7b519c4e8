package io.tamada.ha.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.internal.LeaseKeeper;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class LeaseKeeperTest {

    private static final MemberName ME = MemberName.of("a");
    private static final Duration TTL = Duration.ofSeconds(30);

    private final TestClock clock = new TestClock();
    private final ScriptedStore store = new ScriptedStore();
    private final LeaseKeeper keeper = new LeaseKeeper(store, clock, TTL);
    private final long start = clock.nanos();

    private Deadline by() {
        return Deadline.after(clock, Duration.ofSeconds(5));
    }

    private static LeaseResult granted(Duration ttl) {
        return new LeaseResult.Granted(new LeaseGrant(ME, Revision.of(1), "s1", ttl));
    }

    /// The store's answer takes this long.
    private void answers(LeaseResult result, Duration after) {
        store.next(() -> {
            clock.advance(after);
            return result;
        });
    }

    private void answers(LeaseResult result) {
        answers(result, Duration.ZERO);
    }

    private LeaseResult acquire() throws InterruptedException {
        return keeper.acquire(new LeaseRequest(ME, TTL, LeaseRequest.Mode.IF_FREE), by());
    }

    private HeldLease held() {
        return Objects.requireNonNull(keeper.current());
    }

    @Test
    void expiry_is_measured_from_before_the_request_and_allows_for_clock_drift() throws Exception {
        answers(granted(TTL), Duration.ofSeconds(3));
        acquire();
        assertThat(held().expiryNanos()).isEqualTo(start + Duration.ofMillis(29_970).toNanos());
        assertThat(held().remainingAt(clock.nanos())).isEqualTo(Duration.ofMillis(26_970));
    }

    @Test
    void expiry_uses_the_granted_ttl_and_not_the_requested_one() throws Exception {
        answers(granted(Duration.ofSeconds(10)));
        acquire();
        assertThat(held().expiryNanos()).isEqualTo(start + Duration.ofMillis(9_990).toNanos());
    }

    @Test
    void an_expired_lease_is_not_held() throws Exception {
        answers(granted(TTL));
        acquire();
        HeldLease lease = held();
        clock.advance(Duration.ofMillis(29_970).minusNanos(1));
        assertThat(lease.isHeldNow()).isTrue();
        clock.advance(Duration.ofNanos(1));
        assertThat(keeper.current()).isNull();
        assertThat(lease.isHeldNow()).isFalse();
    }

    @Test
    void a_response_that_arrives_after_the_expiry_grants_nothing() throws Exception {
        answers(granted(TTL), Duration.ofSeconds(30));
        assertThat(acquire()).isInstanceOf(LeaseResult.Granted.class);
        assertThat(keeper.current()).isNull();
    }

    @Test
    void a_refusal_ends_the_lease_at_once() throws Exception {
        answers(granted(TTL));
        acquire();
        answers(new LeaseResult.Refused("another has it"));
        keeper.renew(by());
        assertThat(keeper.current()).isNull();
        assertThat(keeper.wasRefused()).isTrue();
        answers(granted(TTL));
        acquire();
        assertThat(keeper.wasRefused()).isFalse();
    }

    @Test
    void an_unknown_renewal_changes_nothing() throws Exception {
        answers(granted(TTL));
        acquire();
        long expiry = held().expiryNanos();
        clock.advance(Duration.ofSeconds(10));
        answers(new LeaseResult.Unknown("timeout"));
        keeper.renew(by());
        assertThat(held().expiryNanos()).isEqualTo(expiry);
        assertThat(keeper.wasRefused()).isFalse();
        assertThat(keeper.renewalDueNanos()).isEqualTo(start + Duration.ofSeconds(10).toNanos());
    }

    @Test
    void an_unknown_answer_to_the_first_request_grants_nothing() throws Exception {
        answers(new LeaseResult.Unknown("timeout"));
        acquire();
        assertThat(keeper.current()).isNull();
        assertThat(keeper.wasRefused()).isFalse();
    }

    @Test
    void a_renewal_extends_the_expiry_and_keeps_the_earlier_lease_object_valid() throws Exception {
        answers(granted(TTL));
        acquire();
        HeldLease old = held();
        clock.advance(Duration.ofSeconds(20));
        answers(granted(TTL), Duration.ofSeconds(1));
        keeper.renew(by());
        assertThat(held().expiryNanos())
                .isEqualTo(start + Duration.ofMillis(20_000 + 29_970).toNanos());
        clock.advance(Duration.ofSeconds(15));
        assertThat(old.remainingAt(clock.nanos())).isNegative();
        assertThat(old.isHeldNow()).isTrue();
    }

    @Test
    void a_lease_of_another_session_does_not_revive_an_earlier_lease_object() throws Exception {
        answers(granted(TTL));
        acquire();
        HeldLease old = held();
        answers(new LeaseResult.Granted(new LeaseGrant(ME, Revision.of(2), "s2", TTL)));
        acquire();
        assertThat(old.isHeldNow()).isFalse();
    }

    @Test
    void a_lease_that_a_renewal_moves_to_another_session_is_still_held() throws Exception {
        answers(granted(TTL));
        acquire();
        HeldLease old = held();

        keeper.useTtl(Duration.ofSeconds(10));
        answers(new LeaseResult.Granted(new LeaseGrant(ME, Revision.of(2), "s2", TTL)));
        keeper.renew(by());

        assertThat(old.isHeldNow()).isTrue();
    }

    @Test
    void a_lease_that_is_requested_again_while_it_is_held_is_still_held() throws Exception {
        answers(granted(TTL));
        acquire();
        HeldLease old = held();

        answers(granted(TTL));
        acquire();

        assertThat(old.isHeldNow()).isTrue();
    }

    /// The session also owns the member key, so it outlasts the leader key.
    @Test
    void a_lease_that_was_lost_is_not_restored_by_another_of_the_same_session() throws Exception {
        answers(granted(TTL));
        acquire();
        HeldLease old = held();
        answers(new LeaseResult.Refused("another has it"));
        keeper.renew(by());

        answers(granted(TTL));
        acquire();

        assertThat(old.isHeldNow()).isFalse();
        assertThat(held().isHeldNow()).isTrue();
    }

    @Test
    void renewals_are_due_three_times_per_ttl() throws Exception {
        answers(granted(TTL), Duration.ofSeconds(1));
        acquire();
        assertThat(keeper.renewalDueNanos()).isEqualTo(start + Duration.ofSeconds(10).toNanos());
        keeper.useTtl(Duration.ofSeconds(6));
        assertThat(keeper.renewalDueNanos()).isEqualTo(start + Duration.ofSeconds(2).toNanos());
    }

    @Test
    void a_longer_ttl_takes_effect_once_it_is_granted() throws Exception {
        answers(granted(TTL));
        acquire();
        keeper.useTtl(TTL.multipliedBy(10));
        assertThat(keeper.renewalDueNanos()).isEqualTo(start + Duration.ofSeconds(10).toNanos());
    }

    @Test
    void requesting_a_shorter_ttl_shortens_the_lease_even_without_a_response() throws Exception {
        answers(granted(TTL));
        acquire();
        keeper.useTtl(Duration.ofSeconds(10));
        clock.advance(Duration.ofSeconds(1));
        answers(new LeaseResult.Unknown("timeout"));
        keeper.renew(by());
        assertThat(held().expiryNanos()).isEqualTo(start + Duration.ofMillis(10_990).toNanos());
    }

    @Test
    void requesting_a_shorter_ttl_never_extends_the_lease() throws Exception {
        answers(granted(TTL));
        acquire();
        long expiry = held().expiryNanos();
        keeper.useTtl(Duration.ofSeconds(29));
        clock.advance(Duration.ofSeconds(20));
        answers(new LeaseResult.Unknown("timeout"));
        keeper.renew(by());
        assertThat(held().expiryNanos()).isEqualTo(expiry);
    }

    @Test
    void a_lease_is_not_held_once_its_release_has_begun() throws Exception {
        answers(granted(TTL));
        acquire();
        HeldLease lease = held();
        assertThat(keeper.release(by())).isInstanceOf(WriteResult.Unknown.class);
        assertThat(keeper.current()).isNull();
        assertThat(lease.isHeldNow()).isFalse();
        assertThat(keeper.release(by())).isInstanceOf(WriteResult.Refused.class);
        assertThat(keeper.renew(by())).isInstanceOf(LeaseResult.Refused.class);
        assertThat(store.asked).hasSize(2);
    }

    @Test
    void abandoning_a_lease_ends_it_locally_without_a_dcs_request() throws Exception {
        answers(granted(TTL));
        acquire();
        keeper.abandon();
        assertThat(keeper.current()).isNull();
        assertThat(store.asked).hasSize(1);
    }

    @Test
    void a_renewal_that_was_under_way_does_not_bring_an_abandoned_lease_back() throws Exception {
        answers(granted(TTL));
        acquire();
        HeldLease lease = held();
        store.next(() -> {
            keeper.abandon();
            return granted(TTL);
        });
        keeper.renew(by());
        assertThat(keeper.current()).isNull();
        assertThat(lease.isHeldNow()).isFalse();
    }

    @Test
    void nothing_is_held_before_the_first_grant() {
        assertThat(keeper.current()).isNull();
        assertThat(keeper.wasRefused()).isFalse();
    }

    private interface Call {
        void run() throws Exception;
    }

    /// Runs while a renewal is still unanswered.
    private void duringRenewal(Call call) throws Exception {
        CountDownLatch sent = new CountDownLatch(1);
        CountDownLatch answer = new CountDownLatch(1);
        store.next(() -> {
            sent.countDown();
            await(answer);
            return new LeaseResult.Refused("it was given back");
        });
        FutureTask<LeaseResult> renewal = new FutureTask<>(() -> keeper.renew(by()));
        Thread.ofVirtual().start(renewal);
        await(sent);
        try {
            call.run();
        } finally {
            answer.countDown();
            renewal.get();
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void a_release_overtakes_a_renewal_that_is_not_answered() throws Exception {
        answers(granted(TTL));
        acquire();
        duringRenewal(() -> {
            Deadline soon = Deadline.after(clock, Duration.ofMillis(1));
            keeper.release(soon);
            assertThat(store.asked).hasSize(3);
            assertThat(keeper.current()).isNull();
        });
        // The answer is about a lease that was given back before.
        assertThat(keeper.wasRefused()).isFalse();
    }

    @Test
    void a_request_waits_for_a_running_renewal_only_until_its_deadline() throws Exception {
        answers(granted(TTL));
        acquire();
        duringRenewal(() -> {
            Deadline soon = Deadline.after(clock, Duration.ofMillis(1));
            LeaseRequest request = new LeaseRequest(ME, TTL, LeaseRequest.Mode.IF_FREE);
            assertThat(keeper.acquire(request, soon)).isInstanceOf(LeaseResult.Unknown.class);
        });
        assertThat(store.asked).hasSize(2);
    }
}
