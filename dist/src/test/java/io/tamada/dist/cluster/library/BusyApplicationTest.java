package io.tamada.dist.cluster.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.node.TamadaNode;
import io.tamada.testkit.BusyJvm;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Nodes in an application that occupies all carriers and the common pool, and has changed the
/// JVM's defaults.
@Tag("integration")
@Isolated
class BusyApplicationTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private final ProxySelector proxies = ProxySelector.getDefault();
    private final Locale locale = Locale.getDefault(Locale.Category.FORMAT);
    private final Set<URI> proxied = ConcurrentHashMap.newKeySet();

    @AfterEach
    void restoreDefaults() {
        ProxySelector.setDefault(proxies);
        Locale.setDefault(Locale.Category.FORMAT, locale);
    }

    @Test
    void a_cluster_starts_renews_and_hands_over() throws Exception {
        Cluster cluster = clusters.pair(folder).build();
        Member one = cluster.members().getFirst();
        Member two = cluster.members().getLast();
        ProxySelector.setDefault(new RecordingProxies());
        // Numbers are formatted with other digits.
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));

        try (BusyJvm _ = BusyJvm.start()) {
            TamadaNode first = clusters.closing(TamadaNode.fromConfig(one.configuration()).start());
            Eventually.await(
                    "a fenced primary",
                    Cluster.TIMEOUT,
                    () -> first.status().primary() && first.status().fenced());
            String started = one.startTime();
            long expiry = expiry(first);
            TamadaNode second =
                    clusters.closing(TamadaNode.fromConfig(two.configuration()).start());
            Eventually.await(
                    "the standby streams",
                    Cluster.TIMEOUT,
                    () -> two.query("SELECT status FROM pg_stat_wal_receiver").equals("streaming"));
            Eventually.await("the lease is renewed", () -> expiry(first) > expiry);
            Eventually.await("the health check passes", () -> one.rest().status("/primary") == 200);
            assertThat(one.startTime()).isEqualTo(started);
            first.reload();
            assertThat(first.metrics()).isNotEmpty();
            assertThat(Thread.getAllStackTraces().keySet())
                    .as("the node keeps the JVM alive")
                    .anyMatch(
                            thread -> thread.getName().equals("tamada-node") && !thread.isDaemon());

            first.close();
            Eventually.await("the handover", Cluster.TIMEOUT, () -> second.status().primary());
            second.close();
        }

        assertThat(proxied).as("connections that a proxy could have taken").isEmpty();
        Eventually.await(
                "no thread of a node is left",
                () -> {
                    assertThat(Thread.getAllStackTraces().keySet())
                            .noneMatch(BusyApplicationTest::isOfNode);
                    return true;
                });
    }

    private static long expiry(TamadaNode node) {
        return Objects.requireNonNull(node.status().details().leaseExpiryNanos());
    }

    /// The JDBC driver's threads belong to the tests that use it.
    private static boolean isOfNode(Thread thread) {
        return thread.getName().startsWith("tamada-")
                && !thread.getName().startsWith("tamada-jdbc");
    }

    private final class RecordingProxies extends ProxySelector {
        @Override
        public List<Proxy> select(URI uri) {
            if (isOfNode(Thread.currentThread())) {
                proxied.add(uri);
            }
            return List.of(Proxy.NO_PROXY);
        }

        @Override
        public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {}
    }
}
