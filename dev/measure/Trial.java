package demo;

import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Host;
import io.tamada.harness.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/// One cluster of a contender: it starts, idles, answers, and has the same done to it as all others.
final class Trial implements AutoCloseable {

    private static final int SIZE = 3;
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    /// A new primary that has accepted writes for so long is there to stay.
    private static final Duration SETTLED = Duration.ofMillis(500);

    /// A frozen agent wakes up so long after another member has taken over.
    private static final Duration FROZEN_ON = Duration.ofSeconds(5);

    private static final Duration STORE_GONE = Duration.ofSeconds(40);
    private static final int REST_SECONDS = 5;
    private static final int LISTS = 5;

    private final Contender contender;
    private final Screen screen;
    private final Optional<EtcdStore> server;
    private final Cluster cluster;
    private final Set<Long> lost = new HashSet<>();
    private List<NodeWriter> writers = List.of();
    private int writersMade;

    /// Something that is done to the cluster, or undone.
    private interface Event {
        void happen() throws IOException, InterruptedException;
    }

    Trial(Contender contender, Path folder, Benchmark.Programs programs, Screen screen) throws IOException {
        this.contender = contender;
        this.screen = screen;
        List<Host> hosts = Collections.nCopies(SIZE, contender.host());
        server = contender.isEmbedded()
                ? Optional.empty()
                : Optional.of(new EtcdStore(
                        Files.createDirectories(folder.resolve("etcd")), programs.etcd().toString(), Host.LOOPBACK));
        ClusterBuilder builder = new ClusterBuilder(folder, contender.software(), programs.postgres())
                .hosts(hosts)
                .timings(contender.timings());
        server.ifPresent(builder::dcs);
        cluster = builder.build();
    }

    // ---- without faults

    void start() throws IOException, InterruptedException {
        screen.title(contender.title() + ": start");
        if (server.isPresent()) {
            server.get().start();
            screen.await("the store answers", PATIENCE, () -> server.get().requests().isPresent());
        }
        write();
        long began = System.nanoTime();
        cluster.start();
        screen.await("first write acknowledged", PATIENCE, () -> writers.stream().anyMatch(writer -> writer.count() > 0));
        screen.await("two standbys stream", PATIENCE, this::isWhole);
        contender.measured(Measure.STREAMING, seconds(System.nanoTime() - began));
        contender.measured(Measure.FIRST_WRITE, seconds(acknowledged()[0] - began));
        stopWriting();
    }

    private void write() {
        List<NodeWriter> begun = new ArrayList<>();
        for (Member member : cluster.members()) {
            begun.add(new NodeWriter(member, writersMade++));
        }
        writers = begun;
    }

    private void stopWriting() {
        writers.forEach(NodeWriter::close);
    }

    private boolean isWhole() {
        return cluster.streaming() == SIZE - 1;
    }

    /// What was used until a moment.
    ///
    /// @param requests to the store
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
            contender.measured(member == leader ? Measure.LEADER_MEMORY : Measure.REPLICA_MEMORY, now.megabytes());
            contender.measured(member == leader ? Measure.LEADER_TIME : Measure.REPLICA_TIME, used);
        }
        if (before.requests().isPresent() && after.requests().isPresent()) {
            contender.measured(Measure.STORE_REQUESTS, (after.requests().get() - before.requests().get()) / minutes);
        }
    }

    void ask() throws IOException, InterruptedException {
        screen.title(contender.title() + ": questions");
        String address = primary().restAddress();
        // The first run warms up.
        PrimaryLoad.of(address, REST_SECONDS);
        PrimaryLoad.Result load = PrimaryLoad.of(address, REST_SECONDS);
        contender.measured(Measure.REST_RATE, load.perSecond());
        contender.measured(Measure.REST_SLOWEST, load.slowestMillis());
        if (load.failures() > 0) {
            screen.say(load.failures() + " requests failed");
        }
        cluster.ctl("list");
        screen.await("what the first list leaves behind is ready", PATIENCE, this::isListPrepared);
        for (int i = 0; i < LISTS; i++) {
            long began = System.nanoTime();
            cluster.ctl("list");
            contender.measured(Measure.LIST, seconds(System.nanoTime() - began));
        }
    }

    /// Tamada's tool makes a cache of its classes in the background.
    private boolean isListPrepared() {
        Path libraries = contender.software().ctl().resolveSibling("../lib").normalize();
        if (!Files.isDirectory(libraries)) {
            return true;
        }
        try (Stream<Path> files = Files.list(libraries)) {
            return files.noneMatch(file -> file.toString().endsWith(".making"));
        } catch (IOException e) {
            return false;
        }
    }

    // ---- faults

    void suffer() throws IOException, InterruptedException, SQLException {
        screen.title(contender.title() + ": faults");
        write();
        screen.await("writes flow", PATIENCE, () -> isAcceptedSince(0));
        int missing = 0;
        Member first = primary();
        missing += gap(Measure.POSTMASTER_KILLED, first::killPostmaster, () -> {});
        restartAgent();
        missing += gap(Measure.SWITCHOVER, this::switchOver, () -> {});
        Member second = primary();
        missing += gap(Measure.AGENT_STOPPED, second::terminate, () -> startAgain(second));
        Member third = primary();
        missing += gap(Measure.HOST_LOST, third::killHost, third::start);
        contender.measured(Measure.OTHERS_LOST, missing);
        long from = System.nanoTime();
        contender.measured(Measure.FROZEN_LOST, freeze(Measure.AGENT_FROZEN, primary().agent().stream().toList()));
        long both = Overlap.among(writers).stream()
                .filter(overlap -> overlap.fromNanos() - from > 0)
                .mapToLong(overlap -> overlap.length().toNanos())
                .sum();
        contender.measured(Measure.FROZEN_OVERLAP, seconds(both));
        contender.measured(Measure.THAWED_LOST, freeze(Measure.MEMBER_FROZEN, primary().processes()));
        loseStore();
        stopWriting();
    }

    /// Until a while after another has taken over.
    ///
    /// @return how many acknowledged rows are lost
    private int freeze(Measure measure, List<ProcessHandle> processes) throws IOException, InterruptedException, SQLException {
        return gap(measure, () -> Injector.signal("STOP", processes), () -> {
            Thread.sleep(FROZEN_ON);
            Injector.signal("CONT", processes);
        });
    }

    private void loseStore() throws IOException, InterruptedException {
        String mode = contender.software().isPatroni() ? "true" : "quorum";
        cluster.ctl("edit-config", "--set", "failsafe_mode=" + mode, "--force", "--quiet");
        // A turn to see it, one to publish who has to consent, one to see that.
        Thread.sleep(Duration.ofSeconds(3L * contender.timings().loopWait()));
        List<ProcessHandle> store = server.flatMap(EtcdStore::process).stream().toList();
        long from = System.nanoTime();
        Injector.signal("STOP", store);
        Thread.sleep(STORE_GONE);
        Injector.signal("CONT", store);
        // The way back to a lease belongs to it.
        long back = System.nanoTime() + Duration.ofSeconds(contender.timings().loopWait() + 2L).toNanos();
        screen.await("writes go on", PATIENCE, () -> System.nanoTime() - back > 0 && isAcknowledgedSince(back));
        contender.measured(Measure.STORE_GONE, seconds(longestGapSince(from)));
    }

    private boolean isAcknowledgedSince(long nanos) {
        long[] times = acknowledged();
        return times[times.length - 1] - nanos > 0;
    }

    /// PostgreSQL runs on, and clients that ask a member's agent for the primary don't find it.
    private void restartAgent() throws IOException {
        Member member = primary();
        ProcessHandle agent = member.agent().orElseThrow(() -> new StepFailed(member.name() + " has no agent"));
        long from = System.nanoTime();
        agent.destroyForcibly();
        agent.onExit().join();
        member.start();
        screen.await("a primary is known again", PATIENCE, () -> cluster.primary().isPresent());
        contender.measured(Measure.AGENT_RESTARTED, seconds(System.nanoTime() - from));
        screen.await("all stream", PATIENCE, this::isWhole);
    }

    private void switchOver() throws IOException, InterruptedException {
        screen.await("somebody can take over", PATIENCE, () -> !cluster.asynchronousStandbys().isEmpty());
        String next = cluster.asynchronousStandbys().stream().findFirst().orElseThrow(() -> new StepFailed("nobody can take over")).name();
        cluster.ctl("switchover", "--candidate", next, "--force");
    }

    private static void startAgain(Member member) throws IOException {
        member.awaitAgentExit();
        member.start();
    }

    /// Does something, waits until somebody new accepts writes, undoes it, and waits until all stream.
    ///
    /// @return how many acknowledged rows are lost
    private int gap(Measure measure, Event event, Event undo) throws IOException, InterruptedException, SQLException {
        long from = System.nanoTime();
        event.happen();
        screen.await("writes go on", PATIENCE, () -> isAcceptedSince(from));
        contender.measured(measure, seconds(longestGapSince(from)));
        undo.happen();
        screen.await("all stream", PATIENCE, this::isWhole);
        Set<Long> missing = Acknowledged.missing(writers, cluster);
        missing.removeAll(lost);
        lost.addAll(missing);
        return missing.size();
    }

    /// Whether a server accepts writes that began to do so after a moment.
    private boolean isAcceptedSince(long nanos) {
        long now = System.nanoTime();
        return writers.stream().map(writer -> writer.changes().getLast()).anyMatch(last ->
                last.role() == NodeWriter.Role.WRITABLE && last.nanos() - nanos > 0 && now - last.nanos() > SETTLED.toNanos());
    }

    private long[] acknowledged() {
        return writers.stream()
                .flatMap(writer -> writer.rows().stream())
                .mapToLong(NodeWriter.Row::acknowledgedNanos)
                .sorted()
                .toArray();
    }

    private long longestGapSince(long nanos) {
        long[] times = acknowledged();
        long longest = 0;
        for (int i = times.length - 1; i > 0 && times[i] - nanos > 0; i--) {
            longest = Math.max(longest, times[i] - times[i - 1]);
        }
        return longest;
    }

    private Member primary() {
        AtomicReference<Member> found = new AtomicReference<>();
        screen.await("the primary is known", PATIENCE, () -> {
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
        cluster.close();
    }
}
