package io.tamada.ctl.output;

import io.tamada.client.RecordedStep;
import java.time.ZoneId;
import java.util.Locale;

/// Formats a journal entry with all its details.
public final class JournalText {

    private static final String INDENT = "    ";

    private JournalText() {}

    /// @param withSeen whether to include the observed state
    public static String of(RecordedStep entry, ZoneId zone, boolean withSeen) {
        StringBuilder out = new StringBuilder();
        out.append(TimeText.seconds(entry.at(), zone))
                .append("  ")
                .append(entry.member())
                .append(": ");
        out.append(sentence(entry.decision().isEmpty() ? entry.rule() : entry.decision()));
        if (entry.times() > 1) {
            out.append(" (").append(entry.times()).append(" times in a row)");
        }
        out.append('\n');
        append(out, "Rule", entry.rule());
        append(out, "Seen", withSeen ? entry.seen() : "");
        entry.because().forEach(reason -> append(out, "Because", reason));
        append(out, "Outcome", entry.outcome());
        return out.toString();
    }

    private static void append(StringBuilder out, String title, String text) {
        if (!text.isEmpty()) {
            out.append(INDENT).append(title).append(": ").append(text).append('\n');
        }
    }

    private static String sentence(String text) {
        if (text.isEmpty()) {
            return "";
        }
        String upper = text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
        return upper.endsWith(".") ? upper : upper + ".";
    }
}
