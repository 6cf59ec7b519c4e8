package io.tamada.configuration;

/// The limits on the size of one configuration, and how much of them it has used.
///
/// The files of a directory share them, and an alias counts like the value that it stands for.
/// Input within the limits fits the agent's heap.
final class InputLimits {

    static final int FILES_MAX = 1_000;
    static final int BYTES_MAX = 4_000_000;
    static final int VALUES_MAX = 100_000;
    static final int DEPTH_MAX = 50;

    /// The time that the YAML scanner needs for a line grows with the square of its length.
    static final int LINE_MAX = 500_000;

    private long values;
    private long characters;

    /// A limit is exceeded; the message names it.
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
