package io.tamada.ha.model.internal;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses loosely typed values from YAML, JSON and environment variables.
public final class Values {

    /// The maximum length of a number. Health check requests supply numbers too, so the input is
    /// untrusted.
    private static final int LENGTH_MAX = 100;

    /// The exponent is limited because expanding a value such as `1e400000000` would exhaust
    /// memory.
    private static final Pattern NUMBER =
            Pattern.compile(
                    "\\s*([-+]?(?:0[xX][0-9a-fA-F]+|\\d+(?:\\.\\d*)?(?:[eE][-+]?\\d{1,3})?|\\.\\d+))\\s*([a-zA-Z]*)\\s*");

    /// Memory units in bytes; case matters, as in PostgreSQL.
    public static final Map<String, Long> BYTES =
            Map.of("B", 1L, "kB", 1024L, "MB", 1L << 20, "GB", 1L << 30, "TB", 1L << 40);

    /// Time units in microseconds; case matters, as in PostgreSQL.
    public static final Map<String, Long> MICROS =
            Map.of(
                    "us",
                    1L,
                    "ms",
                    1000L,
                    "s",
                    1_000_000L,
                    "min",
                    60_000_000L,
                    "h",
                    3_600_000_000L,
                    "d",
                    86_400_000_000L);

    private Values() {}

    /// Parses `on`, `true`, `yes`, `1` and their opposites, case-insensitive; empty for any other
    /// value. Abbreviations are not accepted, because members that run Patroni 5.0 or release 0.7.0
    /// would read the same configuration differently.
    public static Optional<Boolean> bool(@Nullable Object value) {
        if (value instanceof Boolean b) {
            return Optional.of(b);
        }
        return switch (String.valueOf(value).toLowerCase(Locale.ROOT)) {
            case "on", "true", "yes", "1" -> Optional.of(true);
            case "off", "false", "no", "0" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /// Parses a decimal, hexadecimal (`0x`) or octal (leading zero) integer. A fraction is rounded
    /// half to even.
    public static OptionalLong integer(@Nullable Object value) {
        return scaled(value, Map.of(), 1);
    }

    /// Parses a size into bytes. The default unit is bytes.
    public static OptionalLong bytes(@Nullable Object value) {
        return scaled(value, BYTES, 1);
    }

    /// Parses a duration into seconds. The default unit is seconds.
    public static OptionalLong seconds(@Nullable Object value) {
        return scaled(value, MICROS, 1_000_000);
    }

    /// Parses a number with an optional unit into multiples of `base`.
    ///
    /// @param units the factor of each unit; `base` uses the same scale and is the default unit
    public static OptionalLong scaled(@Nullable Object value, Map<String, Long> units, long base) {
        if (value == null || value instanceof Boolean) {
            return OptionalLong.empty();
        }
        if (value instanceof Integer || value instanceof Long) {
            return OptionalLong.of(((Number) value).longValue());
        }
        String text = value.toString();
        Matcher m = NUMBER.matcher(text);
        if (text.length() > LENGTH_MAX || !m.matches()) {
            return OptionalLong.empty();
        }
        String unit = m.group(2);
        Long factor = unit.isEmpty() ? Long.valueOf(base) : units.get(unit);
        if (factor == null) {
            return OptionalLong.empty();
        }
        try {
            BigDecimal number = number(m.group(1)).multiply(BigDecimal.valueOf(factor));
            return OptionalLong.of(
                    number.divide(BigDecimal.valueOf(base), 0, RoundingMode.HALF_EVEN)
                            .longValueExact());
        } catch (ArithmeticException | NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    private static BigDecimal number(String text) {
        String digits = text.startsWith("+") || text.startsWith("-") ? text.substring(1) : text;
        BigDecimal magnitude;
        if (digits.startsWith("0x") || digits.startsWith("0X")) {
            magnitude = new BigDecimal(Long.parseLong(digits.substring(2), 16));
        } else if (digits.length() > 1
                && digits.startsWith("0")
                && digits.chars().allMatch(c -> c >= '0' && c <= '7')) {
            magnitude = new BigDecimal(Long.parseLong(digits, 8));
        } else {
            magnitude = new BigDecimal(digits);
        }
        return text.startsWith("-") ? magnitude.negate() : magnitude;
    }

    /// Quotes a word of a suggested command, if a POSIX shell would not take it literally.
    public static String shellWord(String word) {
        return word.matches("[\\w./:@=,+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /// Whether a value means "not set", as in Patroni: null, blank, false, 0 or empty. Templates
    /// leave such values for unused settings.
    public static boolean isUnset(@Nullable Object value) {
        return switch (value) {
            case null -> true;
            case String text -> text.isBlank();
            case Boolean flag -> !flag;
            case Long number -> number == 0;
            case List<?> list -> list.isEmpty();
            case Map<?, ?> map -> map.isEmpty();
            default -> false;
        };
    }
}
