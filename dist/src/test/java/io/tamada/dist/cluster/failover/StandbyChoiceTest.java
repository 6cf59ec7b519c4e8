package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Checks which standby a real primary uses as its synchronous standby.
@Tag("integration")
@Tag("full")
class StandbyChoiceTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    /// Until the old standby's WAL sender has read the new names, PostgreSQL ignores the reports of
    /// the new standby. Nothing but the agent causes another report here.
    @Test
    void commits_are_released_when_a_wal_sender_reads_the_names_late() throws Exception {
        Cluster cluster =
                clusters.onEtcd(folder)
                        .dynamic("synchronous_mode: true")
                        .parameters(
                                "wal_sender_timeout: 0",
                                "wal_receiver_timeout: 0",
                                "wal_receiver_status_interval: 1h",
                                "autovacuum: 'off'")
                        .build();
        cluster.member("pg1").start();
        cluster.member("pg2").start();
        cluster.awaitSynchronousStandby();
        // Among equal priorities, the WAL sender that started first wins.
        Member spare = cluster.member("pg3");
        spare.start();
        cluster.awaitHealthy();
        Member primary = cluster.awaitPrimary();
        ProcessHandle sender = process(primary, "pg_stat_replication WHERE sync_state = 'sync'");
        ProcessHandle writer =
                process(primary, "pg_stat_activity WHERE backend_type = 'background writer'");
        FutureTask<String> commit = new FutureTask<>(() -> primary.query("CREATE TABLE t ()"));
        Freezer.freeze(writer);
        Freezer.freeze(sender);
        try {
            Thread.ofVirtual().start(commit);
            Eventually.await(
                    "the agent has changed the names",
                    () -> primary.log().contains("standbys [pg3] to become synchronous"));
            String end = primary.query("SELECT pg_current_wal_insert_lsn()");
            String reported =
                    "SELECT max(replay_lsn) >= '%s' FROM pg_stat_replication".formatted(end);
            Eventually.await(
                    "the new standby has reported", () -> primary.query(reported).equals("t"));
            assertThat(commit).isNotDone();

            Freezer.thaw(sender);

            assertThat(commit).succeedsWithin(Cluster.TIMEOUT);
        } finally {
            List.of(sender, writer).forEach(Freezer::thaw);
        }
    }

    private static ProcessHandle process(Member member, String from) throws SQLException {
        return ProcessHandle.of(Long.parseLong(member.query("SELECT pid FROM " + from)))
                .orElseThrow();
    }

    @Test
    void the_other_site_takes_over_with_every_commit() throws Exception {
        Cluster cluster =
                clusters.onEtcd(folder)
                        .members(3)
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
