package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.TcpProxy;
import io.tamada.testkit.server.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Fault tests for every [DistributedConfigStore] with external servers, run against real servers.
///
/// They verify that no result is wrong, that a refused write never takes effect, and that a write
/// with an unknown outcome still respects its precondition.
public abstract class DcsFaultsContract {

    protected static final TimeSource TIME = new SystemTime();

    private static final MemberName A = MemberName.of("a");
    private static final MemberName B = MemberName.of("b");
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final Duration SHORT = Duration.ofSeconds(2);
    private static final int RECONNECTS = 300;

    /// The lock for the test that counts all threads of this JVM.
    private static final String THREADS = "threads";

    @TempDir @Nullable Path folder;

    private final List<AutoCloseable> opened = new ArrayList<>();

    /// For subclasses.
    protected DcsFaultsContract() {}

    /// Creates a single server that grants two-second leases, without starting it.
    protected abstract ServerProcess single(Path own) throws Exception;

    /// Creates a cluster of three servers, without starting them.
    protected abstract List<? extends ServerProcess> three(Path own) throws Exception;

    /// Opens a DCS client, always for the same cluster.
    ///
    /// @param ports the server ports on the loopback address; a backend that supports only one
    ///   server uses the first
    protected abstract DistributedConfigStore open(
            MemberName member, Duration ttl, List<Integer> ports);

    /// Returns the number of connections that a client keeps open.
    protected int connections() {
        return 1;
    }

    /// Whether each renewal opens a new connection.
    protected boolean connectsToRenew() {
        return false;
    }

    @AfterEach
    final void close_all() throws Exception {
        for (AutoCloseable one : opened.reversed()) {
            one.close();
        }
    }

    /// Registers a resource to be closed after the test.
    protected final <T extends AutoCloseable> T closing(T resource) {
        opened.add(resource);
        return resource;
    }

    /// Returns the temporary directory of this test.
    protected final Path folder() {
        return Objects.requireNonNull(folder);
    }

    private ServerProcess server() throws Exception {
        return closing(single(folder())).start().serving();
    }

    /// Starts three servers and waits until they are ready.
    protected final List<? extends ServerProcess> servers() throws Exception {
        List<? extends ServerProcess> servers = three(folder());
        servers.forEach(this::closing);
        servers.forEach(ServerProcess::start);
        servers.forEach(ServerProcess::serving);
        return servers;
    }

    protected static Deadline within(Duration duration) {
        return Deadline.after(TIME, Eventually.scaled(duration));
    }

    private static Deadline soon() {
        return within(Duration.ofSeconds(10));
    }

    private static Deadline shortly() {
        return Deadline.after(TIME, Duration.ofMillis(500));
    }

    /// A member that holds the leader lease.
    protected static final class Leader {
        private final DistributedConfigStore store;
        private final Duration ttl;
        private LeaseGrant lease;

        /// Acquires the lease, which must be free.
        ///
        /// @param store this member's DCS client
        public Leader(DistributedConfigStore store, MemberName self, Duration ttl)
                throws InterruptedException {
            this.store = store;
            this.ttl = ttl;
            LeaseResult result = acquire(store, self, ttl, soon());
            assertThat(result).isInstanceOf(LeaseResult.Granted.class);
            this.lease = ((LeaseResult.Granted) result).grant();
        }

        LeaseResult renew(Deadline by) throws InterruptedException {
            LeaseResult result = store.renewLeader(new LeaseRenewal(lease, ttl), by);
            if (result instanceof LeaseResult.Granted(LeaseGrant renewed)) {
                lease = renewed;
            }
            return result;
        }

        public boolean renews(Deadline by) throws InterruptedException {
            return renew(by) instanceof LeaseResult.Granted;
        }

        public boolean reads(Deadline by) throws InterruptedException {
            return store.read(by) instanceof ReadResult.Seen;
        }

        public boolean writes(Deadline by) throws InterruptedException {
            return write(store, "any", Precondition.whatever(), by) instanceof WriteResult.Applied;
        }
    }

    private Leader leader(Duration ttl, List<Integer> ports) throws InterruptedException {
        return new Leader(closing(open(A, ttl, ports)), A, ttl);
    }

    private static LeaseResult acquire(
            DistributedConfigStore store, MemberName self, Duration ttl, Deadline by)
            throws InterruptedException {
        return store.acquireLeader(new LeaseRequest(self, ttl, LeaseRequest.Mode.IF_FREE), by);
    }

    private static WriteResult write(
            DistributedConfigStore store, String value, Precondition when, Deadline by)
            throws InterruptedException {
        return store.write(
                new DcsEntry.Config(ConfigDocument.of(Map.of("value", value))), when, by);
    }

    private static ClusterView view(DistributedConfigStore store) throws InterruptedException {
        if (store.read(soon()) instanceof ReadResult.Seen(ClusterView view)) {
            return view;
        }
        throw new AssertionError("cannot read the DCS");
    }

    private static @Nullable Object value(DistributedConfigStore store)
            throws InterruptedException {
        Versioned<ConfigDocument> config = view(store).config();
        return config == null ? null : config.value().at("value");
    }

    @Test
    void a_server_that_starts_again_still_knows_the_lease() throws Exception {
        ServerProcess server = server();
        Leader leader = leader(LONG, List.of(server.port()));
        server.kill();
        assertThat(leader.renew(shortly())).isInstanceOf(LeaseResult.Unknown.class);
        assertThat(leader.reads(shortly())).isFalse();
        assertThat(write(leader.store, "late", Precondition.absent(), shortly()))
                .isInstanceOf(WriteResult.Unknown.class);
        server.start();
        Eventually.await("the lease is renewed", () -> leader.renews(soon()));
        assertThat(view(leader.store).leader().isHeldBy(A)).isTrue();
        assertThat(value(leader.store)).isNull();
    }

    @Test
    void a_silence_longer_than_the_ttl_loses_the_lease_and_nothing_else() throws Exception {
        ServerProcess server = server();
        Leader leader = leader(SHORT, List.of(server.port()));
        DistributedConfigStore other = closing(open(B, LONG, List.of(server.port())));
        assertThat(write(other, "kept", Precondition.absent(), soon()).isApplied()).isTrue();
        server.freeze(true);
        Deadline silence = Deadline.after(TIME, SHORT.multipliedBy(2));
        while (!silence.hasPassed()) {
            assertThat(leader.reads(shortly())).isFalse();
            assertThat(leader.renew(shortly())).isNotInstanceOf(LeaseResult.Granted.class);
            assertThat(acquire(other, B, LONG, shortly())).isInstanceOf(LeaseResult.Unknown.class);
        }
        server.freeze(false);
        // Delayed requests can renew the lease or acquire it for the other member, but only
        // briefly.
        Eventually.await(
                "the other member is the leader",
                () -> acquire(other, B, LONG, soon()) instanceof LeaseResult.Granted);
        assertThat(leader.renew(soon())).isInstanceOf(LeaseResult.Refused.class);
        assertThat(view(other).leader().isHeldBy(B)).isTrue();
        assertThat(value(other)).isEqualTo("kept");
    }

    /// If a client library resends the write, the second request conflicts with the first.
    @Test
    @Tag("full")
    void a_write_whose_answer_is_dropped_is_not_called_refused() throws Exception {
        TcpProxy proxy = closing(new TcpProxy(server().port()));
        DistributedConfigStore store = closing(open(A, LONG, List.of(proxy.port())));
        WriteResult first = write(store, "first", Precondition.absent(), soon());
        Precondition guard = Precondition.at(((WriteResult.Applied) first).revision());
        proxy.dropNextAnswer(() -> {});
        assertThat(write(store, "second", guard, soon()))
                .isNotInstanceOf(WriteResult.Refused.class);
    }

    @Test
    void a_write_whose_fate_is_unknown_keeps_to_its_guard() throws Exception {
        ServerProcess server = server();
        DistributedConfigStore store = closing(open(A, LONG, List.of(server.port())));
        WriteResult first = write(store, "first", Precondition.absent(), soon());
        Precondition guard = Precondition.at(((WriteResult.Applied) first).revision());
        server.freeze(true);
        assertThat(write(store, "late", guard, shortly())).isInstanceOf(WriteResult.Unknown.class);
        server.freeze(false);
        DistributedConfigStore other = closing(open(B, LONG, List.of(server.port())));
        String winner = write(other, "second", guard, soon()).isApplied() ? "second" : "late";
        for (int look = 0; look < 20; look++) {
            assertThat(value(other)).isEqualTo(winner);
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    @ResourceLock(value = THREADS, mode = ResourceAccessMode.READ)
    void a_server_that_answers_after_three_seconds_is_waited_for() throws Exception {
        TcpProxy proxy = closing(new TcpProxy(server().port()));
        Leader leader = leader(LONG, List.of(proxy.port()));
        proxy.slow(Duration.ofSeconds(3));
        assertThat(write(leader.store, "late", Precondition.absent(), shortly()))
                .isInstanceOf(WriteResult.Unknown.class);
        Duration timeout = Duration.ofSeconds(40);
        assertThat(leader.renews(within(timeout))).isTrue();
        proxy.slow(Duration.ZERO);
        Eventually.await("the lease is renewed", () -> leader.renews(soon()));

        // A first read can take several round trips, which the lease need not outlast.
        proxy.slow(Duration.ofSeconds(3));
        assertThat(leader.reads(within(timeout))).isTrue();
    }

    @Test
    void a_half_open_connection_is_left_for_another() throws Exception {
        TcpProxy proxy = closing(new TcpProxy(server().port()));
        Leader leader = leader(LONG, List.of(proxy.port()));
        assertThat(leader.reads(soon())).isTrue();
        proxy.halfOpen();
        assertThat(leader.renews(soon())).isTrue();
        assertThat(leader.reads(soon())).isTrue();
        proxy.halfOpen();
        // A write is not retried. A read is, and later writes use its new connection.
        assertThat(leader.writes(within(Duration.ofSeconds(2)))).isFalse();
        assertThat(leader.reads(soon())).isTrue();
        assertThat(leader.writes(soon())).isTrue();
    }

    @Test
    void a_change_of_the_servers_leader_keeps_the_lease() throws Exception {
        List<? extends ServerProcess> servers = servers();
        ServerProcess first =
                Eventually.value(
                        "a server is the leader",
                        Eventually.LIMIT,
                        () ->
                                servers.stream()
                                        .filter(ServerProcess::leads)
                                        .findFirst()
                                        .orElse(null));
        List<Integer> ports = new ArrayList<>();
        servers.stream().filter(s -> !s.equals(first)).forEach(s -> ports.add(s.port()));
        ports.add(first.port());
        Leader leader = leader(LONG, ports);
        first.kill();
        Eventually.await("the lease is renewed", () -> leader.renews(soon()));
        Eventually.await("a DCS read succeeds", () -> leader.reads(soon()));
        Eventually.await("a DCS write succeeds", () -> leader.writes(soon()));
        assertThat(view(leader.store).leader().isHeldBy(A)).isTrue();
    }

    @Test
    @ResourceLock(THREADS)
    void connections_and_threads_do_not_pile_up() throws Exception {
        TcpProxy proxy = closing(new TcpProxy(server().port()));
        Leader leader = leader(LONG, List.of(proxy.port()));
        var watch = leader.store.watch(_ -> {});
        assertThat(leader.reads(soon())).isTrue();
        long threads = threads();
        int before = proxy.accepted();
        while (proxy.accepted() < before + RECONNECTS) {
            if (!connectsToRenew()) {
                proxy.cut();
            }
            Eventually.await("the lease is renewed", () -> leader.renews(soon()));
        }
        watch.close();
        Eventually.await(
                "no connections are left over", () -> proxy.connections() <= connections());
        Eventually.await("no threads are left over", () -> threads() <= threads + 2);
    }

    /// Counts the threads, except the carriers of virtual threads, which are created on demand.
    private static long threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> !name.startsWith("ForkJoinPool") && !name.contains("VirtualThread"))
                .count();
    }
}
