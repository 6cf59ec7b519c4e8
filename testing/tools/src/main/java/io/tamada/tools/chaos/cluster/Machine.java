package io.tamada.tools.chaos.cluster;

import io.tamada.harness.Daemon;
import io.tamada.harness.Member;
import io.tamada.harness.PgBouncer;
import io.tamada.harness.Shell;
import io.tamada.tools.Signals;
import io.tamada.tools.chaos.Fault;
import io.tamada.tools.chaos.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// A member's host: its agent, PostgreSQL, PgBouncer and disk. Faults and operations can keep the
/// agent or the whole host down, and it starts when the last of them lets go.
@NullMarked
public final class Machine {

    public static final String VOLUME = "disk";
    private static final Duration STOP_MAX = Duration.ofSeconds(40);

    private final Lab lab;
    private final int index;
    private final Member member;
    private final PgBouncer pooler;
    private final Daemon poolerProcess;
    private final AtomicInteger agentHolds = new AtomicInteger();
    private final AtomicInteger hostHolds = new AtomicInteger();

    /// Keeps something down until it is closed.
    public interface Hold extends AutoCloseable {
        @Override
        void close() throws IOException;
    }

    public Machine(Lab lab, int index, Member member) throws IOException {
        this.lab = lab;
        this.index = index;
        this.member = member;
        pooler = new PgBouncer(member, "");
        poolerProcess = new Daemon(member.folder(), "pgbouncer");
        member.edit(lab.tls(index));
        member.edit("{site: %s, postgresql: {server_log: '%s'}}".formatted(site(), serverLog()));
    }

    public int index() {
        return index;
    }

    public Member member() {
        return member;
    }

    public String name() {
        return member.name();
    }

    public String site() {
        return index < Lab.SIZE - 1 ? "east" : "west";
    }

    String poolerAddress() {
        return pooler.address();
    }

    Path serverLog() {
        return member.folder().resolve("postgresql.log");
    }

    Path agentLog() {
        return member.folder().resolve("agent.log");
    }

    public Path disk() {
        return member.folder().resolve(VOLUME);
    }

    public boolean isUp() {
        return hostHolds.get() == 0;
    }

    /// Starts what should run and does not, as a service manager would.
    public synchronized void start() throws IOException {
        if (isUp() && poolerProcess.process().isEmpty()) {
            poolerProcess.start(
                    member.host()
                            .below(
                                    lab.path("pgbouncer").toString(),
                                    pooler.configuration().toString())
                            .enter(),
                    Map.of());
        }
        if (isUp() && agentHolds.get() == 0 && member.agent().isEmpty()) {
            member.start();
        }
    }

    /// With a namespace, these include the programs that have left their parents.
    public List<ProcessHandle> processes() throws IOException, InterruptedException {
        return Stream.of(
                        member.processes(),
                        poolerProcess.process().stream().toList(),
                        lab.network().processes(index))
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    public synchronized Hold killAgent() {
        member.agent().ifPresent(ProcessHandle::destroyForcibly);
        return hold(agentHolds);
    }

    /// Returns when the agent has exited, or was killed for taking too long.
    public Hold stopAgent() {
        Hold hold = hold(agentHolds);
        member.terminate();
        if (!Wait.until(STOP_MAX, () -> member.agent().isEmpty())) {
            member.agent().ifPresent(ProcessHandle::destroyForcibly);
        }
        return hold;
    }

    /// Kills all processes. It does not wait for them, as they cannot exit while the disk is
    /// frozen.
    public synchronized Hold kill() throws IOException, InterruptedException {
        Signals.send("STOP", processes());
        Signals.send("KILL", processes());
        return hold(hostHolds);
    }

    /// Also loses the host's memory, with every write that was not flushed.
    public synchronized Hold cutPower() throws IOException, InterruptedException {
        Hold hold = kill();
        loopDisk("cut");
        loopDisk("remount");
        empty(Lab.memory(index));
        return hold;
    }

    private synchronized Hold hold(AtomicInteger holds) {
        holds.incrementAndGet();
        return () -> {
            holds.decrementAndGet();
            start();
        };
    }

    /// Gives a host that is down an empty disk.
    public void format() throws IOException, InterruptedException {
        discardDisk();
        if (lab.has(Fault.Means.DISKS)) {
            loopDisk("format");
        } else if (lab.has(Fault.Means.DIVISION)) {
            Shell.PLAIN.run(
                    List.of("mount", "-t", "tmpfs", "-o", "size=700m,mode=755", "tmpfs"), disk());
        }
        lab.handOver(disk());
        Shell.PLAIN.run("sync", "--file-system", disk());
    }

    public void discardDisk() throws IOException, InterruptedException {
        Files.createDirectories(disk());
        if (lab.has(Fault.Means.DIVISION)) {
            loopDisk("release");
            empty(Lab.memory(index));
        }
        empty(disk());
    }

    /// Runs an action of `dev/support/disk`.
    public void loopDisk(String action) throws IOException, InterruptedException {
        Shell.PLAIN.run(
                List.of(),
                lab.path("disk-tool"),
                action,
                disk(),
                lab.path("root").resolve(name() + ".image"),
                "800M");
    }

    private static void empty(Path folder) throws IOException, InterruptedException {
        Shell.PLAIN.run("find", folder, "-mindepth", 1, "-delete");
    }

    @Override
    public String toString() {
        return name();
    }
}
