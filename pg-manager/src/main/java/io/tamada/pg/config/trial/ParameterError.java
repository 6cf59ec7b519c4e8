package io.tamada.pg.config.trial;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A parameter error, parsed from the server's English output.
///
/// @param reason the text that follows the quoted value, with the allowed range or values; null if
///   the parameter is unknown
/// @param bound the nearest number in the valid range, in the parameter's unit; null for none
record ParameterError(String parameter, @Nullable String reason, @Nullable String bound) {

    private static final Pattern MESSAGE =
            Pattern.compile("\\b(LOG|ERROR|FATAL|HINT|DETAIL): +(.*)");
    private static final Pattern RANGE =
            Pattern.compile(
                    "(\\S+)(?: \\S+)? is outside the valid range for parameter \"([^\"]+)\""
                            + " \\(((\\S+)(?: \\S+)?) \\.\\. ((\\S+)(?: \\S+)?)\\).*");
    private static final Pattern UNKNOWN =
            Pattern.compile("unrecognized configuration parameter \"([^\"]+)\".*");
    private static final Pattern SYNTAX = Pattern.compile("syntax error in file .* line (\\d+).*");
    private static final Pattern PARAMETER = Pattern.compile("parameter \"([^\"]+)\"");

    String describe(String value) {
        return reason == null
                ? "unrecognized configuration parameter"
                : "'" + value + "' " + reason;
    }

    /// @param names the parameter on each line of the file that the server read
    static List<ParameterError> parse(String output, List<String> names) {
        List<ParameterError> result = new ArrayList<>();
        boolean addsToLast = false;
        for (String line : output.lines().toList()) {
            Matcher m = MESSAGE.matcher(line);
            if (!m.find()) {
                continue;
            }
            if (m.group(1).equals("HINT") || m.group(1).equals("DETAIL")) {
                if (addsToLast) {
                    result.add(result.removeLast().with(m.group(2)));
                }
                continue;
            }
            ParameterError error = of(m.group(2), names);
            addsToLast = error != null;
            if (error != null) {
                result.add(error);
            }
        }
        return result;
    }

    private ParameterError with(String hint) {
        String sentence = hint.endsWith(".") ? hint.substring(0, hint.length() - 1) : hint;
        return reason == null
                ? this
                : new ParameterError(parameter, reason + " (" + sentence + ")", bound);
    }

    private static @Nullable ParameterError of(String message, List<String> names) {
        Matcher range = RANGE.matcher(message);
        if (range.matches()) {
            String nearest =
                    isLess(range.group(1), range.group(4)) ? range.group(4) : range.group(6);
            return new ParameterError(
                    range.group(2),
                    "is outside the valid range " + range.group(3) + " to " + range.group(5),
                    nearest);
        }
        Matcher unknown = UNKNOWN.matcher(message);
        if (unknown.matches()) {
            return new ParameterError(unknown.group(1), null, null);
        }
        Matcher syntax = SYNTAX.matcher(message);
        if (syntax.matches()) {
            int line = Integer.parseInt(syntax.group(1));
            return line > names.size()
                    ? null
                    : new ParameterError(
                            names.get(line - 1),
                            "causes a syntax error in the configuration file",
                            null);
        }
        Matcher parameter = PARAMETER.matcher(message);
        if (!parameter.find()) {
            return null;
        }
        String rest = message.substring(parameter.end());
        return new ParameterError(
                parameter.group(1),
                rest.startsWith(" requires") ? "is invalid: it" + rest : "is not allowed",
                null);
    }

    private static boolean isLess(String number, String bound) {
        try {
            return new BigDecimal(number).compareTo(new BigDecimal(bound)) < 0;
        } catch (NumberFormatException e) {
            return false;
        }
    }
}
