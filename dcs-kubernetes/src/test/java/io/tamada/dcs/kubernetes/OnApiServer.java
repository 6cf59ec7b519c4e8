package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.KubernetesServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests of one class on one real API server, each in a namespace of its own.
@Tag("integration")
abstract class OnApiServer {

    static final Duration TTL = Duration.ofSeconds(30);
    static final MemberName A = MemberName.of("a");

    @TempDir static @Nullable Path folder;

    private static @Nullable KubernetesServer running;

    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeAll
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    static void startServer() throws Exception {
        running = KubernetesServer.in(Objects.requireNonNull(folder)).start();
    }

    @AfterAll
    static void stopServer() {
        if (running != null) {
            running.close();
        }
    }

    @AfterEach
    final void closeAll() throws Exception {
        for (AutoCloseable one : opened.reversed()) {
            one.close();
        }
    }

    /// Closes it after the test.
    final <T extends AutoCloseable> T closing(T resource) {
        opened.add(resource);
        return resource;
    }

    static KubernetesServer server() {
        return Objects.requireNonNull(running);
    }

    static TestNamespace namespace(String... pods) throws Exception {
        return TestNamespace.on(server(), TestNamespace.Mode.ENDPOINTS, pods);
    }

    static Deadline soon() {
        return Deadline.after(TestNamespace.TIME, Eventually.scaled(Duration.ofSeconds(10)));
    }

    static LeaseResult acquire(DistributedConfigStore store) throws InterruptedException {
        return store.acquireLeader(new LeaseRequest(A, TTL, LeaseRequest.Mode.IF_FREE), soon());
    }

    static LeaseGrant granted(LeaseResult result) {
        assertThat(result).isInstanceOf(LeaseResult.Granted.class);
        return ((LeaseResult.Granted) result).grant();
    }
}
