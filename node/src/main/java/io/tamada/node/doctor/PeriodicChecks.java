package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.Finding;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.health.CheckSchedule;
import io.tamada.pg.os.Background;
import java.time.Duration;
import java.util.List;

/// Puts the periodic checks of the host on a [CheckSchedule]. Unlike the checks of the server, they
/// also run while PostgreSQL is stopped or is being upgraded.
public final class PeriodicChecks {

    private final List<HostCheck> checks = Doctor.checks(HostCheck.Due.PERIODICALLY);
    private final TimeSource time;
    private final CheckSchedule<DiagnosticContext> schedule;

    public PeriodicChecks(TimeSource time) {
        this.time = time;
        schedule = new CheckSchedule<>(new Background(time), Duration.ZERO);
    }

    /// Returns the findings of the last run, and starts the next run if it is due. A reload makes
    /// it due at once.
    public List<Finding> findings(LocalConfiguration local) {
        schedule.update(checks, local);
        schedule.start(DiagnosticContext.of(local, time));
        return schedule.findings();
    }
}
