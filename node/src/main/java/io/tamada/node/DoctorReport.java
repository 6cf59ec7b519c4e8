package io.tamada.node;

import io.tamada.dcs.Json;
import io.tamada.node.doctor.Diagnosis;
import io.tamada.node.log.Redactor;
import java.util.List;
import java.util.stream.Collectors;

/// What [NodeChecks#diagnose] found. Its texts contain no secrets.
public final class DoctorReport {

    private final List<Diagnosis> found;
    private final Redactor redactor;

    DoctorReport(List<Diagnosis> found, Redactor redactor) {
        this.found = found;
        this.redactor = redactor;
    }

    /// How many things do not work, or will not when they are needed.
    public int problems() {
        return (int) found.stream().filter(Diagnosis::isProblem).count();
    }

    /// How many things work, but less safely than they could.
    public int warnings() {
        return found.size() - problems();
    }

    /// That of `tamada doctor`: 1 with problems, 3 with only warnings, else 0.
    public int exitCode() {
        return problems() > 0 ? 1 : warnings() > 0 ? 3 : 0;
    }

    /// Each finding with its reason and remedy, and a summary line.
    public String text() {
        String summary =
                found.isEmpty()
                        ? "nothing is wrong\n"
                        : "problems: %d, warnings: %d%n".formatted(problems(), warnings());
        return redactor.redacted(
                found.stream().map(Diagnosis::text).collect(Collectors.joining()) + summary);
    }

    /// The findings as a JSON list, on one line.
    public String json() {
        return redactor.redacted(
                Json.compact(found.stream().map(Diagnosis::fields).toList()) + "\n");
    }
}
