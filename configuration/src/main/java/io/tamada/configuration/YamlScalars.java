package io.tamada.configuration;

import java.math.BigInteger;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.Tag;

/// Resolves the types and values of YAML 1.1 scalars as PyYAML does for Patroni.
///
/// SnakeYAML's own rules are broader: it parses `4711e23` as a number, which would change a
/// password.
final class YamlScalars {

    /// A longer scalar is a string. Converting a number takes time quadratic in its length.
    private static final int NUMBER_LENGTH_MAX = 1000;

    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
    private static final Set<String> BOOLEANS =
            Set.of(
                    "yes", "Yes", "YES", "no", "No", "NO", "true", "True", "TRUE", "false", "False",
                    "FALSE", "on", "On", "ON", "off", "Off", "OFF");

    private static final String BASE_60 = "(?::[0-5]?\\d)++";
    private static final Pattern INTEGER =
            Pattern.compile(
                    "[-+]?(?:0[0-7_]*|0b[01_]+|0x[\\p{XDigit}_]+|[1-9][\\d_]*(?:"
                            + BASE_60
                            + ")?)");

    /// A float has a decimal point, and its exponent has a sign.
    private static final Pattern FLOAT =
            Pattern.compile(
                    "(?:[-+]?\\d[\\d_]*\\.|\\.\\d)[\\d_]*(?:[eE][-+]\\d+)?"
                            + "|[-+]?\\d[\\d_]*"
                            + BASE_60
                            + "\\.[\\d_]*|[-+]?\\.(?:inf|Inf|INF)|\\.(?:nan|NaN|NAN)");

    private YamlScalars() {}

    /// Returns the type of an unquoted, untagged scalar. A date remains a string.
    static Tag typeOf(String text) {
        if (text.length() > NUMBER_LENGTH_MAX) {
            return Tag.STR;
        }
        if (NULLS.contains(text)) {
            return Tag.NULL;
        }
        if (BOOLEANS.contains(text)) {
            return Tag.BOOL;
        }
        if (INTEGER.matcher(text).matches()) {
            return Tag.INT;
        }
        return FLOAT.matcher(text).matches() ? Tag.FLOAT : Tag.STR;
    }

    /// Converts a scalar to the given type. Returns the string itself if it is not of that type.
    static @Nullable Object value(Tag type, String text) {
        if (type.equals(Tag.NULL)) {
            return null;
        }
        if (text.length() > NUMBER_LENGTH_MAX) {
            return text;
        }
        String lower = text.toLowerCase(Locale.ROOT);
        if (type.equals(Tag.BOOL) && BOOLEANS.contains(lower)) {
            return lower.equals("yes") || lower.equals("true") || lower.equals("on");
        }
        boolean negative = text.startsWith("-");
        String digits = lower.substring(negative || text.startsWith("+") ? 1 : 0).replace("_", "");
        try {
            if (type.equals(Tag.INT)) {
                BigInteger number = negative ? integer(digits).negate() : integer(digits);
                return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
            }
            if (type.equals(Tag.FLOAT)) {
                return negative ? -fraction(digits) : fraction(digits);
            }
            return text;
        } catch (NumberFormatException _) {
            return text;
        }
    }

    private static BigInteger integer(String digits) {
        if (digits.startsWith("0b") || digits.startsWith("0x")) {
            return new BigInteger(digits.substring(2), digits.charAt(1) == 'b' ? 2 : 16);
        }
        if (digits.startsWith("0")) {
            return new BigInteger(digits, 8);
        }
        BigInteger sum = BigInteger.ZERO;
        for (String part : digits.split(":", -1)) {
            sum = sum.multiply(BigInteger.valueOf(60)).add(new BigInteger(part));
        }
        return sum;
    }

    private static double fraction(String digits) {
        if (digits.equals(".inf") || digits.equals(".nan")) {
            return digits.equals(".inf") ? Double.POSITIVE_INFINITY : Double.NaN;
        }
        String[] parts = digits.split(":", -1);
        double sum = 0;
        double weight = 1;
        for (int i = parts.length - 1; i >= 0; i--) {
            sum += Double.parseDouble(parts[i]) * weight;
            weight *= 60;
        }
        return sum;
    }
}
