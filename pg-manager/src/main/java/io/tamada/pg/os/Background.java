package io.tamada.pg.os;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.TimeSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Owns the [Job]s that watch and maintain the server beside the HA loop; [JobKind] lists them. A
/// check that keeps failing would otherwise look like one that finds nothing, so it raises an
/// alarm.
public final class Background implements AutoCloseable {

    /// One of the agent's [periodic checks](verdict.md#evidence) has been unable to run for 90 s.
    /// The message gives the error, and names the alarms that the agent cannot raise until you have
    /// fixed it.
    public static final AlarmCode CHECK_FAILED =
            AlarmCode.warning("check_failed", "A check cannot run");

    private final TimeSource time;
    private final List<Job> jobs = new CopyOnWriteArrayList<>();

    public Background(TimeSource time) {
        this.time = time;
    }

    public TimeSource time() {
        return time;
    }

    public Job job(JobKind kind) {
        String name = kind.label();
        Job job = new Job(name, PlatformThreads.factory(name), time);
        jobs.add(job);
        return job;
    }

    /// Returns the alarms of failing jobs. It is called in every HA cycle, so it also retries the
    /// jobs for which no thread could be started.
    public List<Finding> problems() {
        jobs.forEach(Job::startPending);
        return jobs.stream().flatMap(job -> job.failure().stream()).toList();
    }

    /// Prevents any job from starting again. Work in progress continues, unless its owner
    /// [interrupts][Job#interrupt] it.
    @Override
    public void close() {
        jobs.forEach(Job::close);
    }
}
