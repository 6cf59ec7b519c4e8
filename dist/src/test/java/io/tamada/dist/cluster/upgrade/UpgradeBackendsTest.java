package io.tamada.dist.cluster.upgrade;

import static io.tamada.dist.cluster.fixture.UpgradeFixture.command;
import static io.tamada.dist.cluster.fixture.UpgradeFixture.programs;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Backends;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A major upgrade and its rollback replace the cluster's identity in the DCS. Kubernetes keeps it
/// in annotations, and the embedded DCS runs inside the agents that are upgrading. [UpgradeTest]
/// covers etcd, which stands for the other key-value stores.
@Tag("integration")
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class UpgradeBackendsTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @ParameterizedTest
    @ValueSource(strings = {"kubernetes", "raft"})
    void an_upgrade_is_rolled_back_and_the_next_one_finishes(String backend) throws Exception {
        Cluster cluster =
                Backends.on(backend, clusters, folder)
                        .dynamic("{synchronous_mode: true, failsafe_mode: true}")
                        .start();
        cluster.awaitSynchronousStandby();
        Member held = cluster.standbys().getFirst();
        cluster.awaitPrimary().query("CREATE TABLE kept AS SELECT generate_series(1, 1000) id");
        String next = programs(17).toString();

        assertThat(command(cluster, "--bin-dir", next, "--hold", held.name()))
                .contains("Upgraded to version 17");
        cluster.awaitPrimary().query("DELETE FROM kept");
        assertThat(command(cluster, "--rollback")).contains("Rolled back to version 15");
        awaitAllRows(cluster, 15);
        assertThat(cluster.awaitPrimary()).isEqualTo(held);

        try (AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members())) {
            writes.awaitMore(10);
            assertThat(command(cluster, "--bin-dir", next)).contains("Upgraded to version 17");
            assertThat(command(cluster, "--finish")).contains("is finished");
            awaitAllRows(cluster, 17);

            cluster.switchOver(held, cluster.synchronousStandbys().getFirst());
            writes.awaitMore(10);
            assertThat(writes.lost()).isEmpty();
        }
    }

    private static void awaitAllRows(Cluster cluster, int version) throws SQLException {
        cluster.awaitHealthy();
        cluster.awaitSynchronousStandby();
        for (Member member : cluster.members()) {
            assertThat(member.query("SHOW server_version")).startsWith(version + ".");
            assertThat(member.query("SELECT count(*) FROM kept")).isEqualTo("1000");
        }
    }
}
