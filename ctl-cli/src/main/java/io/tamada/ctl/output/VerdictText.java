package io.tamada.ctl.output;

import io.tamada.client.Verdict;
import io.tamada.ctl.terminal.Paint;
import io.tamada.dcs.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Verdicts for people and for programs.
public final class VerdictText {

    private VerdictText() {}

    /// A line for each, and one for what to do about it.
    public static String text(List<Verdict> verdicts, Paint paint) {
        StringBuilder out = new StringBuilder();
        for (Verdict each : verdicts) {
            String word = "%-7s".formatted(word(each));
            out.append(
                            switch (each.level()) {
                                case OK -> paint.green(word);
                                case WARNING -> paint.yellow(word);
                                case PROBLEM -> paint.red(word);
                            })
                    .append("  ")
                    .append(each.about())
                    .append(": ")
                    .append(each.says())
                    .append('\n');
            if (!each.advice().isEmpty()) {
                out.append("         do: ").append(each.advice()).append('\n');
            }
        }
        return out.toString();
    }

    /// A list of objects, on one line.
    public static String json(List<Verdict> verdicts) {
        return Json.spaced(verdicts.stream().map(VerdictText::fields).toList()) + "\n";
    }

    private static String word(Verdict each) {
        return each.level().name().toLowerCase(Locale.ROOT);
    }

    private static Map<String, Object> fields(Verdict each) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("level", word(each));
        fields.put("about", each.about());
        fields.put("says", each.says());
        fields.put("advice", each.advice());
        return fields;
    }
}
