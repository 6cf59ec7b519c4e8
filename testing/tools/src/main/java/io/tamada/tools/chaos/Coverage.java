package io.tamada.tools.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/// How often each pair of operation and fault has run. Its file has a line for each time, and runs
/// can share it.
@NullMarked
final class Coverage {

    private final Path file;
    private List<String> lines = List.of();

    Coverage(Path file) throws IOException {
        this.file = file;
        append(List.of());
    }

    void add(Plan plan) throws IOException {
        append(plan.aims().stream().map(aim -> line(plan.operation(), aim.fault())).toList());
    }

    private void append(List<String> more) throws IOException {
        Files.write(file, more, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        lines = Files.readAllLines(file);
    }

    private static String line(Operation operation, Fault fault) {
        return operation.name() + "\t" + fault.name();
    }

    int runs(Operation operation, Fault fault) {
        return Collections.frequency(lines, line(operation, fault));
    }

    IntStream runs(Operation operation, List<Fault> faults) {
        return faults.stream().mapToInt(fault -> runs(operation, fault));
    }

    /// A table with a column for each operation and a row for each fault.
    String table(List<Operation> operations, List<Fault> faults) {
        long tried =
                operations.stream()
                        .flatMapToInt(operation -> runs(operation, faults))
                        .filter(runs -> runs > 0)
                        .count();
        StringBuilder text =
                new StringBuilder(
                        "pairs of operation and fault that have run: %d of %d\n"
                                .formatted(tried, operations.size() * faults.size()));
        for (int i = 0; i < operations.size(); i++) {
            text.append("  |".repeat(i)).append("  ").append(operations.get(i).name()).append('\n');
        }
        for (Fault fault : faults) {
            for (Operation operation : operations) {
                int runs = runs(operation, fault);
                text.append(runs == 0 ? "  ." : "%3d".formatted(runs));
            }
            text.append("  ").append(fault.name()).append('\n');
        }
        return text.toString();
    }
}
