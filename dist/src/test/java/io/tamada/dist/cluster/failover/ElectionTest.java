package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
        ClusterBuilder builder =
                clusters.in(folder)
                        .members(2)
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .timings(new Timings(10, 1, 4));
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

    @Test
    void a_moved_standby_takes_over_when_the_primary_is_lost() throws Exception {
        Cluster cluster = twoMembers("{synchronous_mode: true, synchronous_mode_strict: true}");
        Member primary = cluster.awaitPrimary();
        Member standby = movedStandby(cluster);

        primary.killHost();

        cluster.awaitPrimaryAmong(List.of(standby));
    }

    @Test
    void a_manual_failover_promotes_a_moved_standby() throws Exception {
        Cluster cluster = twoMembers("synchronous_mode: true");
        Member standby = movedStandby(cluster);

        Programs.tamada()
                .control(
                        standby,
                        "",
                        "failover",
                        Cluster.SCOPE,
                        "--candidate",
                        standby.name(),
                        "--force");

        cluster.awaitPrimaryAmong(List.of(standby));
    }

    @Test
    void a_standby_whose_disk_was_rolled_back_is_not_promoted() throws Exception {
        Cluster cluster = twoMembers("{synchronous_mode: quorum, synchronous_mode_strict: true}");
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        Path snapshot = folder.resolve("snapshot");
        standby.stop();
        assertThat(
                        new ProcessBuilder(
                                        "cp", "-a", standby.data().toString(), snapshot.toString())
                                .start()
                                .waitFor())
                .isZero();
        standby.start();
        cluster.awaitHealthy();
        primary.query("INSERT INTO t SELECT generate_series(1, 100)");
        standby.stop();
        Verdicts.await(primary, ClusterHealth.State.UNAVAILABLE, "commits_blocked");
        Files.move(standby.data(), folder.resolve("replaced"));
        Files.move(snapshot, standby.data());
        primary.killHost();

        standby.start();
        Eventually.await(
                "the refusal",
                Cluster.TIMEOUT,
                () ->
                        standby.log()
                                .contains(
                                        "lacks WAL that the synchronous standbys have confirmed"));
        primary.start();

        cluster.awaitPrimaryAmong(List.of(primary));
        awaitRows(standby, "100");
    }
}
