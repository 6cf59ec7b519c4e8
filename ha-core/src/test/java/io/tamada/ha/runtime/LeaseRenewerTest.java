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
        public boolean needsEntitlement() {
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

    private final class Server extends NoServer {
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
                new Nobody(),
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
    void before_the_end_of_the_lease_the_server_is_stopped() {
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
    void a_store_that_is_back_before_the_end_is_asked_again() {
        storeIsSilentFor(Duration.ofMillis(28_500));
        runFor(Duration.ofSeconds(40));
        assertThat(fencedAfter).isNull();
    }

    @Test
    void a_late_renewal_takes_nothing_from_what_the_others_consented_to() {
        store.next(LeaseRenewerTest::granted);
        consentUntil = START + Duration.ofSeconds(50).toNanos();
        runFor(Duration.ofSeconds(11));
        assertThat(guardedUntil).isEqualTo(consentUntil);
    }

    @Test
    void a_lease_that_ended_before_the_renewer_first_ran() {
        nanos += Duration.ofHours(1).toNanos();
        runFor(TTL);
        assertThat(fencedAfter).isEqualTo(Duration.ofHours(1));
    }

    @Test
    void a_refused_renewal_leaves_the_engine_a_second() {
        store.next(() -> new LeaseResult.Refused("another leads"));
        consentUntil = START + TTL.multipliedBy(2).toNanos();
        runFor(TTL);
        assertThat(fencedAfter).isEqualTo(Duration.ofSeconds(11));
    }

    @Test
    void a_lease_that_is_taken_again_at_once_goes_on() {
        store.next(() -> new LeaseResult.Refused("the key is gone"));
        whenWoken = this::acquire;
        runFor(Duration.ofSeconds(19));
        assertThat(fencedAfter).isNull();
    }

    @Test
    void consent_moves_the_end_on_and_has_one_itself() {
        markDcsUnreachable();
        consentUntil = START + Duration.ofSeconds(50).toNanos();
        runFor(TTL.multipliedBy(2));
        assertThat(fencedAfter).isEqualTo(Duration.ofMillis(49_500));
    }

    @Test
    void a_lease_that_was_given_back_leaves_a_server_that_shuts_down_in_peace() throws Exception {
        runFor(Duration.ofSeconds(1));
        keeper.release(Deadline.after(time, TTL));
        runFor(TTL.multipliedBy(2));
        assertThat(fencedAfter).isNull();
    }
}
