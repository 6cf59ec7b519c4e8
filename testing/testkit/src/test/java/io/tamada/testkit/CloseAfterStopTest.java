package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaAgent;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.IdlePostgres;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// `close()` after `stop()` must not abort the shutdown, as it does without `stop()`.
class CloseAfterStopTest {

    private static final MemberName NAME = MemberName.of("a");

    private final TimeSource time = new SystemTime();
    private final Waiter waiter = Waiter.sleeping(time);
    private final InMemoryStore store = new InMemoryStore(time);
    private final IdlePostgres server =
            new IdlePostgres(IdlePostgres.Work.taking(Duration.ofMillis(300)));

    private HaAgent leader() {
        HaAgent agent =
                HaAgent.builder()
                        .scope("closing")
                        .member(
                                MemberSettings.of(
                                        NAME, "http://a/patroni", "postgres://a/postgres"))
                        .store(
                                store.dcs(
                                        NAME, Duration.ofSeconds(30), waiter, StoreNetwork.PERFECT))
                        .postgres(server)
                        .peers(new NoPeers())
                        .build();
        agent.start();
        Eventually.await("a leader", () -> agent.status().rule().equals(Rule.LEADS.label()));
        return agent;
    }

    private boolean hasLeaderKey() {
        return store.entries().stream().anyMatch(entry -> entry.key().endsWith("leader"));
    }

    @Test
    void close_after_stop_waits_for_the_handover() {
        HaAgent agent = leader();

        assertThat(agent.isTerminating()).isFalse();
        agent.stop();
        agent.close();

        assertThat(agent.isTerminating()).isTrue();
        assertThat(server.isUp()).isFalse();
        assertThat(hasLeaderKey()).isFalse();
        assertThat(agent.ended().toCompletableFuture())
                .succeedsWithin(Duration.ofSeconds(30))
                .isEqualTo(0);
    }

    @Test
    void close_alone_leaves_the_server_and_the_lease() {
        HaAgent agent = leader();

        agent.close();

        assertThat(agent.ended().toCompletableFuture())
                .succeedsWithin(Duration.ofSeconds(30))
                .isEqualTo(1);
        assertThat(server.isWritable()).isTrue();
        assertThat(hasLeaderKey()).isTrue();
    }
}
