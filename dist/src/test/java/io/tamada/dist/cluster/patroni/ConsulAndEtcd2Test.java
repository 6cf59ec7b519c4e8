package io.tamada.dist.cluster.patroni;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.ConsulServer;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.server.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whole clusters on Consul and on version 2 of etcd's API, by themselves and beside Patroni.
@Tag("integration")
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ConsulAndEtcd2Test {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @ParameterizedTest
    @ValueSource(strings = {"consul", "etcd"})
    void no_acknowledged_commit_is_lost(String section) throws Exception {
        ServerProcess server = startServer(section);
        Cluster cluster = on(section, server).dynamic("{synchronous_mode: true}").start();
        AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
        try (writes) {
            awaitProgress(cluster, writes);

            Member candidate = cluster.synchronousStandbys().getFirst();
            cluster.ctl("switchover", "--candidate", candidate.name(), "--force");
            cluster.awaitPrimaryAmong(List.of(candidate));
            awaitProgress(cluster, writes);

            candidate.killHost();
            Member next = cluster.awaitPrimaryAmong(cluster.membersExcept(candidate));
            Verdicts.await(next, State.DEGRADED, "member_missing");
            candidate.start();
            awaitProgress(cluster, writes);

            server.kill();
            server.start().serving();
            awaitProgress(cluster, writes);

            cluster.ctl("edit-config", "-s", "postgresql.parameters.work_mem=5MB", "--force");
            for (Member member : cluster.members()) {
                Eventually.await(
                        member + " has the new setting",
                        Cluster.TIMEOUT,
                        () -> member.query("SHOW work_mem").equals("5MB"));
            }
        }
        assertThat(writes.lost()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"consul", "etcd"})
    void patroni_shares_the_cluster(String section) throws Exception {
        new MixedClusterTest().play(on(section, startServer(section)));
    }

    /// Consul keeps its default `session_ttl_min`.
    private ServerProcess startServer(String section) throws IOException {
        Path own = folder.resolve("dcs");
        ServerProcess server =
                section.equals("consul")
                        ? ConsulServer.single(own, "", false)
                        : EtcdServer.single(own);
        return clusters.closing(server).start().serving();
    }

    private ClusterBuilder on(String section, ServerProcess server) {
        return clusters.in(folder)
                .dcs(Dcs.external("%s: {host: '127.0.0.1:%d'}".formatted(section, server.port())));
    }

    private static void awaitProgress(Cluster cluster, AcknowledgedWrites writes) {
        Verdicts.awaitRecovery(cluster);
        cluster.awaitSynchronousStandby();
        writes.awaitMore(6);
    }
}
