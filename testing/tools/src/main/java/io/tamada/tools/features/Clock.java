package io.tamada.tools.features;

import io.tamada.harness.Cluster;
import io.tamada.testkit.internal.Eventually.Condition;
import io.tamada.tools.StepFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;

/// Times actions, in milliseconds.
final class Clock {

    private static final long POLL_MILLIS = 10;

    interface Action {
        void run() throws Exception;
    }

    private Clock() {}

    static double time(Action action) throws Exception {
        return time(action, () -> true);
    }

    /// Returns the time until the action has returned and its effect shows.
    static double time(Action action, Condition effect) throws Exception {
        long began = System.nanoTime();
        action.run();
        while (!shows(effect)) {
            if (System.nanoTime() - began > Cluster.TIMEOUT.toNanos()) {
                throw new StepFailed("no effect after " + Cluster.TIMEOUT.toSeconds() + " s");
            }
            Thread.sleep(POLL_MILLIS);
        }
        return (System.nanoTime() - began) / 1e6;
    }

    private static boolean shows(Condition effect) throws Exception {
        try {
            return effect.holds();
        } catch (SQLException _) {
            return false;
        }
    }

    /// Returns the CPU time of the programs that the action runs.
    static double cpu(Action action) throws Exception {
        long before = ticksOfChildren();
        action.run();
        return (ticksOfChildren() - before) * 10;
    }

    /// `cutime` and `cstime` of proc_pid_stat(5), in hundredths of a second.
    private static long ticksOfChildren() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(") ") + 2).split(" ", -1);
        return Long.parseLong(fields[13]) + Long.parseLong(fields[14]);
    }
}
