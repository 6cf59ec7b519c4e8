package io.tamada.dist.cluster.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.BusyReplacement;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A cluster that an earlier release created gets today's agents under a writer: member by member
/// from 0.6.0 or later, and all at once from any older release.
@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class EarlierReleasesTest {

    private static final String LATEST = "b3461859";
    private static final String OLDEST_COMPATIBLE = "9e13c47e";
    private static final String TOO_OLD = "688215eb";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void members_of_the_latest_release_are_upgraded_one_by_one() throws Exception {
        upgradeOneByOne(LATEST, "raft");
    }

    @Test
    @Tag("full")
    void members_of_the_latest_release_are_upgraded_one_by_one_on_etcd() throws Exception {
        upgradeOneByOne(LATEST, "etcd");
    }

    @Test
    @Tag("full")
    void members_of_the_oldest_compatible_release_are_upgraded_one_by_one() throws Exception {
        upgradeOneByOne(OLDEST_COMPATIBLE, "raft");
    }

    @ParameterizedTest
    @Tag("full")
    @CsvSource({
        "dacf4e4, raft",
        "b232ac71, raft",
        "3d4569e0, raft",
        "a60fa198, raft",
        "efcdcbed, raft",
        "688215eb, raft",
        "dacf4e4, etcd"
    })
    void what_an_older_release_stored_opens_after_all_agents_were_stopped(String commit, String dcs)
            throws Exception {
        Software old = Programs.release(commit);
        Software today = Programs.tamada();
        Cluster cluster = start(old, dcs);
        Member promoted = cluster.synchronousStandbys().getFirst();
        switchOver(cluster, old, promoted);
        List<String> started = cluster.startTimes();
        AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
        try (writes) {
            writes.awaitMore(5);
            assertThat(old.control(promoted, "", "pause", "--wait").output()).contains("paused");
            cluster.members().forEach(Member::stop);
            writes.awaitMore(5);
            for (Member member : cluster.members()) {
                member.start(today);
            }
            Eventually.await("today's agent leads", Cluster.TIMEOUT, promoted::isPrimary);
            cluster.ctl("resume", "--wait");
            cluster.awaitHealthy();
            assertThat(cluster.startTimes()).isEqualTo(started);
            assertThat(today.control(promoted, "", "history").output()).contains(promoted.name());

            cluster.awaitSynchronousStandby();
            promoted.killHost();
            cluster.awaitPrimaryAmong(cluster.membersExcept(promoted));
            writes.awaitMore(5);
            promoted.start(today);
            Verdicts.awaitRecovery(cluster);
        }
        assertThat(writes.lost()).isEmpty();
        assertThat(cluster.awaitPrimary().rest().read("/config")).contains("123456789");
    }

    /// The upgraded members are the majority of the embedded DCS, so the primary depends on them.
    @Test
    @Tag("full")
    void a_rolling_upgrade_from_a_too_old_release_raises_an_alarm_and_stops_nothing()
            throws Exception {
        Software today = Programs.tamada();
        Cluster cluster = start(Programs.release(TOO_OLD), "raft");
        Member primary = cluster.awaitPrimary();
        String started = primary.startTime();
        List<Member> upgraded = cluster.membersExcept(primary);
        for (Member member : upgraded) {
            cluster.replace(member, today);
        }
        Member asked = upgraded.getFirst();
        Eventually.await(
                "the old member is named",
                Cluster.TIMEOUT,
                () ->
                        today.control(asked, "", "list")
                                .output()
                                .contains(primary.name() + " runs tamada 0.5.0"));
        assertThat(primary.startTime()).isEqualTo(started);

        switchOver(cluster, today, asked);
        cluster.replace(primary, today);
        Eventually.await(
                "the alarm ends",
                Cluster.TIMEOUT,
                () -> !today.control(asked, "", "list").output().contains("agent_too_old"));
    }

    private Cluster start(Software release, String dcs) throws Exception {
        ClusterBuilder builder =
                clusters.in(folder, release).superuserOverTcp().dynamic("synchronous_mode: true");
        if (dcs.equals("etcd")) {
            builder.dcs(Dcs.etcd(clusters.etcd(folder).port()));
        }
        Cluster cluster = builder.start();
        cluster.configure(Map.of("maximum_lag_on_failover", 123456789));
        cluster.awaitSynchronousStandby();
        return cluster;
    }

    private void upgradeOneByOne(String commit, String dcs) throws Exception {
        Software old = Programs.release(commit);
        Software today = Programs.tamada();
        Cluster cluster = start(old, dcs);
        Member first = cluster.awaitPrimary();
        Member upgraded = cluster.synchronousStandbys().getFirst();
        AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
        try (writes) {
            writes.awaitMore(5);
            cluster.replace(upgraded, today);
            assertThat(upgraded.log()).doesNotContain("supports only members");

            // Each release takes over from the other, on the other's command.
            switchOver(cluster, old, upgraded);
            writes.awaitMore(5);
            switchOver(cluster, today, first);
            writes.awaitMore(5);

            // The last member of the earlier release leads when it is lost.
            for (Member member : cluster.membersExcept(first)) {
                if (!member.equals(upgraded)) {
                    cluster.replace(member, today);
                }
            }
            cluster.awaitSynchronousStandby();
            first.killHost();
            cluster.awaitPrimaryAmong(cluster.membersExcept(first));
            writes.awaitMore(5);
            first.start(today);
            Verdicts.awaitRecovery(cluster);
        }
        assertThat(writes.lost()).isEmpty();
        assertThat(cluster.awaitPrimary().rest().read("/config")).contains("123456789");
        assertThat(today.control(first, "", "history").output()).contains(upgraded.name());
    }

    @Test
    @Tag("full")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void a_busy_mixed_cluster_survives_the_loss_of_a_leader_of_each_release() throws Exception {
        BusyReplacement.play(clusters.in(folder, Programs.release(LATEST)), folder);
    }

    private static void switchOver(Cluster cluster, Software tool, Member to) throws Exception {
        cluster.awaitHealthy();
        // Only a synchronous standby is a candidate.
        cluster.configure(Map.of("synchronous_node_count", 2));
        Eventually.await(
                to + " is synchronous",
                Cluster.TIMEOUT,
                () -> cluster.synchronousStandbys().contains(to));
        assertThat(tool.control(to, "", "switchover", "--candidate", to.name(), "--force").output())
                .contains("Successfully switched over");
        cluster.awaitPrimaryAmong(List.of(to));
        cluster.awaitHealthy();
    }
}
