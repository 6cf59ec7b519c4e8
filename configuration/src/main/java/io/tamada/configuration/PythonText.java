package io.tamada.configuration;

import java.math.BigDecimal;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Scalars as Python prints them. Patroni uses this text wherever it needs text and has another
/// type, for example for a password that was written without quotes.
public final class PythonText {

    private PythonText() {}

    /// `None`, `True` or `False`, a float with the fewest digits, or the value's own text.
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
