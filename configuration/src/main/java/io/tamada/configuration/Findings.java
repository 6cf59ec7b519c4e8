package io.tamada.configuration;

import io.tamada.configuration.Finding.Severity;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Collects what was found, so that one run tells everything. Not for use by several threads.
public final class Findings {

    /// More than anybody reads; bounds what a hostile file can produce.
    private static final int MOST = 500;

    private final List<Finding> all = new ArrayList<>();

    /// The severities of the findings that were kept beyond the limit.
    private final Set<Severity> severities = EnumSet.noneOf(Severity.class);

    void refuse(Place place, String path, String text) {
        add(new Finding(Severity.REFUSED, place, path, text));
    }

    void invalid(Place place, String path, String text) {
        add(new Finding(Severity.INVALID, place, path, text));
    }

    void notice(Place place, String path, String text) {
        add(new Finding(Severity.NOTICE, place, path, text));
    }

    void add(Finding finding) {
        // Beyond the limit one of each severity is kept: it may decide whether the agent starts.
        if (all.size() < MOST ? !all.contains(finding) : severities.add(finding.severity())) {
            all.add(finding);
        }
    }

    /// Everything, in the order in which it was found.
    public List<Finding> all() {
        return List.copyOf(all);
    }

    /// Those of one severity.
    public List<Finding> of(Severity severity) {
        return all.stream().filter(f -> f.severity() == severity).toList();
    }

    /// True when the agent must not start.
    public boolean refused() {
        return all.stream().anyMatch(f -> f.severity() == Severity.REFUSED);
    }

    /// True when validation passes.
    public boolean valid() {
        return all.stream().allMatch(f -> f.severity() == Severity.NOTICE);
    }

    /// None yet.
    public Findings() {}
}
