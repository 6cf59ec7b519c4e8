package io.tamada.node.internal;

import io.tamada.dcs.Json;
import io.tamada.node.doctor.Diagnosis;
import io.tamada.node.log.Redactor;
import java.util.List;
import java.util.stream.Collectors;

/// The result of [NodeChecks#diagnose]. Secrets are redacted from its output.
public final class DoctorReport {

    private final List<Diagnosis> found;
    private final Redactor redactor;

    DoctorReport(List<Diagnosis> found, Redactor redactor) {
        this.found = found;
        this.redactor = redactor;
    }

    /// Returns the number of problems: things that do not work, or will fail when they are needed.
    public int problems() {
        return (int) found.stream().filter(Diagnosis::isProblem).count();
    }

    /// Returns the number of warnings: things that work, but less safely than they could.
    public int warnings() {
        return found.size() - problems();
    }

    /// Returns the exit code of `tamada doctor`: 1 for problems, 3 for warnings only, otherwise 0.
    public int exitCode() {
        return problems() > 0 ? 1 : warnings() > 0 ? 3 : 0;
    }

    /// Returns each finding with its reason and fix, followed by a summary line.
    public String text() {
        String summary =
                found.isEmpty()
                        ? "no problems found\n"
                        : "problems: %d, warnings: %d%n".formatted(problems(), warnings());
        return redactor.redacted(
                found.stream().map(Diagnosis::text).collect(Collectors.joining()) + summary);
    }

    /// Returns the findings as a JSON array on one line.
    public String json() {
        return redactor.redacted(
                Json.compact(found.stream().map(Diagnosis::fields).toList()) + "\n");
    }

    @Override
    public String toString() {
        return "DoctorReport[problems=%d, warnings=%d]".formatted(problems(), warnings());
    }
}
