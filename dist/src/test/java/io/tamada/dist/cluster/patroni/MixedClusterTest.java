package io.tamada.dist.cluster.patroni;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Backends;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Real Patroni and Tamada members share a cluster under synchronous writes. The leader role moves
/// between them, every member is migrated and migrated back, and `patronictl` and `tamadactl` each
/// control the other's members. No acknowledged commit is lost.
@Tag("integration")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class MixedClusterTest {

    /// The default lease and DCS timeout, which a busy machine does not exhaust.
    private static final Timings TIMINGS = new Timings(30, 1, 10);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private final Software patroni = Programs.patroni();
    private final Software tamada = Programs.tamada();

    @SuppressWarnings("NullAway.Init") // Each test builds its own.
    private Cluster cluster;

    @Test
    void patroni_and_tamada_share_a_cluster_on_etcd() throws Exception {
        play(Backends.on("etcd", clusters, folder));
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"zookeeper", "kubernetes", "consul", "etcd2"})
    void patroni_and_tamada_share_a_cluster_on_the_other_backends(String backend) throws Exception {
        play(Backends.on(backend, clusters, folder));
    }

    /// The scenario, on the DCS of this builder.
    private void play(ClusterBuilder builder) throws Exception {
        cluster =
                builder.timings(TIMINGS)
                        .dynamic("{synchronous_mode: true, synchronous_node_count: 2}")
                        .build();
        Member one = cluster.members().get(0);
        Member two = cluster.members().get(1);
        Member three = cluster.members().get(2);
        one.start(patroni);
        awaitLeader(one);
        two.start(patroni);
        three.start(tamada);
        awaitSynchronous(one, List.of(two, three));
        AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
        try (writes) {
            writes.awaitMore(1);
            movesBySwitchover(one, two, three);
            movesByKill(one, two, three);
            migrate(List.of(one, two), tamada);
            assertThat(tamadaMembers()).containsExactly(one, two, three);
            isCommandedBy(patroni, "5MB");
            migrate(cluster.members(), patroni);
            assertThat(tamadaMembers()).isEmpty();
            isCommandedBy(tamada, "6MB");
            writes.awaitMore(11);
        }
        assertThat(writes.lost()).isEmpty();
    }

    private void movesBySwitchover(Member one, Member two, Member three) throws Exception {
        command(patroni, "switchover", "--candidate", three.name(), "--force");
        awaitLeader(three);
        awaitSynchronous(three, List.of(one, two));
        assertThat(tamada.control(three, "", "upgrade", "--bin-dir", "/usr/bin", "--check").out())
                .contains(two.name() + ": it runs Patroni", "nothing was changed");
        command(tamada, "switchover", "--candidate", two.name(), "--force");
        awaitLeader(two);
        awaitSynchronous(two, List.of(one, three));
    }

    private void movesByKill(Member one, Member two, Member three) throws Exception {
        one.stop();
        awaitSynchronous(two, List.of(three));
        two.killHost();
        awaitLeader(three);
        one.start(patroni);
        two.start(patroni);
        awaitSynchronous(three, List.of(one, two));
        three.killHost();
        cluster.awaitPrimaryAmong(List.of(one, two));
        three.start(tamada);
        awaitAllSynchronous();
    }

    private void migrate(List<Member> members, Software to) throws IOException {
        for (Member member : members) {
            member.stop();
            member.start(to);
            awaitAllSynchronous();
        }
    }

    /// @param tool whose command is used; the members run the other software
    private void isCommandedBy(Software tool, String memory) throws Exception {
        assertThat(command(tool, "list")).contains("pg1", "pg2", "pg3", "Leader", "Sync Standby");
        command(tool, "edit-config", "-s", "postgresql.parameters.work_mem=" + memory, "--force");
        for (Member member : cluster.members()) {
            Eventually.await(
                    member + " has the new setting",
                    () -> member.query("SHOW work_mem").equals(memory));
        }
        assertThat(command(tool, "pause")).contains("cluster management is paused");
        awaitPause(true);
        assertThat(command(tool, "list")).contains("Maintenance mode: on");
        assertThat(command(tool, "resume")).contains("cluster management is resumed");
        awaitPause(false);
        Member next = cluster.standbys().getFirst();
        command(tool, "switchover", "--candidate", next.name(), "--force");
        awaitLeader(next);
        awaitAllSynchronous();
    }

    private void awaitPause(boolean wanted) {
        for (Member member : cluster.members()) {
            Eventually.await(
                    member + (wanted ? " is paused" : " is resumed"),
                    () ->
                            member.rest().json("/patroni").at("pause").text().equals("true")
                                    == wanted);
        }
    }

    private String command(Software tool, String... arguments) throws Exception {
        return tool.control(cluster.members().getFirst(), "", arguments).output();
    }

    private void awaitLeader(Member member) {
        cluster.awaitPrimaryAmong(List.of(member));
    }

    private void awaitAllSynchronous() {
        Member leader = cluster.awaitPrimary();
        awaitSynchronous(leader, cluster.membersExcept(leader));
    }

    private static void awaitSynchronous(Member leader, List<Member> standbys) {
        Map<String, String> wanted = new TreeMap<>(Map.of(leader.name(), "leader"));
        standbys.forEach(standby -> wanted.put(standby.name(), "sync_standby"));
        Eventually.await(
                "the roles are " + wanted,
                Cluster.TIMEOUT,
                () -> {
                    assertThat(rolesOfRunningMembers(leader)).isEqualTo(wanted);
                    // The DCS may still show a standby as it was before its restart.
                    return standbys.stream().allMatch(m -> m.rest().status("/health") == 200);
                });
    }

    private static Map<String, String> rolesOfRunningMembers(Member asked) throws IOException {
        Map<String, String> roles = new TreeMap<>();
        for (JsonTree member : asked.rest().json("/cluster").at("members").items()) {
            if (List.of("running", "streaming").contains(member.at("state").text())) {
                roles.put(member.at("name").text(), member.at("role").text());
            }
        }
        return roles;
    }

    /// By their own account.
    private List<Member> tamadaMembers() throws IOException {
        List<Member> found = new ArrayList<>();
        for (Member member : cluster.members()) {
            if (member.rest().json("/patroni").at("tamada").value() != null) {
                found.add(member);
            }
        }
        return found;
    }
}
