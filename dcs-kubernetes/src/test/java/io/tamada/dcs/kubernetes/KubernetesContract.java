package io.tamada.dcs.kubernetes;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.DcsContract;
import io.tamada.testkit.DcsHarness;
import io.tamada.testkit.internal.KubernetesServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The store contract on a real API server, with just the rights that the manifests grant; each
/// test has a namespace of its own.
@Tag("integration")
abstract class KubernetesContract extends DcsContract {

    private static final String[] MEMBERS = {"a", "b", "m0", "m1", "m2", "m3", "m4"};

    @TempDir static @Nullable Path folder;

    private static @Nullable KubernetesServer server;

    private final TestNamespace.Mode mode;

    KubernetesContract(TestNamespace.Mode mode) {
        this.mode = mode;
    }

    @BeforeAll
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    static void startServer() throws Exception {
        server = KubernetesServer.in(Objects.requireNonNull(folder)).start();
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    protected DcsHarness newHarness() throws IOException {
        return new Harness(TestNamespace.on(Objects.requireNonNull(server), mode, MEMBERS));
    }

    private record Harness(TestNamespace namespace) implements DcsHarness {

        @Override
        public DcsCapabilities capabilities() {
            return new DcsCapabilities(
                    false,
                    DcsCapabilities.Expiry.OBSERVERS,
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(1),
                    true,
                    false);
        }

        @Override
        public DistributedConfigStore open(@Nullable MemberName member, Duration ttl) {
            return namespace.open(member == null ? null : member.value(), ttl, Map.of());
        }

        @Override
        public Optional<DcsConnection> connect() {
            return Optional.of(namespace.connect());
        }

        @Override
        public TimeSource time() {
            return TestNamespace.TIME;
        }

        @Override
        public void pass(Duration duration) throws InterruptedException {
            Thread.sleep(duration);
        }

        @Override
        public void silence(boolean silent) {
            namespace.server().freeze(silent);
        }

        /// What carries virtual threads, and what the HTTP client keeps for a minute.
        @Override
        public boolean isShared(Thread thread) {
            String name = thread.getName();
            return name.startsWith("ForkJoinPool")
                    || name.contains("Poller")
                    || name.contains("VirtualThread")
                    || name.startsWith("OkHttp")
                    || name.startsWith("Okio");
        }

        @Override
        public void close() {
            namespace.server().freeze(false);
        }
    }
}
