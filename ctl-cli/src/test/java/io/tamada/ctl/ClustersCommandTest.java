package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClustersCommandTest {

    @Test
    void clusters_and_citus_groups_are_listed_with_their_leader_and_health(@TempDir Path home) {
        try (CtlFixture bench = new CtlFixture(home).pair().reporting()) {
            assertThat(bench.run("clusters -f tsv").out())
                    .matches(
                            "Cluster\tLeader\tMembers\tHealth\n\\w+\tpg0\t2\t(healthy|degraded)\n");

            bench.keyAt("/service/a/1", "initialize", "7");
            assertThat(bench.run("clusters -f tsv").out())
                    .startsWith(
                            "Cluster\tGroup\tLeader\tMembers\tHealth\na\t1\t\t0\tunavailable\n");
        }
    }
}
