package io.tamada.configuration;

import java.math.BigDecimal;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Formats scalars as Python does. Patroni uses this form wherever it needs a string and gets
/// another type, for example for an unquoted password.
public final class PythonText {

    private PythonText() {}

    /// Returns `None`, `True`, `False`, the shortest form of a float, or the value's string form.
    public static String of(@Nullable Object value) {
        return switch (value) {
            case null -> "None";
            case Boolean flag -> flag ? "True" : "False";
            case Double number -> of(number.doubleValue());
            default -> value.toString();
        };
    }

    private static String of(double number) {
        if (!Double.isFinite(number)) {
            return Double.isNaN(number) ? "nan" : number > 0 ? "inf" : "-inf";
        }
        if (number == 0) {
            return Double.toString(number);
        }
        BigDecimal shortest = BigDecimal.valueOf(number).stripTrailingZeros();
        int exponent = shortest.precision() - shortest.scale() - 1;
        if (exponent < -4 || exponent >= 16) {
            String mantissa = shortest.scaleByPowerOfTen(-exponent).toPlainString();
            return String.format(Locale.ROOT, "%se%+03d", mantissa, exponent);
        }
        return shortest.toPlainString() + (shortest.scale() > 0 ? "" : ".0");
    }
}
