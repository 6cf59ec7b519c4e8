package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.ConfigFileState;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reports a [ClosedStandby], which refuses connections, as a running standby and not as a server
/// that is starting. Thread-safe.
final class ClosedStandbyProbe {
    static final Finding PROBLEM =
            AlarmCode.STANDBY_REFUSES_QUERIES.finding(
                    "this standby confirms commits and can be promoted, but accepts no connections",
                    "wait for the transactions on the primary that have more than 64 subtransactions, or end them");

    private final PgInstance instance;
    private final ClosedStandby closed;
    private final DataCreation creation;
    private final ServerRole role;
    private final ConfigFileState fileState;

    ClosedStandbyProbe(
            PgInstance instance,
            ClosedStandby closed,
            DataCreation creation,
            ServerRole role,
            ConfigFileState fileState) {
        this.instance = instance;
        this.closed = closed;
        this.creation = creation;
        this.role = role;
        this.fileState = fileState;
    }

    /// Returns the state of a standby that refuses connections; null if the server is not one.
    LocalPostgres.@Nullable Standby probe() throws InterruptedException {
        Postmaster.Running running = instance.postmaster().find();
        ClosedStandby.Wal wal =
                running == null || creation.isBootstrapping()
                        ? null
                        : closed.examine(instance.time().nanos());
        if (running == null || wal == null) {
            return null;
        }
        HistoryFiles histories = new HistoryFiles(instance.data());
        boolean archive = !instance.files().writtenRecoverySetting("restore_command").isEmpty();
        return new LocalPostgres.Standby(
                new LocalPostgres.Server(
                        wal.control().systemId(),
                        instance.programs().version().number(),
                        Instant.ofEpochSecond(running.file().startSeconds()),
                        Timeline.of(histories.timelineAt(wal.end(), wal.timeline().value())),
                        wal.control().rewindable(),
                        fileState.pendingRestart(),
                        List.of(),
                        Map.of()),
                mayHaveLaterWal(histories, wal) ? Lsn.ZERO : wal.end(),
                wal.replayed(),
                null,
                false,
                wal.receiver() != null ? "streaming" : archive ? "in archive recovery" : null,
                role.upstream(),
                null);
    }

    /// Whether there may be WAL of a later timeline. The WAL receiver can switch to a timeline that
    /// replay has not reached.
    private static boolean mayHaveLaterWal(HistoryFiles histories, ClosedStandby.Wal wal) {
        try {
            return histories.newestWithWal() > wal.timeline().value();
        } catch (IOException _) {
            return true;
        }
    }
}
