package io.tamada.configuration;

import io.tamada.ha.limits.Input;

/// Tracks the size of one configuration against the input limits.
///
/// The files of a directory share the limits, and an alias counts as the value that it refers to.
/// Input within the limits fits in the agent's heap.
final class InputLimits {

    static final int FILES_MAX = 1_000;
    static final int BYTES_MAX = Input.BYTES_MAX;
    static final int VALUES_MAX = Input.VALUES_MAX;
    static final int DEPTH_MAX = Input.DEPTH_MAX;

    /// The YAML scanner's time per line is quadratic in the line length.
    static final int LINE_MAX = 500_000;

    private long values;
    private long characters;

    /// Thrown when a limit is exceeded. The message names the limit.
    static final class Exceeded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Exceeded(String what, int limit, String unit) {
            super(what + "; the limit is " + limit + " " + unit, null, false, false);
        }
    }

    long values() {
        return values;
    }

    long characters() {
        return characters;
    }

    boolean isExceeded() {
        return values > VALUES_MAX || characters > BYTES_MAX;
    }

    /// Counts values and the characters of their text.
    ///
    /// @throws Exceeded when there are too many
    void use(long moreValues, long moreCharacters) {
        values += moreValues;
        characters += moreCharacters;
        if (values > VALUES_MAX) {
            throw new Exceeded("too many values", VALUES_MAX, "values");
        }
        if (characters > BYTES_MAX) {
            throw new Exceeded("too much text", BYTES_MAX, "characters");
        }
    }

    /// @throws Exceeded when collections are nested too deeply
    static void checkDepth(int depth) {
        if (depth > DEPTH_MAX) {
            throw new Exceeded("nested too deeply", DEPTH_MAX, "levels");
        }
    }

    /// @throws Exceeded when the text or one of its lines is too long
    static void checkText(String text) {
        if (text.length() > BYTES_MAX) {
            throw new Exceeded("too much text", BYTES_MAX, "characters");
        }
        if (text.lines().anyMatch(line -> line.length() > LINE_MAX)) {
            throw new Exceeded("a line is too long", LINE_MAX, "characters");
        }
    }
}
