package io.tamada.ctl.output;

import io.tamada.client.Verdict;
import io.tamada.ctl.terminal.Colors;
import io.tamada.dcs.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Formats verdicts as text or JSON.
public final class VerdictText {

    private VerdictText() {}

    /// One line for each verdict, and one for its hint.
    public static String text(List<Verdict> verdicts, Colors colors) {
        StringBuilder out = new StringBuilder();
        for (Verdict each : verdicts) {
            String word = "%-7s".formatted(word(each));
            String level =
                    switch (each.level()) {
                        case OK -> colors.green(word);
                        case NOTE -> word;
                        case WARNING -> colors.yellow(word);
                        case PROBLEM -> colors.red(word);
                    };
            out.append(level + "  " + each.about() + ": " + each.says() + "\n");
            if (!each.advice().isEmpty()) {
                out.append("         hint: ").append(each.advice()).append('\n');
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
