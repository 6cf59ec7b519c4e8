package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A former primary returns with a commit that its successor lacks.
@Tag("integration")
class LostCommitsTest {
    private static final String INSERT = "INSERT INTO written VALUES (1)";

    /// A promotion waits while this file exists.
    private static final String HOLD = "hold";

    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void a_diverged_member_serves_no_reads_and_its_commits_outlast_a_clone(@TempDir Path folder)
            throws Exception {
        Cluster cluster =
                start(folder, "{synchronous_mode: false, postgresql: {use_pg_rewind: false}}");
        Member former = cluster.awaitPrimary();
        holdBackWal(former);
        former.query(INSERT);
        Member next =
                failOver(cluster, former, folder, "whether commits were lost is unknown until");

        Verdicts.await(next, State.DEGRADED, "data_diverged");
        Eventually.await("queries", () -> former.rest().status("/health") == 200);
        assertThat(former.query("SELECT count(*) FROM written")).isEqualTo("1");
        for (String check :
                List.of("/replica", "/replica?min_lsn=0/1", "/read-only", "/async", "/readiness")) {
            assertThat(former.rest().status(check)).as(check).isEqualTo(503);
        }

        cluster.ctl("reinit", Cluster.SCOPE, former.name(), "--force", "--wait");
        Eventually.await("reads", () -> former.rest().status("/replica") == 200);
        Verdicts.await(next, State.DEGRADED, "commits_lost");
        assertThat(saved(former)).singleElement().asString().endsWith(".lost");
        assertThat(cluster.ctl("list"))
                .containsPattern("took over from " + former.name() + " at .* has lost \\d+ commit")
                .contains(saved(former).getFirst().toString());
    }

    @Test
    void a_commit_that_waited_for_its_standby_raises_no_alarm(@TempDir Path folder)
            throws Exception {
        Cluster cluster = start(folder, "{synchronous_mode: true, synchronous_mode_strict: true}");
        cluster.awaitSynchronousStandby();
        Member former = cluster.awaitPrimary();
        Verdicts.awaitRehearsed(cluster);
        holdBackWal(former);
        Thread client =
                Thread.ofPlatform()
                        .start(() -> {
                            try {
                                former.query(INSERT);
                            } catch (SQLException _) {
                                // The host is lost while the commit waits.
                            }
                        });
        Eventually.await(
                "the commit waits",
                () ->
                        former.query(
                                        "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                                .equals("1"));
        failOver(cluster, former, folder, "no commits were lost.");
        client.join();

        assertThat(Verdicts.awaitRecovery(cluster).toString()).doesNotContain("commits_lost");
        assertThat(saved(former)).singleElement().asString().endsWith(".unconfirmed");
    }

    private Cluster start(Path folder, String dynamic) throws IOException {
        return clusters.pair(folder)
                .dynamic(dynamic)
                .settings(
                        "postgresql: {pre_promote: \"sh -c 'while test -e %s; do sleep 0.1; done'\"}"
                                .formatted(folder.resolve(HOLD)))
                .start();
    }

    private static void holdBackWal(Member primary) throws SQLException {
        freeze(primary, "SELECT pid FROM pg_stat_replication WHERE state = 'streaming'");
    }

    private static void freeze(Member member, String pidQuery) throws SQLException {
        Freezer.freeze(ProcessHandle.of(Long.parseLong(member.query(pidQuery))).orElseThrow());
    }

    /// Also checks what an operator is told during the failover and after it.
    private static Member failOver(Cluster cluster, Member former, Path folder, String commits)
            throws Exception {
        Path hold = Files.createFile(folder.resolve(HOLD));
        former.killHost();
        Eventually.await(
                "the failover is shown",
                Cluster.TIMEOUT,
                () -> {
                    String list = cluster.ctl("list");
                    assertThat(list)
                            .contains("Health: failing over.")
                            .doesNotContain("tamadactl failover");
                    return true;
                });
        Files.delete(hold);
        Member next = cluster.awaitPrimaryAmong(cluster.membersExcept(former));
        Eventually.await(
                "the console is told",
                Cluster.TIMEOUT,
                () -> {
                    assertThat(next.rest().json("/verdict").at("message").text())
                            .contains(former.name() + " is missing", commits);
                    return true;
                });
        for (String command : List.of("list", "why")) {
            assertThat(cluster.ctl(command))
                    .containsPattern(
                            "Health: \\w+. %s is missing since .* %s took over at"
                                    .formatted(former.name(), next.name()))
                    .contains(commits);
        }
        Eventually.await("the history", () -> cluster.ctl("history").contains("| failover "));
        former.start();
        return next;
    }

    private static List<Path> saved(Member member) throws IOException {
        try (Stream<Path> all = Files.list(Path.of(member.data() + ".diverged"))) {
            return all.toList();
        }
    }
}
