package io.tamada.dist.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.AgentLogs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Procedure;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Runs the major upgrade of docs/manual-upgrade.md and its rollback, with that page's commands.
@Tag("integration")
@Tag("full")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class MajorUpgradeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String CONFIRMATION = "demo\nYes I am aware\n";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private final Map<Member, Process> voters = new HashMap<>();
    private Path newer;
    private Cluster cluster;
    private Member leader;
    private List<Member> standbys;

    @BeforeEach
    void start() throws IOException {
        newer =
                Programs.unpacked("postgresql-17", "usr/lib/postgresql/17/bin/initdb")
                        .resolveSibling("");
        cluster = clusters.in(folder).start();
        leader = cluster.awaitPrimary();
        standbys = cluster.standbys();
    }

    @Test
    void the_cluster_is_upgraded_and_rolled_back() throws Exception {
        String version = leader.query("SHOW server_version");
        String rules = Files.readString(leader.data().resolve("pg_hba.conf"));
        leader.query("CREATE TABLE kept AS SELECT generate_series(1, 1000) n");
        // Not in bootstrap.dcs, so it survives only with the dynamic configuration.
        cluster.ctl("edit-config", "-p", "work_mem=64MB", "--force");
        awaitAll(version, 1000);

        backUpAndCheck();
        stopCluster();
        upgradeLeader();
        cloneStandbys();
        leader.query("INSERT INTO kept VALUES (0)");
        awaitAll("17", 1001);
        assertThat(leader.data().resolve("pg_hba.conf")).hasContent(rules);
        assertThat(leader.folder().resolve("data.old/pg_hba.conf")).hasContent(rules);

        stopCluster();
        rollBack();
        awaitAll(version, 1000);
        AgentLogs.assertNoAlarm(cluster);
    }

    private void backUpAndCheck() throws Exception {
        Procedure step = step("1. Back up and check");
        step.runNext("cd ", leader);
        step.loggingInAs(Account.REPLICATION).runNext("pg_basebackup", leader);
        assertThat(leader.folder().resolve("backup-15/base.tar")).isNotEmptyFile();
        step.runNext("initdb", leader);
        assertThat(step.runNext("pg_upgrade --check", leader)).contains("Clusters are compatible");
        step.ends();
    }

    private void stopCluster() throws Exception {
        for (Member standby : standbys) {
            Procedure step = step("2. Stop the cluster");
            step.run("systemctl stop tamada", standby);
            step.passOver(
                    "systemd-run --unit=tamada-voter --collect --uid=postgres"
                            + " tamada-raft-voter /etc/tamada/node.yml");
            startVoter(standby);
            if (standby.equals(standbys.getLast())) {
                step.run("systemctl stop tamada", leader);
                step.ends();
            }
        }
    }

    private void upgradeLeader() throws Exception {
        Procedure step = step("3. Upgrade the leader");
        for (String command : List.of("cd ", "pg_upgrade", "cp ", "mv ", "mv ", "sed ")) {
            step.runNext(command, leader);
        }
        startLeader(step);
        step.runNext("vacuumdb", leader);
        step.ends();
    }

    private void cloneStandbys() throws Exception {
        for (Member standby : standbys) {
            Procedure step = step("4. Clone the standbys");
            step.runNext("mv ", standby);
            step.runNext("sed ", standby);
            step.passOver("systemctl stop tamada-voter");
            stopVoter(standby);
            step.run("systemctl start tamada", standby);
            step.ends();
            awaitReplica(standby);
        }
    }

    private void rollBack() throws Exception {
        Procedure step = step("Roll back a major upgrade");
        for (String command : List.of("mv ", "mv ", "sed ")) {
            step.runNext(command, cluster.members().toArray(Member[]::new));
        }
        startLeader(step);
        step.passOver("systemctl stop tamada-voter");
        step.passOver("systemctl start tamada");
        step.ends();
        for (Member standby : standbys) {
            stopVoter(standby);
            standby.start();
            awaitReplica(standby);
        }
    }

    private void startLeader(Procedure step) throws Exception {
        step.answering(CONFIRMATION).run("tamadactl remove demo", leader);
        step.run("systemctl start tamada", leader);
        Eventually.await("the former leader leads again", TIMEOUT, () -> leader.isPrimary());
    }

    private Procedure step(String heading) throws IOException {
        return new Procedure("manual-upgrade.md", heading)
                .where("/usr/lib/postgresql/15/bin", Programs.postgres())
                .where("/usr/lib/postgresql/17/bin", newer)
                .where("10.0.0.1", leader.host().address())
                .where("5432", leader.postgresPort())
                .where(" tamada/", " data/")
                .where(" tamada.", " data.")
                .where("mv tamada tamada.old", "mv data data.old")
                .where("mv tamada.new tamada", "mv data.new data");
    }

    private void startVoter(Member member) throws IOException {
        Process voter =
                new Shell(member.folder(), Map.of())
                        .begin(
                                Programs.agent().resolveSibling("tamada-raft-voter"),
                                member.configuration());
        voters.put(member, voter);
        AutoCloseable _ = clusters.closing(voter::destroyForcibly);
    }

    private void stopVoter(Member member) throws InterruptedException {
        Process voter = Objects.requireNonNull(voters.remove(member));
        voter.destroy();
        voter.waitFor();
    }

    private static void awaitReplica(Member member) {
        Eventually.await(
                member.name() + " is a replica",
                TIMEOUT,
                () -> member.rest().status("/replica") == 200);
    }

    private void awaitAll(String version, int rows) {
        cluster.awaitHealthy();
        for (Member member : cluster.members()) {
            Eventually.await(
                    member.name() + " runs " + version + " with the data and the parameters",
                    TIMEOUT,
                    () -> {
                        assertThat(member.query("SHOW server_version")).startsWith(version);
                        assertThat(member.query("SHOW work_mem")).isEqualTo("64MB");
                        assertThat(member.query("SELECT count(*) FROM kept"))
                                .isEqualTo(Integer.toString(rows));
                        return true;
                    });
        }
    }
}
