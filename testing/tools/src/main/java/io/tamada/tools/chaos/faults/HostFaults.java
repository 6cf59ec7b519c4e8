package io.tamada.tools.chaos.faults;

import io.tamada.harness.Cluster;
import io.tamada.harness.Shell;
import io.tamada.tools.chaos.Clocks;
import io.tamada.tools.chaos.Fault;
import io.tamada.tools.chaos.Strike;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/// Hosts, their disks and their clocks fail.
@NullMarked
public final class HostFaults {

    private static final int CLOCK_SECONDS_MAX = 900;

    /// The lease guard of a host that resumes competes with the server for the CPU.
    private static final Duration GUARD_WAKES = Duration.ofMillis(500);

    public static final List<Fault> ALL =
            List.of(
                    Fault.of("member killed", s -> kill(s, s.victim()::equals)),
                    Fault.of("all members killed", s -> kill(s, _ -> true)),
                    Fault.of(
                            "site lost",
                            s -> kill(s, each -> each.site().equals(s.victim().site()))),
                    Fault.of("member frozen", HostFaults::freeze),
                    Fault.of(
                            "power loss",
                            s -> s.hold(List.of(s.victim().cutPower())),
                            Fault.Means.DISKS),
                    Fault.of("host lost for good", HostFaults::lose),
                    Fault.of("disk full", HostFaults::fillDisk, Fault.Means.DIVISION),
                    Fault.of("disk frozen", HostFaults::freezeDisk, Fault.Means.DISKS),
                    Fault.of("clock stepped", HostFaults::stepClock, Fault.Means.CLOCKS));

    private HostFaults() {}

    private static void kill(Strike strike, Predicate<Machine> which)
            throws IOException, InterruptedException {
        List<Machine.Hold> holds = new ArrayList<>();
        for (Machine machine : strike.arena().machines()) {
            if (which.test(machine)) {
                holds.add(machine.kill());
            }
        }
        strike.hold(holds);
    }

    private static void freeze(Strike strike) throws IOException, InterruptedException {
        long from = System.nanoTime();
        strike.freeze(strike.victim().processes());
        strike.round()
                .allowances()
                .unfenced(strike.victim(), from, System.nanoTime() + GUARD_WAKES.toNanos());
    }

    /// The others must serve without it. Only then does an empty host take its place.
    private static void lose(Strike strike) throws IOException, InterruptedException {
        Machine.Hold gone = strike.victim().kill();
        strike.round()
                .afterwards(() -> {
                    strike.round().operator().restoreService(Cluster.TIMEOUT);
                    strike.round().say(strike.victim() + " is replaced");
                    strike.victim().format();
                    if (strike.arena().isUpgraded()) {
                        strike.victim()
                                .member()
                                .edit(
                                        "postgresql: {bin_dir: '%s'}"
                                                .formatted(
                                                        strike.arena()
                                                                .lab()
                                                                .path("new-postgresql")));
                    }
                    gone.close();
                });
    }

    private static void fillDisk(Strike strike) throws IOException, InterruptedException {
        Path ballast = strike.victim().disk().resolve("ballast");
        synchronized (strike.victim()) {
            Shell.PLAIN.run(
                    List.of(
                            "sh",
                            "-c",
                            "fallocate --length \"$1\" \"$0\"; cat /dev/zero >>\"$0\"; test -s \"$0\""),
                    ballast,
                    strike.victim().disk().toFile().getUsableSpace());
        }
        strike.hold();
        synchronized (strike.victim()) {
            Files.deleteIfExists(ballast);
            Shell.PLAIN.run("sync", strike.victim().disk());
        }
    }

    /// Members tolerate a frozen disk for a while, so this lasts longer than other faults.
    private static void freezeDisk(Strike strike) throws IOException, InterruptedException {
        synchronized (strike.victim()) {
            strike.victim().loopDisk("freeze");
        }
        for (int i = 0; i < 3; i++) {
            strike.hold();
        }
        strike.victim().loopDisk("thaw");
    }

    private static void stepClock(Strike strike) throws IOException, InterruptedException {
        Clocks clocks = strike.arena().lab().clocks();
        clocks.step(
                strike.victim().index(),
                strike.random().nextInt(-CLOCK_SECONDS_MAX, CLOCK_SECONDS_MAX));
        strike.hold();
        clocks.step(strike.victim().index(), 0);
    }
}
