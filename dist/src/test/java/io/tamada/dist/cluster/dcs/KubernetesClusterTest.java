package io.tamada.dist.cluster.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.ha.time.SystemTime;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.KubernetesServer;
import io.tamada.testkit.internal.Waiter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Three members with real PostgreSQL use a real API server, with only the permissions that the
/// manifests grant. After each Kubernetes fault, no acknowledged commit is lost, one member leads,
/// all others stream, and clients are sent to the leader.
@Tag("integration")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("full")
class KubernetesClusterTest {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String NAMESPACE = "prod";
    private static final Path MANIFESTS =
            Path.of("src/main/dist/kubernetes/base/tamada.yaml").toAbsolutePath();
    private static final Pattern ADDRESS = Pattern.compile("\"ip\":\"10\\.1\\.0\\.(\\d)\"");

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private KubernetesServer server;
    private String role;
    private Cluster cluster;

    /// The API server takes its time on a busy machine.
    @BeforeEach
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void start() throws Exception {
        server =
                clusters.closing(
                                KubernetesServer.in(
                                        Files.createDirectories(folder.resolve("kubernetes"))))
                        .start();
        role = KubernetesServer.role(Files.readString(MANIFESTS));
        server.namespace(NAMESPACE, role);
        for (int i = 1; i <= 3; i++) {
            server.pod(
                    NAMESPACE,
                    "pg" + i,
                    "{application: tamada, cluster-name: demo}",
                    "10.1.0." + i);
        }
        Path kubeconfig = server.kubeconfig(NAMESPACE);
        // The general `namespace`, as images like Spilo set it.
        Dcs dcs =
                Dcs.external(
                        "namespace: "
                                + NAMESPACE
                                + "\nkubernetes: {labels: {application: tamada}, use_endpoints: true}");
        cluster =
                clusters.in(folder)
                        .dcs(dcs)
                        .environment("KUBECONFIG", kubeconfig.toString())
                        .start();
        cluster.configure(Map.of("synchronous_mode", true));
        cluster.awaitSynchronousStandby();
    }

    @Test
    void nothing_is_lost_whatever_happens_to_kubernetes() throws Exception {
        awaitRouted();
        AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
        try (writes) {
            aLostHostIsReplaced(writes);
            objectsDeletedByHandAreMadeAnew(writes);
            theServerStartsAgain(writes);
            theServerIsFrozenForAMinute(writes);
            aRightIsTakenAwayAndGivenBack(writes);
        }
        cluster.awaitPrimary();
        assertThat(writes.lost()).isEmpty();
    }

    @Test
    void an_idle_cluster_stays_resumed() throws Exception {
        cluster.ctl("pause", "--wait");
        cluster.ctl("resume", "--wait");

        Eventually.holdsFor(
                "the pause is not written back",
                Duration.ofSeconds(5),
                () -> !object("endpoints/demo-config").contains("pause"));
    }

    private void aLostHostIsReplaced(AcknowledgedWrites writes) throws Exception {
        Member lost = cluster.awaitPrimary();
        lost.killHost();
        Eventually.await(
                "another one leads",
                PATIENCE,
                () -> cluster.primary().filter(now -> now != lost).isPresent());
        writes.awaitMore(6);
        lost.start();
        cluster.awaitHealthy();
        awaitRouted();
    }

    private void objectsDeletedByHandAreMadeAnew(AcknowledgedWrites writes) throws Exception {
        Member leader = cluster.awaitPrimary();
        String before = object("endpoints/demo-config");
        for (String name : List.of("demo", "demo-config")) {
            server.ask("DELETE", KubernetesServer.in(NAMESPACE, "endpoints/" + name), "");
        }
        awaitRouted();
        Eventually.await(
                "the cluster's identity is there again",
                PATIENCE,
                () -> identity(object("endpoints/demo-config")).equals(identity(before)));
        assertThat(cluster.awaitPrimary()).isSameAs(leader);
        awaitHealthy(writes);
    }

    private static String identity(String object) {
        var found = Pattern.compile("\"initialize\":\"(\\d+)\"").matcher(object);
        return found.find() ? found.group(1) : "none";
    }

    private void theServerStartsAgain(AcknowledgedWrites writes) throws Exception {
        server.kill();
        server.start();
        awaitHealthy(writes);
    }

    /// Longer than any lease: the primary has to stop accepting writes by itself.
    private void theServerIsFrozenForAMinute(AcknowledgedWrites writes) throws Exception {
        server.freeze(true);
        SystemTime time = new SystemTime();
        long frozen = time.nanos();
        // The last renewal came before the freeze, so the lease has expired by then.
        long expired = frozen + Duration.ofSeconds(Timings.TESTS.ttl()).toNanos();
        Waiter.sleeping(time).pause(frozen + Duration.ofMinutes(1).toNanos());
        assertThat(writes.commits())
                .as("commits that were sent after the lease expired, and acknowledged")
                .noneMatch(commit -> commit.sentNanos() - expired > 0);
        assertThat(cluster.primary()).isEmpty();
        server.freeze(false);
        awaitHealthy(writes);
    }

    private void aRightIsTakenAwayAndGivenBack(AcknowledgedWrites writes) throws Exception {
        Member leader = cluster.awaitPrimary();
        server.forbid(NAMESPACE);
        String rule =
                "service account: - {apiGroups: [''], resources: [endpoints], verbs: [patch]}";
        Eventually.await("the missing right is told", PATIENCE, () -> leader.log().contains(rule));
        server.allow(NAMESPACE, role);
        awaitHealthy(writes);
        assertThat(leader.log().split(Pattern.quote(rule), -1)).hasSizeLessThanOrEqualTo(3);
    }

    private void awaitHealthy(AcknowledgedWrites writes) throws Exception {
        cluster.awaitHealthy();
        awaitRouted();
        writes.awaitMore(6);
    }

    /// The service's address is the leader's pod, and it alone bears the label.
    private void awaitRouted() {
        Eventually.await(
                "clients are sent to the leader",
                PATIENCE,
                () -> {
                    String leader = cluster.primary().orElseThrow().name();
                    var address = ADDRESS.matcher(object("endpoints/demo"));
                    assertThat(address.find()).isTrue();
                    assertThat("pg" + address.group(1)).isEqualTo(leader);
                    for (Member member : cluster.members()) {
                        assertThat(object("pods/" + member.name()))
                                .contains(
                                        member.name().equals(leader)
                                                ? "\"role\":\"primary\""
                                                : "\"role\":\"replica\"");
                    }
                    return true;
                });
    }

    private String object(String path) {
        return server.ask("GET", KubernetesServer.in(NAMESPACE, path), "");
    }
}
