package io.tamada.dist.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.UpgradeFixture;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.PowerSwitch;
import io.tamada.harness.Timings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Invariant 17, on disks that lose what was not flushed.
@Tag("integration")
@Tag("full")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PowerLossTest {
    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private PowerSwitch power;
    private ClusterBuilder builder;

    @BeforeEach
    void findDisks() throws IOException {
        assumeTrue(PowerSwitch.find().isPresent(), "run by dev/test/power-loss");
        power = PowerSwitch.find().orElseThrow();
        builder =
                clusters.in(power.newCluster())
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .timings(new Timings(10, 1, 4))
                        .parameters("fsync: 'on'");
    }

    @Test
    void an_upgrade_survives_a_power_loss_of_the_leader_before_the_new_primary_starts()
            throws Exception {
        cutAt(InterruptedUpgrades.STEPS.subList(0, 5), Cluster::awaitPrimary);
    }

    @Test
    void an_upgrade_survives_a_power_loss_of_the_leader_in_the_later_steps() throws Exception {
        cutAt(
                InterruptedUpgrades.STEPS.subList(5, InterruptedUpgrades.STEPS.size()),
                Cluster::awaitPrimary);
    }

    @Test
    void an_upgrade_survives_a_power_loss_of_a_standby() throws Exception {
        cutAt(
                List.of(
                        "stopping the old server",
                        "recording the shutdown checkpoint",
                        "copying the system catalogs",
                        "putting the new data in place",
                        "joining the upgraded cluster"),
                cluster -> cluster.standbys().getFirst());
    }

    private void cutAt(List<String> steps, Function<Cluster, Member> choice) throws Exception {
        UpgradeFixture fixture =
                new UpgradeFixture(
                        builder.dynamic("synchronous_mode: true"), UpgradeFixture.Layout.PLAIN);
        fixture.cluster.members().forEach(power::flush);
        InterruptedUpgrades upgrades = new InterruptedUpgrades(fixture, clusters);
        for (String step : steps) {
            Member victim = choice.apply(fixture.cluster);
            upgrades.survive(
                    victim,
                    step,
                    () -> {
                        power.cut(victim);
                        victim.start();
                    });
        }
    }

    @Test
    void the_wal_that_a_rewind_has_saved_survives() throws Exception {
        Cluster cluster = builder.members(2).dynamic("maximum_lag_on_failover: 1000000000").start();
        cluster.awaitHealthy();
        Member old = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        Path saved = old.folder().resolve("diverged");
        old.edit("postgresql: {keep_diverged_wal: '%s'}".formatted(saved));
        power.flush(old);
        next.stop();
        old.query("CREATE TABLE lost AS SELECT 1");
        power.cut(old);
        next.start();
        cluster.awaitPrimaryAmong(List.of(next));
        old.start();
        cluster.awaitHealthy();
        Map<Path, Integer> before = contents(saved);
        Path unflushed = Files.writeString(old.folder().resolve("unflushed"), "text");
        power.cut(old);
        assertThat(unflushed.toFile().length()).isZero();
        assertThat(contents(saved)).hasSizeGreaterThan(1).isEqualTo(before);
        assertThat(old.data().resolve("patroni.dynamic.json")).isNotEmptyFile();
        old.start();
        cluster.awaitHealthy();
    }

    private static Map<Path, Integer> contents(Path directory) throws IOException {
        Map<Path, Integer> all = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return all;
    }
}
