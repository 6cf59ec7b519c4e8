package io.tamada.tools.measure;

import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Host;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.TcpProxy;
import io.tamada.tools.EtcdStore;
import io.tamada.tools.Screen;
import io.tamada.tools.Signals;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// A one-member cluster with a writing client and its own etcd server. No other member acquires the
/// lease, so its expiry can be observed.
final class LonePrimary implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final EtcdStore etcd;
    private final TcpProxy way;
    private final boolean watched;
    private final Cluster cluster;
    private final Member member;
    private final ChaosWriter writer;
    private final Thread atExit = new Thread(this::kill);

    /// An etcd server that is reachable only through the proxy.
    private record Behind(TcpProxy way, EtcdStore etcd) implements Dcs {
        @Override
        public String section(int member, Path folder) {
            return "etcd3:\n  hosts: '" + Host.LOOPBACK.at(way.port()) + "'\n  use_proxies: true\n";
        }

        @Override
        public void start() throws IOException {
            etcd.start();
        }

        @Override
        public void stop() {
            etcd.stop();
        }
    }

    /// @param watched whether to use a watchdog instead of the lease guard
    LonePrimary(Contender contender, Path folder, Benchmark.Programs programs, boolean watched)
            throws IOException {
        this.watched = watched;
        etcd =
                new EtcdStore(
                        Files.createDirectories(folder.resolve("etcd")),
                        programs.etcd().toString(),
                        Host.LOOPBACK);
        way = new TcpProxy(etcd.port());
        String device = folder.resolve("watchdog").toString();
        Host host =
                watched
                        ? Host.LOOPBACK.below(programs.watchedMachine().toString(), device)
                        : Host.LOOPBACK;
        // The default safety margin, reduced for a short lease.
        String watchdog =
                "watchdog: {mode: required, device: %s, safety_margin: %d}\nlease_guard: off\n"
                        .formatted(device, Math.min(5, contender.timings().ttl() / 5));
        ClusterBuilder builder =
                new ClusterBuilder(folder, contender.software(), programs.postgres())
                        .hosts(List.of(host))
                        .dcs(new Behind(way, etcd))
                        .dynamic("synchronous_mode: false")
                        .timings(contender.timings());
        cluster = (watched ? builder.settings(watchdog) : builder).build();
        member = cluster.members().getFirst();
        writer = Writers.start(member, 0);
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    void start(Screen screen) throws IOException {
        etcd.start();
        screen.await("etcd responds", PATIENCE, () -> etcd.requests().isPresent());
        cluster.start();
        screen.await(
                "the primary accepts writes",
                PATIENCE,
                () -> writer.count() > 0 && cluster.primary().isPresent());
    }

    void cutFromStore() throws IOException {
        way.close();
    }

    void freezeAgent() throws IOException, InterruptedException {
        Stream<ProcessHandle> started = member.agent().stream();
        List<ProcessHandle> server = member.serverProcesses();
        Signals.send(
                "STOP",
                (watched ? started.flatMap(ProcessHandle::children) : started)
                        .filter(process -> !server.contains(process))
                        .toList());
    }

    boolean hasLease(HttpClient http) throws IOException, InterruptedException {
        return etcd.hasLeader(http);
    }

    long lastAcknowledgedNanos() {
        return writer.rows().getLast().doneNanos();
    }

    private void kill() {
        member.killHost();
        etcd.stop();
    }

    @Override
    public void close() throws IOException {
        kill();
        writer.close();
        way.close();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }
}
