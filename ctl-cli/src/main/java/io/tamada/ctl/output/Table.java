package io.tamada.ctl.output;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A table that is independent of the output format. A cell is a string, a number or a mapping; an
/// empty string means no value.
public record Table(List<Column> columns, List<List<Object>> rows) {

    /// @param title the name in machine-readable formats
    /// @param shown the name in the pretty format
    /// @param detail whether it is left out of a table that is too wide
    public record Column(String title, String shown, boolean alignedRight, boolean detail) {

        public Column(String title, String shown, boolean alignedRight) {
            this(title, shown, alignedRight, false);
        }

        Column asDetail() {
            return new Column(title, shown, alignedRight, true);
        }

        public static Column left(String title) {
            return new Column(title, title, false);
        }

        public static Column right(String title) {
            return new Column(title, title, true);
        }
    }

    /// SQL NULL. It is displayed as in `patronictl`; JSON and YAML use `null`.
    public enum Missing {
        VALUE;

        @Override
        public String toString() {
            return "None";
        }
    }

    public Table {
        columns = List.copyOf(columns);
        rows = rows.stream().map(List::copyOf).toList();
    }

    /// Creates a table with left-aligned columns.
    public static Table of(List<String> titles, List<List<Object>> rows) {
        return new Table(titles.stream().map(Column::left).toList(), rows);
    }

    /// One mapping for each row, keys in column order.
    List<Map<String, @Nullable Object>> maps(boolean withoutEmpty) {
        List<Map<String, @Nullable Object>> result = new ArrayList<>();
        for (List<Object> row : rows) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            for (int i = 0; i < columns.size(); i++) {
                Object cell = row.get(i);
                if (!withoutEmpty || !cell.toString().isEmpty()) {
                    map.put(columns.get(i).title(), cell == Missing.VALUE ? null : cell);
                }
            }
            result.add(map);
        }
        return result;
    }

    public Table without(List<String> titles) {
        List<Integer> kept = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            if (!titles.contains(columns.get(i).title())) {
                kept.add(i);
            }
        }
        return new Table(
                kept.stream().map(columns::get).toList(),
                rows.stream().map(r -> kept.stream().map(r::get).toList()).toList());
    }

    public Table mapped(UnaryOperator<Object> change) {
        return new Table(columns, rows.stream().map(r -> r.stream().map(change).toList()).toList());
    }
}
