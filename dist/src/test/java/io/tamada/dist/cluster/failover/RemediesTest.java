package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.pg.os.OsProcess;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Situations that look as if they called for an automatic repair, but in which that repair would
/// do harm.
@Tag("integration")
class RemediesTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private static void awaitAlarm(Member member, String text) {
        Eventually.await(
                member + " reports: " + text,
                Cluster.TIMEOUT,
                () -> member.rest().get("/patroni").body().contains(text));
    }

    @Test
    @Tag("full")
    void a_standby_that_was_promoted_by_hand_leads_only_if_an_operator_chooses_it()
            throws Exception {
        Cluster cluster = clusters.pair(folder).dynamic("synchronous_mode: true").start();
        cluster.awaitSynchronousStandby();
        Member leader = cluster.awaitPrimary();
        Member promoted = cluster.standbys().getFirst();
        assertThat(
                        new ProcessBuilder(
                                        Programs.postgres().resolve("pg_ctl").toString(),
                                        "promote",
                                        "-W",
                                        "-D",
                                        promoted.data().toString())
                                .start()
                                .waitFor())
                .isZero();
        awaitAlarm(promoted, "promoted without the leader lease");
        Eventually.await(
                "asynchronous commits",
                Cluster.TIMEOUT,
                () -> leader.query("SHOW synchronous_standby_names").isEmpty());
        leader.query("CREATE TABLE later AS SELECT generate_series(1, 1000)");
        promoted.stop();
        leader.stop();

        promoted.start();
        awaitAlarm(promoted, "--candidate " + promoted.name());
        leader.start();
        assertThat(cluster.awaitPrimary()).isEqualTo(leader);
        assertThat(leader.query("SELECT count(*) FROM later")).isEqualTo("1000");
        Verdicts.await(leader, State.DEGRADED, "data_diverged");

        leader.stop();
        Eventually.await(
                "a running standby",
                Cluster.TIMEOUT,
                () -> promoted.rest().status("/health") == 200);
        cluster.ctl("failover", "--candidate", promoted.name(), "--force");
        cluster.awaitPrimaryAmong(List.of(promoted));
        Eventually.await(
                "the adoption",
                Cluster.TIMEOUT,
                () ->
                        Files.readString(promoted.data().resolve("tamada.origin"))
                                .startsWith("authorized"));
    }

    /// The other cluster has the same scope, names and passwords, as in another Kubernetes
    /// namespace.
    @Test
    @Tag("full")
    void a_stranger_at_the_leaders_address_and_serializable_sessions_do_not_block_a_failover()
            throws Exception {
        Cluster cluster =
                clusters.pair(folder)
                        .parameters("default_transaction_isolation: serializable")
                        .build();
        Member lost = cluster.members().getFirst();
        lost.start();
        cluster.awaitPrimary();
        Member standby = cluster.members().getLast();
        standby.start();
        Eventually.await(
                "streaming",
                Cluster.TIMEOUT,
                () -> lost.rest().get("/cluster").body().contains("streaming"));
        Member stranger =
                clusters.in(Files.createDirectory(folder.resolve("other")))
                        .members(1)
                        .start()
                        .awaitPrimary();
        cluster.ctl("pause", "--wait");

        lost.killHost();
        stranger.edit("restapi: {listen: '%s'}".formatted(lost.restAddress()));
        stranger.rest().post("/reload", Map.of());
        Eventually.await(
                "the stranger's answer",
                Cluster.TIMEOUT,
                () -> lost.rest().status("/primary") == 200);
        String started = stranger.startTime();
        cluster.control("", "restart", Cluster.SCOPE, lost.name(), "--force");
        assertThat(stranger.startTime()).isEqualTo(started);

        standby.rest().configure(Map.of("pause", false));
        Eventually.await(
                "the failover", Cluster.TIMEOUT, () -> standby.rest().status("/primary") == 200);
    }

    @Test
    @Tag("full")
    void a_restore_does_not_outlive_its_agent() throws Exception {
        Path pid = folder.resolve("restore.pid");
        Path script =
                Files.writeString(
                        folder.resolve("restore"),
                        """
                        [ ! -e '%1$s' ] || exit 1
                        (env -i sleep 200 & echo $! >'%1$s')
                        sleep 200
                        """
                                .formatted(pid));
        Cluster cluster =
                clusters.pair(folder)
                        .settings(
                                "postgresql: {create_replica_methods: [restore, basebackup], restore: {command: 'sh %s', keep_data: true}}"
                                        .formatted(script))
                        .build();
        cluster.start();
        Member standby = cluster.membersExcept(cluster.awaitPrimary()).getFirst();
        Eventually.await(
                "the restore", Cluster.TIMEOUT, () -> Files.exists(pid) && Files.size(pid) > 0);
        long worker = Long.parseLong(Files.readString(pid).strip());
        standby.agent().orElseThrow().destroyForcibly();
        standby.awaitAgentExit();
        assertThat(OsProcess.of(worker)).isNotNull();

        standby.start();
        cluster.awaitHealthy();
        assertThat(OsProcess.of(worker)).isNull();
    }

    @Test
    void a_removed_secret_is_shown_only_after_a_login() throws Exception {
        Cluster cluster =
                clusters.onEtcd(folder)
                        .members(1)
                        .settings("journal: {observations: true}")
                        .start();
        Member member = cluster.awaitPrimary();
        for (String command : List.of("sshpass -p hidden scp %p backup:", "true")) {
            cluster.ctl("edit-config", "--force", "-q", "-p", "archive_command=" + command);
        }
        assertThat(cluster.ctl("edit-config", "--history")).contains("hidden");
        assertThat(member.rest().get("/config-history").body())
                .contains("archive_command: changed");
        for (String path :
                List.of(
                        "/config-history",
                        "/journal?limit=1000",
                        "/journal?limit=1000&observations",
                        "/members/" + member.name() + "/journal?limit=1000&observations=true")) {
            assertThat(member.rest().get(path).body()).as(path).doesNotContain("hidden");
        }
    }
}
