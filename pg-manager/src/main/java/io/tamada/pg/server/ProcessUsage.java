package io.tamada.pg.server;

import io.tamada.pg.os.OsProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// The counters of one process, including the children it has waited for. Source: proc(5).
///
/// @param ticks CPU time, in hundredths of a second
/// @param bytes bytes read from and written to files
public record ProcessUsage(long ticks, long bytes, char state) {

    static final ProcessUsage NONE = new ProcessUsage(0, 0, 'X');

    /// False on a kernel without I/O accounting.
    static final boolean COUNTS_BYTES = Files.isReadable(Path.of("/proc/self/io"));

    /// [#NONE] for a process that has ended.
    public static ProcessUsage of(OsProcess process) {
        String stat = read(process, "stat");
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        if (fields.length < 15) {
            return NONE;
        }
        long ticks = Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum();
        return new ProcessUsage(
                ticks, sum(read(process, "io"), "rchar:", "wchar:"), fields[0].charAt(0));
    }

    /// Returns the number of context switches. It stays constant while the process does not run.
    public static long contextSwitches(OsProcess process) {
        return sum(
                read(process, "status"), "voluntary_ctxt_switches:", "nonvoluntary_ctxt_switches:");
    }

    boolean waitsForDisk() {
        return state == 'D';
    }

    public boolean isSleeping() {
        return state == 'S';
    }

    public boolean isRunnable() {
        return state == 'R';
    }

    /// Whether a signal or a debugger has stopped the process.
    public boolean isStopped() {
        return state == 'T' || state == 't';
    }

    private static long sum(String text, String first, String second) {
        return text.lines()
                .filter(line -> line.startsWith(first) || line.startsWith(second))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1).strip()))
                .sum();
    }

    private static String read(OsProcess process, String name) {
        try {
            return Files.readString(
                    Path.of("/proc", Long.toString(process.pid()), name),
                    StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
