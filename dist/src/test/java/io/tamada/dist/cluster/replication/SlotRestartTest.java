package io.tamada.dist.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.UpgradeFixture;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A new logical slot makes every standby restart, in strict synchronous mode.
@Tag("integration")
@Tag("full")
class SlotRestartTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @ParameterizedTest
    @ValueSource(strings = {"11", "19"})
    void the_standbys_restart_one_at_a_time_and_commits_continue(String version) throws Exception {
        Path initdb =
                Programs.unpacked(
                        "postgresql-" + version, "usr/lib/postgresql/" + version + "/bin/initdb");
        Path stops = Files.createFile(folder.resolve("stops"));
        Path hold = Files.createFile(folder.resolve("hold"));
        Path hook =
                UpgradeFixture.script(
                        folder.resolve("hook"),
                        "echo stop >>%s; while [ -e %s ]; do sleep 0.1; done"
                                .formatted(stops, hold));
        Cluster cluster =
                clusters.in(folder)
                        .postgres(initdb.resolveSibling(""))
                        .parameters("wal_level: logical")
                        .settings(
                                "postgresql: {before_stop: '%s', recovery_conf: {restore_command: 'sleep 0.8; false'}}"
                                        .formatted(hook))
                        .dynamic("{synchronous_mode: quorum, synchronous_mode_strict: true}")
                        .start();
        Eventually.await("two voters", () -> cluster.synchronousStandbys().size() == 2);
        List<Member> standbys = cluster.standbys();

        try (AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members())) {
            cluster.configure(
                    Map.of(
                            "slots",
                            Map.of(
                                    "feed",
                                    Map.of(
                                            "type",
                                            "logical",
                                            "database",
                                            "postgres",
                                            "plugin",
                                            "test_decoding"))));
            Eventually.await("the first stop", Cluster.TIMEOUT, () -> Files.size(stops) > 0);
            Eventually.await("the other waits", Cluster.TIMEOUT, () -> waits(standbys));

            writes.awaitMore(10);
            assertThat(Files.readAllLines(stops)).hasSize(1);
            assertThat(cluster.synchronousStandbys()).hasSize(1);

            Files.delete(hold);
            for (Member standby : standbys) {
                Eventually.await(
                        "the slot on " + standby,
                        Cluster.TIMEOUT,
                        () ->
                                standby.query(
                                                "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'feed'")
                                        .equals("1"));
            }
            Eventually.await("two voters", () -> cluster.synchronousStandbys().size() == 2);
            assertThat(writes.lost()).isEmpty();
        }
    }

    private static boolean waits(List<Member> standbys) throws Exception {
        for (Member standby : standbys) {
            if (standby.rest().read("/journal").contains("restarts first")) {
                return true;
            }
        }
        return false;
    }
}
