package io.tamada.io.file;

import java.util.Locale;

/// Formats byte counts.
public final class Sizes {

    private static final String[] UNITS = {"bytes", "kB", "MB", "GB", "TB", "PB", "EB"};

    private Sizes() {}

    /// As in `17 bytes`, `3.2 MB`; a kB is 1024 bytes, as in PostgreSQL.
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
