package io.tamada.tools.chaos.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Follows the logs of the agents and of PostgreSQL. They tell when a step begins, and what a
/// server did while no client could see it.
@NullMarked
public final class Logs {

    /// What PostgreSQL logs when it starts as a primary or has been promoted.
    public static final String WRITABLE = "database system is ready to accept connections";

    /// What PostgreSQL logs first, followed by its version.
    public static final String STARTING = "starting PostgreSQL ";

    /// A line that was written between two clock readings.
    public record Line(Machine machine, long afterNanos, long beforeNanos, String text) {}

    private final List<Machine> machines;
    private final Map<Path, Long> positions = new HashMap<>();
    private final List<Line> lines = new ArrayList<>();
    private long lastRead = System.nanoTime();

    public Logs(List<Machine> machines) {
        this.machines = machines;
    }

    public synchronized void read() throws IOException {
        long begun = System.nanoTime();
        for (Machine machine : machines) {
            read(machine, machine.agentLog());
            read(machine, machine.serverLog());
        }
        lastRead = begun;
    }

    private void read(Machine machine, Path file) throws IOException {
        long position = positions.getOrDefault(file, 0L);
        if (file.toFile().length() <= position) {
            return;
        }
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(position);
            String text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
            int end = text.lastIndexOf('\n') + 1;
            text.substring(0, end)
                    .lines()
                    .forEach(line ->
                            lines.add(new Line(machine, lastRead, System.nanoTime(), line)));
            positions.put(file, position + end);
        }
    }

    /// The lines with this text since a clock reading, oldest first.
    public synchronized List<Line> since(long nanos, String text) {
        return lines.reversed().stream()
                .takeWhile(line -> line.beforeNanos() - nanos > 0)
                .filter(line -> line.text().contains(text))
                .toList()
                .reversed();
    }

    public boolean has(Machine machine, long sinceNanos, String text) {
        return since(sinceNanos, text).stream().anyMatch(line -> line.machine().equals(machine));
    }
}
