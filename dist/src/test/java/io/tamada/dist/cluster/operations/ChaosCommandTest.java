package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// `tamadactl chaos` against a real cluster.
@Tag("integration")
@Tag("full")
class ChaosCommandTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void chaos_injects_each_fault_but_only_into_a_test_cluster() throws Exception {
        // The command injects its faults through a remote superuser session.
        Cluster cluster = clusters.in(folder).superuserOverTcp().start();
        assertThat(cluster.control("", "chaos", "demo", "--force").err())
                .contains("not marked as a test cluster");
        cluster.ctl("edit-config", "-s", "chaos=allowed", "--force");
        assertThat(cluster.ctl("chaos", "demo", "switchover", "kill-postmaster", "--force"))
                .contains("| kill-postmaster | ")
                .contains("ok       one primary: ")
                .contains("ok       recovery: ");

        cluster.awaitHealthy();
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
