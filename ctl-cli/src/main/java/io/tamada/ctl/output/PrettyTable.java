package io.tamada.ctl.output;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Renders a table with ASCII borders.
final class PrettyTable {

    private final Table table;
    private final List<List<List<String>>> cells;
    private final int[] widths;

    private PrettyTable(Table table) {
        this.table = table;
        this.cells =
                table.rows().stream()
                        .map(r -> r.stream().map(c -> c.toString().lines().toList()).toList())
                        .toList();
        this.widths = new int[table.columns().size()];
        for (int i = 0; i < widths.length; i++) {
            int column = i;
            widths[i] =
                    Math.max(
                            width(table.columns().get(i).shown()),
                            cells.stream()
                                    .flatMap(r -> r.get(column).stream())
                                    .mapToInt(PrettyTable::width)
                                    .max()
                                    .orElse(0));
        }
    }

    /// @param header the title in the top border; empty for none. It is truncated to the width of
    ///   the table.
    /// @return the text, ending with a newline
    static String render(Table table, String header, int width) {
        PrettyTable whole = new PrettyTable(table);
        if (whole.rule().length() <= width) {
            return whole.render(header);
        }
        Table brief =
                table.without(
                        table.columns().stream()
                                .filter(Table.Column::detail)
                                .map(Table.Column::title)
                                .toList());
        PrettyTable narrow = new PrettyTable(brief);
        narrow.shrinkTo(width);
        return narrow.render(header);
    }

    /// Narrows the widest columns, whose cells are then wrapped.
    private void shrinkTo(int width) {
        for (int excess = rule().length() - width; excess > 0; excess--) {
            int widest =
                    IntStream.range(0, widths.length)
                            .reduce((a, b) -> widths[b] >= widths[a] ? b : a)
                            .orElseThrow();
            widths[widest] = Math.max(1, widths[widest] - 1);
        }
    }

    /// Breaks at spaces where there are any.
    private static List<String> wrapped(List<String> lines, int width) {
        List<String> result = new ArrayList<>();
        for (String line : lines) {
            String rest = line;
            while (width(rest) > width) {
                int end = rest.offsetByCodePoints(0, width);
                int space = rest.lastIndexOf(' ', end);
                result.add(rest.substring(0, space > 0 ? space : end));
                rest = rest.substring(space > 0 ? space + 1 : end);
            }
            result.add(rest);
        }
        return result;
    }

    private String render(String header) {
        String rule = rule();
        String head =
                header.substring(0, Math.min(header.length(), Math.max(0, rule.length() - 2)));
        StringBuilder out = new StringBuilder();
        out.append(rule.charAt(0)).append(head).append(rule, 1 + head.length(), rule.length());
        out.append('\n');
        appendRow(out, table.columns().stream().map(c -> List.of(c.shown())).toList());
        out.append(rule).append('\n');
        boolean ruled = cells.stream().flatMap(List::stream).anyMatch(c -> c.size() > 1);
        for (int i = 0; i < cells.size(); i++) {
            if (ruled && i > 0) {
                out.append(rule).append('\n');
            }
            appendRow(out, cells.get(i));
        }
        return out.append(rule).append('\n').toString();
    }

    private String rule() {
        StringBuilder out = new StringBuilder("+");
        for (int width : widths) {
            out.repeat('-', width + 2).append('+');
        }
        return out.toString();
    }

    private void appendRow(StringBuilder out, List<List<String>> whole) {
        List<List<String>> row =
                IntStream.range(0, widths.length)
                        .mapToObj(i -> wrapped(whole.get(i), widths[i]))
                        .toList();
        int height = row.stream().mapToInt(List::size).max().orElse(0);
        for (int line = 0; line < Math.max(1, height); line++) {
            out.append('|');
            for (int i = 0; i < widths.length; i++) {
                List<String> cell = row.get(i);
                String text = line < cell.size() ? cell.get(line) : "";
                int padding = widths[i] - width(text);
                boolean right = table.columns().get(i).alignedRight();
                out.append(' ').repeat(' ', right ? padding : 0);
                out.append(text).repeat(' ', right ? 0 : padding).append(" |");
            }
            out.append('\n');
        }
    }

    private static int width(String text) {
        return text.codePointCount(0, text.length());
    }
}
