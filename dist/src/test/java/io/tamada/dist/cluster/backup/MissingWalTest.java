package io.tamada.dist.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The primary has removed WAL that a member needs, while that member was down.
@Tag("integration")
@Timeout(240)
@Tag("full")
class MissingWalTest {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void a_standby_reports_missing_wal_and_is_reinitialized_once_that_is_allowed()
            throws Exception {
        Cluster cluster = clusters.pair(folder).start();
        cluster.configure(
                Map.of(
                        "postgresql",
                        Map.of(
                                "parameters",
                                Map.of(
                                        "max_slot_wal_keep_size", "16MB",
                                        "wal_keep_size", "16MB",
                                        "min_wal_size", "32MB",
                                        "max_wal_size", "32MB"))));
        Member primary = cluster.awaitPrimary();
        Member away = cluster.membersExcept(primary).getFirst();
        Eventually.await(
                "the primary keeps no more than that",
                PATIENCE,
                () -> primary.query("SHOW max_slot_wal_keep_size").equals("16MB"));
        away.stop();
        fillWal(primary);

        away.start();

        Eventually.await(
                "it says what is missing",
                PATIENCE,
                () ->
                        away.rest()
                                .json("/patroni")
                                .at("tamada", "alarm")
                                .text()
                                .contains("has been removed from " + primary.name()));
        Verdicts.await(primary, State.DEGRADED, "wal_missing");
        cluster.configure(
                Map.of("postgresql", Map.of("remove_data_directory_on_missing_wal", true)));
        Verdicts.awaitRecovery(cluster);
        assertThat(away.log()).contains("reinitializing because WAL is missing");
    }

    private static void fillWal(Member primary) throws Exception {
        try (Connection connection = primary.connect("postgres");
                Statement statement = connection.createStatement()) {
            for (int i = 0; i < 10; i++) {
                statement.execute("CREATE TABLE public.t" + i + " (x int)");
                statement.execute("SELECT pg_switch_wal()");
                statement.execute("CHECKPOINT");
            }
        }
    }
}
