package io.tamada.dist.cluster.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.MountNamespace;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.ha.time.SystemTime;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A volume disappears from its mount point while its server keeps running.
@Tag("integration")
class DetachedVolumeTest {

    private static final String ALARM = "nothing is started or deleted there";

    /// Shell commands in a member's directory, which is also mounted on `mnt`.
    enum Loss {
        UNMOUNTED("umount -l mnt", "mount --bind . mnt"),
        COVERED("mount -t tmpfs none mnt", "umount mnt");

        final String command;
        final String repair;

        Loss(String command, String repair) {
            this.command = command;
            this.repair = repair;
        }
    }

    enum Agent {
        RUNS,
        IS_FROZEN,
        IS_KILLED,
        RESTARTS
    }

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private MountNamespace mounts;
    private Cluster cluster;

    @BeforeEach
    void start() throws IOException {
        mounts = clusters.closing(new MountNamespace());
        cluster =
                clusters.in(folder)
                        .hosts(List.of(mounts.host(), mounts.host()))
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .settings("lease_guard: required")
                        .build();
        for (Member member : cluster.members()) {
            Path mountPoint = Files.createDirectory(member.folder().resolve("mnt"));
            in(member, Loss.UNMOUNTED.repair);
            member.edit("postgresql: {data_dir: '%s'}".formatted(mountPoint.resolve("data")));
        }
        cluster.start();
        cluster.awaitHealthy();
    }

    @Test
    void the_primary_hands_over_and_rejoins_when_its_volume_is_back() throws Exception {
        the_primary_is_stopped_before_another_member_leads(Loss.UNMOUNTED, Agent.RUNS);
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({"COVERED, IS_FROZEN", "UNMOUNTED, IS_KILLED", "COVERED, RESTARTS"})
    void the_primary_is_stopped_before_another_member_leads(Loss loss, Agent fate)
            throws Exception {
        Member old = cluster.awaitPrimary();
        Member successor = cluster.membersExcept(old).getFirst();
        ProcessHandle agent = old.agent().orElseThrow();
        AcknowledgedWrites writes = new AcknowledgedWrites(List.of(old));
        long successorLeads;
        try (writes) {
            writes.awaitMore(1);
            if (fate == Agent.IS_FROZEN) {
                Freezer.freeze(agent);
                clusters.closing(() -> Freezer.thaw(agent));
            } else if (fate != Agent.RUNS) {
                old.killAgent();
            }
            in(old, loss.command);
            if (fate == Agent.RESTARTS) {
                old.start();
            }
            Eventually.await(successor + " leads", () -> successor.rest().status("/leader") == 200);
            successorLeads = new SystemTime().nanos();
            assertThat(old.serverProcesses()).isEmpty();
        }
        assertThat(writes.commits()).noneMatch(commit -> commit.sentNanos() - successorLeads > 0);

        if (fate == Agent.IS_FROZEN) {
            Freezer.thaw(agent);
        } else if (fate == Agent.IS_KILLED) {
            old.start();
        }
        Eventually.await(successor + " is the primary", successor::isPrimary);
        assertWaitsForItsVolume(old, loss);
    }

    @Tag("full")
    @Test
    void a_standby_stops_until_its_volume_is_back() throws Exception {
        Member standby = cluster.standbys().getFirst();
        in(standby, Loss.UNMOUNTED.command);
        assertWaitsForItsVolume(standby, Loss.UNMOUNTED);
    }

    @Tag("full")
    @Test
    void a_primary_without_a_successor_serves_until_its_agent_is_stopped() throws Exception {
        Member primary = cluster.awaitPrimary();
        cluster.standbys().getFirst().stop();
        in(primary, Loss.UNMOUNTED.command);
        awaitAlarm(primary, "is no longer that of the running PostgreSQL");
        try (AcknowledgedWrites writes = new AcknowledgedWrites(List.of(primary))) {
            writes.awaitMore(10);
        }
        assertThat(primary.isPrimary()).isTrue();

        primary.stop();
        assertThat(primary.serverProcesses()).isEmpty();
        primary.start();
        awaitAlarm(primary, ALARM);
        in(primary, Loss.UNMOUNTED.repair);
        assertThat(cluster.awaitPrimary()).isEqualTo(primary);
    }

    private void assertWaitsForItsVolume(Member member, Loss loss) {
        awaitAlarm(member, ALARM);
        Verdicts.await(member, State.DEGRADED, "member_down", "no_failover_candidate");
        assertThat(member.serverProcesses()).isEmpty();
        in(member, "test ! -e mnt/data");

        in(member, loss.repair);
        Verdicts.awaitRecovery(cluster);
    }

    private static void awaitAlarm(Member member, String text) {
        Eventually.await(
                member + " reports: " + text,
                () -> {
                    try {
                        return member.rest().get("/patroni").body().contains(text);
                    } catch (IOException e) {
                        return false;
                    }
                });
    }

    private void in(Member member, String command) {
        mounts.run("cd '%s' && %s".formatted(member.folder(), command));
    }
}
