package io.tamada.configuration;

import io.tamada.configuration.Diagnostic.Severity;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Collects findings so that one run reports all problems. Not thread-safe.
public final class Findings {

    /// Limits the number of findings that a malicious file can produce.
    private static final int FINDINGS_MAX = 500;

    private final List<Diagnostic> all = new ArrayList<>();

    /// The severities of the findings that were kept beyond the limit.
    private final Set<Severity> severities = EnumSet.noneOf(Severity.class);

    void refuse(SourceLocation place, String path, String text) {
        add(new Diagnostic(Severity.REFUSED, place, path, text));
    }

    void invalid(SourceLocation place, String path, String text) {
        add(new Diagnostic(Severity.INVALID, place, path, text));
    }

    void notice(SourceLocation place, String path, String text) {
        add(new Diagnostic(Severity.NOTICE, place, path, text));
    }

    void add(Diagnostic finding) {
        // Beyond the limit, keep one finding of each severity: it can determine whether the agent
        // starts.
        if (all.size() < FINDINGS_MAX
                ? !all.contains(finding)
                : severities.add(finding.severity())) {
            all.add(finding);
        }
    }

    /// Returns all findings in the order in which they were added.
    public List<Diagnostic> all() {
        return List.copyOf(all);
    }

    /// Returns the findings of one severity.
    public List<Diagnostic> of(Severity severity) {
        return all.stream().filter(f -> f.severity() == severity).toList();
    }

    /// Returns true if the agent must not start.
    public boolean isRefused() {
        return all.stream().anyMatch(f -> f.severity() == Severity.REFUSED);
    }

    /// Returns true if validation passes.
    public boolean isValid() {
        return all.stream().allMatch(f -> f.severity() == Severity.NOTICE);
    }

    /// Creates an empty collection.
    public Findings() {}
}
