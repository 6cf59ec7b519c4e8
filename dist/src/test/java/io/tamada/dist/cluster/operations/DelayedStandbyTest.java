package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Tag("full")
class DelayedStandbyTest {

    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void paused_replay_on_a_delayed_standby_stays_paused_and_is_listed(@TempDir Path folder)
            throws Exception {
        Cluster cluster =
                clusters.pair(folder)
                        .dynamic("postgresql: {recovery_conf: {recovery_min_apply_delay: 1s}}")
                        .start();
        Member standby = cluster.standbys().getFirst();
        String line = standby.name() + ", running: WAL replay is paused";

        standby.query("SELECT pg_wal_replay_pause()");

        Eventually.await(
                "the pause is listed", Cluster.TIMEOUT, () -> cluster.ctl("list").contains(line));
        assertThat(standby.query("SELECT pg_is_wal_replay_paused()")).isEqualTo("t");

        standby.query("SELECT pg_wal_replay_resume()");

        Eventually.await(
                "the line is gone", Cluster.TIMEOUT, () -> !cluster.ctl("list").contains(line));
    }
}
