package io.tamada.pg.task;

import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.port.PostgresTask.Stop.Reason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The options of a stop.
///
/// @param checkpoint whether to run a checkpoint first
/// @param checkpointTimeout null to wait for that checkpoint as long as it makes progress
/// @param timeout when to change to a more forceful mode; null to do so only if the shutdown stalls
/// @param runsOnStop whether to run the callback `on_stop`
/// @param toAnotherSite whether a standby cluster, whose link may be slow, continues the WAL
record StopOptions(
        Mode mode,
        boolean checkpoint,
        @Nullable Duration checkpointTimeout,
        @Nullable Duration timeout,
        boolean runsOnStop,
        boolean toAnotherSite,
        LastWal lastWal) {

    /// Who archives the WAL that the server has not archived soon after its shutdown checkpoint.
    enum LastWal {
        /// The server may not run again, so the shutdown waits for the archiver.
        THIS_RUN,
        /// The server is started again in the same role, and archives the remaining WAL then.
        NEXT_RUN,
        /// The server becomes a standby, so the agent archives the remaining WAL if it can.
        AGENT
    }

    static StopOptions of(PostgresTask.Stop order) {
        boolean bounded = order.reason() == Reason.BOUNDED_SWITCHOVER;
        boolean switchover = bounded || order.reason() == Reason.SWITCHOVER;
        return new StopOptions(
                order.mode(),
                order.checkpoint(),
                bounded ? null : order.timeout(),
                order.timeout(),
                true,
                order.reason() == Reason.DEMOTE_CLUSTER,
                switchover ? LastWal.AGENT : LastWal.THIS_RUN);
    }

    static StopOptions forRestart() {
        return new StopOptions(Mode.FAST, true, null, null, false, false, LastWal.NEXT_RUN);
    }

    static StopOptions fast(boolean checkpoint) {
        return new StopOptions(Mode.FAST, checkpoint, null, null, true, false, LastWal.THIS_RUN);
    }

    static StopOptions immediate(Duration timeout, boolean runsOnStop) {
        return new StopOptions(
                Mode.IMMEDIATE, false, timeout, timeout, runsOnStop, false, LastWal.THIS_RUN);
    }
}
