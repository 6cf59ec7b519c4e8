package io.tamada.dist.cluster.upgrade;

import static io.tamada.dist.cluster.fixture.UpgradeFixture.command;
import static io.tamada.dist.cluster.fixture.UpgradeFixture.programs;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `pg_upgrade` compares the control files only on the primary.
@Tag("integration")
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class UpgradeChecksumsTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @ParameterizedTest
    @CsvSource({"13, 16", "18, 19"})
    void a_standby_without_checksums_is_cloned(int from, int to) throws Exception {
        Cluster cluster = clusters.in(folder).members(2).postgres(programs(from)).start();

        cluster.awaitHealthy();
        Member leader = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        standby.stop();
        Process disable =
                new ProcessBuilder(
                                programs(from).resolve("pg_checksums").toString(),
                                "--disable",
                                standby.data().toString())
                        .start();
        assertThat(disable.waitFor()).isZero();
        standby.start();
        cluster.awaitHealthy();
        leader.query("CREATE TABLE big AS SELECT i FROM generate_series(1, 20000) i");
        leader.query("VACUUM FREEZE big");

        assertThat(command(cluster, "--bin-dir", programs(to).toString(), "--no-hold"))
                .contains("data checksums", "Upgraded to version " + to);

        Eventually.await(
                "the standby reads its table on the new version",
                Cluster.TIMEOUT,
                () ->
                        standby.query("SHOW server_version_num").startsWith(Integer.toString(to))
                                && standby.query("SELECT count(*) FROM big").equals("20000"));
    }
}
