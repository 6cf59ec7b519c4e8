package io.tamada.dist.cluster.setup;

import static io.tamada.dist.cluster.setup.ShippedFiles.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.Daemon;
import io.tamada.harness.Dcs;
import io.tamada.harness.PrivateFiles;
import io.tamada.harness.YamlText;
import io.tamada.testkit.internal.ConsulServer;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.ZooKeeperServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Starts the DCS of a shipped file, with the access control that the file's comments ask for. The
/// sections that it returns have only addresses and paths, so the credentials are the file's.
///
/// @param clusters stops the servers
record GuardedDcs(Clusters clusters, Path folder) {

    private static final int VOTERS = 3;

    /// @param size the number of members
    Dcs start(String section, int size) throws Exception {
        return switch (section) {
            case "raft" -> raft(size);
            case "etcd3" -> at("etcd3: {hosts: ['127.0.0.1:%d']}", etcd3());
            case "etcd" -> at("etcd: {hosts: ['127.0.0.1:%d']}", etcd2());
            case "consul" -> at("consul: {host: '127.0.0.1:%d'}", consul());
            case "zookeeper" -> at("zookeeper: {hosts: ['127.0.0.1:%d']}", zooKeeper());
            case "exhibitor" -> at("exhibitor: {hosts: [127.0.0.1], port: %d}", exhibitor());
            default -> throw new IllegalArgumentException("unknown backend " + section);
        };
    }

    private static Dcs at(String section, int port) {
        return Dcs.external(section.formatted(port));
    }

    /// Two members get the shipped voter, and those after the third do not vote.
    private Dcs raft(int size) throws IOException {
        int port = FreePorts.next();
        List<String> voters =
                IntStream.rangeClosed(1, VOTERS)
                        .mapToObj(n -> "127.0.0." + n + ":" + port)
                        .toList();
        Dcs dcs =
                (member, own) -> {
                    String self = member < VOTERS ? voters.get(member) : null;
                    return "raft: {self_addr: %s, data_dir: %s, partner_addrs: %s}"
                            .formatted(
                                    self,
                                    self == null ? null : own.resolve("store"),
                                    voters.stream().filter(other -> !other.equals(self)).toList());
                };
        if (size < VOTERS) {
            ConfigDocument settings =
                    ShippedFiles.sample("two-members-voter.yml")
                            .patched(YamlText.parse(dcs.section(VOTERS - 1, folder)));
            Path file = PrivateFiles.write(folder.resolve("voter.yml"), YamlText.format(settings));
            Path program = Programs.agent().resolveSibling("tamada-raft-voter");
            Daemon voter = new Daemon(folder, "voter");
            clusters.<AutoCloseable>closing(voter::kill);
            voter.start(List.of(program.toString(), file.toString()), Map.of());
        }
        return dcs;
    }

    private int etcd3() throws Exception {
        EtcdServer server = clusters.etcd(folder);
        for (String command :
                List.of(
                        "user add root:" + SECRET,
                        "user grant-role root root",
                        "role add demo",
                        "role grant-permission demo --prefix=true readwrite /service/demo/",
                        "user add tamada:" + SECRET,
                        "user grant-role tamada demo",
                        "auth enable")) {
            server.control(command.split(" "));
        }
        return server.port();
    }

    private int etcd2() throws Exception {
        int port = clusters.etcd(folder).port();
        String keys = "{'kv': {'read': ['%1$s'], 'write': ['%1$s']}}";
        administer(port, "users/root", "{'user': 'root', 'password': '%s'}".formatted(SECRET));
        administer(
                port,
                "roles/demo",
                "{'role': 'demo', 'permissions': %s}".formatted(keys.formatted("/service/demo*")));
        administer(
                port,
                "users/tamada",
                "{'user': 'tamada', 'password': '%s', 'roles': ['demo']}".formatted(SECRET));
        administer(port, "enable", "");
        administer(
                port,
                "roles/guest",
                "{'role': 'guest', 'revoke': %s}".formatted(keys.formatted("/*")));
        return port;
    }

    private static void administer(int port, String path, String json) throws Exception {
        byte[] login = ("root:" + SECRET).getBytes(StandardCharsets.UTF_8);
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v2/auth/" + path))
                        .header(
                                "Authorization",
                                "Basic " + Base64.getEncoder().encodeToString(login))
                        .PUT(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                        .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    client.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
        }
    }

    private int consul() throws IOException {
        String acl =
                """
                primary_datacenter = "dc1"
                acl { enabled = true  default_policy = "deny"  tokens { master = "%1$s"  agent = "%1$s" } }
                """
                        .formatted(SECRET);
        return clusters.closing(ConsulServer.single(folder, acl, false)).start().serving().port();
    }

    private int zooKeeper() throws IOException {
        return clusters.closing(ZooKeeperServer.single(folder)).start().serving().port();
    }

    /// Only lists the server. `ExhibitorClusterTest` has the real one, in a private network.
    private int exhibitor() throws IOException {
        byte[] list =
                "{\"servers\": [\"127.0.0.1\"], \"port\": %d}"
                        .formatted(zooKeeper())
                        .getBytes(StandardCharsets.UTF_8);
        HttpServer server =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        0,
                        "/exhibitor/v1/cluster/list",
                        exchange -> {
                            try (exchange) {
                                exchange.sendResponseHeaders(200, list.length);
                                exchange.getResponseBody().write(list);
                            }
                        });
        clusters.<AutoCloseable>closing(() -> server.stop(0));
        server.start();
        return server.getAddress().getPort();
    }
}
