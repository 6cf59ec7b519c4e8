package io.tamada.pg.server;

import io.tamada.ha.time.TimeSource;
import io.tamada.pg.health.ProgressMeter;
import io.tamada.pg.health.ServerProcesses;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The checkpoint after a promotion, which `pg_rewind` on the other members waits for. At most one
/// is in flight.
public final class PromotionCheckpoint {

    private static final Duration STALL = Duration.ofSeconds(10);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

    /// The checkpointer has the request by the time that the wait is cancelled.
    private static final String REQUEST_ONLY = "SET LOCAL statement_timeout = 100; CHECKPOINT";

    private final TimeSource time;
    private final Changes changes;
    private @Nullable Thread worker;
    private long notBeforeNanos;
    private volatile boolean stalled;

    public PromotionCheckpoint(TimeSource time, Changes changes) {
        this.time = time;
        this.changes = changes;
        notBeforeNanos = time.nanos();
    }

    /// Returns at once.
    public synchronized void start(PostgresInstance site) {
        if (worker == null && time.nanos() - notBeforeNanos >= 0) {
            worker = Thread.ofVirtual().name("promotion-checkpoint").start(() -> run(site));
        }
    }

    private void run(PostgresInstance site) {
        boolean done = false;
        try {
            ProgressMeter meter =
                    ProgressMeter.ofWork(time, () -> ServerProcesses.checkpointer(site));
            done =
                    Checkpoint.run(
                            site.local(),
                            null,
                            () -> {
                                stalled = meter.hasStalledFor(STALL);
                                return false;
                            });
            if (!done) {
                site.sql.execute(REQUEST_ONLY);
            }
        } catch (SQLException e) {
            // The timeout, or the server is gone.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended(done);
        }
    }

    private void ended(boolean done) {
        synchronized (this) {
            worker = null;
            stalled = false;
            notBeforeNanos = time.nanos() + (done ? 0 : PAUSE_AFTER_FAILURE.toNanos());
        }
        changes.tell();
    }

    public List<String> problems() {
        return stalled
                ? List.of(
                        "the checkpoint after the promotion makes no progress, and pg_rewind on other members waits for it; check the checkpointer process and the disks")
                : List.of();
    }

    public synchronized void close() {
        if (worker != null) {
            worker.interrupt();
        }
    }
}
