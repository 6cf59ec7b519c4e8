package io.tamada.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.Eventually;
import io.tamada.testkit.Freezer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Which standby a real primary waits for.
@Tag("integration")
@Tag("full")
class StandbyChoiceTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    /// Neither its connection nor its member key ends.
    @Test
    void aStandbyThatAcknowledgesNothingIsReplaced() throws Exception {
        Cluster cluster =
                clusters.in(folder)
                        .members(3)
                        .dynamic("synchronous_mode: true")
                        .parameters("wal_sender_timeout: 0")
                        .start();
        Member primary = cluster.awaitPrimary();
        cluster.awaitHealthy();
        cluster.awaitSynchronousStandby();
        List<Member> spare = cluster.asynchronousStandbys();
        String pid =
                cluster.synchronousStandbys()
                        .getFirst()
                        .query("SELECT pid FROM pg_stat_wal_receiver");
        ProcessHandle receiver = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
        Freezer.freeze(receiver);
        try {
            primary.query("CREATE TABLE t AS SELECT 1 AS i");
            Eventually.await(
                    "the other standby is synchronous",
                    () -> cluster.synchronousStandbys().equals(spare));
            primary.killHost();
        } finally {
            Freezer.thaw(receiver);
        }

        assertThat(cluster.awaitPrimaryAmong(spare).query("SELECT i FROM t")).isEqualTo("1");
    }

    @Test
    void theOtherSiteTakesOverWithEveryCommit() throws Exception {
        Cluster cluster =
                clusters.in(folder)
                        .members(3)
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .dynamic("synchronous_mode: true")
                        .dynamic("synchronous_cross_site: prefer_remote")
                        .build();
        Member west = cluster.member("pg1");
        List<Member> east = cluster.membersExcept(west);
        west.edit("site: west");
        west.start();
        cluster.awaitPrimary();
        for (Member member : east) {
            member.edit("site: east");
            member.start();
        }
        cluster.awaitHealthy();
        cluster.awaitSynchronousStandby();
        assertThat(west.rest().get("/patroni").body()).containsPattern("\"site\": ?\"west\"");
        assertThat(cluster.ctl("list")).contains("Site", "east", "west");

        cluster.ctl("switchover", Cluster.SCOPE, "--site", "east", "--force");
        Member primary = cluster.awaitPrimaryAmong(east);
        Eventually.await(
                "the remote standby is synchronous",
                () -> cluster.synchronousStandbys().equals(List.of(west)));
        primary.query("CREATE TABLE t AS SELECT 1 AS i");
        east.forEach(Member::killHost);

        assertThat(cluster.awaitPrimaryAmong(List.of(west)).query("SELECT i FROM t"))
                .isEqualTo("1");
    }
}
