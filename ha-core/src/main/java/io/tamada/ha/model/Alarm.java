package io.tamada.ha.model;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A [Finding] that a member publishes. Programs read the code; the texts are for people.
///
/// @param code the ID of an [AlarmCode], possibly one that only a later release knows
/// @param since since when the member has had an alarm with this code; null if unknown
public record Alarm(
        String code, Severity severity, @Nullable Instant since, String message, String remedy) {

    /// How urgent a [Finding] is, in ascending order.
    public enum Severity {
        /// Nobody needs to act: the work is planned, or the condition ends by itself.
        NOTE,
        /// Someone should act today.
        WARNING,
        /// Writes are stopped, data is at risk, or the member does not do its job.
        CRITICAL;

        /// Returns the name under which it is published.
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Reads a published name. An unknown name is taken as critical, so that it is not
        /// overlooked.
        public static Severity parse(String text) {
            return switch (text) {
                case "note" -> NOTE;
                case "warning" -> WARNING;
                default -> CRITICAL;
            };
        }
    }

    public boolean is(AlarmCode kind) {
        return code.equals(kind.id());
    }

    /// Returns the message and the remedy as one sentence.
    public String text() {
        return Finding.text(message, remedy);
    }

    /// Returns the JSON form.
    public Map<String, Object> document() {
        Map<String, Object> out = new LinkedHashMap<>();
        out.put("code", code);
        out.put("severity", severity.text());
        if (since != null) {
            out.put("since", since.toString());
        }
        out.put("message", message);
        out.put("remedy", remedy);
        return out;
    }

    /// Reads the alarms of a member from the field `alarms`.
    public static List<Alarm> parse(@Nullable Object alarms) {
        if (alarms instanceof List<?> list) {
            return list.stream()
                    .map(each -> each instanceof Map<?, ?> fields ? of(fields) : null)
                    .filter(Objects::nonNull)
                    .toList();
        }
        return List.of();
    }

    private static Alarm of(Map<?, ?> fields) {
        Instant since;
        try {
            since = Instant.parse(String.valueOf(fields.get("since")));
        } catch (DateTimeParseException e) {
            since = null;
        }
        return new Alarm(
                Objects.toString(fields.get("code"), AlarmCode.OTHER.id()),
                Severity.parse(String.valueOf(fields.get("severity"))),
                since,
                Objects.toString(fields.get("message"), ""),
                Objects.toString(fields.get("remedy"), ""));
    }
}
