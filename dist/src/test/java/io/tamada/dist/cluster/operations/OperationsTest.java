package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.AgentLogs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Procedure;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Everyday changes and upgrades, by the steps of docs/operations.md and docs/upgrades.md.
@Tag("integration")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("full")
class OperationsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private Cluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = clusters.in(folder.resolve("cluster")).start();
    }

    /// What is done every week, then the upgrades, on one cluster.
    @Test
    void a_cluster_is_changed_and_upgraded() throws Exception {
        thePrimaryMoves();
        parametersChange();
        aMemberIsCopiedAnew();
        aMemberLeavesAndJoins();
        aMemberGetsAnotherName();
        postgresGetsAnotherMinorVersion();
        agentsAreReplacedWhilePostgresGoesOn();
        AgentLogs.assertNoAlarm(cluster);
    }

    @Test
    void a_member_is_tagged_and_drained_without_a_lost_commit() throws Exception {
        cluster.configure(Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
        cluster.awaitSynchronousStandby();
        try (AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members())) {
            theLeaderIsDrainedAndStopped(writes);
            aTagTakesAStandbyOutOfReadBalancing();
            theRestApiDrainsAMemberThatIsThenRemoved();
            writes.awaitMore(10);
            assertThat(writes.lost()).isEmpty();
        }
    }

    private void theLeaderIsDrainedAndStopped(AcknowledgedWrites writes) throws Exception {
        if (cluster.awaitPrimary() != node(2)) {
            cluster.switchOver(cluster.awaitPrimary(), node(2));
            cluster.awaitHealthy();
        }
        Procedure drain = new Procedure("operations.md", "Drain a member");
        drain.run("tamadactl drain demo node2 --force", node(1));
        assertThat(cluster.awaitPrimary()).isNotSameAs(node(2));
        assertThat(cluster.synchronousStandbys()).doesNotContain(node(2));
        assertThat(node(2).rest().status("/replica")).isEqualTo(503);
        assertThat(cluster.control("", "drain", cluster.awaitPrimary().name(), "--force").both())
                .contains("Commits would block");

        node(2).stop();
        writes.awaitMore(10);
        assertThat(cluster.ctl("list")).contains("drained").doesNotContain("ALARM", "missing");

        node(2).start();
        drain.run("tamadactl undrain demo node2 --force", node(1));
        drain.ends();
        cluster.awaitHealthy();
    }

    private void aTagTakesAStandbyOutOfReadBalancing() throws Exception {
        Procedure tags = new Procedure("operations.md", "Change a member's tags");
        tags.run("tamadactl tag demo node2 noloadbalance=true --force", node(1));
        assertThat(node(2).rest().status("/replica")).isEqualTo(503);
        tags.run("tamadactl tag demo node2 --unset noloadbalance --force", node(1));
        tags.ends();
        Eventually.await("reads", PATIENCE, () -> node(2).rest().status("/replica") == 200);
    }

    private void theRestApiDrainsAMemberThatIsThenRemoved() throws Exception {
        Member leader = cluster.awaitPrimary();
        String query = "?action=drain&member=" + leader.name();
        String basis = node(2).rest().json("/plan" + query).at("basis").text();
        String path = "/members/" + leader.name() + "/drain" + query + "&basis=" + basis;
        assertThat(node(2).rest().post(path, Map.of()).body()).contains("is drained");
        assertThat(cluster.awaitPrimary()).isNotSameAs(leader);

        leader.stop();
        cluster.ctl("remove-member", leader.name(), "--force");
        assertThat(cluster.ctl("show-config")).doesNotContain("member_tags");
    }

    private Member node(int number) {
        return cluster.member(Cluster.NAME_PREFIX + number);
    }

    private void thePrimaryMoves() throws Exception {
        if (cluster.awaitPrimary() != node(2)) {
            cluster.switchOver(cluster.awaitPrimary(), node(2));
            cluster.awaitHealthy();
        }
        Procedure moves = new Procedure("operations.md", "Switchover and manual failover");
        moves.answering("\n" + node(1).name() + "\n\ny\n")
                .run("tamadactl switchover demo", node(3));
        cluster.awaitHealthy();
        moves.run("tamadactl switchover demo --leader node1 --candidate node2 --force", node(3));
        cluster.awaitHealthy();
        moves.answering("y\n").run("tamadactl failover demo --candidate node3", node(3));
        moves.ends();
        cluster.awaitHealthy();
        assertThat(cluster.awaitPrimary()).isSameAs(node(3));
    }

    private void parametersChange() throws Exception {
        Procedure change = new Procedure("operations.md", "Change PostgreSQL parameters");
        change.answering("y\n")
                .run("tamadactl edit-config demo -p work_mem=64MB -p max_connections=300", node(1));
        Eventually.await(
                "all have heard of it",
                PATIENCE,
                () ->
                        cluster.view().stream()
                                .allMatch(member -> member.at("pending_restart").value() != null));
        change.answering("y\n").run("tamadactl restart demo --rolling", node(1));
        change.ends();
        cluster.awaitHealthy();
        assertThat(cluster.awaitPrimary()).isNotSameAs(node(3));
        cluster.switchOver(cluster.awaitPrimary(), node(3));
        cluster.awaitHealthy();
        for (Member member : cluster.members()) {
            assertThat(member.query("SHOW max_connections")).isEqualTo("300");
            assertThat(member.query("SHOW work_mem")).isEqualTo("64MB");
        }
    }

    private void aMemberIsCopiedAnew() throws Exception {
        Procedure copy = new Procedure("operations.md", "Reinitialize a standby");
        copy.answering("y\n").run("tamadactl reinit demo node2 --wait", node(1));
        copy.ends();
        cluster.awaitHealthy();
    }

    private void aMemberLeavesAndJoins() throws Exception {
        Procedure removal = new Procedure("operations.md", "Remove a member");
        removal.run("systemctl disable --now tamada", node(2));
        removal.run("tamadactl remove-member demo node2 --force", node(1));
        removal.ends();
        assertThat(cluster.storeServers()).isEqualTo(2);
        node(2).start();
        cluster.awaitHealthy();
        assertThat(cluster.storeServers()).isEqualTo(3);
    }

    private void aMemberGetsAnotherName() throws Exception {
        Member renamed = node(2);
        Path kept = Files.createFile(renamed.data().resolve("not-copied-anew"));
        Procedure renaming =
                new Procedure("reference/maintenance.md", "Rename a member or change its address");
        renaming.run("systemctl stop tamada", renamed);
        renaming.run("sed -i 's/^name: node2$/name: node4/' /etc/tamada/node.yml", renamed);
        renaming.run("systemctl start tamada", renamed);
        renaming.ends();
        awaitMembers(node(1).name(), node(3).name(), Cluster.NAME_PREFIX + 4);
        assertThat(kept).exists();

        // What follows knows it by its old name.
        renamed.stop();
        renamed.edit("name: " + renamed.name());
        renamed.start();
        awaitMembers(node(1).name(), renamed.name(), node(3).name());
    }

    private void awaitMembers(String... names) {
        Eventually.await(
                "the members are " + List.of(names),
                PATIENCE,
                () ->
                        cluster.view().stream()
                                .map(member -> member.at("name").text())
                                .collect(Collectors.toSet())
                                .equals(Set.of(names)));
        cluster.awaitHealthy();
    }

    /// The installed one stays as it is, and counts as older.
    private void postgresGetsAnotherMinorVersion() throws Exception {
        List<String> before = cluster.startTimes();
        Procedure upgrade = new Procedure("upgrades.md", "Upgrade PostgreSQL: minor version");
        upgrade.run("tamadactl restart demo --role replica --pg-version 17.4 --force", node(1));
        cluster.awaitHealthy();
        upgrade.run("tamadactl switchover demo --force", node(1));
        cluster.awaitHealthy();
        upgrade.run("tamadactl restart demo --pg-version 17.4 --force", node(1));
        upgrade.ends();
        cluster.awaitHealthy();
        assertThat(cluster.startTimes()).doesNotContainAnyElementsOf(before);
    }

    private void agentsAreReplacedWhilePostgresGoesOn() throws Exception {
        List<String> before = cluster.startTimes();
        Procedure upgrade = new Procedure("upgrades.md", "Upgrade the agent");
        upgrade.run("tamadactl pause demo --wait", node(1));
        upgrade.passOver("apt install ./tamada_NEWER_amd64.deb");
        upgrade.run("systemctl restart tamada", node(1), node(2), node(3));
        for (Member member : cluster.members()) {
            Eventually.await(
                    member.name() + " is back",
                    PATIENCE,
                    () -> member.rest().status("/readiness") == 200);
        }
        upgrade.run("tamadactl resume demo --wait", node(1));
        upgrade.ends();
        cluster.awaitHealthy();
        assertThat(cluster.startTimes()).isEqualTo(before);
    }
}
