package io.tamada.dist.cluster.upgrade;

import static io.tamada.dist.cluster.fixture.UpgradeFixture.command;
import static io.tamada.dist.cluster.fixture.UpgradeFixture.programs;
import static io.tamada.dist.cluster.fixture.UpgradeFixture.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.Eventually;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A major upgrade can be finished or rolled back after a pause, a lost host, an agent upgrade or a
/// restore.
@Tag("integration")
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@SuppressWarnings("NullAway.Init") // each test starts its own kind of cluster
class UpgradeRecoveryTest {
    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private Cluster cluster;
    private Member leader;
    private Member standby;

    private void start(Software software, String dynamic) throws Exception {
        cluster =
                clusters.in(folder, software)
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .members(2)
                        .timings(new Timings(10, 1, 4))
                        .dynamic(dynamic)
                        .start();
        cluster.awaitHealthy();
        leader = cluster.awaitPrimary();
        standby = cluster.standbys().getFirst();
        leader.query("CREATE TABLE t AS SELECT 'old' AS v");
    }

    private void upgrade(String hold) throws Exception {
        command(cluster, "--bin-dir", programs(17).toString(), hold);
        leader.query("UPDATE t SET v = 'new'");
    }

    private Shell.Result today(String... options) throws Exception {
        return Programs.tamada()
                .control(
                        leader,
                        "",
                        Stream.concat(Stream.of("upgrade", "--force"), Stream.of(options))
                                .toArray(String[]::new));
    }

    private static void awaitRow(Member member, String row) {
        Eventually.await(
                member + " has " + row,
                Cluster.TIMEOUT,
                () ->
                        member.query(
                                        "SELECT v || ' on ' || left(current_setting('server_version'), 2) FROM t")
                                .equals(row));
    }

    private void awaitAdvice(String advice) {
        Eventually.await(
                "the status names " + advice,
                Cluster.TIMEOUT,
                () -> today("--status").out().contains("Run: tamadactl upgrade demo " + advice));
    }

    @Test
    void a_rollback_needs_proof_that_a_paused_primary_has_stopped() throws Exception {
        start(Programs.tamada(), "{}");
        upgrade("--hold=" + standby);
        assertThat(leader.rest().get("/journal?limit=1000").body()).contains("upgrade_convert");
        assertThat(cluster.ctl("why", "demo")).contains("held on the old version");
        cluster.ctl("pause", "--wait");
        leader.stop();
        assertThat(today("--rollback").err()).contains("paused");
        cluster.ctl("resume", "--force");
        awaitAdvice("--rollback --assume-stopped");
        assertThat(today("--rollback").err()).contains("may run without their agents");
        assertThat(standby.postmaster()).isEmpty();
        leader.killHost();
        command(cluster, "--rollback", "--assume-stopped");
        awaitRow(standby, "old on 15");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_upgraded_data_serves_again_when_the_held_standby_is_lost(boolean duringClone)
            throws Exception {
        Path reached = folder.resolve("reached");
        Path block = folder.resolve("block");
        Path waits =
                script(
                        folder.resolve("waits"),
                        "while [ -e %s ]; do touch %s; sleep 0.1; done".formatted(block, reached));
        start(
                Programs.tamada(),
                (duringClone
                                ? "postgresql: {create_replica_methods: [waits, basebackup], waits: {command: '%s'}}"
                                : "postgresql: {post_upgrade: '%s'}")
                        .formatted(waits));
        upgrade("--hold=" + standby);
        Files.createFile(block);
        FutureTask<Shell.Result> rollback = new FutureTask<>(() -> today("--rollback"));
        Thread.startVirtualThread(rollback);
        Eventually.await("the rollback waits", Cluster.TIMEOUT, () -> Files.exists(reached));
        standby.killHost();
        Files.delete(block);
        awaitAdvice("--finish");
        assertThat(command(cluster, "--finish")).contains("DISCARDS");
        awaitRow(leader, "new on 17");
        standby.start();
        awaitRow(standby, "new on 17");
        Eventually.await(
                "its old data is kept",
                Cluster.TIMEOUT,
                () -> standby.log().contains("data.retired-"));
        assertThat(rollback.get().out()).contains("DISCARDS");
    }

    @ParameterizedTest
    @CsvSource({
        "3d4569e0, --finish, new on 17",
        "3d4569e0, --rollback, old on 15",
        "a60fa198, --finish, new on 17",
        "efcdcbed, --rollback, old on 15",
        "688215eb, --finish, new on 17",
        "9e13c47e, --rollback, old on 15",
        "b3461859, --finish, new on 17"
    })
    void an_upgrade_of_an_earlier_release_can_be_ended(String commit, String option, String row)
            throws Exception {
        start(Programs.release(commit), "{}");
        upgrade("--hold=" + standby);
        cluster.ctl("pause", "--wait");
        for (Member member : List.of(standby, leader)) {
            member.stop();
            member.start(Programs.tamada());
        }
        cluster.awaitPrimary();
        Eventually.await(
                "the standby is held",
                Cluster.TIMEOUT,
                () -> standby.rest().get("/upgrade").body().contains("\"end\""));
        cluster.ctl("resume", "--wait");
        Shell.Result result = today(option);
        assertThat(result.code()).as("%s", result).isZero();
        cluster.awaitHealthy();
        cluster.members().forEach(member -> awaitRow(member, row));
    }

    @Test
    void an_old_backup_is_no_clone_of_the_new_version_but_restores_the_old_one() throws Exception {
        start(Programs.tamada(), "postgresql: {recovery_conf: {recovery_min_apply_delay: 1s}}");
        Path backup = folder.resolve("backup");
        Process copy =
                new ProcessBuilder(
                                Programs.postgres().resolve("pg_basebackup").toString(),
                                "--checkpoint=fast",
                                "--dbname=" + standby.query("SHOW primary_conninfo"),
                                "--pgdata=" + backup)
                        .redirectErrorStream(true)
                        .start();
        String output = new String(copy.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(copy.waitFor()).as(output).isZero();
        Path fetch =
                script(folder.resolve("fetch"), "mkdir -p $1 && cp -a %s/. $1".formatted(backup));
        standby.edit(
                "postgresql: {create_replica_methods: [fetch, basebackup], fetch: {command: '%s %s', no_params: true}}"
                        .formatted(fetch, standby.data()));
        cluster.ctl("reload", "demo", "--force");
        upgrade("--no-hold");
        assertThat(standby.query("SHOW server_version")).startsWith("17");
        assertThat(standby.log()).contains("fetch restored another cluster");

        for (Member member : List.of(standby, leader)) {
            member.stop();
            Files.move(member.data(), member.folder().resolve("aside"));
        }
        assertThat(cluster.control("demo\nYes I am aware\n", "remove", "demo").code()).isZero();
        leader.edit(
                "bootstrap: {method: fetch, fetch: {command: '%s %s', no_params: true, recovery_conf: {restore_command: 'false', recovery_target: immediate, recovery_target_action: promote}}}"
                        .formatted(fetch, leader.data()));
        leader.start();
        cluster.awaitPrimary();
        standby.start();
        cluster.members().forEach(member -> awaitRow(member, "old on 15"));
    }
}
