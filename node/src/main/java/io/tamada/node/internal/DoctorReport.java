package io.tamada.node.internal;

import io.tamada.dcs.Json;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.Finding;
import io.tamada.node.log.Redactor;
import io.tamada.operations.protocol.JsonBinding;
import java.util.List;
import java.util.stream.Collectors;

/// The result of [NodeChecks#diagnose]. Secrets are redacted from its output.
public final class DoctorReport {

    private final List<Finding> found;
    private final Redactor redactor;

    DoctorReport(List<Finding> found, Redactor redactor) {
        this.found = found;
        this.redactor = redactor;
    }

    /// Returns the number of problems: things that do not work, or will fail when they are needed.
    public int problems() {
        return count(Severity.CRITICAL);
    }

    /// Returns the number of warnings: things that work, but less safely than they could.
    public int warnings() {
        return count(Severity.WARNING);
    }

    private int count(Severity severity) {
        return (int) found.stream().filter(each -> each.severity() == severity).count();
    }

    /// Returns the exit code of `tamada doctor`: 1 for problems, 3 for warnings only, otherwise 0.
    public int exitCode() {
        return problems() > 0 ? 1 : warnings() > 0 ? 3 : 0;
    }

    /// Returns each finding with its reason and fix, followed by a summary line.
    public String text() {
        String summary =
                exitCode() == 0
                        ? "no problems found\n"
                        : "problems: %d, warnings: %d%n".formatted(problems(), warnings());
        String lines = found.stream().map(Line::of).map(Line::text).collect(Collectors.joining());
        return redactor.redacted(lines + summary);
    }

    /// Returns the findings as a JSON array on one line.
    public String json() {
        var lines = found.stream().map(Line::of).map(JsonBinding::write).toList();
        return redactor.redacted(Json.compact(lines) + "\n");
    }

    private record Line(String severity, String check, String what, String why, String fix) {
        static Line of(Finding found) {
            String level = found.isCritical() ? "problem" : found.severity().text();
            return new Line(
                    level, found.code().id(), found.message(), found.consequence(), found.remedy());
        }

        String text() {
            return "%s: %s: %s%n".formatted(severity, check, what)
                    + (why.isEmpty() ? "" : "    why: %s%n".formatted(why))
                    + "    fix: %s%n".formatted(fix);
        }
    }
}
