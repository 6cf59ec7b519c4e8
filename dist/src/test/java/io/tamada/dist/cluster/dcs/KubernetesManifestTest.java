package io.tamada.dist.cluster.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Host;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.KubernetesServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

/// The manifest is applied to a real API server, and the test takes the kubelet's part: members get
/// the addresses that the manifest gives to a pod, and their volumes get the modes of `fsGroup`.
@Tag("integration")
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class KubernetesManifestTest {

    private static final Path MANIFEST = Path.of("src/main/dist/kubernetes/base/tamada.yaml");
    private static final String NAMESPACE = "prod";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private KubernetesServer server;

    /// @param podIp what the members are told; Endpoints may not hold a loopback address, so the
    ///   pod objects have others
    @ParameterizedTest
    @CsvSource({"::1, [::1], fd00:10::", "127.0.0.1, 127.0.0.1, 10.1.0."})
    void pods_of_either_family_form_a_cluster_and_start_again(
            String podIp, String urlHost, String network) throws Exception {
        Assumptions.assumeTrue(
                NetworkInterface.getByInetAddress(InetAddress.ofLiteral(podIp)) != null,
                "this machine has no address " + podIp);
        applyManifest();
        JsonTree pod = applied("statefulset/demo").at("spec", "template", "spec");
        assertThat(pod.at("securityContext", "fsGroupChangePolicy").text())
                .isEqualTo("OnRootMismatch");
        Host host = new Host(urlHost, List.of());
        Cluster cluster =
                clusters.in(folder)
                        .hosts(List.of(host, host))
                        .dcs(
                                Dcs.external(
                                        "kubernetes: {namespace: prod, labels: {application: tamada}, use_endpoints: true}"))
                        .environment("KUBECONFIG", server.kubeconfig(NAMESPACE).toString())
                        .build();
        for (Member member : cluster.members()) {
            server.pod(
                    NAMESPACE,
                    member.name(),
                    "{application: tamada, cluster-name: demo}",
                    network + number(cluster, member));
            giveAddresses(member, pod, podIp);
        }

        cluster.start();
        cluster.awaitHealthy();
        assertThat(cluster.view())
                .allSatisfy(member ->
                        assertThat(member.at("api_url").text())
                                .startsWith("http://" + urlHost + ":"));
        Member standby = cluster.standbys().getFirst();
        cluster.ctl("switchover", "--candidate", standby.name(), "--force");
        cluster.awaitPrimaryAmong(List.of(standby));
        cluster.awaitHealthy();
        Eventually.await(
                "the service leads to the primary",
                () ->
                        applied("endpoints/demo")
                                .text()
                                .contains("ip=" + network + number(cluster, standby)));

        cluster.standbys().forEach(Member::stop);
        standby.stop();
        for (Member member : cluster.members()) {
            new Shell(member.data(), Map.of())
                    .run("sh", "-c", "chmod -R g+rwX . && find . -type d -exec chmod g+s {} +");
        }
        cluster.start();
        cluster.awaitHealthy();
    }

    private static int number(Cluster cluster, Member member) {
        return cluster.members().indexOf(member) + 1;
    }

    private void applyManifest() throws IOException, InterruptedException {
        server =
                clusters.closing(
                                KubernetesServer.in(
                                        Files.createDirectory(folder.resolve("kubernetes"))))
                        .start();
        server.kubectl("", "create", "namespace", NAMESPACE);
        // The harness has its own names for the service account and the members.
        String manifest =
                Files.readString(MANIFEST)
                        .replaceAll("demo-member\\b", "tamada")
                        .replaceAll("demo-(\\d)", "pg$1");
        server.kubectl(manifest, "apply", "-n", NAMESPACE, "-f", "-");
    }

    private JsonTree applied(String object) throws IOException, InterruptedException {
        return JsonTree.of(
                server.kubectl("", "get", object, "-n", NAMESPACE, "-o", "json")
                        .replaceAll("(?m)^Warning:.*$", ""));
    }

    /// Only the ports differ from the manifest, since the members share a machine.
    private void giveAddresses(Member member, JsonTree pod, String podIp)
            throws IOException, InterruptedException {
        String file = applied("configmap/demo-settings").at("data", "tamada.yml").text();
        JsonTree settings = new JsonTree(new Yaml().load(file));
        member.edit(
                withPorts(
                        member,
                        "{restapi: {listen: '%s', connect_address: null}, postgresql: {listen: '%s', connect_address: null}}"
                                .formatted(
                                        settings.at("restapi", "listen").text(),
                                        settings.at("postgresql", "listen").text())));
        for (JsonTree variable : pod.at("containers").items().getFirst().at("env").items()) {
            String value = variable.at("value").text();
            if (value.contains("$(POD_IP)")) {
                member.environment()
                        .put(
                                variable.at("name").text(),
                                withPorts(member, value.replace("$(POD_IP)", podIp)));
            }
        }
    }

    private static String withPorts(Member member, String text) {
        return text.replace(":8008", ":" + member.restPort())
                .replace(":5432", ":" + member.postgresPort());
    }
}
