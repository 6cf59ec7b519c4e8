package io.tamada.tools.chaos.faults;

import io.tamada.harness.Member;
import io.tamada.tools.Signals;
import io.tamada.tools.chaos.Fault;
import io.tamada.tools.chaos.Strike;
import io.tamada.tools.chaos.Wait;
import io.tamada.tools.chaos.cluster.Logs;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Agents and PostgreSQL's processes die or stand still.
@NullMarked
public final class ProcessFaults {

    private static final Duration RESTART_MAX = Duration.ofSeconds(10);

    public static final List<Fault> ALL =
            List.of(
                    Fault.of("agent killed", s -> s.hold(List.of(s.victim().killAgent()))),
                    Fault.of(
                            "all agents killed",
                            s ->
                                    s.hold(
                                            s.arena().machines().stream()
                                                    .map(Machine::killAgent)
                                                    .toList())),
                    Fault.of(
                            "agent frozen",
                            s -> s.freeze(s.victim().member().agent().stream().toList())),
                    Fault.of(
                            "agent stopped and started",
                            s -> s.hold(List.of(s.victim().stopAgent()))),
                    Fault.of("postmaster killed", s -> s.victim().member().killPostmaster()),
                    Fault.of("second crash during recovery", ProcessFaults::crashTwice),
                    Fault.of(
                            "PostgreSQL frozen",
                            s -> s.freeze(s.victim().member().serverProcesses())),
                    Fault.of("a backend killed", s -> Signals.send("KILL", backend(s))),
                    Fault.of("a backend frozen", s -> s.freeze(backend(s))),
                    Fault.of("standby stalled", ProcessFaults::stall));

    private ProcessFaults() {}

    private static void crashTwice(Strike strike) throws IOException, InterruptedException {
        Member member = strike.victim().member();
        long since = System.nanoTime();
        Signals.send("KILL", member.serverProcesses());
        while (Wait.since(since).compareTo(RESTART_MAX) < 0
                && !strike.arena().logs().has(strike.victim(), since, Logs.STARTING)) {
            Thread.sleep(5);
        }
        member.killPostmaster();
        Signals.send("KILL", member.serverProcesses());
    }

    private static List<ProcessHandle> backend(Strike strike) {
        List<ProcessHandle> all =
                strike.victim().member().postmaster().stream()
                        .flatMap(ProcessHandle::children)
                        .toList();
        return all.isEmpty() ? all : List.of(all.get(strike.random().nextInt(all.size())));
    }

    /// Freezes a WAL receiver, that of a synchronous standby if there is one.
    private static void stall(Strike strike) throws IOException, InterruptedException {
        Member standby =
                strike.arena().cluster().synchronousStandbys().stream()
                        .findFirst()
                        .orElse(strike.other().member());
        strike.freeze(
                standby.serverProcesses().stream().filter(ProcessFaults::isWalReceiver).toList());
    }

    private static boolean isWalReceiver(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"))
                    .contains("walreceiver");
        } catch (IOException e) {
            return false;
        }
    }
}
