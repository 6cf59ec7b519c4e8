package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// `tamadactl chaos` against one real cluster, which is not a test cluster at first.
@Tag("integration")
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ChaosCommandTest {

    @TempDir private static Path folder;
    @RegisterExtension private static final Clusters CLUSTERS = new Clusters();
    private static Cluster cluster;

    /// The command injects its faults through a remote superuser session.
    @BeforeAll
    static void start() throws IOException {
        cluster = CLUSTERS.in(folder).superuserOverTcp().start();
    }

    @Test
    @Order(1)
    void chaos_runs_only_on_test_clusters() throws Exception {
        assertThat(cluster.control("", "chaos", "demo", "--force").err())
                .contains("not marked as a test cluster");
        cluster.ctl("edit-config", "-s", "chaos=allowed", "--force");
        assertThat(cluster.ctl("chaos", "demo", "switchover", "kill-postmaster", "--force"))
                .contains("| kill-postmaster | ")
                .contains("ok       one primary: ")
                .contains("ok       recovery: ");
    }

    @Test
    @Order(2)
    void chaos_kills_agents_that_are_restarted_externally() throws Exception {
        cluster.awaitHealthy();
        cluster.ctl("edit-config", "-s", "chaos=allowed", "--force");
        cluster.members().forEach(member -> member.supervise(true));
        assertThat(
                        cluster.ctl(
                                "chaos",
                                "demo",
                                "kill-agent",
                                "kill-member",
                                "freeze-agent",
                                "--force"))
                .contains("ok       one primary: ")
                .contains("ok       recovery: ");
    }
}
