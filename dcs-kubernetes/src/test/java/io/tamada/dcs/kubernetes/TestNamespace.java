package io.tamada.dcs.kubernetes;

import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Connections;
import io.tamada.testkit.internal.KubernetesServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A separate namespace on a real API server. The cluster has only the permissions that the
/// manifests grant, and its pods run no containers.
record TestNamespace(KubernetesServer server, String name, Mode mode, Path account) {

    static final TimeSource TIME = new SystemTime();
    static final String SCOPE = "demo";
    static final Map<String, Object> LABELS = Map.of("application", "tamada");

    private static final AtomicInteger COUNT = new AtomicInteger();

    enum Mode {
        ENDPOINTS,
        CONFIGMAPS;

        /// What the manifests grant.
        String role() throws IOException {
            String manifests =
                    Files.readString(
                            Path.of(
                                    "../dist/src/main/dist/kubernetes",
                                    this == ENDPOINTS
                                            ? "base/tamada.yaml"
                                            : "configmaps/changes.yaml"));
            return KubernetesServer.role(manifests);
        }
    }

    static TestNamespace on(KubernetesServer server, Mode mode, String... pods) throws IOException {
        return withRole(server, mode, mode.role(), pods);
    }

    static TestNamespace withRole(KubernetesServer server, Mode mode, String role, String... pods)
            throws IOException {
        String name = "n" + COUNT.incrementAndGet();
        server.namespace(name, role);
        for (String pod : pods) {
            server.pod(
                    name,
                    pod,
                    "{application: tamada, cluster-name: " + SCOPE + "}",
                    "10.1.0." + (1 + List.of(pods).indexOf(pod)));
        }
        return new TestNamespace(server, name, mode, server.serviceAccount(name));
    }

    ConfigDocument section(Map<String, Object> more) {
        Map<String, @Nullable Object> section = new HashMap<>();
        section.put("namespace", name);
        section.put("labels", LABELS);
        section.put("use_endpoints", mode == Mode.ENDPOINTS);
        section.putAll(more);
        return ConfigDocument.of(section);
    }

    /// What a process in a pod sees.
    Map<String, String> environment() {
        return Map.of(
                "KUBERNETES_SERVICE_HOST",
                "127.0.0.1",
                "KUBERNETES_SERVICE_PORT",
                Integer.toString(server.port()));
    }

    DistributedConfigStore open(@Nullable String member) {
        return open(member, Duration.ofSeconds(30), Map.of());
    }

    DistributedConfigStore open(@Nullable String member, Duration ttl, Map<String, Object> more) {
        return open(member, ttl, more, environment());
    }

    /// @param environment as the process sees it
    DistributedConfigStore open(
            @Nullable String member,
            Duration ttl,
            Map<String, Object> more,
            Map<String, String> environment) {
        return open(member, ttl, more, environment, TIME);
    }

    /// @param time by which it judges the leader
    DistributedConfigStore open(String member, Duration ttl, TimeSource time) {
        return open(member, ttl, Map.of(), time);
    }

    DistributedConfigStore open(
            String member, Duration ttl, Map<String, Object> more, TimeSource time) {
        return open(member, ttl, more, environment(), time);
    }

    DistributedConfigStore open(
            @Nullable String member,
            Duration ttl,
            Map<String, Object> more,
            Map<String, String> environment,
            TimeSource time) {
        KubernetesSettings settings = KubernetesSettings.of(section(more));
        return KubernetesProvider.store(
                settings,
                Credentials.of(settings, environment, account),
                new KubernetesProvider.Cluster(SCOPE, null),
                member == null ? null : MemberName.of(member),
                ttl,
                time);
    }

    DcsConnection connect() {
        KubernetesSettings settings = KubernetesSettings.of(section(Map.of()));
        return new KubernetesConnection(
                new KubernetesApi(settings, Credentials.of(settings, environment(), account)),
                settings,
                Connections.context(section(Map.of()), name));
    }

    /// One object as the administrator sees it.
    String object(String resource, String called) {
        return server.ask("GET", KubernetesServer.in(name, resource + "/" + called), "");
    }
}
