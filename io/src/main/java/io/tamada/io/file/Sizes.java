package io.tamada.io.file;

import java.util.Locale;

/// Formats byte counts.
public final class Sizes {

    private static final String[] UNITS = {"bytes", "kB", "MB", "GB", "TB", "PB", "EB"};

    private Sizes() {}

    /// Returns a text such as `17 bytes` or `3.2 MB`. A kB is 1024 bytes, as in PostgreSQL.
    public static String text(long bytes) {
        double amount = bytes;
        int unit = 0;
        while (amount >= 1024 && unit < UNITS.length - 1) {
            amount /= 1024;
            unit++;
        }
        return unit == 0
                ? bytes + " " + UNITS[0]
                : String.format(Locale.ROOT, "%.1f %s", amount, UNITS[unit]);
    }
}
