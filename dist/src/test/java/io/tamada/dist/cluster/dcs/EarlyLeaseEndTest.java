package io.tamada.dist.cluster.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.ha.policy.Rule;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.ConsulServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.Freezer;
import io.tamada.testkit.internal.TcpProxy;
import io.tamada.testkit.internal.ZooKeeperServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The leader key vanishes before its lease has expired, on real DCS servers.
@Tag("integration")
@Execution(ExecutionMode.CONCURRENT)
class EarlyLeaseEndTest {

    private static final String KEY = "/service/" + Cluster.SCOPE + "/leader";
    private static final Map<String, String> ETCD_KEY =
            Map.of("key", Base64.getEncoder().encodeToString(KEY.getBytes(StandardCharsets.UTF_8)));

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private interface Removal {
        void run() throws Exception;
    }

    @Test
    void a_destroyed_consul_session_causes_no_split_brain() throws Exception {
        int port =
                clusters.closing(ConsulServer.single(folder.resolve("dcs"), "", false))
                        .start()
                        .serving()
                        .port();
        play(
                "consul: {host: '127.0.0.1:%d'}",
                port,
                () -> {
                    String session =
                            call(port, "GET", "/v1/kv" + KEY, Map.of())
                                    .items()
                                    .getFirst()
                                    .at("Session")
                                    .text();
                    call(port, "PUT", "/v1/session/destroy/" + session, Map.of());
                });
    }

    @Test
    @Tag("full")
    void a_revoked_etcd_lease_causes_no_split_brain() throws Exception {
        int port = clusters.etcd(folder).port();
        play(
                "etcd3: {host: '127.0.0.1:%d', use_proxies: true}",
                port,
                () -> {
                    JsonTree key =
                            call(port, "POST", "/v3/kv/range", ETCD_KEY)
                                    .at("kvs")
                                    .items()
                                    .getFirst();
                    call(port, "POST", "/v3/lease/revoke", Map.of("ID", key.at("lease").text()));
                });
    }

    @Test
    @Tag("full")
    void a_deleted_etcd_key_causes_no_split_brain() throws Exception {
        int port = clusters.etcd(folder).port();
        play(
                "etcd3: {host: '127.0.0.1:%d', use_proxies: true}",
                port, () -> call(port, "POST", "/v3/kv/deleterange", ETCD_KEY));
    }

    /// The end of a session deletes both of its ephemeral nodes in one transaction.
    @Test
    @Tag("full")
    void removed_zookeeper_nodes_cause_no_split_brain() throws Exception {
        int port =
                clusters.closing(ZooKeeperServer.single(folder.resolve("dcs")))
                        .start()
                        .serving()
                        .port();
        ZooKeeper client = clusters.closing(new ZooKeeper("127.0.0.1:" + port, 30_000, _ -> {}));
        play(
                "zookeeper: {hosts: ['127.0.0.1:%d']}",
                port,
                () -> {
                    String leader =
                            new String(client.getData(KEY, false, null), StandardCharsets.UTF_8);
                    client.multi(
                            List.of(
                                    Op.delete(KEY, -1),
                                    Op.delete(KEY.replace("leader", "members/" + leader), -1)));
                });
    }

    /// @param section the DCS section, with a placeholder for the port
    private void play(String section, int port, Removal removal) throws Exception {
        TcpProxy ofFirst = clusters.closing(new TcpProxy(port));
        Cluster cluster =
                clusters.in(folder)
                        .members(2)
                        .dcs((index, _) ->
                                section.replace(
                                        "%d", Integer.toString(index == 0 ? ofFirst.port() : port)))
                        .build();
        Member primary = cluster.members().getFirst();
        Member standby = cluster.members().getLast();
        primary.start();
        cluster.awaitPrimary();
        standby.start();
        cluster.awaitHealthy();
        primary.query("INSERT INTO written VALUES (0)");
        Eventually.await(
                "the standby replays",
                Cluster.TIMEOUT,
                () -> standby.query("SELECT count(*) FROM written").equals("1"));
        String started = primary.startTime();

        // As when the Consul agent beside the primary restarts: the holder takes the key back.
        ofFirst.forwardTo(FreePorts.next());
        ofFirst.cut();
        removal.run();
        Eventually.await(
                "the standby waits",
                Cluster.TIMEOUT,
                () -> standby.log().contains(Rule.WAIT_FOR_LEASE_END.label()));
        ofFirst.forwardTo(port);
        Eventually.await(
                "the standby follows again",
                Cluster.TIMEOUT,
                () ->
                        standby.log().lastIndexOf("following a leader")
                                > standby.log().lastIndexOf(Rule.WAIT_FOR_LEASE_END.label()));
        Verdicts.awaitRecovery(cluster);
        assertThat(cluster.awaitPrimary()).isEqualTo(primary);
        assertThat(primary.startTime()).isEqualTo(started);

        // As after `consul force-leave`: the holder is unreachable, and does not know.
        try (AcknowledgedWrites onOld = new AcknowledgedWrites(List.of(primary));
                AcknowledgedWrites onNew = new AcknowledgedWrites(List.of(standby))) {
            onOld.awaitMore(1);
            Freezer.freeze(primary.agent().orElseThrow());
            removal.run();
            onNew.awaitMore(10);
            assertThat(onOld.commits().getLast().sentNanos())
                    .isLessThan(onNew.commits().getFirst().acknowledgedNanos());
            Verdicts.await(standby, State.DEGRADED, "no_failover_candidate");
        } finally {
            primary.killHost();
        }
    }

    private static JsonTree call(int port, String method, String path, Map<String, String> body)
            throws IOException, InterruptedException {
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> response =
                    http.send(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                    .timeout(Cluster.TIMEOUT)
                                    .method(
                                            method,
                                            HttpRequest.BodyPublishers.ofString(Json.compact(body)))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return JsonTree.of(response.body());
        }
    }
}
