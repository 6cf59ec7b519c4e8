package io.tamada.tools.measure;

import io.tamada.ctl.chaos.ChaosEvidence;
import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Host;
import io.tamada.harness.Member;
import io.tamada.harness.PgBouncer;
import io.tamada.harness.PooledClient;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/// One cluster of a contender, and the scenarios that run on it.
final class Trial implements AutoCloseable {

    private static final int SIZE = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// A new primary counts as stable once it has accepted writes for this long.
    private static final Duration SETTLED = Duration.ofMillis(500);

    /// How long frozen processes stay frozen after another member has taken over.
    private static final Duration FROZEN_ON = Duration.ofSeconds(5);

    private static final Duration STORE_GONE = Duration.ofSeconds(40);
    private static final int REST_SECONDS = 5;
    private static final int REPEATS = 3;

    /// How long pgbench dirties buffers before each switchover.
    private static final Duration LOAD = Duration.ofSeconds(15);

    private final Contender contender;
    private final Screen screen;
    private final Path postgres;
    private final Optional<EtcdStore> server;
    private final Cluster cluster;
    private final Set<ChaosWriter.Row> lost = new HashSet<>();
    private final List<PgBouncer> poolers = new ArrayList<>();
    private List<ChaosWriter> writers = List.of();
    private int writersMade;

    /// Injects or reverts a fault.
    private interface Event {
        void happen() throws IOException, InterruptedException;
    }

    Trial(
            Contender contender,
            Path folder,
            Benchmark.Programs programs,
            Screen screen,
            String... parameters)
            throws IOException {
        this.contender = contender;
        this.postgres = programs.postgres();
        this.screen = screen;
        server =
                contender.isEmbedded()
                        ? Optional.empty()
                        : Optional.of(
                                new EtcdStore(
                                        Files.createDirectories(folder.resolve("etcd")),
                                        programs.etcd().toString(),
                                        Host.LOOPBACK));
        ClusterBuilder builder =
                new ClusterBuilder(folder, contender.software(), programs.postgres())
                        .members(SIZE)
                        .timings(contender.timings())
                        .dynamic("synchronous_mode: false")
                        .parameters(parameters);
        server.ifPresent(builder::dcs);
        cluster = builder.build();
    }

    // ---- without faults

    private void startDcs() throws IOException {
        if (server.isPresent()) {
            server.get().start();
            screen.await("etcd responds", TIMEOUT, () -> server.get().requests().isPresent());
        }
    }

    void start() throws IOException, InterruptedException {
        screen.title(contender.title() + ": start");
        startDcs();
        write();
        long began = System.nanoTime();
        cluster.start();
        screen.await(
                "first write acknowledged",
                TIMEOUT,
                () -> writers.stream().anyMatch(writer -> writer.count() > 0));
        screen.await("two standbys stream", TIMEOUT, this::isWhole);
        contender.measured(Measure.STREAMING, seconds(System.nanoTime() - began));
        stopWriting();
    }

    private void write() {
        List<ChaosWriter> begun = new ArrayList<>();
        for (Member member : cluster.members()) {
            begun.add(Writers.start(member, writersMade++));
        }
        writers = begun;
    }

    private void stopWriting() {
        writers.forEach(ChaosWriter::close);
    }

    private boolean isWhole() {
        return cluster.streaming() == SIZE - 1;
    }

    /// The resource usage up to a point in time.
    ///
    /// @param requests the number of DCS requests
    record Usage(long nanos, Map<Member, AgentCost> agents, Optional<Long> requests) {}

    Usage usage() throws IOException {
        Map<Member, AgentCost> agents = new HashMap<>();
        for (Member member : cluster.members()) {
            agents.put(member, AgentCost.of(member));
        }
        return new Usage(System.nanoTime(), agents, server.flatMap(EtcdStore::requests));
    }

    void idled(Usage before, Usage after) {
        double minutes = seconds(after.nanos() - before.nanos()) / 60;
        Member leader = primary();
        for (Member member : cluster.members()) {
            AgentCost now = after.agents().get(member);
            double used = (now.seconds() - before.agents().get(member).seconds()) / minutes;
            contender.measured(
                    member == leader ? Measure.LEADER_MEMORY : Measure.REPLICA_MEMORY,
                    now.megabytes());
            contender.measured(
                    member == leader ? Measure.LEADER_TIME : Measure.REPLICA_TIME, used * 1000);
        }
        if (before.requests().isPresent() && after.requests().isPresent()) {
            contender.measured(
                    Measure.STORE_REQUESTS,
                    Math.rint((after.requests().get() - before.requests().get()) / minutes));
        }
    }

    void ask() throws IOException, InterruptedException {
        screen.title(contender.title() + ": requests");
        String address = primary().restAddress();
        // The first run warms up.
        PrimaryLoad.of(address, REST_SECONDS);
        PrimaryLoad.Result load = PrimaryLoad.of(address, REST_SECONDS);
        contender.measured(Measure.REST_RATE, load.perSecond());
        contender.measured(Measure.REST_SLOWEST, load.slowestMillis());
        if (load.failures() > 0) {
            screen.say(load.failures() + " requests failed");
        }
    }

    // ---- faults

    /// Runs the scenarios that recover without waiting for the lease to expire.
    void recover() throws IOException, InterruptedException, SQLException {
        startWriting("recovery");
        int missing = 0;
        for (int i = 0; i < REPEATS; i++) {
            missing += gap(Measure.POSTMASTER_KILLED, primary()::killPostmaster, () -> {});
            restartAgent();
            awaitHealthy();
        }
        contender.measured(Measure.OTHERS_LOST, missing);
        stopWriting();
    }

    /// Runs the planned changes of the primary.
    void handOver() throws IOException, InterruptedException, SQLException {
        startWriting("handover");
        int missing = 0;
        for (int i = 0; i < REPEATS; i++) {
            awaitHealthy();
            missing += gap(Measure.SWITCHOVER, this::switchOverAndSettle, () -> {});
            Member stopped = primary();
            missing += gap(Measure.AGENT_STOPPED, stopped::terminate, () -> startAgain(stopped));
        }
        contender.measured(Measure.OTHERS_LOST, missing);
        stopWriting();
    }

    /// Runs the scenarios that wait for the lease to expire.
    void failOver() throws IOException, InterruptedException, SQLException {
        startWriting("failover");
        Member lostHost = primary();
        server.orElseThrow().awaitRenewal(TIMEOUT);
        contender.measured(
                Measure.OTHERS_LOST,
                gap(Measure.HOST_LOST, lostHost::killHost, () -> rejoin(lostHost)));
        long from = System.nanoTime();
        contender.measured(
                Measure.FROZEN_LOST,
                freeze(Measure.AGENT_FROZEN, primary().agent().stream().toList()));
        long both =
                ChaosEvidence.of(writers).overlaps().stream()
                        .filter(overlap -> overlap.fromNanos() - from > 0)
                        .mapToLong(overlap -> overlap.length().toNanos())
                        .sum();
        contender.measured(Measure.FROZEN_OVERLAP, seconds(both));
        List<ProcessHandle> host = primary().processes();
        server.orElseThrow().awaitRenewal(TIMEOUT);
        contender.measured(Measure.THAWED_LOST, freeze(Measure.MEMBER_FROZEN, host));
        stopWriting();
    }

    void switchOverUnderLoad() throws IOException, InterruptedException, SQLException {
        startDcs();
        cluster.start();
        startWriting("switchovers under pgbench");
        if (pgbench("-iqs50").waitFor() != 0) {
            throw new StepFailed("pgbench could not create its tables");
        }
        for (int i = 0; i < REPEATS; i++) {
            awaitHealthy();
            Process load = pgbench("-nc8", "-T300");
            try {
                Thread.sleep(LOAD);
                contender.measured(
                        Measure.OTHERS_LOST,
                        gap(Measure.LOADED_SWITCHOVER, this::switchOver, () -> {}));
            } finally {
                load.destroyForcibly();
            }
        }
    }

    /// Changes the primary while a client writes through a PgBouncer beside each member.
    void handOverThroughPoolers(Path pgbouncer) throws IOException, InterruptedException {
        List<PooledClient> clients = new ArrayList<>();
        try {
            for (Member member : cluster.members()) {
                poolers.add(new PgBouncer(pgbouncer, member, "pause_timeout: 10"));
            }
            startDcs();
            cluster.start();
            startWriting("PgBouncer");
            poolers.forEach(pooler -> clients.add(new PooledClient(pooler)));
            clients.forEach(PooledClient::awaitCommit);
            int errorsAtStart = errors(clients);
            for (int i = 0; i < REPEATS; i++) {
                delay(
                        clients,
                        Measure.POOLED_SWITCHOVER,
                        Measure.POOLED_SWITCHOVER_EXTRA,
                        this::switchOver);
                awaitHealthy();
                Member stopped = primary();
                delay(clients, Measure.POOLED_STOP, Measure.POOLED_STOP_EXTRA, stopped::terminate);
                startAgain(stopped);
                awaitHealthy();
            }
            contender.measured(Measure.POOLED_ERRORS, errors(clients) - errorsAtStart);
        } finally {
            clients.forEach(PooledClient::close);
        }
    }

    private static int errors(List<PooledClient> clients) {
        return clients.stream().mapToInt(client -> client.errors().size()).sum();
    }

    private void delay(List<PooledClient> clients, Measure whole, Measure extra, Event event)
            throws IOException, InterruptedException {
        clients.forEach(PooledClient::takeLongestDelay);
        long from = System.nanoTime();
        event.happen();
        screen.await("writes resume", TIMEOUT, () -> isAcceptedSince(from));
        clients.forEach(PooledClient::awaitCommit);
        long longest =
                clients.stream()
                        .mapToLong(client -> client.takeLongestDelay().toNanos())
                        .max()
                        .orElseThrow();
        contender.measured(whole, seconds(longest));
        contender.measured(extra, seconds(longest - longestGap(writers, from)));
    }

    private Process pgbench(String... options) throws IOException {
        Member primary = primary();
        List<String> command = new ArrayList<>(List.of(postgres.resolve("pgbench").toString()));
        command.addAll(List.of(options));
        command.add(
                "postgresql://%s@%s/postgres"
                        .formatted(Account.APPLICATION.user(), primary.postgresAddress()));
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(primary.folder().resolve("pgbench.log").toFile());
        builder.environment().put("PGPASSWORD", Account.APPLICATION.password());
        return builder.start();
    }

    private void startWriting(String title) {
        screen.title(contender.title() + ": " + title);
        write();
        screen.await("writes are acknowledged", TIMEOUT, () -> isAcceptedSince(0));
        awaitHealthy();
    }

    private void awaitHealthy() {
        screen.await(
                "/cluster shows all streaming", TIMEOUT, () -> isWhole() && cluster.isHealthy());
    }

    private void rejoin(Member member) throws IOException {
        long from = System.nanoTime();
        member.start();
        awaitHealthy();
        contender.measured(Measure.REJOINED, seconds(System.nanoTime() - from));
    }

    private void switchOverAndSettle() throws IOException {
        long from = System.nanoTime();
        switchOver();
        awaitHealthy();
        contender.measured(Measure.SWITCHOVER_SETTLED, seconds(System.nanoTime() - from));
    }

    /// Freezes the processes until shortly after another member has taken over.
    ///
    /// @return the number of acknowledged rows that were lost
    private int freeze(Measure measure, List<ProcessHandle> processes)
            throws IOException, InterruptedException, SQLException {
        return gap(
                measure,
                () -> Signals.send("STOP", processes),
                () -> {
                    Thread.sleep(FROZEN_ON);
                    Signals.send("CONT", processes);
                });
    }

    void loseStore() throws IOException, InterruptedException {
        startWriting("DCS outage");
        String mode = contender.software().isPatroni() ? "true" : "quorum";
        cluster.ctl("edit-config", "--set", "failsafe_mode=" + mode, "--force", "--quiet");
        // Three HA cycles: to read the setting, to publish the failsafe key, and to read that key.
        Thread.sleep(Duration.ofSeconds(3L * contender.timings().loopWait()));
        List<ProcessHandle> store = server.flatMap(EtcdStore::process).stream().toList();
        long from = System.nanoTime();
        Signals.send("STOP", store);
        Thread.sleep(STORE_GONE);
        Signals.send("CONT", store);
        // The measurement includes the time to reacquire the lease.
        long back =
                System.nanoTime()
                        + Duration.ofSeconds(contender.timings().loopWait() + 2L).toNanos();
        screen.await(
                "writes resume",
                TIMEOUT,
                () -> System.nanoTime() - back > 0 && isAcknowledgedSince(back));
        contender.measured(Measure.STORE_GONE, seconds(longestGap(writers, from)));
    }

    private boolean isAcknowledgedSince(long nanos) {
        long[] times = acknowledged(writers);
        return times[times.length - 1] - nanos > 0;
    }

    /// PostgreSQL keeps running, but clients that rely on health checks cannot find the primary.
    private void restartAgent() throws IOException {
        Member member = primary();
        ProcessHandle agent =
                member.agent().orElseThrow(() -> new StepFailed(member.name() + " has no agent"));
        long from = System.nanoTime();
        agent.destroyForcibly();
        agent.onExit().join();
        member.start();
        screen.await("a primary is known again", TIMEOUT, () -> cluster.primary().isPresent());
        contender.measured(Measure.AGENT_RESTARTED, seconds(System.nanoTime() - from));
        screen.await("all standbys stream", TIMEOUT, this::isWhole);
    }

    /// Through the REST API, so that the start of a command-line tool is not measured. A candidate
    /// that lags under load is refused; then the request is repeated.
    private void switchOver() throws IOException {
        Member leader = primary();
        Member next = cluster.membersExcept(leader).getFirst();
        Map<String, Object> request = Map.of("leader", leader.name(), "candidate", next.name());
        long end = System.nanoTime() + TIMEOUT.toNanos();
        int status = leader.rest().post("/switchover", request).statusCode();
        while (status == 412 && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(SETTLED.toNanos());
            status = leader.rest().post("/switchover", request).statusCode();
        }
        if (status != 200) {
            throw new StepFailed("the switchover ended with HTTP status " + status);
        }
    }

    private static void startAgain(Member member) throws IOException {
        member.awaitAgentExit();
        member.start();
    }

    /// Injects a fault, waits until writes resume, reverts the fault, and waits until all standbys
    /// stream.
    ///
    /// @return the number of acknowledged rows that were lost
    private int gap(Measure measure, Event event, Event undo)
            throws IOException, InterruptedException, SQLException {
        long from = System.nanoTime();
        event.happen();
        screen.await("writes resume", TIMEOUT, () -> isAcceptedSince(from));
        contender.measured(measure, seconds(longestGap(writers, from)));
        undo.happen();
        screen.await("all standbys stream", TIMEOUT, this::isWhole);
        int before = lost.size();
        lost.addAll(Writers.lost(writers, cluster));
        return lost.size() - before;
    }

    /// Whether a server became writable after the given time and has stayed writable.
    private boolean isAcceptedSince(long nanos) {
        long now = System.nanoTime();
        return writers.stream()
                .map(writer -> writer.changes().getLast())
                .anyMatch(last ->
                        last.role() == ChaosWriter.Role.WRITABLE
                                && last.nanos() - nanos > 0
                                && now - last.nanos() > SETTLED.toNanos());
    }

    private static long[] acknowledged(List<ChaosWriter> writers) {
        return writers.stream()
                .flatMap(writer -> writer.rows().stream())
                .mapToLong(ChaosWriter.Row::doneNanos)
                .sorted()
                .toArray();
    }

    /// The longest write gap that ended after the given time, in nanoseconds.
    static long longestGap(List<ChaosWriter> writers, long nanos) {
        long[] times = acknowledged(writers);
        long longest = 0;
        for (int i = times.length - 1; i > 0 && times[i] - nanos > 0; i--) {
            longest = Math.max(longest, times[i] - times[i - 1]);
        }
        return longest;
    }

    private Member primary() {
        AtomicReference<Member> found = new AtomicReference<>();
        screen.await(
                "the primary is known",
                TIMEOUT,
                () -> {
                    cluster.primary().ifPresent(found::set);
                    return found.get() != null;
                });
        return found.get();
    }

    private static double seconds(long nanos) {
        return nanos / 1e9;
    }

    @Override
    public void close() {
        stopWriting();
        poolers.forEach(PgBouncer::close);
        cluster.close();
    }
}
