package io.tamada.dist.cluster.upgrade;

import static io.tamada.dist.cluster.upgrade.InterruptedUpgrades.STEPS;

import io.tamada.dist.cluster.fixture.Backends;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.UpgradeFixture;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Kills a member at every step of a real upgrade, under a writer. [PowerLossTest] loses the
/// leader's whole host at the same steps.

@Tag("integration")
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class UpgradeKillTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private UpgradeFixture fixture;
    private Cluster cluster;
    private InterruptedUpgrades upgrades;

    @BeforeEach
    void start() throws Exception {
        fixture =
                new UpgradeFixture(
                        Backends.on("etcd", clusters, folder)
                                .timings(new Timings(10, 1, 4))
                                .dynamic("synchronous_mode: true"),
                        UpgradeFixture.Layout.PLAIN);
        cluster = fixture.cluster;
        upgrades = new InterruptedUpgrades(fixture, clusters);
    }

    @Test
    void an_upgrade_survives_a_killed_leader_agent_before_the_new_primary_starts()
            throws Exception {
        killLeadersAgent(STEPS.subList(0, 5));
    }

    @Test
    void an_upgrade_survives_a_killed_leader_agent_in_the_later_steps() throws Exception {
        killLeadersAgent(STEPS.subList(5, STEPS.size()));
    }

    private void killLeadersAgent(List<String> steps) throws Exception {
        for (String step : steps) {
            Member leader = cluster.awaitPrimary();
            upgrades.survive(
                    leader,
                    step,
                    () -> {
                        leader.killAgent();
                        leader.start();
                    });
        }
    }

    @Test
    void the_standbys_roll_back_without_a_leader_that_stays_away() throws Exception {
        Member leader = fixture.leader;
        upgrades.survive(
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
    void an_upgrade_survives_a_killed_standby_host() throws Exception {
        for (String step :
                List.of(
                        "stopping the old server",
                        "copying the system catalogs",
                        "putting the new data in place")) {
            Member standby = cluster.standbys().getFirst();
            upgrades.survive(
                    standby,
                    step,
                    () -> {
                        standby.killHost();
                        standby.start();
                    });
        }
    }
}
