package io.tamada.dist.cluster.upgrade;

import static io.tamada.dist.cluster.fixture.UpgradeFixture.awaitVersion;
import static io.tamada.dist.cluster.fixture.UpgradeFixture.digest;
import static io.tamada.dist.cluster.fixture.UpgradeFixture.programs;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.ClusterClient;
import io.tamada.client.Outcome;
import io.tamada.client.UpgradeStatus;
import io.tamada.client.UpgradeStatus.Phase;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.UpgradeFixture;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Role;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/// Runs upgrades on etcd under a writer, each with a fault at one step.
///
/// The test writes the upgrade record to the DCS itself, so the agents get no help from
/// `tamadactl`, as if that command had been killed.
final class InterruptedUpgrades {
    /// What the leader logs as each step begins.
    static final List<String> STEPS =
            List.of(
                    "creating the new cluster",
                    "stopping the old server",
                    "recording the shutdown checkpoint",
                    "running pg_upgrade",
                    "putting the new data in place",
                    "changing the keys in the DCS",
                    "starting the new primary",
                    "joining the upgraded cluster",
                    "rebuilding the planner statistics");

    private final Cluster cluster;
    private final ClusterClient client;
    private final DistributedConfigStore store;
    private final String rows;
    private int attempts;

    InterruptedUpgrades(UpgradeFixture fixture, Clusters clusters) throws Exception {
        cluster = fixture.cluster;
        client = clusters.closing(ClusterClient.fromConfig(fixture.leader.configuration()).open());
        store =
                clusters.closing(
                        DcsProviders.visibleTo(getClass().getClassLoader())
                                .forSection("etcd3")
                                .open(
                                        new DcsProvider.Context(
                                                fixture.leader.settings().section("etcd3"),
                                                "/service",
                                                Cluster.SCOPE,
                                                null,
                                                null,
                                                ClusterSettings.DEFAULT.timings(),
                                                new SystemTime())));
        rows = digest(fixture.leader);
    }

    interface Fault {
        void happen() throws IOException;
    }

    /// Leaves the cluster on the old version, for the next attempt.
    void survive(Member victim, String step, Fault fault) throws Exception {
        cluster.awaitSynchronousStandby();
        Phase end;
        try (AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members())) {
            writes.awaitMore(5);
            int logged = victim.log().length();
            begin();
            awaitStep(victim, logged, step);
            fault.happen();
            end =
                    Eventually.value(
                            "the upgrade ends",
                            Cluster.TIMEOUT,
                            () ->
                                    client.upgradeStatus()
                                            .map(UpgradeStatus::phase)
                                            .filter(phase ->
                                                    phase == Phase.UPGRADED
                                                            || phase == Phase.ROLLED_BACK)
                                            .orElse(null));
            writes.awaitMore(5);
            assertThat(writes.lost()).as("lost after a kill while " + step).isEmpty();
        }
        System.out.println(
                "killed "
                        + victim
                        + " while "
                        + step
                        + ": "
                        + client.upgradeStatus().orElseThrow());
        if (end == Phase.UPGRADED) {
            Eventually.await(
                    "two members run the new version",
                    Cluster.TIMEOUT,
                    () -> cluster.streaming() == 1);
            awaitVersion(
                    17,
                    rows,
                    cluster.members().stream()
                            .filter(member -> member.postmaster().isPresent())
                            .toList());
        }
        failOver(end);
        assertThat(client.rollBackUpgrade(true).outcome()).isEqualTo(Outcome.DONE);
        cluster.awaitHealthy();
        awaitVersion(15, rows, cluster.members());
    }

    /// Damaged data may stream well, and fail only when it is promoted.
    private void failOver(Phase end) throws Exception {
        if (end == Phase.ROLLED_BACK) {
            cluster.awaitHealthy();
        }
        cluster.awaitSynchronousStandby();
        Member leader = cluster.awaitPrimary();
        Member next = cluster.synchronousStandbys().getFirst();
        leader.query("CREATE TABLE after_" + attempts + " AS SELECT 1");
        cluster.switchOver(leader, next);
        assertThat(next.query("TABLE after_" + attempts)).isEqualTo("1");
        assertThat(digest(next)).isEqualTo(rows);
    }

    /// Some steps last only milliseconds, so this does not pause between its reads.
    private static void awaitStep(Member member, int logged, String step) throws IOException {
        Deadline by = Deadline.after(new SystemTime(), Cluster.TIMEOUT);
        while (member.log().indexOf("Major upgrade: " + step, logged) < 0) {
            assertThat(by.hasPassed()).as("timed out before " + step).isFalse();
            LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
        }
    }

    private void begin() throws Exception {
        Member leader = cluster.awaitPrimary();
        List<Member> standbys = cluster.membersExcept(leader);
        UpgradeRecord.Plan plan =
                new UpgradeRecord.Plan(
                        "attempt-" + ++attempts,
                        new UpgradeRecord.Programs(15, Programs.postgres().toString()),
                        new UpgradeRecord.Programs(17, programs(17).toString()),
                        new SystemId(
                                leader.query("SELECT system_identifier FROM pg_control_system()")),
                        Map.of(
                                MemberName.of(leader.name()),
                                Role.LEADER,
                                MemberName.of(standbys.getFirst().name()),
                                Role.LINK,
                                MemberName.of(standbys.getLast().name()),
                                Role.HOLD),
                        1L << 30);
        assertThat(
                        store.write(
                                        UpgradeCodec.encode(UpgradeRecord.of(plan)),
                                        Precondition.whatever(),
                                        Deadline.after(new SystemTime(), Cluster.TIMEOUT))
                                .isApplied())
                .isTrue();
    }
}
