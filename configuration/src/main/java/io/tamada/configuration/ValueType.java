package io.tamada.configuration;

import io.tamada.ha.model.internal.Values;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The type of a setting, which determines its valid values and how an environment variable is
/// converted.
///
/// Values are loosely typed, as in Patroni: a number can be a string, and a boolean can be `on`.
public sealed interface ValueType {

    /// Returns whether a non-null value is valid.
    boolean accepts(Object value);

    /// Describes the valid values, as a phrase that follows "expected".
    String allowed();

    /// A non-blank scalar. Numbers and booleans are converted to strings.
    record Text() implements ValueType {
        @Override
        public boolean accepts(Object value) {
            return isPlain(value) && !value.toString().isBlank();
        }

        @Override
        public String allowed() {
            return "a non-empty string";
        }
    }

    /// Any scalar, including the empty string.
    record OptionalText() implements ValueType {
        @Override
        public boolean accepts(Object value) {
            return isPlain(value);
        }

        @Override
        public String allowed() {
            return "a string";
        }
    }

    /// A path that is valid on this system.
    ///
    /// @param mayBeEmpty true if the empty string means unset
    record FilePath(boolean mayBeEmpty) implements ValueType {
        @Override
        public boolean accepts(Object value) {
            if (!isPlain(value) || (value.toString().isBlank() && !mayBeEmpty)) {
                return false;
            }
            try {
                return Path.of(value.toString()) != null;
            } catch (InvalidPathException e) {
                return false;
            }
        }

        @Override
        public String allowed() {
            return "a path";
        }
    }

    record Flag() implements ValueType {
        @Override
        public boolean accepts(Object value) {
            return Values.bool(value).isPresent();
        }

        @Override
        public String allowed() {
            return "true or false";
        }
    }

    /// A number with or without a unit.
    record Amount(Unit unit, long min, long max) implements ValueType {

        enum Unit {
            NONE("an integer"),
            BYTES("a size in bytes (or with a unit: B, kB, MB, GB, TB)"),
            MEGABYTES("a size in MB (or with a unit: kB, MB, GB, TB)"),
            SECONDS("a duration in seconds (or with a unit: ms, s, min, h, d)");

            private final String words;

            Unit(String words) {
                this.words = words;
            }
        }

        @Override
        public boolean accepts(Object value) {
            OptionalLong read =
                    switch (unit) {
                        case NONE -> Values.integer(value);
                        case BYTES -> Values.bytes(value);
                        case MEGABYTES -> Values.scaled(value, Values.BYTES, 1 << 20);
                        case SECONDS -> Values.seconds(value);
                    };
            return read.isPresent() && read.getAsLong() >= min && read.getAsLong() <= max;
        }

        @Override
        public String allowed() {
            if (min == Integer.MIN_VALUE) {
                return unit.words;
            }
            return unit.words
                    + (max >= Integer.MAX_VALUE
                            ? " of at least " + min
                            : " from " + min + " to " + max);
        }
    }

    /// A non-negative number of seconds, optionally with a fraction.
    record Fraction() implements ValueType {
        @Override
        public boolean accepts(Object value) {
            return number(value).isPresent();
        }

        static Optional<Double> number(Object value) {
            try {
                double number = isPlain(value) ? Double.parseDouble(value.toString()) : -1;
                return number >= 0 && Double.isFinite(number)
                        ? Optional.of(number)
                        : Optional.empty();
            } catch (NumberFormatException e) {
                return Optional.empty();
            }
        }

        @Override
        public String allowed() {
            return "a number of seconds, for example 2.5";
        }
    }

    /// One of a set of keywords, case-insensitive.
    record Choice(Set<String> words) implements ValueType {
        public Choice {
            words = Set.copyOf(words);
        }

        @Override
        public boolean accepts(Object value) {
            // Where `yes` or `no` is a keyword, so is every other spelling of that boolean.
            return isPlain(value)
                    && (words.contains(value.toString().toLowerCase(Locale.ROOT))
                            || Values.bool(value)
                                    .filter(on -> words.contains(on ? "yes" : "no"))
                                    .isPresent());
        }

        @Override
        public String allowed() {
            return "one of " + String.join(", ", new TreeSet<>(words));
        }
    }

    /// `host:port`. The host can be empty, `*`, an IPv6 address in brackets, or a comma-separated
    /// list.
    record Address(boolean portRequired) implements ValueType {
        @Override
        public boolean accepts(Object value) {
            return isPlain(value)
                    && HostPort.parse(value.toString(), portRequired ? null : 1).isPresent();
        }

        @Override
        public String allowed() {
            return portRequired
                    ? "host:port with a port from 1 to 65535, for example 10.0.0.1:8008"
                    : "host or host:port with a port from 1 to 65535, for example 10.0.0.1:5432";
        }
    }

    /// A port, or several that are separated by commas.
    record Ports() implements ValueType {
        @Override
        public boolean accepts(Object value) {
            Amount port = new Amount(Amount.Unit.NONE, 1, 65_535);
            return value instanceof String text
                    ? Stream.of(text.split(",", -1)).map(String::strip).allMatch(port::accepts)
                    : port.accepts(value);
        }

        @Override
        public String allowed() {
            return "a port from 1 to 65535, or several separated by commas";
        }
    }

    /// A list of scalars. A single scalar is a list of one element, and a string is split at
    /// commas.
    record Listing() implements ValueType {
        @Override
        public boolean accepts(Object value) {
            return value instanceof List<?> list
                    ? list.stream().allMatch(Listing::isItem)
                    : isPlain(value);
        }

        private static boolean isItem(Object item) {
            return item != null && (isPlain(item) || item instanceof Map<?, ?>);
        }

        @Override
        public String allowed() {
            return "a list";
        }
    }

    /// A mapping with user-defined keys.
    record Mapping() implements ValueType {
        @Override
        public boolean accepts(Object value) {
            return value instanceof Map<?, ?>;
        }

        @Override
        public String allowed() {
            return "a mapping (indented 'key: value' lines)";
        }
    }

    /// Options for a PostgreSQL executable, without the leading dashes: a list of names and `name:
    /// value` pairs, or a mapping.
    ///
    /// @param reserved the options that the agent controls
    record Options(Set<String> reserved) implements ValueType {
        public Options {
            reserved = Set.copyOf(reserved);
        }

        @Override
        public boolean accepts(Object value) {
            return value instanceof List<?> list
                    ? list.stream().allMatch(item -> item instanceof Map<?, ?> || isPlain(item))
                    : value instanceof Map<?, ?>;
        }

        /// Returns the reserved options that the value contains.
        List<String> reservedAmong(Object value) {
            Stream<?> names =
                    value instanceof List<?> list
                            ? list.stream()
                                    .flatMap(item ->
                                            item instanceof Map<?, ?> map
                                                    ? map.keySet().stream()
                                                    : Stream.of(item))
                            : value instanceof Map<?, ?> map ? map.keySet().stream() : Stream.of();
            return names.map(String::valueOf).filter(reserved::contains).sorted().toList();
        }

        @Override
        public String allowed() {
            return "a list of options, for example [name, {name: value}]";
        }
    }

    /// Any value. The component that uses it validates it.
    record Anything() implements ValueType {
        @Override
        public boolean accepts(Object value) {
            return true;
        }

        @Override
        public String allowed() {
            return "any value";
        }
    }

    private static boolean isPlain(Object value) {
        return !(value instanceof Map<?, ?>) && !(value instanceof List<?>);
    }
}
