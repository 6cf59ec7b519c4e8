package io.tamada.jdbc.internal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON value. A missing field and a value of another type read as empty.
final class Json {

    private static final Json ABSENT = new Json(null, Map.of(), List.of());
    private static final int DEPTH_MAX = 32;

    private final @Nullable String scalar;
    private final Map<String, Json> fields;
    private final List<Json> items;

    private Json(@Nullable String scalar, Map<String, Json> fields, List<Json> items) {
        this.scalar = scalar;
        this.fields = fields;
        this.items = items;
    }

    static Json parse(String text) throws IOException {
        return new Parser(text).value(0);
    }

    Json at(String field) {
        return fields.getOrDefault(field, ABSENT);
    }

    List<Json> items() {
        return items;
    }

    /// The text of a string, a number or a Boolean.
    @Nullable String text() {
        return scalar;
    }

    /// Returns 0 unless the value is a natural number.
    long number() {
        return scalar != null && scalar.matches("\\d{1,18}") ? Long.parseLong(scalar) : 0;
    }

    /// Also accepts the other spellings of true that a tag can have.
    boolean isTrue() {
        return scalar != null && scalar.matches("(?i)true|on|yes|1");
    }

    private static final class Parser {
        private final String text;
        private int position;

        Parser(String text) {
            this.text = text;
        }

        Json value(int depth) throws IOException {
            if (depth > DEPTH_MAX) {
                throw invalid();
            }
            if (accept('{')) {
                Map<String, Json> fields = new HashMap<>();
                while (hasNext('}', fields.isEmpty())) {
                    expect('"');
                    String name = string();
                    expect(':');
                    fields.put(name, value(depth + 1));
                }
                return new Json(null, fields, List.of());
            }
            if (accept('[')) {
                List<Json> items = new ArrayList<>();
                while (hasNext(']', items.isEmpty())) {
                    items.add(value(depth + 1));
                }
                return new Json(null, Map.of(), items);
            }
            return new Json(accept('"') ? string() : literal(), Map.of(), List.of());
        }

        private boolean hasNext(char end, boolean first) throws IOException {
            if (accept(end)) {
                return false;
            }
            if (!first) {
                expect(',');
            }
            return true;
        }

        private @Nullable String literal() throws IOException {
            int start = position;
            while (position < text.length()
                    && (Character.isLetterOrDigit(text.charAt(position))
                            || "+-.".indexOf(text.charAt(position)) >= 0)) {
                position++;
            }
            if (start == position) {
                throw invalid();
            }
            String literal = text.substring(start, position);
            return literal.equals("null") ? null : literal;
        }

        private String string() throws IOException {
            StringBuilder result = new StringBuilder();
            for (char c = next(); c != '"'; c = next()) {
                result.append(c == '\\' ? escaped() : c);
            }
            return result.toString();
        }

        private char escaped() throws IOException {
            char c = next();
            if (c != 'u') {
                int control = "bfnrt".indexOf(c);
                return control < 0 ? c : "\b\f\n\r\t".charAt(control);
            }
            try {
                return (char) Integer.parseInt("" + next() + next() + next() + next(), 16);
            } catch (NumberFormatException e) {
                throw invalid();
            }
        }

        private char next() throws IOException {
            if (position == text.length()) {
                throw invalid();
            }
            return text.charAt(position++);
        }

        private boolean accept(char wanted) throws IOException {
            char c = next();
            while (Character.isWhitespace(c)) {
                c = next();
            }
            if (c != wanted) {
                position--;
            }
            return c == wanted;
        }

        private void expect(char wanted) throws IOException {
            if (!accept(wanted)) {
                throw invalid();
            }
        }

        private IOException invalid() {
            return new IOException("the response is not valid JSON at character " + position);
        }
    }
}
