package io.tamada.pg.server;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.WalFiles;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Examines a standby that refuses connections, through its files and processes.
///
/// After a start, PostgreSQL accepts no connection until it knows all running transactions of the
/// primary. A transaction with more than 64 subtransactions prevents that until it ends. Meanwhile
/// the standby streams, confirms commits and can be promoted.
public final class ClosedStandby {
    /// How long a consistent standby must refuse connections before it is recognized. A normal one
    /// accepts them as soon as it is consistent.
    private static final Duration OPENS_WITHIN = Duration.ofSeconds(1);

    private static final Duration CONTROL_WAIT = Duration.ofSeconds(1);

    /// @param end the end of the last complete record
    /// @param replayed a position that replay has reached
    /// @param receiver null unless WAL is being streamed
    public record Wal(
            ControlData control,
            Timeline timeline,
            Lsn end,
            Lsn replayed,
            @Nullable OsProcess receiver) {}

    /// A standby that was seen consistent, but refusing connections.
    ///
    /// @param closed whether that has lasted long enough to be certain. It then stays true until
    ///   the server accepts connections
    private record RefusalPeriod(OsProcess startup, long sinceNanos, boolean closed) {}

    private final AtomicReference<@Nullable RefusalPeriod> refusalPeriod = new AtomicReference<>();
    private final WalWaitDetector wait = new WalWaitDetector();

    /// The last WAL receiver that was seen writing WAL. Between two segments it has no file open.
    private volatile @Nullable OsProcess streamed;

    private final PgInstance instance;
    private final PersistentSession sql;

    public ClosedStandby(PgInstance instance, PersistentSession sql) {
        this.instance = instance;
        this.sql = sql;
    }

    /// Examines a server that refuses connections.
    ///
    /// @return null while it is not consistent, is replaying the WAL that it started with, or may
    ///   be about to accept connections
    public @Nullable Wal examine(long nowNanos) throws InterruptedException {
        OsProcess startup =
                instance.data().hasStandbySignal()
                        ? ServerProcesses.listedStartup(instance.postmaster())
                        : null;
        if (startup == null) {
            return null;
        }
        RefusalPeriod before = refusalPeriod.get();
        RefusalPeriod known = before != null && before.startup().equals(startup) ? before : null;
        boolean closed = known != null && known.closed();
        boolean waits = wait.isWaiting(startup);
        OsProcess receiver = ServerProcesses.listedReceiver(instance.postmaster());
        Wal wal =
                closed || waits || receiver != null
                        ? read(startup, waits, streaming(receiver))
                        : null;
        if (closed) {
            return wal;
        }
        long since = known == null ? nowNanos : known.sinceNanos();
        boolean lasts = nowNanos - since >= OPENS_WITHIN.toNanos();
        refusalPeriod.compareAndSet(
                before, wal == null ? null : new RefusalPeriod(startup, since, lasts));
        return lasts ? wal : null;
    }

    /// Runs a query for a standby's WAL position, or returns the end of its WAL if it refuses
    /// connections.
    public Lsn position(String query) throws SQLException, InterruptedException {
        try {
            String position = sql.one(query);
            return position == null ? Lsn.ZERO : Lsn.parse(position);
        } catch (SQLException e) {
            if (!Sql.isStarting(e)) {
                throw e;
            }
            OsProcess startup = ServerProcesses.listedStartup(instance.postmaster());
            Wal wal = startup == null ? null : read(startup, false, null);
            return wal == null ? Lsn.ZERO : wal.end();
        }
    }

    private @Nullable OsProcess streaming(@Nullable OsProcess receiver) {
        if (receiver == null || (!receiver.equals(streamed) && !OpenWal.hasReceivedWal(receiver))) {
            return null;
        }
        streamed = receiver;
        return receiver;
    }

    /// Returns null unless the WAL reaches a consistent state.
    ///
    /// @param waits whether replay has reached the end of the WAL
    private @Nullable Wal read(OsProcess startup, boolean waits, @Nullable OsProcess receiver)
            throws InterruptedException {
        ControlFile.ControlFileContent read = instance.control().recent(CONTROL_WAIT);
        Lsn consistent = read == null ? null : read.control().minRecoveryEnd();
        if (read == null
                || consistent == null
                || read.control().state() != ControlData.State.IN_ARCHIVE_RECOVERY
                || !Lsn.parse(read.values().getOrDefault("Backup start location", "0/1"))
                        .isZero()) {
            return null;
        }
        String open = OpenWal.segment(startup);
        WalSegment current = open == null ? null : WalSegment.parse(open, read.segmentSize());
        Lsn replayed = current == null ? consistent : Lsn.max(consistent, current.start());
        try {
            WalFiles.End found = new WalFiles(instance.data(), read).endOfStandby(consistent);
            if (found == null) {
                return null;
            }
            Lsn end = found.position();
            return new Wal(
                    read.control(),
                    found.timeline(),
                    end,
                    waits || replayed.isAfter(end) ? end : replayed,
                    receiver);
        } catch (IOException _) {
            return null;
        }
    }
}
