package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaAgent;
import io.tamada.ha.HaAgentBuilder;
import io.tamada.ha.HaEvent;
import io.tamada.ha.OperatorRequest;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.RestartFilter;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.IdlePostgres;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The engine's threads when something in the program is broken: a class that can't be loaded any
/// more because the program's files were replaced, a mistake in a part that was plugged in.
class BrokenPartsTest {

    private static final MemberName NAME = MemberName.of("a");
    private static final Map<String, Object> SHORT =
            Map.of("ttl", 3L, "loop_wait", 1L, "retry_timeout", 1L);

    private final TimeSource time = new SystemTime();
    private final Waiter waiter = Waiter.sleeping(time);
    private final InMemoryStore store = new InMemoryStore(time);

    private HaAgentBuilder agent(IdlePostgres server, Map<String, Object> config) {
        return HaAgent.builder()
                .scope("broken")
                .member(MemberSettings.of(NAME, "http://a/patroni", "postgres://a/postgres"))
                .store(store.dcs(NAME, Duration.ofSeconds(3), waiter, StoreNetwork.PERFECT))
                .postgres(server)
                .peers(new NoPeers())
                .config(ConfigDocument.of(config));
    }

    private static void awaitLead(HaAgent agent) {
        Eventually.await(
                "it leads",
                () ->
                        agent.status().leaseExpiryNanos() != null
                                && agent.status().postgres() instanceof LocalPostgres.Primary);
    }

    private static boolean leads(Observation seen) {
        return seen.lease() != null && seen.postgres() instanceof LocalPostgres.Primary;
    }

    @Test
    void a_task_that_ends_with_an_error_has_ended() {
        IdlePostgres server =
                new IdlePostgres(_ -> {
                    throw new NoClassDefFoundError("replaced");
                });
        CountDownLatch told = new CountDownLatch(1);
        try (HaAgent agent = agent(server, SHORT).build()) {
            agent.listen(event -> {
                if (event instanceof HaEvent.TaskEnded) {
                    told.countDown();
                }
            });
            agent.start();
            Eventually.await("the end of the task is told", () -> told.getCount() == 0);
        }
    }

    @Test
    @Tag("slow")
    void a_renewal_that_breaks_is_not_the_last_one() {
        AtomicInteger renewals = new AtomicInteger();
        Watchdog broken =
                new Watchdog() {
                    @Override
                    public boolean activate(Duration ttl, Duration loopWait) {
                        return true;
                    }

                    @Override
                    public void keepAlive(long edgeNanos) {
                        if (Thread.currentThread().getName().equals("tamada-lease")
                                && renewals.incrementAndGet() == 1) {
                            throw new IllegalStateException("broken once");
                        }
                    }

                    @Override
                    public void disable() {}

                    @Override
                    public boolean isHealthy() {
                        return true;
                    }

                    @Override
                    public void close() {}
                };
        try (HaAgent agent = agent(new IdlePostgres(), SHORT).watchdog(broken).build()) {
            agent.start();
            Eventually.await("the lease is renewed again", () -> renewals.get() > 2);
        }
    }

    /// Also where it broke before it could tell anybody of the primary.
    @Test
    @Tag("slow")
    void an_engine_that_can_not_decide_any_more_leaves_no_server_writable() {
        IdlePostgres server = new IdlePostgres();
        try (HaAgent agent = agent(server, SHORT).build()) {
            agent.start();
            awaitLead(agent);
        }
        HaPolicy policy = new HaPolicy();
        try (HaAgent agent =
                agent(server, SHORT)
                        .policy(seen -> {
                            if (leads(seen)) {
                                throw new NoClassDefFoundError("replaced");
                            }
                            return policy.decide(seen);
                        })
                        .build()) {
            agent.start();
            Eventually.await("it gives up", () -> agent.ended().toCompletableFuture().isDone());
            assertThat(agent.ended().toCompletableFuture()).isCompletedWithValue(4);
            assertThat(server.isWritable()).isFalse();
        }
    }

    /// With an hour between two looks: who waited for the next one would wait in vain.
    @Test
    void after_a_turn_that_broke_the_next_one_comes_soon() {
        HaPolicy policy = new HaPolicy();
        AtomicBoolean breaks = new AtomicBoolean();
        Map<String, Object> patient =
                Map.of("ttl", 7200L, "loop_wait", 3600L, "retry_timeout", 10L);
        try (HaAgent agent =
                agent(new IdlePostgres(), patient)
                        .policy(seen -> {
                            if (!seen.requests().isEmpty() && breaks.compareAndSet(true, false)) {
                                throw new IllegalStateException("broken once");
                            }
                            return policy.decide(seen);
                        })
                        .build()) {
            agent.start();
            awaitLead(agent);
            breaks.set(true);
            var answer =
                    agent.request(new OperatorRequest.Restart(RestartFilter.NONE))
                            .toCompletableFuture();
            Eventually.await("the request is answered", answer::isDone);
            assertThat(answer).isCompletedWithValue(new OperatorRequest.Outcome.Done());
        }
    }

    @Test
    void what_a_listener_throws_is_ignored() {
        CountDownLatch leads = new CountDownLatch(1);
        IdlePostgres server = new IdlePostgres();
        try (HaAgent agent = agent(server, SHORT).build()) {
            agent.listen(_ -> {
                throw new AssertionError("a listener's own");
            });
            agent.listen(event -> {
                if (event instanceof HaEvent.LeaseAcquired) {
                    leads.countDown();
                }
            });
            agent.start();
            Eventually.await("others are told", () -> leads.getCount() == 0);
        }
    }

    @Test
    void what_a_journal_throws_is_ignored() {
        IdlePostgres server = new IdlePostgres();
        try (HaAgent agent =
                agent(server, SHORT)
                        .journal(_ -> {
                            throw new UncheckedIOException(new IOException("no space left"));
                        })
                        .build()) {
            agent.start();
            awaitLead(agent);
        }
    }

    @Test
    void an_agent_ends_though_a_part_of_it_does_not_close() {
        IdlePostgres server = new IdlePostgres();
        HaAgent agent =
                agent(server, SHORT)
                        .peers(
                                new NoPeers() {
                                    @Override
                                    public void close() {
                                        throw new IllegalStateException("can't be closed");
                                    }
                                })
                        .build();
        agent.start();
        awaitLead(agent);
        agent.stop();
        Eventually.await("it ends", () -> agent.ended().toCompletableFuture().isDone());
        assertThat(agent.ended().toCompletableFuture()).isCompletedWithValue(0);
    }

    /// The next agent must not find the programs of this one at work.
    @Test
    void an_agent_ends_after_the_task_that_it_cancelled() {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        IdlePostgres server =
                new IdlePostgres(task -> {
                    begun.countDown();
                    try {
                        new CountDownLatch(1).await();
                    } catch (InterruptedException e) {
                        inTime.complete(!isClosedSoon(closed));
                    }
                    return null;
                });
        HaAgent agent =
                agent(server, SHORT)
                        .peers(
                                new NoPeers() {
                                    @Override
                                    public void close() {
                                        closed.countDown();
                                    }
                                })
                        .build();
        agent.start();
        Eventually.await("a task runs", () -> begun.getCount() == 0);
        agent.close();
        Eventually.await("it ends", () -> agent.ended().toCompletableFuture().isDone());
        assertThat(inTime).isCompletedWithValue(true);
    }

    private static boolean isClosedSoon(CountDownLatch closed) {
        try {
            return closed.await(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            return true;
        }
    }

    @Test
    void a_request_that_comes_after_the_end_is_refused() {
        HaAgent agent = agent(new IdlePostgres(), SHORT).build();
        agent.close();
        assertThat(
                        agent.request(new OperatorRequest.CancelScheduledRestart())
                                .toCompletableFuture())
                .isCompletedWithValueMatching(OperatorRequest.Outcome.Refused.class::isInstance);
    }
}
