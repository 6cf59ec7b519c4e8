package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Input that PostgreSQL accepts, given to an agent that has the launcher's stack.
@Tag("integration")
class UnusualInputTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void a_scope_that_postgres_shortens_and_escapes_needs_no_restart() throws Exception {
        Cluster cluster =
                clusters.in(folder).members(1).settings("scope: " + "münchen-".repeat(9)).start();
        Member member = cluster.awaitPrimary();

        set(member, "shared_buffers", "24MB");

        Eventually.await(
                "a restart is pending",
                () -> member.rest().read("/patroni").contains("shared_buffers"));
        assertThat(member.rest().read("/patroni")).doesNotContain("cluster_name");
    }

    @Test
    void a_configuration_that_cannot_be_read_begins_a_pause_and_does_not_end_it() throws Exception {
        EtcdServer etcd = clusters.etcd(folder);
        Cluster cluster = clusters.in(folder).members(1).dcs(Dcs.etcd(etcd.port())).start();
        Member member = cluster.awaitPrimary();
        String key = "/service/" + Cluster.SCOPE + "/config";
        String large = "{\"own\": [" + "[],".repeat(31_000) + "1], \"pause\": %s}";

        etcd.control("put", key, large.formatted(true));
        Path copy = member.data().resolve("patroni.dynamic.json");
        Eventually.await("it is paused", () -> Files.readString(copy).contains("\"pause\""));
        member.stop();
        etcd.control("put", key, large.formatted(false));
        member.start();

        Eventually.await(
                "the alarm is raised",
                () -> member.rest().get("/patroni").body().contains("config_unreadable"));
        assertThat(member.rest().get("/patroni").body()).contains("\"pause\": true");
        assertThat(cluster.control("", "resume").toString()).contains("PUT /config");

        etcd.control("put", key, "{\"synchronous_mode\": false}");
        Eventually.await(
                "it is resumed", () -> !member.rest().read("/patroni").contains("\"pause\""));
    }

    private static void set(Member member, String parameter, String value) throws IOException {
        member.rest()
                .configure(Map.of("postgresql", Map.of("parameters", Map.of(parameter, value))));
    }
}
