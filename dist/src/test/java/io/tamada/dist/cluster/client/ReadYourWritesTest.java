package io.tamada.dist.cluster.client;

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

/// The read-your-writes procedure of docs/clients.md.
@Tag("integration")
@Tag("full")
class ReadYourWritesTest {

    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void a_replica_that_has_replayed_the_position_shows_the_row(@TempDir Path folder)
            throws Exception {
        Cluster cluster = clusters.in(folder).members(2).start();
        Member primary = cluster.awaitPrimary();
        Member replica = cluster.standbys().getFirst();

        primary.query("CREATE TABLE kept AS SELECT 7 AS n");
        String position =
                primary.rest()
                        .get("/primary?fresh")
                        .headers()
                        .firstValue("Tamada-Lsn")
                        .orElseThrow();

        Eventually.await(
                "the replica has replayed " + position,
                () -> replica.rest().status("/replica?min_lsn=" + position) == 200);
        assertThat(replica.query("SELECT n FROM kept")).isEqualTo("7");
    }
}
