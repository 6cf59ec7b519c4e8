package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaAgent;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.IdlePostgres;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// The engine's threads on a slow machine: a task ends while the server is being looked at.
class LateLookTest {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final MemberName NAME = MemberName.of("slow");

    private final TimeSource time = new SystemTime();
    private final Waiter waiter = Waiter.sleeping(time);
    private final CountDownLatch taskBegun = new CountDownLatch(1);
    private final CountDownLatch lookBegun = new CountDownLatch(1);
    private final CountDownLatch taskEnded = new CountDownLatch(1);

    @Test
    void what_was_seen_before_a_task_ended_is_not_taken_for_its_result() {
        IdlePostgres server = new IdlePostgres(IdlePostgres.Work.taking(Duration.ofMillis(50)));
        try (HaAgent agent =
                HaAgent.builder()
                        .scope("late")
                        .member(
                                MemberSettings.of(
                                        NAME, "http://slow/patroni", "postgres://slow/postgres"))
                        .store(new InMemoryStore(time).dcs(NAME, TTL, waiter, StoreNetwork.PERFECT))
                        .postgres(new LateAnswers(server))
                        .peers(new NoPeers())
                        .mailboxes(Attentive::new)
                        .config(ConfigDocument.of(Map.of("loop_wait", 1L)))
                        .build()) {
            agent.start();
            Eventually.await(
                    "a cluster is made and led, or given up",
                    () ->
                            agent.status().leaseExpiryNanos() != null
                                    || agent.ended().toCompletableFuture().isDone());
            assertThat(agent.status().leaseExpiryNanos()).isNotNull();
        }
    }

    /// Tells when the engine has been told of a task's end.
    private final class Attentive implements Mailbox {
        private final BlockingQueue<WakeReason> queue = new LinkedBlockingQueue<>();

        @Override
        public void post(WakeReason reason) {
            queue.add(reason);
            if (reason == WakeReason.TASK_ENDED) {
                taskEnded.countDown();
            }
        }

        @Override
        public Set<WakeReason> await(long untilNanos) throws InterruptedException {
            WakeReason first = queue.poll(untilNanos - time.nanos(), TimeUnit.NANOSECONDS);
            return first == null ? Set.of() : Set.of(first);
        }
    }

    /// A look that began during the first task ends when the task is over, and tells what was
    /// before.
    private final class LateAnswers extends ForwardingPostgresControl {
        LateAnswers(PostgresControl server) {
            super(server);
        }

        @Override
        public LocalPostgres look(Deadline by) throws InterruptedException {
            boolean late = taskBegun.getCount() == 0;
            LocalPostgres seen = super.look(by);
            if (late) {
                lookBegun.countDown();
                taskEnded.await();
            }
            return seen;
        }

        @Override
        public TaskResult run(PostgresTask task, TaskProgress progress) {
            taskBegun.countDown();
            try {
                lookBegun.await();
            } catch (InterruptedException e) {
                return new TaskResult.Cancelled();
            }
            return super.run(task, progress);
        }
    }
}
