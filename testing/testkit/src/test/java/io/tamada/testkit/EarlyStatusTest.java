package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaAgent;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// A leader has much to do in its first turn; clients need not wait for that.
class EarlyStatusTest {

    private static final MemberName NAME = MemberName.of("a");

    private final HaPolicy policy = new HaPolicy();
    private final AtomicInteger decisions = new AtomicInteger();
    private final CountDownLatch busy = new CountDownLatch(1);
    private final CountDownLatch looked = new CountDownLatch(1);

    @Test
    void a_leader_is_known_before_its_first_turn_ends() throws InterruptedException {
        try (HaAgent agent =
                LoneAgent.builder(
                                MemberSettings.of(
                                        NAME, "http://a/patroni", "postgres://a/postgres"),
                                Duration.ofMillis(5))
                        .config(ConfigDocument.of(Map.of("loop_wait", 1L)))
                        .policy(this::decide)
                        .build()) {
            agent.start();
            busy.await();
            HaStatus status = agent.status();
            looked.countDown();
            assertThat(status.postgres()).isInstanceOf(LocalPostgres.Primary.class);
            assertThat(status.leaseExpiryNanos()).isNotNull();
        }
    }

    /// Halts after the first thing that it does as the leader.
    private Step decide(Observation seen) {
        boolean leads = seen.lease() != null && seen.postgres() instanceof LocalPostgres.Primary;
        if (leads && decisions.incrementAndGet() == 2) {
            busy.countDown();
            try {
                looked.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return policy.decide(seen);
    }
}
