package io.tamada.pg.task;

import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.action.Effects;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.login.Logins;
import io.tamada.pg.server.Checkpoint;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ProgressMeter;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.server.ServerStatus;
import io.tamada.pg.sql.KeptSession;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Runs checkpoints before a fast shutdown, while clients are still served.
public final class ShutdownCheckpoints {

    private static final int CHECKPOINTS_MAX = 8;
    private static final Duration QUICK_CHECKPOINT = Duration.ofMillis(200);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CONTROL_WAIT = Duration.ofSeconds(1);

    private final TimeSource time;
    private final DataDirectory data;
    private final ControlFile control;
    private final Postmaster postmaster;
    private final Logins logins;
    private final KeptSession sql;
    private final Actions actions;

    public ShutdownCheckpoints(
            TimeSource time,
            DataDirectory data,
            ControlFile control,
            Postmaster postmaster,
            Logins logins,
            KeptSession sql,
            Actions actions) {
        this.time = time;
        this.data = data;
        this.control = control;
        this.postmaster = postmaster;
        this.logins = logins;
        this.sql = sql;
        this.actions = actions;
    }

    /// Does nothing unless the server accepts connections.
    ///
    /// @param within for all checkpoints together; null for as long as they make progress
    void run(
            Postmaster.Running running,
            @Nullable Duration within,
            Duration stallLimit,
            TaskProgress progress)
            throws InterruptedException {
        if (ServerStatus.of(running.file(), data.version(), sql).equals("ready")) {
            progress.detail("checkpoint");
            repeat(within, stallLimit);
            control.expectShutdown(CONTROL_WAIT);
        }
    }

    /// Clients wait for the shutdown checkpoint, which writes what was dirtied during the previous
    /// checkpoint. Under load, each repetition shortens the next.
    private void repeat(@Nullable Duration within, Duration stallLimit)
            throws InterruptedException {
        Deadline by = within == null ? null : Deadline.after(time, within);
        ProgressMeter meter =
                ProgressMeter.ofWork(time, () -> ServerProcesses.checkpointer(postmaster));
        long previous = Long.MAX_VALUE;
        for (int round = 0; round < CHECKPOINTS_MAX; round++) {
            endAutovacuum();
            long started = time.nanos();
            boolean done =
                    Checkpoint.beforeShutdown(
                            logins.local(),
                            data.version(),
                            by == null ? null : by.remaining(),
                            () -> meter.hasStalledFor(stallLimit));
            long took = time.nanos() - started;
            if (!done
                    || took < QUICK_CHECKPOINT.toNanos()
                    || took > previous / 4 * 3
                    || (by != null && by.remaining().toNanos() < took)) {
                return;
            }
            previous = took;
        }
    }

    /// A vacuum dirties pages as fast as the checkpoints write them, and the shutdown ends it
    /// anyway.
    private void endAutovacuum() {
        String workers =
                data.version().atLeast(100_000)
                        ? "backend_type = 'autovacuum worker'"
                        : "client_port IS NULL AND query LIKE 'autovacuum:%'";
        try {
            var _ =
                    actions.perform(
                            Action.END_AUTOVACUUM,
                            "they would prolong the shutdown checkpoint",
                            Effects.terminate(
                                    query -> sql.one(QUERY_TIMEOUT, query),
                                    "SELECT pid FROM pg_stat_activity WHERE " + workers));
        } catch (SQLException _) {
            // The shutdown checkpoint may then take longer.
        }
    }
}
