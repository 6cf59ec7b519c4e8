package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Cases in which a standby must not be promoted, although it is the only candidate.
@Tag("integration")
@Tag("full")
class ElectionTest {
    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private Cluster twoMembers(String dynamic) throws Exception {
        ClusterBuilder builder = clusters.pair(folder).timings(new Timings(10, 1, 4));
        Cluster cluster = builder.dynamic(dynamic).start();
        cluster.awaitSynchronousStandby();
        cluster.awaitPrimary().query("CREATE TABLE t (i int)");
        return cluster;
    }

    /// Another namespace is an empty DCS.
    private static void moveToEmptyDcs(Member member) throws IOException {
        member.stop();
        member.edit("namespace: /moved");
        member.start();
    }

    private static void awaitRows(Member member, String count) {
        Eventually.await(
                count + " rows on " + member,
                Cluster.TIMEOUT,
                () -> member.query("SELECT count(*) FROM t").equals(count));
    }

    private static Member movedStandby(Cluster cluster) throws IOException {
        Member standby = cluster.standbys().getFirst();
        moveToEmptyDcs(standby);
        Verdicts.await(standby, ClusterHealth.State.UNAVAILABLE, "leader_in_other_dcs");
        return standby;
    }

    @Test
    void a_standby_that_is_moved_to_another_dcs_first_streams_until_the_primary_follows()
            throws Exception {
        Cluster cluster = twoMembers("synchronous_mode: true");
        Member primary = cluster.awaitPrimary();
        Member standby = movedStandby(cluster);
        primary.query("INSERT INTO t VALUES (1)");
        awaitRows(standby, "1");
        assertThat(standby.isPrimary()).isFalse();

        moveToEmptyDcs(primary);

        cluster.awaitHealthy();
        awaitRows(cluster.awaitPrimary(), "1");
    }

    /// As at its first start after Patroni.
    @Test
    void a_moved_standby_without_a_cluster_file_is_not_promoted_while_its_primary_runs()
            throws Exception {
        Cluster cluster = twoMembers("synchronous_mode: true");
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        standby.stop();
        Files.deleteIfExists(standby.data().resolve("tamada.cluster"));
        standby.edit("namespace: /moved");
        standby.start();

        Verdicts.await(standby, ClusterHealth.State.UNAVAILABLE, "leader_in_other_dcs");
        primary.query("INSERT INTO t VALUES (1)");
        awaitRows(standby, "1");
        assertThat(standby.isPrimary()).isFalse();
    }
}
