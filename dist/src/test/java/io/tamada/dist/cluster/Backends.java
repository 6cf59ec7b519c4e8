package io.tamada.dist.cluster;

import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.testkit.internal.ConsulServer;
import io.tamada.testkit.internal.KubernetesServer;
import io.tamada.testkit.internal.ZooKeeperServer;
import java.nio.file.Files;
import java.nio.file.Path;

/// Starts a real DCS server for a test that runs on several backends.
final class Backends {

    private static final Path MANIFESTS = Path.of("src/main/dist/kubernetes/base/tamada.yaml");

    private Backends() {}

    /// A cluster of up to three members on this backend. `clusters` stops the server.
    static ClusterBuilder on(String backend, Clusters clusters, Path folder) throws Exception {
        ClusterBuilder builder = clusters.in(folder);
        Path own = Files.createDirectory(folder.resolve("dcs"));
        return switch (backend) {
            case "raft" -> builder;
            case "etcd" -> builder.dcs(Dcs.etcd(clusters.etcd(own).port()));
            case "etcd2" -> at(builder, "etcd: {host: '127.0.0.1:%d'}", clusters.etcd(own).port());
            case "consul" -> {
                ConsulServer server = clusters.closing(ConsulServer.single(own, "", false));
                yield at(
                        builder, "consul: {host: '127.0.0.1:%d'}", server.start().serving().port());
            }
            case "zookeeper" -> {
                ZooKeeperServer server = clusters.closing(ZooKeeperServer.single(own));
                yield at(
                        builder,
                        "zookeeper: {hosts: ['127.0.0.1:%d']}",
                        server.start().serving().port());
            }
            case "kubernetes" ->
                    onKubernetes(builder, clusters.closing(KubernetesServer.in(own)).start());
            default -> throw new IllegalArgumentException("unknown backend " + backend);
        };
    }

    private static ClusterBuilder at(ClusterBuilder builder, String section, int port) {
        return builder.dcs(Dcs.external(section.formatted(port)));
    }

    private static ClusterBuilder onKubernetes(ClusterBuilder builder, KubernetesServer server)
            throws Exception {
        server.namespace("prod", KubernetesServer.role(Files.readString(MANIFESTS)));
        String labels = "{application: tamada, cluster-name: %s}".formatted(Cluster.SCOPE);
        for (int i = 1; i <= 3; i++) {
            server.pod("prod", Cluster.NAME_PREFIX + i, labels, "10.1.0." + i);
        }
        return builder.dcs(
                        Dcs.external(
                                "kubernetes: {namespace: prod, labels: {application: tamada}, context: test, use_endpoints: true}"))
                .environment("KUBECONFIG", server.kubeconfig("prod").toString());
    }
}
