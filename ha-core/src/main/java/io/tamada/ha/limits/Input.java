package io.tamada.ha.limits;

/// The limits of what people and other programs give to Tamada, and the check for lost characters.
public final class Input {

    public static final int BYTES_MAX = 4_000_000;

    /// The maximum number of values in a YAML or JSON document. A value of two bytes can take a
    /// hundred once it is parsed, so the size limit alone does not protect the heap.
    public static final int VALUES_MAX = 100_000;

    /// The maximum number of values in the JSON of a DCS key. It is lower, because an agent keeps
    /// several copies.
    public static final int KEY_VALUES_MAX = 30_000;

    /// The maximum number of lines in a file that Tamada or PostgreSQL has written. It also
    /// protects the heap.
    public static final int LINES_MAX = 100_000;

    /// The maximum nesting depth of a configuration.
    public static final int DEPTH_MAX = 50;

    /// The error text for an argument or environment variable that [is garbled][#isGarbled].
    public static final String GARBLED =
            "not valid UTF-8, or the locale is not installed; convert the text to UTF-8 and check LANG";

    private Input() {}

    /// Whether decoding has lost a part of this text. The JVM decodes arguments and variables
    /// before a program sees them, and puts U+FFFD for the bytes that it does not understand.
    public static boolean isGarbled(String text) {
        return text.indexOf(0xFFFD) >= 0;
    }
}
