package io.tamada.tools.measure;

import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Host;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.harness.Sql;
import io.tamada.harness.Timings;
import io.tamada.harness.Workload;
import io.tamada.tools.EtcdStore;
import io.tamada.tools.Screen;
import io.tamada.tools.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// Measures everyday events on a busy database with the settings of the three-member sample. The
/// script has mounted a slow volume for each member.
@NullMarked
final class BusyTrial implements AutoCloseable {
    /// Patroni's shortest lease.
    static final Timings PATRONI = new Timings(20, 1, 3);

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration HOST_DOWN = Duration.ofSeconds(20);
    private static final String VOLUME = "disk";
    private static final int MEGABYTES = 600;

    private final Contender contender;
    private final Screen screen;
    private final int walMegabytes;
    private final Cluster cluster;
    private final Workload workload = new Workload(MEGABYTES);
    private final List<ChaosWriter> writers = new ArrayList<>();
    private final Thread atExit = new Thread(this::kill);

    private interface Event {
        void happen(Member primary) throws IOException, InterruptedException, SQLException;
    }

    /// @param walMegabytes the WAL since the last checkpoint at each event
    BusyTrial(
            Contender contender,
            Path folder,
            Benchmark.Programs programs,
            Screen screen,
            int walMegabytes)
            throws IOException {
        this.contender = contender;
        this.screen = screen;
        this.walMegabytes = walMegabytes;
        Path archive = Files.createTempDirectory(folder, "archive");
        ClusterBuilder builder =
                new ClusterBuilder(folder, contender.software(), programs.postgres())
                        .volume(VOLUME)
                        .timings(contender.timings())
                        .dynamic("{synchronous_mode: quorum, synchronous_mode_strict: true}")
                        .parameters(workload.parameters())
                        // The archive takes its time, and only notes the name.
                        .parameters(
                                "archive_mode: 'on'",
                                "archive_command: 'sleep 0.1 && test -e %p && touch "
                                        + archive
                                        + "/%f'");
        cluster =
                (contender.isEmbedded()
                                ? builder.dynamic(
                                        "{failsafe_mode: quorum, primary_start_timeout: 0}")
                                : builder.dynamic("failsafe_mode: true")
                                        .dcs(
                                                new EtcdStore(
                                                        Files.createTempDirectory(folder, "etcd"),
                                                        programs.etcd().toString(),
                                                        Host.LOOPBACK)))
                        .build();
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /// @param rows selects the events by their rows of the table
    void run(Pattern rows) throws IOException, InterruptedException, SQLException {
        screen.title(contender.title() + ": busy database");
        cluster.start();
        cluster.awaitHealthy();
        cluster.awaitSynchronousStandby();
        workload.fill(cluster.awaitPrimary());
        checkpoint();
        cluster.members().forEach(member -> writers.add(Writers.start(member, writers.size())));
        workload.start(() -> Sql.connectToPrimary(cluster.members()));

        Map<Measure, Event> events = new EnumMap<>(Measure.class);
        events.put(
                Measure.BUSY_SWITCHOVER,
                primary ->
                        Cluster.askForSwitchover(
                                primary, cluster.membersExcept(primary).getFirst()));
        events.put(
                Measure.BUSY_AGENT_STOPPED,
                primary -> {
                    primary.stop();
                    primary.start();
                });
        events.put(
                Measure.BUSY_RESTART, primary -> Thread.startVirtualThread(() -> restart(primary)));
        events.put(
                Measure.BUSY_BACKEND_KILLED,
                primary ->
                        ProcessHandle.of(
                                        Long.parseLong(
                                                primary.query(
                                                        "SELECT pid FROM pg_stat_activity WHERE query LIKE 'UPDATE account%' LIMIT 1")))
                                .ifPresent(ProcessHandle::destroyForcibly));
        events.put(Measure.BUSY_HOST_LOST, primary -> Signals.send("STOP", primary.processes()));
        events.keySet().removeIf(row -> !rows.matcher(row.text()).find());
        for (Map.Entry<Measure, Event> event : events.entrySet()) {
            if (event.getKey() == Measure.BUSY_BACKEND_KILLED) {
                // Not earlier, because for Patroni this is also the timeout of a planned restart.
                cluster.configure(Map.of("primary_start_timeout", 0));
            }
            Member former = measure(event.getKey(), event.getValue());
            if (event.getKey() == Measure.BUSY_HOST_LOST) {
                rejoin(former);
            }
        }
        contender.measured(Measure.BUSY_LOST, Writers.lost(writers, cluster).size());
    }

    private static void restart(Member primary) {
        try {
            var _ = primary.rest().post("/restart", Map.of());
        } catch (IOException _) {
            // The measurement waits for another server.
        }
    }

    /// @return the member that was the primary
    private Member measure(Measure measure, Event event)
            throws IOException, InterruptedException, SQLException {
        awaitWhole();
        Member primary = cluster.awaitPrimary();
        if (sinceCheckpoint(primary) > walMegabytes) {
            checkpoint();
        }
        screen.await(
                walMegabytes + " MB of WAL since the checkpoint",
                TIMEOUT,
                () -> sinceCheckpoint(primary) >= walMegabytes);
        ChaosWriter own = writers.get(cluster.members().indexOf(primary));
        int changes = own.changes().size();
        long from = System.nanoTime();
        event.happen(primary);
        screen.await("the primary has stopped", TIMEOUT, () -> own.changes().size() > changes);
        long stopped = System.nanoTime();
        screen.await(
                "writes are acknowledged",
                TIMEOUT,
                () -> writers.stream().anyMatch(writer -> writer.wroteSince(stopped)));
        contender.measured(measure, Trial.longestGap(writers, from) / 1e9);
        if (measure == Measure.BUSY_BACKEND_KILLED) {
            awaitStreaming(Measure.BUSY_BACKEND_SETTLED, from);
        }
        return primary;
    }

    private void rejoin(Member lost) throws IOException, InterruptedException {
        lost.killHost();
        Thread.sleep(HOST_DOWN);
        // A host starts with an empty page cache.
        Shell.PLAIN.run("sync", "--file-system", lost.data());
        Shell.PLAIN.run(
                "find",
                lost.data(),
                "-type",
                "f",
                "-exec",
                "dd",
                "if={}",
                "iflag=nocache",
                "count=0",
                "status=none",
                ";");
        long from = System.nanoTime();
        lost.start();
        awaitStreaming(Measure.BUSY_REJOINED, from);
    }

    private void awaitStreaming(Measure measure, long from) {
        screen.await(
                "all standbys stream",
                TIMEOUT,
                () -> cluster.streaming() == 2 && cluster.isHealthy());
        contender.measured(measure, (System.nanoTime() - from) / 1e9);
    }

    private void awaitWhole() throws InterruptedException {
        screen.await(
                "all standbys stream",
                TIMEOUT,
                () ->
                        cluster.streaming() == 2
                                && cluster.isHealthy()
                                && cluster.synchronousStandbys().size() == 2);
        // In quorum failsafe mode, an agent cannot vote for one `ttl` after its start.
        Thread.sleep(Duration.ofSeconds(Timings.FAST.ttl()));
    }

    private void checkpoint() throws SQLException {
        cluster.awaitPrimary().query("CHECKPOINT");
    }

    private static long sinceCheckpoint(Member primary) {
        try {
            return Long.parseLong(
                    primary.query(
                            "SELECT div(pg_current_wal_lsn() - redo_lsn, 1048576) FROM pg_control_checkpoint()"));
        } catch (SQLException _) {
            return 0;
        }
    }

    private void kill() {
        cluster.members().forEach(Member::killHost);
        cluster.close();
    }

    /// Leaves the volumes empty for the next contender.
    @Override
    public void close() throws IOException {
        kill();
        workload.close();
        writers.forEach(ChaosWriter::close);
        Runtime.getRuntime().removeShutdownHook(atExit);
        try {
            for (Member member : cluster.members()) {
                Shell.PLAIN.run("find", member.folder().resolve(VOLUME), "-mindepth", 1, "-delete");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
