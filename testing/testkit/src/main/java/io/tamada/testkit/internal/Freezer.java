package io.tamada.testkit.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Suspends local processes with SIGSTOP, and resumes them. Without `/proc`, as on macOS, it cannot
/// wait for a process to stop.
public final class Freezer {

    // The states of proc_pid_stat(5).
    private static final String STOPPED = "Tt";
    private static final String ZOMBIE = "Z";

    private Freezer() {}

    /// Suspends the process, and returns when none of its threads is running. No response is sent
    /// after that.
    ///
    /// @throws AssertionError if the process does not stop
    public static void freeze(ProcessHandle process) {
        signal("-STOP", process);
        Eventually.await(process.pid() + " stops", () -> isIn(STOPPED, process));
    }

    /// Suspends processes that come and go, such as those of a server. One that exits first is
    /// skipped, and one that starts meanwhile is suspended too.
    ///
    /// @param family lists the current processes, parents first
    /// @throws AssertionError if a process neither stops nor exits
    public static void freezeAll(Supplier<List<ProcessHandle>> family) {
        Set<ProcessHandle> known = new HashSet<>();
        List<ProcessHandle> added;
        do {
            added = family.get().stream().filter(process -> !known.contains(process)).toList();
            for (ProcessHandle process : added) {
                signal("-STOP", process);
                Eventually.await(
                        process.pid() + " stops or exits",
                        () -> !process.isAlive() || isIn(STOPPED + ZOMBIE, process));
            }
        } while (known.addAll(added));
    }

    public static void thaw(ProcessHandle process) {
        signal("-CONT", process);
    }

    private static void signal(String name, ProcessHandle process) {
        try {
            // A minimal host has only the shell's kill.
            new ProcessBuilder("sh", "-c", "kill " + name + " " + process.pid()).start().waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Whether every thread is in one of these states.
    private static boolean isIn(String states, ProcessHandle process) {
        if (Files.notExists(Path.of("/proc/self"))) {
            return true;
        }
        try (Stream<Path> threads =
                Files.list(Path.of("/proc", Long.toString(process.pid()), "task"))) {
            List<Path> all = threads.toList();
            for (Path thread : all) {
                String stat = Files.readString(thread.resolve("stat"));
                // The state follows the command name, which may contain any character and ends with
                // ')'.
                if (states.indexOf(stat.charAt(stat.lastIndexOf(')') + 2)) < 0) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            // A thread has just exited.
            return false;
        }
    }
}
