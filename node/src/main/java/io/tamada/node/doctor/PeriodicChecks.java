package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.Finding;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the periodic checks of the host in the background, so that a disk that hangs does not hold
/// up the HA loop.
public final class PeriodicChecks {

    private static final Duration INTERVAL = JobKind.HOST_CHECKS.interval();

    private final List<Check> checks = Doctor.checks(Check.Due.PERIODICALLY);
    private final TimeSource time;
    private final Job job;
    private @Nullable LocalConfiguration checked;
    private volatile List<Finding> findings = List.of();

    public PeriodicChecks(TimeSource time) {
        this.time = time;
        job = new Background(time).job(JobKind.HOST_CHECKS);
    }

    /// Returns the findings of the last run, and starts the next run if it is due. A reload makes
    /// it due at once.
    public synchronized List<Finding> findings(LocalConfiguration local) {
        if (!local.equals(checked)) {
            checked = local;
            job.dueIn(Duration.ZERO);
        }
        job.poll(INTERVAL, () -> findings = Doctor.run(checks, DiagnosticContext.of(local, time)));
        return findings;
    }
}
