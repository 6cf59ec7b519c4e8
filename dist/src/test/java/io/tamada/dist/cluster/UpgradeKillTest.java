package io.tamada.dist.cluster;

import static io.tamada.dist.cluster.UpgradeFixture.awaitVersion;
import static io.tamada.dist.cluster.UpgradeFixture.digest;
import static io.tamada.dist.cluster.UpgradeFixture.programs;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.ClusterClient;
import io.tamada.client.Outcome;
import io.tamada.client.UpgradeStatus;
import io.tamada.client.UpgradeStatus.Phase;
import io.tamada.dist.Programs;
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
import io.tamada.harness.Timings;
import io.tamada.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Kills a member at every step of a real upgrade, under a writer.
///
/// The test writes the record itself, which leaves the agents as alone as a killed command does.
@Tag("integration")
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class UpgradeKillTest {

    /// What the leader logs as each step begins.
    private static final List<String> STEPS =
            List.of(
                    "creating the new cluster",
                    "stopping the old server",
                    "running pg_upgrade",
                    "putting the new data in place",
                    "changing the keys in the DCS",
                    "starting the new primary",
                    "joining the upgraded cluster",
                    "rebuilding the planner statistics");

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private UpgradeFixture fixture;
    private Cluster cluster;
    private ClusterClient client;
    private DistributedConfigStore store;
    private String rows;
    private int attempts;

    @BeforeEach
    void start() throws Exception {
        fixture =
                new UpgradeFixture(
                        Backends.on("etcd", clusters, folder)
                                .timings(new Timings(10, 1, 4))
                                .dynamic("synchronous_mode: true"),
                        UpgradeFixture.Layout.PLAIN);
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

    @Test
    void theLeadersAgentIsKilledBeforeTheNewPrimaryStarts() throws Exception {
        killLeader(STEPS.subList(0, 4), Member::killAgent);
    }

    @Test
    void theLeadersAgentIsKilledLater() throws Exception {
        killLeader(STEPS.subList(4, STEPS.size()), Member::killAgent);
    }

    @Test
    void theLeadersHostIsKilledBeforeTheNewPrimaryStarts() throws Exception {
        killLeader(STEPS.subList(0, 4), Member::killHost);
    }

    @Test
    void theLeadersHostIsKilledLater() throws Exception {
        killLeader(STEPS.subList(4, STEPS.size()), Member::killHost);
    }

    private void killLeader(List<String> steps, Consumer<Member> kill) throws Exception {
        for (String step : steps) {
            Member leader = cluster.awaitPrimary();
            survive(
                    leader,
                    step,
                    () -> {
                        kill.accept(leader);
                        leader.start();
                    });
        }
    }

    @Test
    void theStandbysRollBackWithoutALeaderThatStaysAway() throws Exception {
        Member leader = fixture.leader;
        survive(
                leader,
                "running pg_upgrade",
                () -> {
                    Eventually.await(
                            "pg_upgrade has started the old server",
                            Cluster.TIMEOUT,
                            () -> leader.postmaster().isPresent());
                    leader.killHost();
                    cluster.awaitPrimaryAmong(cluster.membersExcept(leader));
                    leader.start();
                });
    }

    @Test
    void aStandbysHostIsKilled() throws Exception {
        for (String step :
                List.of(
                        "stopping the old server",
                        "copying the system catalogs",
                        "putting the new data in place")) {
            Member standby = cluster.standbys().getFirst();
            survive(
                    standby,
                    step,
                    () -> {
                        standby.killHost();
                        standby.start();
                    });
        }
    }

    private interface Fault {
        void happen() throws IOException;
    }

    /// Leaves the cluster on the old version, for the next attempt.
    private void survive(Member victim, String step, Fault fault) throws Exception {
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
        assertThat(client.rollBackUpgrade(true).outcome()).isEqualTo(Outcome.DONE);
        cluster.awaitHealthy();
        awaitVersion(15, rows, cluster.members());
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
