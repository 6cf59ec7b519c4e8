package io.tamada.ctl.output;

import io.tamada.dcs.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/// The output formats for tables.
public enum OutputFormat {
    PRETTY,
    TSV,
    JSON,
    YAML,
    YML;

    /// The name on the command line.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean isPretty() {
        return this == PRETTY;
    }

    /// @param header the title in the top border of the pretty format; empty for none
    /// @param withoutEmpty omits empty cells in JSON and YAML
    public String render(Table table, String header, boolean withoutEmpty) {
        return render(table, header, withoutEmpty, Integer.MAX_VALUE);
    }

    /// @param width the columns that the pretty format may take
    public String render(Table table, String header, boolean withoutEmpty, int width) {
        return switch (this) {
            case PRETTY -> PrettyTable.render(shown(table), header, width);
            case TSV -> tabSeparated(withSingleLineCells(table));
            case JSON -> Json.spaced(table.maps(withoutEmpty)) + "\n";
            case YAML, YML -> YamlText.of(table.maps(withoutEmpty)) + "\n";
        };
    }

    /// Renders mappings as block YAML.
    private static Table shown(Table table) {
        return table.mapped(c -> c instanceof Map<?, ?> m ? YamlText.of(m).strip() : c);
    }

    /// Keeps each row on one line.
    private static Table withSingleLineCells(Table table) {
        return table.mapped(c -> c instanceof String s ? s.replace("\n", ", ") : c);
    }

    /// A header line, then one line for each row.
    public static String tabSeparated(Table table) {
        return separated(
                table, "\t", c -> c instanceof Map<?, ?> m ? YamlText.flow(m) : c.toString());
    }

    /// @param text renders a cell
    public static String separated(Table table, String delimiter, Function<Object, String> text) {
        List<String> lines = new ArrayList<>();
        lines.add(
                String.join(delimiter, table.columns().stream().map(Table.Column::title).toList()));
        for (List<Object> row : table.rows()) {
            lines.add(String.join(delimiter, row.stream().map(text).toList()));
        }
        return String.join("\n", lines) + "\n";
    }
}
