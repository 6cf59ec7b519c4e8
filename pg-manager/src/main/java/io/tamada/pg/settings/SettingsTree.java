package io.tamada.pg.settings;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A configuration section and its path, for errors that name the setting and the expected value.
public final class SettingsTree {

    private final String path;
    private final ConfigDocument document;

    public SettingsTree(String path, ConfigDocument document) {
        this.path = path;
        this.document = document;
    }

    public IllegalArgumentException invalidValue(
            String key, @Nullable Object value, String expected) {
        return new IllegalArgumentException(
                path + "." + key + ": '" + value + "' is not " + expected);
    }

    public boolean has(String key) {
        return document.at(key) != null;
    }

    /// The value as text; null when absent.
    public @Nullable String text(String key) {
        Object value = document.at(key);
        if (value == null) {
            return null;
        }
        if (value instanceof Map || value instanceof List) {
            throw invalidValue(key, value, "a single value");
        }
        return value.toString();
    }

    /// An empty string is treated as absent.
    public String text(String key, String fallback) {
        String value = text(key);
        return value == null || value.isBlank() ? fallback : value;
    }

    /// A command line; null when absent.
    public @Nullable String command(String key) {
        String value = text(key);
        if (value != null) {
            try {
                ShellWords.split(value);
            } catch (IllegalArgumentException e) {
                throw invalidValue(key, value, "a valid command line: unterminated quote");
            }
        }
        return value;
    }

    public boolean flag(String key, boolean fallback) {
        Object value = document.at(key);
        return value == null
                ? fallback
                : Values.bool(value).orElseThrow(() -> invalidValue(key, value, "true or false"));
    }

    public boolean flag(Key.Flag key) {
        return flag(key.leaf(), key.defaultValue());
    }

    public String text(Key.Text key) {
        return text(key.leaf(), key.defaultValue());
    }

    public long integer(Key.Amount key) {
        Object value = document.at(key.leaf());
        if (value == null) {
            return key.defaultValue();
        }
        OptionalLong number = Values.seconds(value);
        if (number.isEmpty() || !key.allows(number.getAsLong())) {
            throw invalidValue(
                    key.leaf(), value, "a number from " + key.min() + " to " + key.max());
        }
        return number.getAsLong();
    }

    public SettingsTree section(String key) {
        Object value = document.at(key);
        if (value != null && !(value instanceof Map)) {
            throw invalidValue(key, value, "a mapping");
        }
        return new SettingsTree(path + "." + key, document.section(key));
    }

    public Map<String, @Nullable Object> entries() {
        return document.root();
    }

    /// Returns a mapping with values in PostgreSQL's format. Keys without a value are omitted.
    public Map<String, String> texts(String key) {
        Map<String, String> result = new LinkedHashMap<>();
        section(key)
                .entries()
                .forEach((name, value) -> {
                    if (value instanceof Map || value instanceof List) {
                        throw invalidValue(key + "." + name, value, "a single value");
                    }
                    if (value != null) {
                        result.put(name, asPostgres(value));
                    }
                });
        return result;
    }

    /// Returns the entries of a custom method's section as values of `--name=value` options.
    /// Booleans and null are spelled as Patroni passes them: `True`, `False` and `None`.
    public Map<String, String> methodOptions(List<String> except) {
        Map<String, String> result = new LinkedHashMap<>();
        entries().forEach((name, value) -> result.put(name, asPython(value)));
        result.keySet().removeAll(except);
        return result;
    }

    private static String asPython(@Nullable Object value) {
        return switch (value) {
            case null -> "None";
            case Boolean flag -> flag ? "True" : "False";
            default -> value.toString();
        };
    }

    static String asPostgres(Object value) {
        return value instanceof Boolean flag ? (flag ? "on" : "off") : value.toString();
    }

    /// Returns a list of lines; null if absent. A text block is split into lines.
    public @Nullable List<String> lines(String key) {
        Object value = document.at(key);
        return switch (value) {
            case null -> null;
            case List<?> list -> list.stream().map(String::valueOf).toList();
            case String block -> block.lines().toList();
            default -> throw invalidValue(key, value, "a list of lines");
        };
    }

    /// Program options: a list of words and one-pair mappings, or a mapping. A null value stands
    /// for a bare option.
    public ProgramOptions options(String key) {
        List<ProgramOptions.Option> result = new ArrayList<>();
        switch (document.at(key)) {
            case null -> {}
            case Map<?, ?> map -> addOptions(map, result);
            case List<?> list -> {
                for (Object item : list) {
                    if (item instanceof Map<?, ?> pair) {
                        addOptions(pair, result);
                    } else {
                        String word = String.valueOf(item);
                        int equals = word.indexOf('=');
                        result.add(
                                new ProgramOptions.Option(
                                        equals < 0 ? word : word.substring(0, equals),
                                        equals < 0 ? null : word.substring(equals + 1)));
                    }
                }
            }
            case Object other -> throw invalidValue(key, other, "a list of options or a mapping");
        }
        return new ProgramOptions(result);
    }

    /// Whether an option is given as `name: false`, which [#options] leaves out.
    boolean turnsOff(String key, String name) {
        Object given = document.at(key);
        return (given instanceof List<?> list ? list.stream() : Stream.ofNullable(given))
                .anyMatch(item ->
                        item instanceof Map<?, ?> pair
                                && !Values.bool(pair.get(name)).orElse(true));
    }

    private static void addOptions(Map<?, ?> map, List<ProgramOptions.Option> into) {
        map.forEach((name, value) -> {
            boolean bare = value == null || Boolean.TRUE.equals(value) || "".equals(value);
            if (!Boolean.FALSE.equals(value)) {
                into.add(
                        new ProgramOptions.Option(
                                String.valueOf(name),
                                bare ? null : unquoted(String.valueOf(value))));
            }
        });
    }

    private static String unquoted(String text) {
        boolean quoted =
                text.length() > 1
                        && (text.charAt(0) == '\'' || text.charAt(0) == '"')
                        && text.charAt(text.length() - 1) == text.charAt(0);
        return quoted ? text.substring(1, text.length() - 1) : text;
    }

    /// Returns the items of a list or of a comma-separated string; the fallback if absent.
    public List<String> words(String key, List<String> fallback) {
        Object value = document.at(key);
        return switch (value) {
            case null -> fallback;
            case List<?> list -> list.stream().map(String::valueOf).toList();
            case String text -> {
                List<String> result = new ArrayList<>();
                for (String word : text.split(",", -1)) {
                    if (!word.isBlank()) {
                        result.add(word.strip());
                    }
                }
                yield result;
            }
            default -> throw invalidValue(key, value, "a list of names");
        };
    }
}
