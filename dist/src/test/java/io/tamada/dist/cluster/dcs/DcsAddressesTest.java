package io.tamada.dist.cluster.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.ConsulServer;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.ZooKeeperServer;
import io.tamada.testkit.server.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The DCS is configured by host name. Except where the DCS moves, the name has several addresses,
/// of which the first drops all packets. The JVM also has a web proxy that cannot reach the DCS.
@Tag("integration")
@Tag("full")
class DcsAddressesTest {
    private static final String NAME = "dcs.test";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @ParameterizedTest
    @CsvSource({"etcd3, host", "etcd, host", "consul, host", "zookeeper, hosts"})
    void a_member_keeps_its_dcs_through_changes_of_names_and_addresses(String section, String key)
            throws Exception {
        ServerProcess server = server(section, "own");
        String yaml =
                section
                        + ": {"
                        + key
                        + ": '%s:%d'"
                        + (section.startsWith("etcd") ? ", use_proxies: true}" : "}");
        Cluster cluster = start(server, yaml.formatted(NAME, server.port()));
        Member member = cluster.awaitPrimary();
        assertThat(cluster.ctl("list")).contains("Leader");

        resolve();
        reconnect(server, cluster, "5MB");

        member.edit(yaml.formatted("127.0.0.1", server(section, "other").port()));
        member.rest().post("/reload", Map.of());
        Eventually.await("the refusal", () -> member.log().contains("lead to another DCS"));

        member.edit(yaml.formatted("127.0.0.1", server.port()) + "\ntags: {moved: true}");
        member.rest().post("/reload", Map.of());
        Eventually.await(
                "the reload", () -> member.rest().get("/patroni").body().contains("moved"));
        assertThat(member.log()).doesNotContain("only after a restart");
        resolve("127.0.0.2");
        reconnect(server, cluster, "6MB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd3", "etcd"})
    void a_certificate_needs_only_the_name(String section) throws Exception {
        Certificates authority = Certificates.authority(folder.resolve("authority"));
        Certificates.Signed shown = authority.sign("server", NAME);
        EtcdServer server =
                clusters.closing(
                                EtcdServer.single(
                                        Files.createDirectory(folder.resolve("own")),
                                        "--cert-file=" + shown.certificate(),
                                        "--key-file=" + shown.key()))
                        .start()
                        .serving();

        Cluster cluster =
                start(
                        server,
                        "%s: {url: 'https://%s:%d', use_proxies: true, cacert: %s}"
                                .formatted(section, NAME, server.port(), authority.ca()));

        assertThat(cluster.ctl("list")).contains("Leader");
    }

    /// The JVM is set to keep an address for ever, so no wait can make up for the agent's setting.
    @Test
    void a_primary_keeps_running_when_etcd_restarts_at_another_address() throws Exception {
        int port = FreePorts.next();
        ServerProcess before = etcdAt("127.0.0.2", port);
        Path security =
                Files.writeString(folder.resolve("security"), "networkaddress.cache.ttl=-1");
        Cluster cluster =
                clusters.in(folder)
                        .members(1)
                        .dcs(
                                Dcs.external(
                                        "etcd3: {host: '%s:%d', use_proxies: true}"
                                                .formatted(NAME, port)))
                        .environment(
                                "JAVA_TOOL_OPTIONS",
                                "-Djdk.net.hosts.file=%s -Djava.security.properties=%s"
                                        .formatted(resolve("127.0.0.2"), security))
                        .start();
        Member member = cluster.awaitPrimary();
        String started = member.startTime();

        before.kill();
        resolve("127.0.0.3");
        etcdAt("127.0.0.3", port);

        awaitChange(cluster, "5MB");
        assertThat(member.startTime()).isEqualTo(started);
    }

    /// Every server of a test has the same data.
    private ServerProcess etcdAt(String address, int port) throws IOException {
        String listen = "--listen-client-urls=http://%s:%d".formatted(address, port);
        return clusters.closing(EtcdServer.single(folder, listen)).start();
    }

    private Cluster start(ServerProcess server, String section) throws Exception {
        // Linux drops the requests for a connection while the backlog is full.
        ServerSocket dark =
                clusters.closing(
                        new ServerSocket(server.port(), 1, InetAddress.ofLiteral("127.0.0.2")));
        for (int i = 0; i < 3; i++) {
            SocketChannel filler = clusters.closing(SocketChannel.open());
            filler.configureBlocking(false);
            filler.connect(dark.getLocalSocketAddress());
        }
        String options =
                "-Djdk.net.hosts.file=%s -Dhttps.proxyHost=127.0.0.2 -Dhttps.proxyPort=%2$d -Dhttp.proxyHost=127.0.0.2 -Dhttp.proxyPort=%2$d"
                        .formatted(resolve("127.0.0.2", "127.0.0.1"), server.port());
        return clusters.in(folder)
                .members(1)
                .dcs(Dcs.external(section))
                .environment("JAVA_TOOL_OPTIONS", options)
                .start();
    }

    private Path resolve(String... addresses) throws IOException {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        List.of(addresses).forEach(address -> lines.add(address + " " + NAME));
        return Files.write(folder.resolve("hosts"), lines);
    }

    /// Ends all connections, and waits until a change passes through the DCS.
    private static void reconnect(ServerProcess server, Cluster cluster, String value)
            throws Exception {
        server.kill();
        server.start().serving();
        awaitChange(cluster, value);
    }

    private static void awaitChange(Cluster cluster, String value) {
        Member member = cluster.members().getFirst();
        Eventually.await(
                "the change",
                Cluster.TIMEOUT,
                () -> {
                    cluster.configure(
                            Map.of("postgresql", Map.of("parameters", Map.of("work_mem", value))));
                    return member.query("SHOW work_mem").equals(value);
                });
    }

    private ServerProcess server(String section, String name) throws IOException {
        Path own = Files.createDirectory(folder.resolve(name));
        ServerProcess server =
                switch (section) {
                    case "consul" -> ConsulServer.single(own);
                    case "zookeeper" -> ZooKeeperServer.single(own);
                    default -> EtcdServer.single(own);
                };
        return clusters.closing(server).start().serving();
    }
}
