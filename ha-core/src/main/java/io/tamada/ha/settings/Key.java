package io.tamada.ha.settings;

import java.util.List;

/// A setting's name, type, default, range and description.
public sealed interface Key {

    /// Returns the keys from the root, joined by dots.
    String name();

    /// Returns the description for the manual.
    String doc();

    /// Returns the keys from the root.
    default String[] path() {
        return name().split("\\.", -1);
    }

    /// Returns the name within the innermost section.
    default String leaf() {
        return name().substring(name().lastIndexOf('.') + 1);
    }

    /// The unit of a number that is given without one.
    enum Unit {
        NONE,
        BYTES,
        SECONDS
    }

    record Flag(String name, boolean defaultValue, String doc) implements Key {}

    record Text(String name, String defaultValue, String doc) implements Key {}

    /// A setting whose value is one of a list of words, case-insensitive.
    ///
    /// @param words in lower case
    record Choice(String name, String defaultValue, List<String> words, String doc) implements Key {
        public Choice {
            words = List.copyOf(words);
        }
    }

    record Amount(String name, Unit unit, long defaultValue, long min, long max, String doc)
            implements Key {

        public boolean allows(long value) {
            return value >= min && value <= max;
        }
    }
}
