package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reports a [ClosedStandby] as the standby that it is. Thread-safe.
public record ClosedStandbyProbe(TimeSource time, ServerRuntimeState memory) {
    public static final Problem PROBLEM =
            AlarmCode.STANDBY_REFUSES_QUERIES.problem(
                    "this standby confirms commits and can be promoted, but accepts no connections",
                    "wait for the transactions on the primary that have more than 64 subtransactions, or end them");

    /// Returns null unless the server is such a standby.
    public LocalPostgres.@Nullable Standby look(PostgresInstance instance)
            throws InterruptedException {
        Postmaster.Running running = instance.postmaster.find();
        ClosedStandby.Wal wal =
                running == null || memory.creation.isBootstrapping()
                        ? null
                        : instance.closed.examine(time.nanos());
        if (running == null || wal == null) {
            return null;
        }
        HistoryFiles histories = new HistoryFiles(instance.data);
        boolean archive = !instance.files.writtenRecoverySetting("restore_command").isEmpty();
        return new LocalPostgres.Standby(
                new LocalPostgres.Server(
                        wal.control().systemId(),
                        instance.programs.version().number(),
                        Instant.ofEpochSecond(running.file().startSeconds()),
                        Timeline.of(histories.timelineAt(wal.end(), wal.timeline().value())),
                        wal.control().rewindable(),
                        memory.files.pendingRestart(),
                        List.of(),
                        Map.of()),
                mayHaveLaterWal(histories, wal) ? Lsn.ZERO : wal.end(),
                wal.replayed(),
                null,
                false,
                wal.receiver() != null ? "streaming" : archive ? "in archive recovery" : null,
                memory.role.upstream(),
                null);
    }

    /// The receiver may have gone on to a timeline that replay has not reached.
    private static boolean mayHaveLaterWal(HistoryFiles histories, ClosedStandby.Wal wal) {
        try {
            return histories.newestWithWal() > wal.timeline().value();
        } catch (IOException _) {
            return true;
        }
    }
}
