package io.tamada.pg.server;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.process.OsProcess;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.storage.ControlFile;
import io.tamada.pg.storage.WalEnd;
import io.tamada.pg.storage.WalSegment;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Judges a standby by its files and processes while it refuses connections.
///
/// After a start, PostgreSQL admits no query until it knows all running transactions of the
/// primary. One with more than 64 subtransactions prevents that until it ends. The standby streams
/// and confirms commits meanwhile, and can be promoted.
public final class ClosedStandby {
    /// Any other standby opens as soon as it is consistent.
    private static final Duration OPENS_WITHIN = Duration.ofSeconds(1);

    private static final Duration CONTROL_WAIT = Duration.ofSeconds(1);
    private static final Pattern RECOVERING = Pattern.compile(" recovering ([0-9A-F]{24})");

    /// @param end the end of the last complete record
    /// @param replayed a position that replay has reached
    /// @param receiver null unless WAL is being streamed
    public record Wal(
            ControlData control,
            Timeline timeline,
            Lsn end,
            Lsn replayed,
            @Nullable OsProcess receiver) {}

    /// @param closed whether it has lasted, which then holds until the server opens
    private record Suspicion(OsProcess startup, long sinceNanos, boolean closed) {}

    private final AtomicReference<@Nullable Suspicion> suspicion = new AtomicReference<>();

    /// Examines a server that refuses connections.
    ///
    /// @return null while it is not consistent, replays the WAL that it started with, or may be
    ///   about to open
    public @Nullable Wal examine(PostgresInstance instance, long nowNanos)
            throws InterruptedException {
        OsProcess startup =
                instance.data.hasStandbySignal() ? ServerProcesses.listedStartup(instance) : null;
        if (startup == null) {
            return null;
        }
        Suspicion before = suspicion.get();
        Suspicion known = before != null && before.startup().equals(startup) ? before : null;
        boolean closed = known != null && known.closed();
        Wal wal =
                closed || waits(startup) || ServerProcesses.listedReceiver(instance) != null
                        ? read(instance, startup)
                        : null;
        if (closed) {
            return wal;
        }
        long since = known == null ? nowNanos : known.sinceNanos();
        boolean lasts = nowNanos - since >= OPENS_WITHIN.toNanos();
        suspicion.compareAndSet(before, wal == null ? null : new Suspicion(startup, since, lasts));
        return lasts ? wal : null;
    }

    /// Runs a query for a standby's WAL position, or returns the end of its WAL if it refuses
    /// connections.
    public static Lsn position(PostgresInstance instance, String query)
            throws SQLException, InterruptedException {
        try {
            String position = instance.sql.one(query);
            return position == null ? Lsn.ZERO : Lsn.parse(position);
        } catch (SQLException e) {
            if (!Sql.isStarting(e)) {
                throw e;
            }
            OsProcess startup = ServerProcesses.listedStartup(instance);
            Wal wal = startup == null ? null : read(instance, startup);
            return wal == null ? Lsn.ZERO : wal.end();
        }
    }

    private static boolean waits(OsProcess startup) {
        return startup.isSleeping() && startup.listedChildren().isEmpty();
    }

    /// Returns null unless the WAL reaches a consistent state.
    private static @Nullable Wal read(PostgresInstance instance, OsProcess startup)
            throws InterruptedException {
        ControlFile.Read read = instance.control.recent(CONTROL_WAIT);
        Lsn consistent = read == null ? null : read.control().minRecoveryEnd();
        if (read == null
                || consistent == null
                || read.control().state() != ControlData.State.IN_ARCHIVE_RECOVERY
                || !Lsn.parse(read.values().getOrDefault("Backup start location", "0/1"))
                        .isZero()) {
            return null;
        }
        Matcher title = RECOVERING.matcher(startup.title());
        WalSegment current =
                title.find() ? WalSegment.parse(title.group(1), read.segmentSize()) : null;
        Timeline timeline = read.control().latestTimeline();
        Lsn replayed = consistent;
        if (current != null && !current.timeline().isBefore(timeline)) {
            timeline = current.timeline();
            replayed = Lsn.max(consistent, current.start());
        }
        OsProcess receiver = ServerProcesses.listedReceiver(instance);
        try {
            Lsn end =
                    new WalEnd(
                                    instance.data.walDirectory(),
                                    timeline,
                                    read.segmentSize(),
                                    read.pageSize())
                            .after(replayed);
            if (end == null || end.isBefore(consistent)) {
                return null;
            }
            return new Wal(
                    read.control(),
                    timeline,
                    end,
                    waits(startup) || replayed.isAfter(end) ? end : replayed,
                    receiver != null && receiver.title().contains("streaming") ? receiver : null);
        } catch (IOException _) {
            return null;
        }
    }
}
