package io.tamada.simulator.sweep;

import io.tamada.simulator.invariant.Violation;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Counts the results of a sweep, and prints the first violation of each kind in each course.
/// Thread-safe.
final class SweepReport {

    private final Consumer<String> out;
    private final Set<String> printed = new HashSet<>();
    private final Map<Exemption, Integer> exempt = new EnumMap<>(Exemption.class);
    private final Map<String, Integer> violations = new TreeMap<>();
    private final Map<String, Trial.Result> slowest = new TreeMap<>();
    private int trials;

    SweepReport(Consumer<String> out) {
        this.out = out;
    }

    synchronized void add(Trial.Result result) {
        trials++;
        Course course = result.trial().course();
        Violation violation = result.violation();
        if (violation != null) {
            violations.merge(violation.invariant(), 1, Integer::sum);
            if (printed.add(course.name() + violation.invariant())) {
                out.accept(
                        "%s  %s: %s"
                                .formatted(
                                        result.trial().name(),
                                        violation.invariant(),
                                        violation.what()));
            }
        } else if (result.exemption() != null) {
            exempt.merge(result.exemption(), 1, Integer::sum);
        } else if (course.frozen() == null) {
            String group =
                    "ttl %2d s, %s"
                            .formatted(
                                    course.cluster().setup().ttlSeconds(),
                                    Course.word(course.event()));
            slowest.merge(
                    group,
                    result,
                    (one, other) -> one.gap().compareTo(other.gap()) >= 0 ? one : other);
        }
    }

    /// Prints the totals; true if there were trials, and none has failed.
    synchronized boolean summarize() {
        slowest.forEach((group, result) ->
                out.accept(
                        String.format(
                                Locale.ROOT,
                                "longest gap, %-33s %5.1f s  %s",
                                group + ":",
                                result.gap().toMillis() / 1000.0,
                                result.trial().name())));
        int failed = violations.values().stream().mapToInt(Integer::intValue).sum();
        out.accept(
                "%d losses, %d violations %s, exempt: %s"
                        .formatted(trials, failed, violations, exempt));
        if (failed > 0) {
            out.accept("replay one with: dev/sweep --trace --only NAME");
        }
        return trials > 0 && failed == 0;
    }
}
