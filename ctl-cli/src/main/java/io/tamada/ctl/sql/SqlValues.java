package io.tamada.ctl.sql;

import io.tamada.configuration.PythonText;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The values of a query's result with the types that `patronictl query` gives them.
public final class SqlValues {

    private SqlValues() {}

    /// Reads a column of the current row as a number, a boolean, a list (arrays), a tree (JSON) or
    /// text. `numeric` stays text, so that no digit is lost.
    static @Nullable Object of(ResultSet row, int column) throws SQLException {
        Object value = row.getObject(column);
        if (value instanceof Integer || value instanceof Long) {
            return value;
        }
        String text = row.getString(column);
        if (text == null) {
            return null;
        }
        String type = row.getMetaData().getColumnTypeName(column);
        return switch (value) {
            case Boolean flag when type.equals("bool") -> flag;
            case Number number
                    when type.startsWith("float") && Double.isFinite(number.doubleValue()) ->
                    Double.valueOf(text);
            case java.sql.Array array -> list(array);
            case null, default -> type.equals("json") || type.equals("jsonb") ? tree(text) : text;
        };
    }

    private static List<@Nullable Object> list(java.sql.Array array) throws SQLException {
        List<@Nullable Object> items = new ArrayList<>();
        try (ResultSet elements = array.getResultSet()) {
            while (elements.next()) {
                items.add(of(elements, 2));
            }
        }
        return items;
    }

    private static @Nullable Object tree(String text) {
        try {
            return Json.parse(text);
        } catch (JsonException _) {
            return text;
        }
    }

    /// A value for the formats `tsv` and `pretty`, as Python prints it.
    public static String text(@Nullable Object value) {
        return switch (value) {
            case List<?> list ->
                    list.stream()
                            .map(SqlValues::nested)
                            .collect(Collectors.joining(", ", "[", "]"));
            case Map<?, ?> map ->
                    map.entrySet().stream()
                            .map(entry -> nested(entry.getKey()) + ": " + nested(entry.getValue()))
                            .collect(Collectors.joining(", ", "{", "}"));
            case null, default -> PythonText.of(value);
        };
    }

    private static String nested(@Nullable Object value) {
        if (!(value instanceof String text)) {
            return text(value);
        }
        String quote = text.contains("'") && !text.contains("\"") ? "\"" : "'";
        return quote
                + text.replace("\\", "\\\\")
                        .replace(quote, "\\" + quote)
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                        .replace("\t", "\\t")
                + quote;
    }
}
