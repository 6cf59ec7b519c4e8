package io.tamada.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dcs.health.ClusterHealth;
import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The clients of one builder, and its list of clusters.
class FleetTest {

    private static final ClusterId SHOP = new ClusterId("shop", null);
    private static final ClusterId WORKER = new ClusterId("citus", 1);

    /// The password of each open connection.
    private final List<String> connections = new CopyOnWriteArrayList<>();

    private volatile DcsConnection.Listing listing =
            new DcsConnection.Listing.Seen(List.of(SHOP, WORKER));
    private final ClientBuilder fleet =
            ClusterClient.fromConfig(Map.of("memory", Map.of("password", "old")))
                    .providers(DcsProviders.of(new Memory()));

    private final class Memory implements DcsProvider {
        @Override
        public String section() {
            return "memory";
        }

        @Override
        public List<StoreSetting> settings() {
            return List.of(
                    StoreSetting.of("password", StoreSetting.Kind.TEXT, "Any text.").asSecret());
        }

        @Override
        public DistributedConfigStore open(Context context) {
            return new InMemoryStore(context.time())
                    .dcs(
                            MemberName.of("client"),
                            context.timings().ttl(),
                            Waiter.sleeping(context.time()),
                            StoreNetwork.PERFECT);
        }

        @Override
        public DcsConnection connect(DcsConnection.Context context) {
            DcsConnection separate = DcsProvider.super.connect(context);
            String password = String.valueOf(context.settings().at("password"));
            connections.add(password);
            return new DcsConnection() {
                @Override
                public DistributedConfigStore open(ClusterId cluster) {
                    return separate.open(cluster);
                }

                @Override
                public Listing clusters(Deadline by) {
                    return listing;
                }

                @Override
                public void close() {
                    connections.remove(password);
                }
            };
        }
    }

    private ClusterClient connected(ClusterId id) {
        ClusterClient client = fleet.open(id);
        assertThat(client.members()).isEmpty();
        return client;
    }

    @Test
    void each_cluster_is_listed_with_its_health() {
        List<ClusterSummary> clusters = fleet.clusters();

        assertThat(clusters).extracting(ClusterSummary::id).containsExactly(WORKER, SHOP);
        assertThat(clusters.getFirst().leader()).isEmpty();
        assertThat(clusters.getFirst().health().state()).isEqualTo(ClusterHealth.State.UNAVAILABLE);
        assertThat(connections).isEmpty();
    }

    @Test
    void a_denial_and_an_outage_are_different_errors() {
        listing = new DcsConnection.Listing.Denied("permission denied");
        assertThatThrownBy(fleet::clusterIds)
                .isInstanceOf(ClientException.InvalidConfiguration.class)
                .hasMessageContainingAll("/service", "permission denied", "whole namespace");

        listing = new DcsConnection.Listing.Unknown("request timed out");
        assertThatThrownBy(fleet::clusters).isInstanceOf(ClientException.Unavailable.class);
    }

    @Test
    void the_connection_is_shared_until_the_last_client_is_closed() {
        try (ClusterClient worker = connected(WORKER)) {
            ClusterClient shop = connected(SHOP);
            assertThat(connections).hasSize(1);

            shop.close();
            shop.close();
            assertThat(connections).hasSize(1);
            assertThat(worker.group()).isEqualTo(1);
        }
        assertThat(connections).isEmpty();
    }

    @Test
    void a_new_password_applies_to_the_clients_that_are_opened_afterwards() {
        try (ClusterClient _ = connected(SHOP)) {
            fleet.set("memory.password", "new".toCharArray());
            try (ClusterClient _ = connected(WORKER)) {
                assertThat(connections).containsExactly("old", "new");
            }
        }
    }

    @Test
    void a_renewed_certificate_file_is_read_by_the_clients_that_are_opened_afterwards(
            @TempDir Path directory) throws IOException {
        Path authority = Files.writeString(directory.resolve("ca.pem"), "old");
        fleet.set("ctl.cacert", authority);
        try (ClusterClient _ = connected(SHOP);
                ClusterClient _ = connected(WORKER)) {
            assertThat(connections).hasSize(1);

            Files.writeString(authority, "new");
            try (ClusterClient _ = connected(WORKER)) {
                assertThat(connections).hasSize(2);
            }
        }
    }

    @Test
    void a_listener_that_blocks_does_not_delay_another_cluster() throws Exception {
        Semaphore release = new Semaphore(0);
        CompletableFuture<String> blocked = new CompletableFuture<>();
        CompletableFuture<String> other = new CompletableFuture<>();
        try (ClusterClient shop = fleet.open(SHOP);
                ClusterClient worker = fleet.open(WORKER)) {
            var _ =
                    shop.watch(_ -> {
                        blocked.complete(Thread.currentThread().getName());
                        release.acquireUninterruptibly();
                    });
            assertThat(blocked.get()).isEqualTo("tamada-watch shop");
            var _ = worker.watch(_ -> other.complete(Thread.currentThread().getName()));

            assertThat(other.get()).isEqualTo("tamada-watch citus/1");
        } finally {
            release.release();
        }
    }
}
