package io.tamada.ha.model;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A [Problem] that a member publishes. Programs read the code; the texts are for people.
///
/// @param code the ID of an [AlarmCode], possibly one that only a later release knows
/// @param since since when the member has had an alarm with this code; null if unknown
public record Alarm(
        String code, Severity severity, @Nullable Instant since, String message, String remedy) {

    public enum Severity {
        /// The member does its job, but something around it does not.
        WARNING,
        /// The member does not do its job as a primary or standby.
        CRITICAL;

        /// Returns the name under which it is published.
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public boolean is(AlarmCode kind) {
        return code.equals(kind.id());
    }

    /// Returns the message and the remedy as one sentence.
    public String text() {
        return new AlarmCode(code, severity).problem(message, remedy).text();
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
                "warning".equals(fields.get("severity")) ? Severity.WARNING : Severity.CRITICAL,
                since,
                Objects.toString(fields.get("message"), ""),
                Objects.toString(fields.get("remedy"), ""));
    }
}
