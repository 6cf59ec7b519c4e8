package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.ha.HaAgent;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.IdlePostgres;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An engine that hangs, and no guard: the thread that renews the lease stops PostgreSQL.
class SecondLineTest {

    private static final MemberName NAME = MemberName.of("a");

    private final SleepyClock time = new SleepyClock();
    private final Waiter waiter = Waiter.sleeping(time);
    private final InMemoryStore store = new InMemoryStore(time);
    private final IdlePostgres server = new IdlePostgres();
    private final HaPolicy policy = new HaPolicy();
    private final CountDownLatch hangs = new CountDownLatch(1);

    /// Real time, but for the sleep of the machine.
    private static final class SleepyClock implements TimeSource {
        private final TimeSource real = new SystemTime();
        private final AtomicLong slept = new AtomicLong();

        void sleep(Duration duration) {
            slept.addAndGet(duration.toNanos());
        }

        @Override
        public long nanos() {
            return real.nanos() + slept.get();
        }

        @Override
        public Instant wall() {
            return real.wall().plusNanos(slept.get());
        }
    }

    private HaAgent agent(long ttl, boolean hanging) {
        return HaAgent.builder()
                .scope("hangs")
                .member(MemberSettings.of(NAME, "http://a/patroni", "postgres://a/postgres"))
                .store(store.dcs(NAME, Duration.ofSeconds(ttl), waiter, StoreNetwork.PERFECT))
                .postgres(server)
                .peers(new NoPeers())
                .time(time)
                .config(ConfigDocument.of(Map.of("ttl", ttl, "loop_wait", 1L, "retry_timeout", 1L)))
                .policy(seen -> hanging && leads(seen) ? hang() : policy.decide(seen))
                .build();
    }

    private static boolean leads(Observation seen) {
        return seen.lease() != null && seen.postgres() instanceof LocalPostgres.Primary;
    }

    private Step hang() {
        hangs.countDown();
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new IllegalStateException("woken");
    }

    /// Makes a cluster, and leaves its server running without an agent.
    private void primary(long ttl) {
        try (HaAgent agent = agent(ttl, false)) {
            agent.start();
            Eventually.await(
                    "it leads",
                    () -> agent.status().leaseExpiryNanos() != null && server.isWritable());
        }
    }

    /// It has not told anybody yet that its server is a primary.
    @Test
    @Tag("slow")
    void an_engine_that_hangs_in_its_first_turn_as_leader() {
        primary(3);
        try (HaAgent agent = agent(3, true)) {
            agent.start();
            Eventually.await("the engine hangs", () -> hangs.getCount() == 0);
            Eventually.await("the server is stopped", () -> !server.isWritable());
        }
    }

    /// When the machine wakes up the lease has ended long ago.
    @Test
    void a_machine_that_slept_through_the_end_of_the_lease() {
        primary(100);
        try (HaAgent agent = agent(100, true)) {
            agent.start();
            Eventually.await("the engine hangs", () -> hangs.getCount() == 0);
            assertThat(server.isWritable()).isTrue();
            time.sleep(Duration.ofHours(1));
            Eventually.await("the server is stopped", () -> !server.isWritable());
        }
    }

    /// Another may lead at once, long before the time that was granted is over.
    @Test
    void a_lease_that_the_store_refuses_to_renew() {
        primary(100);
        try (HaAgent agent = agent(100, true)) {
            agent.start();
            Eventually.await("the engine hangs", () -> hangs.getCount() == 0);
            for (Entry entry : store.entries()) {
                if (entry.key().equals("leader") && entry.session() != null) {
                    store.expire(entry.session());
                }
            }
            time.sleep(Duration.ofSeconds(40));
            Eventually.await("the server is stopped", () -> !server.isWritable());
        }
    }
}
