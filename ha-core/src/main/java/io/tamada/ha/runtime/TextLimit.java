package io.tamada.ha.runtime;

/// Limits the length of texts that are stored, published or logged repeatedly. A text that lists
/// slots or quotes a program's output grows with the user's data.
final class TextLimit {
    private static final int LENGTH_MAX = 2_000;

    private TextLimit() {}

    /// Removes the middle of a long text. The end is kept, because the cause of an error usually
    /// comes last.
    static String abbreviate(String text) {
        return text.length() <= LENGTH_MAX
                ? text
                : text.substring(0, LENGTH_MAX / 2)
                        + " [...] "
                        + text.substring(text.length() - LENGTH_MAX / 2);
    }
}
