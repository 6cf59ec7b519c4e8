package io.tamada.ha.model;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A [Finding] that a member publishes. Programs read the code; the texts are for people.
///
/// @param code the ID of an [AlarmCode], possibly one that only a later release knows
/// @param since since when the member has had an alarm with this code; null if unknown
public record Alarm(
        String code, Severity severity, @Nullable Instant since, String message, String remedy) {

    /// The codes of the faults that disable only one member. The cluster's writes stop only if that
    /// member is the leader.
    private static final Set<String> MEMBER_FAULTS =
            Set.of(
                    "storage_fault",
                    "data_directory_unusable",
                    "host_fault",
                    "start_failed",
                    "clone_failed",
                    "rewind_failed",
                    "rewind_interrupted",
                    "wal_missing",
                    "standby_without_wal",
                    "login_refused",
                    "no_free_connection",
                    "monitoring_fails",
                    "not_accepting_connections",
                    "no_progress",
                    "long_wait",
                    "order_failed",
                    "dcs_write_refused");

    /// The codes of the critical alarms with which a member still starts, streams and can be
    /// upgraded. If an expired certificate does prevent that, the member has another alarm too.
    private static final Set<String> MEMBER_STILL_WORKS =
            Set.of("certificate_expired", "primary_read_only");

    /// How urgent a [Finding] is, in ascending order.
    public enum Severity {
        /// Nobody needs to act: the work is planned, or the condition ends by itself.
        NOTE,
        /// Someone should act today.
        WARNING,
        /// Writes are stopped, or data is at risk now.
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

    public boolean isNote() {
        return severity == Severity.NOTE;
    }

    /// Whether this alarm means that the member is not working as a primary or a standby.
    public boolean disablesMember() {
        return severity == Severity.CRITICAL
                ? !MEMBER_STILL_WORKS.contains(code)
                : !isNote() && MEMBER_FAULTS.contains(code);
    }

    /// Returns this alarm as a standby publishes it: a critical fault that affects only this member
    /// becomes a warning.
    public Alarm onStandby() {
        return severity == Severity.CRITICAL && MEMBER_FAULTS.contains(code)
                ? new Alarm(code, Severity.WARNING, since, message, remedy)
                : this;
    }

    /// Returns the JSON fields `alarms` and `notes`. Notes have a field of their own, because
    /// release 0.7.0 reads an unknown severity in `alarms` as critical.
    public static Map<String, List<Map<String, Object>>> documents(List<Alarm> all) {
        Map<String, List<Map<String, Object>>> out = new LinkedHashMap<>();
        out.put("alarms", all.stream().filter(a -> !a.isNote()).map(Alarm::document).toList());
        out.put("notes", all.stream().filter(Alarm::isNote).map(Alarm::document).toList());
        return out;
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

    /// Reads the alarms of a member from the field `alarms` or `notes`.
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
