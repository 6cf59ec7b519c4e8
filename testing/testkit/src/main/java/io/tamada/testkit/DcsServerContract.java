package io.tamada.testkit;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Waiter;
import io.tamada.testkit.server.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// Runs [DcsContract] on one real server that all tests share. Each test uses its own cluster.
public abstract class DcsServerContract extends DcsContract {

    private static final TimeSource TIME = new SystemTime();
    private static final AtomicInteger SCOPES = new AtomicInteger();

    private static final Map<Class<?>, Shared> SHARED = new ConcurrentHashMap<>();

    /// The state that the tests of one class share.
    private static final class Shared {
        private final Path folder;
        private @Nullable ServerProcess server;

        Shared(Path folder) {
            this.folder = folder;
        }

        /// Starts the server on first use.
        synchronized ServerProcess server(DcsServerContract test) throws Exception {
            ServerProcess running = server;
            if (running == null) {
                running = test.server(folder);
                try {
                    running.start().serving();
                } catch (Throwable e) {
                    running.close();
                    throw e;
                }
                server = running;
            }
            return running;
        }

        synchronized void close() {
            if (server != null) {
                server.close();
            }
        }
    }

    /// For subclasses.
    protected DcsServerContract() {}

    /// Creates a server that grants two-second leases, without starting it.
    protected abstract ServerProcess server(Path folder) throws Exception;

    /// Returns the capabilities that the backend is expected to report.
    protected abstract DcsCapabilities capabilities();

    /// Opens a DCS client for the cluster at these paths.
    ///
    /// @param port the server port on the loopback address
    protected abstract DistributedConfigStore open(
            int port, KeyPaths paths, @Nullable MemberName member, Duration ttl);

    /// Opens a tool's connection to a namespace; empty if the backend does not implement
    /// `DcsProvider.connect`.
    protected Optional<DcsConnection> connect(int port, String namespace) {
        return Optional.empty();
    }

    /// Whether the client library shares this thread between its clients.
    protected boolean isShared(Thread thread) {
        return false;
    }

    @BeforeAll
    static void make_room_for_the_server(TestInfo tests, @TempDir Path folder) {
        SHARED.put(tests.getTestClass().orElseThrow(), new Shared(folder));
    }

    @AfterAll
    static void stop_the_server(TestInfo tests) {
        Shared shared = SHARED.remove(tests.getTestClass().orElseThrow());
        if (shared != null) {
            shared.close();
        }
    }

    @Override
    protected final DcsHarness newHarness() throws Exception {
        return new Harness(Objects.requireNonNull(SHARED.get(getClass())).server(this));
    }

    private final class Harness implements DcsHarness {
        private final ServerProcess running;
        private final String scope = "scope" + SCOPES.incrementAndGet();
        private final KeyPaths paths = KeyPaths.of("/service", scope, null);

        Harness(ServerProcess running) {
            this.running = running;
        }

        @Override
        public DcsCapabilities capabilities() {
            return DcsServerContract.this.capabilities();
        }

        @Override
        public DistributedConfigStore open(@Nullable MemberName member, Duration ttl) {
            return DcsServerContract.this.open(running.port(), paths, member, ttl);
        }

        @Override
        public Optional<DistributedConfigStore> openNeighbor() {
            return Optional.of(
                    DcsServerContract.this.open(
                            running.port(),
                            KeyPaths.of("/service", scope + "b", null),
                            null,
                            ttl()));
        }

        @Override
        public Optional<DcsConnection> connect() {
            return DcsServerContract.this.connect(running.port(), "/fleet-" + scope);
        }

        @Override
        public TimeSource time() {
            return TIME;
        }

        @Override
        public void pass(Duration duration) throws InterruptedException {
            Waiter.sleeping(TIME).pause(TIME.nanos() + duration.toNanos());
        }

        @Override
        public void silence(boolean silent) {
            running.freeze(silent);
        }

        /// The test server grants this TTL, regardless of the minimum that the backend reports.
        @Override
        public Duration ttl() {
            return Duration.ofSeconds(3);
        }

        @Override
        public boolean isShared(Thread thread) {
            return DcsHarness.super.isShared(thread) || DcsServerContract.this.isShared(thread);
        }

        @Override
        public void close() {
            running.freeze(false);
        }
    }
}
