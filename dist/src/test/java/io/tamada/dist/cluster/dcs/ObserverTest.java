package io.tamada.dist.cluster.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A member without `raft.self_addr` is not a Raft voter, and stores no data of the embedded DCS.
/// In every other respect it is an ordinary member.
@Tag("integration")
@Tag("full")
class ObserverTest {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private Cluster cluster;
    private Member observer;

    @BeforeEach
    void start() throws IOException {
        cluster = clusters.in(folder).members(4).observers(1).start();
        observer = cluster.member("pg4");
    }

    @Test
    void an_observer_leads_without_a_vote_and_is_replaced_when_its_host_is_lost() throws Exception {
        assertThat(folder.resolve("pg4/store")).doesNotExist();
        Member first = cluster.awaitPrimary();
        first.query("CREATE TABLE kept (n int)");
        if (first != observer) {
            cluster.switchOver(first, observer);
        }
        observer.query("INSERT INTO kept VALUES (1)");

        // One vote of three less: the two that are left are a majority, and the observer leads on.
        cluster.member("pg1").killHost();
        Eventually.await(
                "pg1 is gone from the observer's view",
                PATIENCE,
                () -> !observer.rest().get("/cluster").body().contains("\"pg1\""));
        assertThat(cluster.awaitPrimary()).isSameAs(observer);
        observer.query("INSERT INTO kept VALUES (2)");
        cluster.member("pg1").start();
        cluster.awaitHealthy();

        observer.killHost();
        Eventually.await(
                "a member with a vote takes over",
                PATIENCE,
                () -> cluster.primary().filter(now -> now != observer).isPresent());
        observer.start();
        cluster.awaitHealthy();
        assertThat(observer.query("SELECT count(*) FROM kept")).isEqualTo("2");
    }
}
