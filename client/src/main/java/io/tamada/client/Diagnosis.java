package io.tamada.client;

import io.tamada.client.internal.HealthCheck;
import io.tamada.dcs.health.ClusterHealth;
import java.util.List;

/// The findings of `tamadactl doctor` for a cluster, or for one Citus group.
public final class Diagnosis {
    private final HealthCheck.Report report;

    Diagnosis(HealthCheck.Report report) {
        this.report = report;
    }

    /// Returns the verdict.
    public ClusterHealth health() {
        return report.health();
    }

    /// Returns the reasons of the verdict, the risks that do not affect it, and the checks that
    /// have passed.
    public List<Verdict> checks() {
        return List.copyOf(report.checks());
    }

    /// Returns the verdict and the checks that have not passed.
    @Override
    public String toString() {
        return "Diagnosis[%s, findings=%s]"
                .formatted(
                        health().summary(),
                        checks().stream()
                                .filter(check -> !check.isOk())
                                .map(check -> check.about() + ": " + check.says())
                                .toList());
    }
}
