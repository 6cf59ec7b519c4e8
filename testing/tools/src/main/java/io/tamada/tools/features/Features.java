package io.tamada.tools.features;

import io.tamada.tools.Flags;
import io.tamada.tools.features.Row.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Measures the [Rows] in each column, and prints the table in Markdown.
///
/// Started by the script `dev/benchmark`, which documents the options.
public final class Features {

    private static final String NOTHING = "–";
    private static final String FAILED = "FAILED";

    private record Place(Row row, Column column) {}

    private final Map<Place, String> cells = new HashMap<>();
    private final int runs;
    private final Pattern chosen;

    private Features(int runs, Pattern chosen) {
        this.runs = runs;
        this.chosen = chosen;
    }

    /// @param arguments working directory, PostgreSQL binary directory, report file; then `runs=`,
    ///   `on=` (columns), `rows=` (a pattern), and `fact=` for the report's header lines
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Locale.setDefault(Locale.ROOT);
        Logger.getLogger("").setLevel(Level.SEVERE);
        Flags flags = new Flags(List.of(arguments).subList(3, arguments.length));
        Features features =
                new Features(
                        Integer.parseInt(flags.value("runs").orElseThrow()),
                        Pattern.compile(flags.value("rows").orElse("")));
        List<Section> sections = Rows.all();
        List<Column> columns = flags.list("on").stream().map(Column::named).toList();
        for (Column column : columns) {
            try (Site site = new Site(Path.of(arguments[0]), Path.of(arguments[1]), column)) {
                sections.forEach(section -> features.measure(section, site));
            }
        }
        String report = flags.facts() + "\n" + features.table(sections, columns);
        Files.writeString(Path.of(arguments[2]), report);
        System.out.println("\n" + report);
        System.exit(features.cells.containsValue(FAILED) ? 1 : 0);
    }

    private void measure(Section section, Site site) {
        for (Row row : section.rows()) {
            String name = section.title() + ": " + row.name();
            if (section.applies().test(site.column()) && chosen.matcher(name).find()) {
                String cell = FAILED;
                try {
                    cell = sampled(section, row, site);
                } catch (Exception | AssertionError e) {
                    System.out.println("   " + e);
                }
                cells.put(new Place(row, site.column()), cell);
                System.out.println("   " + site.column().title() + ": " + name + ": " + cell);
            }
        }
    }

    /// The two sides take turns, so that a change in the host's speed affects both.
    private String sampled(Section section, Row row, Site site) throws Exception {
        List<Double> tamada = new ArrayList<>();
        List<Double> reference = new ArrayList<>();
        long began = site.nanos();
        for (int turn = 0;
                turn < runs || site.nanos() - began < section.sampling().toNanos();
                turn++) {
            sample(row.tamada(), site, tamada);
            if (tamada.isEmpty()) {
                return NOTHING;
            }
            sample(row.reference(), site, reference);
        }
        String own = figure(median(tamada));
        if (reference.isEmpty()) {
            return own;
        }
        String both = own + " / " + figure(median(reference));
        return median(tamada) > row.budget() * median(reference) ? "**" + both + "**" : both;
    }

    private static void sample(Row.@Nullable Probe probe, Site site, List<Double> samples)
            throws Exception {
        try {
            if (probe != null) {
                samples.add(probe.on(site));
            }
        } catch (Site.Absent _) {
            // The cell shows what there is.
        }
    }

    private static double median(List<Double> samples) {
        List<Double> sorted = samples.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }

    private static String figure(double value) {
        return value >= 100 ? "%,.0f".formatted(value) : "%.3g".formatted(value);
    }

    private String table(List<Section> sections, List<Column> columns) {
        StringBuilder text = new StringBuilder();
        text.append(line("Feature | Unit | Budget", columns.stream().map(Column::title).toList()));
        text.append("|---".repeat(columns.size() + 3)).append("|\n");
        for (Section section : sections) {
            String heading =
                    "| **" + section.title() + "** |" + " |".repeat(columns.size() + 2) + "\n";
            for (Row row : section.rows()) {
                List<String> found =
                        columns.stream()
                                .map(column -> cells.getOrDefault(new Place(row, column), NOTHING))
                                .toList();
                if (!found.stream().allMatch(NOTHING::equals)) {
                    String budget =
                            Double.isNaN(row.budget()) ? "" : "%.2f".formatted(row.budget());
                    text.append(heading)
                            .append(line(row.name() + " | " + row.unit() + " | " + budget, found));
                    heading = "";
                }
            }
        }
        return text.toString();
    }

    private static String line(String head, List<String> cells) {
        return "| " + head + " | " + String.join(" | ", cells) + " |\n";
    }
}
