package io.tamada.tools.measure;

import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// One configuration in the comparison, and its results.
final class Contender {

    private final String title;
    private final Software software;
    private final Timings timings;
    private final boolean embedded;
    private final Map<Measure, List<Double>> results = new EnumMap<>(Measure.class);

    /// @param embedded whether it uses the embedded DCS; then only the part `quorum` injects faults
    Contender(String title, Software software, Timings timings, boolean embedded) {
        this.title = title;
        this.software = software;
        this.timings = timings;
        this.embedded = embedded;
    }

    String title() {
        return title;
    }

    Software software() {
        return software;
    }

    Timings timings() {
        return timings;
    }

    boolean isEmbedded() {
        return embedded;
    }

    void measured(Measure what, double value) {
        results.computeIfAbsent(what, _ -> new ArrayList<>()).add(value);
        System.out.println("   " + title + ": " + what.text() + ": " + what.show(value));
    }

    /// Returns the median, or NaN without results. For [Measure#OTHERS_LOST] it returns the sum.
    double median(Measure what) {
        List<Double> sorted = results.getOrDefault(what, List.of()).stream().sorted().toList();
        int middle = sorted.size() / 2;
        if (what == Measure.OTHERS_LOST && !sorted.isEmpty()) {
            return sorted.stream().mapToDouble(rows -> rows).sum();
        }
        return sorted.isEmpty()
                ? Double.NaN
                : sorted.size() % 2 == 1
                        ? sorted.get(middle)
                        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }

    /// Formats the median, with the range in parentheses if the values differ.
    String cell(Measure what) {
        List<Double> values = results.getOrDefault(what, List.of());
        if (values.isEmpty()) {
            return "–";
        }
        String median = what.show(median(what));
        String range =
                values.stream()
                        .sorted()
                        .map(what::show)
                        .distinct()
                        .collect(
                                Collectors.collectingAndThen(
                                        Collectors.toList(),
                                        all ->
                                                all.size() < 2
                                                        ? ""
                                                        : " ("
                                                                + all.getFirst().split(" ", -1)[0]
                                                                + "–"
                                                                + all.getLast().split(" ", -1)[0]
                                                                + ")"));
        return what == Measure.OTHERS_LOST ? median : median + range;
    }
}
