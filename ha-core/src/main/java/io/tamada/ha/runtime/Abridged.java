package io.tamada.ha.runtime;

/// Bounds the texts that are kept, published or logged again and again. A text that lists slots or
/// quotes a program grows with the user's data.
final class Abridged {
    private static final int LENGTH_MAX = 2_000;

    private Abridged() {}

    /// Keeps both ends: the cause of an error usually comes last.
    static String text(String text) {
        return text.length() <= LENGTH_MAX
                ? text
                : text.substring(0, LENGTH_MAX / 2)
                        + " [...] "
                        + text.substring(text.length() - LENGTH_MAX / 2);
    }
}
