package io.tamada.tools;

import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Host;
import io.tamada.testkit.internal.ConsulServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.KubernetesServer;
import io.tamada.testkit.internal.ZooKeeperServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/// A kind of DCS, with a real server that clusters share. `copy_backend` in `dev/lib.sh` provides
/// the servers' programs.
@NullMarked
public enum Backend {
    RAFT,
    ETCD,
    CONSUL,
    ZOOKEEPER,
    KUBERNETES;

    private static final String NAMESPACE = "tools";
    private static final int MEMBERS_MAX = 3;

    /// A running server.
    ///
    /// @param configure points a cluster at the server
    /// @param register prepares the server for a cluster of the given name
    public record Server(
            Consumer<ClusterBuilder> configure, Consumer<String> register, Runnable end)
            implements AutoCloseable {

        /// Puts a cluster of up to three members on this server, under a new name.
        public ClusterBuilder host(ClusterBuilder builder, String scope) {
            register.accept(scope);
            configure.accept(builder);
            return builder.names(scope + "-").settings("scope: " + scope);
        }

        @Override
        public void close() {
            end.run();
        }
    }

    public static Backend named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    /// Returns the name that the launchers use.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Starts a server, and waits until it responds.
    ///
    /// @param parent gets a directory with the backend's name
    public Server start(Path parent, Path distribution) throws IOException, InterruptedException {
        Path folder = Files.createDirectories(parent.resolve(label()));
        return switch (this) {
            case RAFT -> new Server(_ -> {}, _ -> {}, () -> {});
            case ETCD -> {
                Path program = Path.of(System.getenv("TAMADA_SERVERS"), "etcd/usr/bin/etcd");
                EtcdStore etcd = new EtcdStore(folder, program.toString(), Host.LOOPBACK);
                Runtime.getRuntime().addShutdownHook(new Thread(etcd::stop));
                etcd.start();
                Eventually.await("etcd responds", () -> etcd.requests().isPresent());
                yield at("etcd3: {host: '%s'}", etcd.port(), etcd::stop);
            }
            case CONSUL -> {
                ConsulServer consul = ConsulServer.single(folder).start().serving();
                yield at("consul: {host: '%s'}", consul.port(), consul::close);
            }
            case ZOOKEEPER -> {
                ZooKeeperServer keeper = ZooKeeperServer.single(folder).start().serving();
                yield at("zookeeper: {hosts: ['%s']}", keeper.port(), keeper::close);
            }
            case KUBERNETES -> kubernetes(folder, distribution);
        };
    }

    private static Server at(String section, int port, Runnable end) {
        Dcs dcs = Dcs.external(section.formatted(Host.LOOPBACK.at(port)));
        return new Server(builder -> builder.dcs(dcs), _ -> {}, end);
    }

    private static Server kubernetes(Path folder, Path distribution)
            throws IOException, InterruptedException {
        KubernetesServer api = KubernetesServer.in(folder).start();
        String manifests = Files.readString(distribution.resolve("kubernetes/base/tamada.yaml"));
        api.namespace(NAMESPACE, KubernetesServer.role(manifests));
        String kubeconfig = api.kubeconfig(NAMESPACE).toString();
        Dcs dcs =
                (member, _) ->
                        "kubernetes: {namespace: %s, labels: {application: tamada}, use_endpoints: true, context: test, pod_ip: 10.1.0.%d}"
                                .formatted(NAMESPACE, member + 1);
        return new Server(
                builder -> builder.dcs(dcs).environment("KUBECONFIG", kubeconfig),
                scope -> {
                    String labels = "{application: tamada, cluster-name: " + scope + "}";
                    for (int number = 1; number <= MEMBERS_MAX; number++) {
                        api.pod(NAMESPACE, scope + "-" + number, labels, "10.1.0." + number);
                    }
                },
                api::close);
    }
}
