package io.tamada.tools.measure;

import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Host;
import io.tamada.harness.Member;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.tools.EtcdStore;
import io.tamada.tools.Screen;
import io.tamada.tools.Signals;
import io.tamada.tools.StepFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Measures what the loss of one host costs a cluster with synchronous replication.
///
/// A lost host is frozen until writes resume, so that it does not even refuse connections.
@NullMarked
final class Outages implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Contender contender;
    private final Path folder;
    private final Benchmark.Programs programs;
    private final Screen screen;
    private final List<ChaosWriter> writers = new ArrayList<>();
    private final List<EtcdServer> etcd = new ArrayList<>();
    private final List<Cluster> started = new ArrayList<>();
    private final Thread atExit = new Thread(this::kill);

    Outages(Contender contender, Path folder, Benchmark.Programs programs, Screen screen)
            throws IOException {
        this.contender = contender;
        this.folder = Files.createDirectories(folder);
        this.programs = programs;
        this.screen = screen;
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /// With `synchronous_mode: on` and the contender's timings.
    void withOneSynchronousStandby() throws IOException, InterruptedException, SQLException {
        screen.title(contender.title() + ": outages");
        EtcdStore store = new EtcdStore(folder, programs.etcd().toString(), Host.LOOPBACK);
        Cluster cluster =
                start(
                        builder()
                                .dcs(store)
                                .timings(contender.timings())
                                .dynamic("synchronous_mode: true"));

        Member lost = settle(cluster, 1).getFirst();
        lose(Measure.STANDBY_LOST, lost, List.of(), Duration.ZERO);

        Member crashed = settle(cluster, 1).getFirst();
        long from = System.nanoTime();
        crashed.killHost();
        measure(Measure.STANDBY_CRASHED, from, Duration.ZERO);
        crashed.start();

        String pid = settle(cluster, 1).getFirst().query("SELECT pid FROM pg_stat_wal_receiver");
        List<ProcessHandle> receiver = List.of(ProcessHandle.of(Long.parseLong(pid)).orElseThrow());
        from = System.nanoTime();
        Signals.send("STOP", receiver);
        measure(Measure.STANDBY_STALLED, from, Duration.ZERO);
        Signals.send("CONT", receiver);

        settle(cluster, 1);
        Member primary = cluster.awaitPrimary();
        store.awaitRenewal(TIMEOUT);
        lose(Measure.PRIMARY_LOST, primary, List.of(), Duration.ZERO);
        contender.measured(Measure.SYNCHRONOUS_LOST, Writers.lost(writers, cluster).size());
    }

    /// With quorum commit, failsafe mode, a DCS of three servers, and `profile: fast` or Patroni's
    /// shortest `ttl`.
    void withQuorum() throws IOException, InterruptedException, SQLException {
        screen.title(contender.title() + ": quorum");
        boolean patroni = contender.software().isPatroni();
        Timings timings = patroni ? Timings.TESTS : Timings.FAST;
        ClusterBuilder builder =
                builder()
                        .timings(timings)
                        .dynamic("{synchronous_mode: quorum, synchronous_mode_strict: true}")
                        .dynamic("failsafe_mode: " + (patroni ? "true" : "quorum"));
        Cluster cluster = start(contender.isEmbedded() ? builder : builder.dcs(startEtcd()));
        // A demotion would come before the end of the lease.
        Duration lease = Duration.ofSeconds(timings.ttl() + 1L);

        Member primary = primaryThatLeadsDcs(cluster, false);
        Member standby =
                contender.isEmbedded()
                        ? raftLeader(cluster)
                        : cluster.membersExcept(primary).getFirst();
        lose(Measure.QUORUM_STANDBY_LOST, standby, etcdThatLeads(true), lease);

        primary = primaryThatLeadsDcs(cluster, false);
        lose(Measure.QUORUM_PRIMARY_LOST, primary, etcdThatLeads(false), Duration.ZERO);

        primary = primaryThatLeadsDcs(cluster, true);
        lose(Measure.QUORUM_BOTH_LOST, primary, etcdThatLeads(true), Duration.ZERO);

        settle(cluster, 2);
        primary = cluster.awaitPrimary();
        long from = System.nanoTime();
        primary.killAgent();
        // As RestartSec in the systemd unit.
        Thread.sleep(Duration.ofSeconds(2));
        primary.start();
        measure(Measure.QUORUM_AGENT_KILLED, from, lease);
        contender.measured(Measure.QUORUM_LOST, Writers.lost(writers, cluster).size());
    }

    private ClusterBuilder builder() {
        return new ClusterBuilder(folder, contender.software(), programs.postgres())
                .onBuild(started::add);
    }

    private Cluster start(ClusterBuilder builder) throws IOException {
        Cluster cluster = builder.start();
        cluster.members().forEach(member -> writers.add(Writers.start(member, writers.size())));
        return cluster;
    }

    private Dcs startEtcd() throws IOException {
        etcd.addAll(EtcdServer.three(folder));
        etcd.forEach(server -> server.using(programs.etcd()).start());
        screen.await("etcd has a leader", TIMEOUT, () -> !etcdThatLeads(true).isEmpty());
        return Dcs.external(
                "etcd3: {hosts: %s}"
                        .formatted(
                                etcd.stream()
                                        .map(server -> "'" + Host.LOOPBACK.at(server.port()) + "'")
                                        .toList()));
    }

    /// Returns one server, or none with the embedded DCS.
    private List<EtcdServer> etcdThatLeads(boolean leads) {
        return etcd.stream().filter(server -> server.leads() == leads).limit(1).toList();
    }

    private static Member raftLeader(Cluster cluster) throws IOException, InterruptedException {
        String servers = cluster.ctl("store-servers", "--format", "tsv");
        for (Member member : cluster.members()) {
            if (servers.contains(member.settings().at("raft", "self_addr") + "\tLeader")) {
                return member;
            }
        }
        throw new StepFailed("no member leads the embedded DCS: " + servers);
    }

    /// With the embedded DCS, this may need a switchover. Any etcd server can stand for the one on
    /// the primary's host.
    private Member primaryThatLeadsDcs(Cluster cluster, boolean leads)
            throws IOException, InterruptedException {
        List<Member> standbys = settle(cluster, 2);
        if (contender.isEmbedded()) {
            Member primary = cluster.awaitPrimary();
            Member leader = raftLeader(cluster);
            if (primary.equals(leader) != leads) {
                cluster.switchOver(primary, leads ? leader : standbys.getFirst());
                settle(cluster, 2);
            }
        }
        return cluster.awaitPrimary();
    }

    /// Waits until the cluster has recovered from the last fault.
    ///
    /// @return the synchronous standbys
    private List<Member> settle(Cluster cluster, int synchronous) {
        screen.await(
                "all standbys stream",
                TIMEOUT,
                () ->
                        cluster.streaming() == 2
                                && cluster.isHealthy()
                                && cluster.synchronousStandbys().size() == synchronous);
        // In quorum failsafe mode, an agent cannot vote for one `ttl` after its start.
        awaitWriteAfter(Duration.ofSeconds(Timings.FAST.ttl()));
        return cluster.synchronousStandbys();
    }

    private void lose(Measure measure, Member member, List<EtcdServer> servers, Duration watched)
            throws IOException, InterruptedException {
        List<ProcessHandle> processes = member.processes();
        long from = System.nanoTime();
        Signals.send("STOP", processes);
        servers.forEach(server -> server.freeze(true));
        measure(measure, from, watched);
        member.killHost();
        for (EtcdServer server : servers) {
            server.kill();
            server.start().serving();
        }
        member.start();
    }

    /// @param watched for how long the fault may still interrupt writes
    private void measure(Measure measure, long from, Duration watched) {
        awaitWriteAfter(watched.plusSeconds(1));
        contender.measured(measure, Trial.longestGap(writers, from) / 1e9);
    }

    private void awaitWriteAfter(Duration delay) {
        long after = System.nanoTime() + delay.toNanos();
        screen.await(
                "writes are acknowledged",
                TIMEOUT,
                () -> writers.stream().anyMatch(writer -> writer.wroteSince(after)));
    }

    private void kill() {
        for (Cluster cluster : started) {
            cluster.members().forEach(Member::killHost);
            cluster.close();
        }
        etcd.forEach(EtcdServer::kill);
    }

    @Override
    public void close() {
        kill();
        writers.forEach(ChaosWriter::close);
        Runtime.getRuntime().removeShutdownHook(atExit);
    }
}
