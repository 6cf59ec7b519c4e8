package io.tamada.client;

import io.tamada.dcs.health.MemberReport;
import java.util.Optional;

/// The versions that a member reports.
public final class MemberVersions {
    private final String patroni;
    private final MemberReport report;

    MemberVersions(String patroni, MemberReport report) {
        this.patroni = patroni;
        this.report = report;
    }

    /// Returns the version of Patroni that the member runs, or is compatible with.
    public String patroni() {
        return patroni;
    }

    /// Returns the version of Tamada; empty for a Patroni member.
    public Optional<String> tamada() {
        return Optional.ofNullable(report.isTamada() ? report.agentVersion() : null);
    }

    /// Returns the version of PostgreSQL, such as `17.2`; empty if the server does not respond.
    public Optional<String> postgres() {
        return Optional.ofNullable(report.serverRelease());
    }

    @Override
    public String toString() {
        return "MemberVersions[patroni=%s, tamada=%s, postgres=%s]"
                .formatted(patroni, tamada().orElse("none"), postgres().orElse("unknown"));
    }
}
