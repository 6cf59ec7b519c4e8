package demo;

import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Injects faults into a cluster, and reverts them.
final class Injector {

    private static final int BLOCK = 1 << 20;
    private static final int STOP_SECONDS_MAX = 20;
    private static final int CLOCK_SECONDS_MAX = 900;

    private final Cluster cluster;
    private final Network network;
    private final Clocks clocks;
    private final Optional<EtcdStore> store;

    Injector(Arena arena) {
        this.cluster = arena.cluster();
        this.network = arena.network();
        this.clocks = arena.clocks();
        this.store = arena.server();
    }

    /// Reverts a fault.
    interface Undo {
        void run() throws IOException, InterruptedException;
    }

    private static final Undo NOTHING = () -> {};

    Undo inflict(Fault fault, int number) throws IOException, InterruptedException {
        Member victim = cluster.members().get(number);
        int other = (number + fault.other()) % cluster.members().size();
        return switch (fault.kind()) {
            case KILL_AGENT -> {
                victim.agent().ifPresent(ProcessHandle::destroyForcibly);
                yield () -> start(victim);
            }
            case FREEZE_AGENT -> freeze(victim.agent().stream().toList());
            case KILL_POSTMASTER -> {
                victim.killPostmaster();
                yield NOTHING;
            }
            case FREEZE_SERVER -> freeze(victim.serverProcesses());
            case KILL_BACKEND -> {
                backend(victim, fault.number()).forEach(ProcessHandle::destroyForcibly);
                yield NOTHING;
            }
            case FREEZE_BACKEND -> freeze(backend(victim, fault.number()));
            case KILL_MEMBER -> {
                kill(victim);
                yield () -> start(victim);
            }
            case FREEZE_MEMBER -> freeze(victim.processes());
            case RESTART_AGENT -> stopAndStart(victim);
            case RESTART_SERVER -> operator("restart", Cluster.SCOPE, victim.name(), "--force");
            case SWITCHOVER -> operator("switchover", "--force");
            case KILL_AGENTS -> {
                cluster.members()
                        .forEach(
                                member -> member.agent().ifPresent(ProcessHandle::destroyForcibly));
                yield this::startAll;
            }
            case KILL_MEMBERS -> {
                cluster.members().forEach(Injector::kill);
                yield this::startAll;
            }
            case CUT_ONE_WAY -> cut(one(number, other));
            case CUT -> cut(both(number, other));
            case ISOLATE -> isolate(number);
            case FILL_DISK -> fill(victim.folder().resolve("ballast"));
            case FREEZE_DISK -> freezeDisk(victim.folder());
            case STEP_CLOCK -> stepClock(number, fault);
            case KILL_STORE -> {
                server().process().ifPresent(ProcessHandle::destroyForcibly);
                yield server()::start;
            }
            case FREEZE_STORE -> freeze(server().process().stream().toList());
            case RESTART_STORE -> {
                Optional<ProcessHandle> stopping = server().process();
                stopping.ifPresent(ProcessHandle::destroy);
                yield () -> {
                    if (stopping.isPresent() && !hasEnded(stopping.get())) {
                        stopping.get().destroyForcibly();
                    }
                    server().start();
                };
            }
            case CUT_FROM_STORE -> cut(both(number, storeNumber()));
            case CUT_TO_STORE -> cut(one(number, storeNumber()));
            case CUT_BY_STORE -> cut(one(storeNumber(), number));
        };
    }

    /// Does not wait for the processes to exit: they cannot while their disk is frozen.
    private static void kill(Member victim) {
        victim.processes().forEach(ProcessHandle::destroyForcibly);
    }

    private EtcdStore server() {
        return store.orElseThrow();
    }

    /// The network index of the DCS server, which follows those of the members.
    private int storeNumber() {
        return cluster.members().size();
    }

    private Undo stepClock(int number, Fault fault) throws IOException {
        int seconds = (int) (fault.lasting().toMillis() % CLOCK_SECONDS_MAX);
        clocks.step(number, fault.other() % 2 == 0 ? seconds : -seconds);
        return () -> clocks.step(number, 0);
    }

    /// Waits only for the agent that was signalled: another fault may have killed it and started a
    /// new one.
    private static Undo stopAndStart(Member victim) {
        Optional<ProcessHandle> stopping = victim.agent();
        stopping.ifPresent(ProcessHandle::destroy);
        return () -> {
            if (stopping.isPresent() && !hasEnded(stopping.get())) {
                stopping.get().destroyForcibly();
                hasEnded(stopping.get());
            }
            start(victim);
        };
    }

    private static boolean hasEnded(ProcessHandle process) throws InterruptedException {
        try {
            process.onExit().get(STOP_SECONDS_MAX, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    private static void start(Member member) throws IOException {
        if (member.agent().isEmpty()) {
            member.start();
        }
    }

    private void startAll() throws IOException {
        for (Member member : cluster.members()) {
            start(member);
        }
    }

    private static Undo freeze(List<ProcessHandle> processes)
            throws IOException, InterruptedException {
        signal("STOP", processes);
        return () -> signal("CONT", processes);
    }

    static void signal(String name, List<ProcessHandle> processes)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("kill", "-" + name));
        processes.stream()
                .filter(ProcessHandle::isAlive)
                .forEach(process -> command.add(Long.toString(process.pid())));
        if (command.size() > 2) {
            // The exit code is ignored, because a process may have exited in the meantime.
            new ProcessBuilder(command).redirectErrorStream(true).start().waitFor();
        }
    }

    /// Returns one child of the postmaster; empty if it has none.
    private static List<ProcessHandle> backend(Member victim, int which) {
        List<ProcessHandle> backends =
                victim.postmaster().stream().flatMap(ProcessHandle::children).toList();
        return backends.isEmpty() ? List.of() : List.of(backends.get(which % backends.size()));
    }

    /// Runs a `tamadactl` command in the background, without waiting for its result.
    private Undo operator(String... command) {
        Thread.ofVirtual()
                .start(() -> {
                    try {
                        cluster.ctl(command);
                    } catch (IOException e) {
                        // The cluster may refuse the command during a fault.
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
        return NOTHING;
    }

    private Undo isolate(int number) throws IOException, InterruptedException {
        List<int[]> ways = new ArrayList<>();
        // Includes the external DCS server, if there is one.
        for (int i = 0; i < cluster.members().size() + (store.isPresent() ? 1 : 0); i++) {
            if (i != number) {
                ways.addAll(both(number, i));
            }
        }
        return cut(ways);
    }

    private static List<int[]> one(int from, int to) {
        return List.of(new int[] {from, to});
    }

    private static List<int[]> both(int one, int other) {
        return List.of(new int[] {one, other}, new int[] {other, one});
    }

    private Undo cut(List<int[]> ways) throws IOException, InterruptedException {
        for (int[] way : ways) {
            network.cut(way[0], way[1]);
        }
        return () -> {
            for (int[] way : ways) {
                try {
                    network.heal(way[0], way[1]);
                } catch (IOException e) {
                    // An overlapping fault on the same link has ended and already restored it.
                }
            }
        };
    }

    /// Blocks writes to the disk, but not reads. If it is already frozen, the earlier fault thaws
    /// it.
    private static Undo freezeDisk(Path disk) throws IOException, InterruptedException {
        boolean frozen =
                new ProcessBuilder("fsfreeze", "--freeze", disk.toString()).start().waitFor() == 0;
        return frozen
                ? () ->
                        new ProcessBuilder("fsfreeze", "--unfreeze", disk.toString())
                                .start()
                                .waitFor()
                : NOTHING;
    }

    private static Undo fill(Path ballast) {
        try (OutputStream out = Files.newOutputStream(ballast)) {
            byte[] block = new byte[BLOCK];
            while (true) {
                out.write(block);
            }
        } catch (IOException e) {
            return () -> Files.deleteIfExists(ballast);
        }
    }
}
