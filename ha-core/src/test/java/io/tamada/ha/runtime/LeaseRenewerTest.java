package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.ScriptedStore;
import io.tamada.ha.dcs.internal.LeaseKeeper;
import io.tamada.ha.journal.JournalSink;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.questions.WriteAuthority;
import io.tamada.ha.policy.state.LeaseState;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.Threads;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.port.internal.RecordStorage;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the lease renewer as the second line of defense, with an HA loop that does nothing unless
/// the test says so. Time passes only while the renewer waits.
class LeaseRenewerTest {

    private static final MemberName ME = MemberName.of("me");
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final long START = 1_000_000_000L;

    private long nanos = START;
    private long consentUntil;
    private long stopAt;
    private Runnable whenWoken = () -> {};
    private @Nullable Duration fencedAfter;
    private long guardedUntil;

    private final TimeSource time =
            new TimeSource() {
                @Override
                public long nanos() {
                    return nanos;
                }

                @Override
                public Instant wall() {
                    return Instant.EPOCH;
                }
            };
    private final ScriptedStore store = new ScriptedStore();
    private final LeaseKeeper keeper = new LeaseKeeper(store, time, TTL);
    private final LeaseRenewer renewer = new LeaseRenewer(context(), new Hanging());

    private final class Hanging implements LeaseRenewer.Loop {
        @Override
        public long lastCycleNanos() {
            return nanos;
        }

        @Override
        public boolean needsWriteAuthority() {
            return fencedAfter == null;
        }

        @Override
        public WriteAuthority authority() {
            return WriteAuthority.of(
                    keeper.current(),
                    keeper.wasRefused(),
                    new LeaseState(null, null, consentUntil, 0, 0));
        }

        @Override
        public Duration ttl() {
            return TTL;
        }
    }

    private final class Server extends PostgresWithoutData {
        @Override
        public boolean fence(Deadline by) {
            fencedAfter = Duration.ofNanos(nanos - START);
            return true;
        }
    }

    private final class Guard implements Watchdog {
        @Override
        public boolean activate(Duration ttl, Duration loopWait) {
            return true;
        }

        @Override
        public void keepAlive(long edgeNanos) {
            guardedUntil = edgeNanos;
        }

        @Override
        public void disable() {}

        @Override
        public boolean isHealthy() {
            return true;
        }

        @Override
        public void close() {}
    }

    private final class Engine implements Mailbox {
        @Override
        public void post(WakeReason reason) {
            whenWoken.run();
        }

        @Override
        public Set<WakeReason> await(long untilNanos) {
            throw new IllegalStateException("it hangs");
        }
    }

    private final class Waiting implements Mailbox {
        @Override
        public void post(WakeReason reason) {}

        @Override
        public Set<WakeReason> await(long untilNanos) throws InterruptedException {
            nanos = Math.max(nanos, Math.min(untilNanos, stopAt));
            if (nanos >= stopAt) {
                throw new InterruptedException();
            }
            return Set.of();
        }
    }

    private EngineContext context() {
        return new EngineContext(
                "scope",
                ME,
                store,
                keeper,
                new Server(),
                new NoPeers(),
                new Guard(),
                time,
                Threads.platform(),
                new Engine(),
                new Waiting(),
                Waiting::new,
                new HaPolicy()::decide,
                JournalSink.NONE,
                ConfigDocument.EMPTY,
                RecordStorage.NONE,
                List::of);
    }

    private void runFor(Duration duration) {
        stopAt = nanos + duration.toNanos();
        renewer.run();
        assertThat(Thread.interrupted()).isTrue();
    }

    private static LeaseResult granted() {
        return new LeaseResult.Granted(new LeaseGrant(ME, Revision.of(1), "session", TTL));
    }

    private void acquire() {
        store.next(LeaseRenewerTest::granted);
        try {
            keeper.acquire(
                    new LeaseRequest(ME, TTL, LeaseRequest.Mode.IF_FREE),
                    Deadline.after(time, TTL));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void markDcsUnreachable() {
        for (int i = 0; i < 100; i++) {
            store.next(() -> new LeaseResult.Unknown("no answer"));
        }
    }

    @BeforeEach
    void leads() {
        acquire();
    }

    @Test
    void the_server_is_stopped_before_the_lease_expires() {
        markDcsUnreachable();
        runFor(TTL);
        assertThat(fencedAfter).isEqualTo(Duration.ofMillis(29_470));
    }

    /// What is asked while it is silent is lost; a request takes no time otherwise.
    private void storeIsSilentFor(Duration silence) {
        long back = nanos + silence.toNanos();
        for (int i = 0; i < 100; i++) {
            store.next(by -> {
                if (nanos - back >= 0) {
                    return granted();
                }
                nanos += by.remaining().toNanos();
                return new LeaseResult.Unknown("no answer in time");
            });
        }
    }

    @Test
    void the_lease_is_renewed_if_the_dcs_recovers_before_it_expires() {
        storeIsSilentFor(Duration.ofMillis(28_500));
        runFor(Duration.ofSeconds(40));
        assertThat(fencedAfter).isNull();
    }

    @Test
    void a_late_renewal_does_not_shorten_failsafe_consent() {
        store.next(LeaseRenewerTest::granted);
        consentUntil = START + Duration.ofSeconds(50).toNanos();
        runFor(Duration.ofSeconds(11));
        assertThat(guardedUntil).isEqualTo(consentUntil);
    }

    @Test
    void the_server_is_stopped_if_the_lease_expired_before_the_renewer_first_ran() {
        nanos += Duration.ofHours(1).toNanos();
        runFor(TTL);
        assertThat(fencedAfter).isEqualTo(Duration.ofHours(1));
    }

    @Test
    void a_refused_renewal_gives_the_ha_loop_one_second_to_react() {
        store.next(() -> new LeaseResult.Refused("another leads"));
        consentUntil = START + TTL.multipliedBy(2).toNanos();
        runFor(TTL);
        assertThat(fencedAfter).isEqualTo(Duration.ofSeconds(11));
    }

    @Test
    void the_server_keeps_running_if_the_lease_is_reacquired_at_once() {
        store.next(() -> new LeaseResult.Refused("the key is gone"));
        whenWoken = this::acquire;
        runFor(Duration.ofSeconds(19));
        assertThat(fencedAfter).isNull();
    }

    @Test
    void failsafe_consent_postpones_fencing_until_the_consent_expires() {
        markDcsUnreachable();
        consentUntil = START + Duration.ofSeconds(50).toNanos();
        runFor(TTL.multipliedBy(2));
        assertThat(fencedAfter).isEqualTo(Duration.ofMillis(49_500));
    }

    @Test
    void a_server_that_is_shutting_down_is_not_fenced_after_the_lease_was_released()
            throws Exception {
        runFor(Duration.ofSeconds(1));
        keeper.release(Deadline.after(time, TTL));
        runFor(TTL.multipliedBy(2));
        assertThat(fencedAfter).isNull();
    }
}
