package io.tamada.node.doctor;

import io.tamada.ha.model.Alarm.Severity;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A finding of `tamada doctor`.
///
/// @param severity critical if the member will not start, or will not work correctly
/// @param check the name of the check, for example `store`
/// @param what the finding, with its location or value
/// @param why the consequence
/// @param remedy the fix
public record Diagnosis(Severity severity, String check, String what, String why, String remedy) {

    static Diagnosis problem(String check, String what, String why, String remedy) {
        return new Diagnosis(Severity.CRITICAL, check, what, why, remedy);
    }

    static Diagnosis warning(String check, String what, String why, String remedy) {
        return new Diagnosis(Severity.WARNING, check, what, why, remedy);
    }

    public boolean isProblem() {
        return severity == Severity.CRITICAL;
    }

    /// Returns the finding as three lines of text.
    public String text() {
        return "%s: %s: %s%n    why: %s%n    fix: %s%n"
                .formatted(isProblem() ? "problem" : "warning", check, what, why, remedy);
    }

    /// Returns the fields of the JSON output.
    public Map<String, @Nullable Object> fields() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("severity", isProblem() ? "problem" : "warning");
        fields.put("check", check);
        fields.put("what", what);
        fields.put("why", why);
        fields.put("fix", remedy);
        return fields;
    }
}
