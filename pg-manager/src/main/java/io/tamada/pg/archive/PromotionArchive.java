package io.tamada.pg.archive;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.port.ArchiveNeed;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.Job;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Limits how long a promotion waits for the archive.
///
/// PostgreSQL asks it for further WAL, and for the timeline numbers that are taken. When the
/// archive has delivered no WAL for as long as the [ArchiveNeed] allows, the promotion goes on
/// without it. So a standby also asks for those numbers beforehand.
public final class PromotionArchive {

    private static final System.Logger LOG = System.getLogger(PromotionArchive.class.getName());
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofSeconds(10);
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    /// A standby that finds a new timeline asks for its history file several times, and then for a
    /// segment on each timeline.
    private static final int REQUESTS_PER_ROUND = 8;

    /// Covers a standby's sleep between two rounds.
    private static final Duration RETRY = Duration.ofSeconds(2);

    private final DataDirectory data;
    private final Postmaster postmaster;
    private final ArchiveCommands commands;
    private final ArchivedHistory history;
    private final ArchiveRequests requests;
    private final TimeSource time;
    private final Job job;
    private volatile ArchiveNeed need = ArchiveNeed.UNKNOWN;
    private volatile int timeline;

    /// The highest timeline that the archive is known to have; 0 if none is later than the
    /// standby's.
    private volatile int taken;

    /// How long the archive took for its last answer; zero if it gave none.
    private volatile Duration latency = Duration.ZERO;

    PromotionArchive(
            Background background,
            DataDirectory data,
            Postmaster postmaster,
            ArchiveCommands commands,
            ArchivedHistory history,
            ArchiveRequests requests) {
        this.data = data;
        this.postmaster = postmaster;
        this.commands = commands;
        this.history = history;
        this.requests = requests;
        time = background.time();
        job = background.job("archive-timelines");
    }

    void expect(ArchiveNeed next) {
        need = next;
    }

    /// Returns immediately.
    void update(LocalPostgres seen) {
        Timeline own = seen.timeline();
        if (seen instanceof LocalPostgres.Standby && own != null) {
            timeline = own.value();
            job.poll(INTERVAL, () -> askForTimelines());
        }
    }

    private void askForTimelines() throws IOException, InterruptedException {
        String command = commands.restoreCommand();
        int newest = new HistoryFiles(data).newest(timeline);
        for (int next = newest + 1; !command.isBlank(); next++) {
            long asked = time.nanos();
            CommandResult answer =
                    ArchiveCommands.tryRestore(data, command, HistoryFiles.name(next), LONG);
            latency =
                    answer.isInconclusive()
                            ? Duration.ZERO
                            : Duration.ofNanos(time.nanos() - asked);
            if (!answer.succeeded()) {
                taken = answer.isInconclusive() ? taken : Math.min(taken, next - 1);
                return;
            }
            taken = Math.max(taken, next);
        }
    }

    /// Begins the wait of one promotion.
    Wait begin(ClosedStandby closed) {
        return new Wait(closed);
    }

    /// The wait of one promotion.
    public final class Wait implements AutoCloseable {
        private final ClosedStandby closed;
        private final boolean reads;
        private final Duration limit;
        private Deadline until;
        private Lsn replayed = Lsn.ZERO;
        private long advancedNanos = time.nanos();
        private boolean givenUp;

        private Wait(ClosedStandby closed) {
            this.closed = closed;
            reads = !commands.restoreCommand().isBlank();
            Duration usual = Collections.min(List.of(latency.multipliedBy(2), LONG));
            limit = need == ArchiveNeed.NONE ? Collections.max(List.of(SHORT, usual)) : LONG;
            until = Deadline.after(time, limit);
            requests.promoting(true);
            if (reads && timeline > 0) {
                job.request(() -> askForTimelines());
            }
        }

        /// Makes the promotion pass over these timeline numbers.
        public void skip(List<Timeline> timelines) throws IOException, InterruptedException {
            history.skip(timelines, Deadline.after(time, limit));
        }

        /// Whether a standby that is not yet told to promote may get more WAL from the archive.
        /// Called repeatedly; false once its replay has stood still for a round of requests.
        public boolean mayDeliver() throws SQLException, InterruptedException {
            if (!reads || need == ArchiveNeed.NONE) {
                return false;
            }
            Lsn before = replayed;
            replayed = replayed();
            if (!before.equals(replayed)) {
                advancedNanos = time.nanos();
            }
            Duration round = latency.multipliedBy(REQUESTS_PER_ROUND).plus(RETRY);
            return time.nanos() - advancedNanos < round.toNanos();
        }

        /// Called before the server is told to promote.
        public void open() throws SQLException, InterruptedException {
            new IncompleteSegments(data).beforePromotion();
            if (reads) {
                replayed = replayed();
                until = Deadline.after(time, limit);
            }
        }

        /// Ends the server's request if the archive has had its time. Called periodically.
        public void enforce() throws IOException, SQLException, InterruptedException {
            if (!reads || need == ArchiveNeed.UNKNOWN || !until.hasPassed()) {
                return;
            }
            RunningRequest request = RunningRequest.of(data, postmaster);
            if (request == null) {
                return;
            }
            if (!givenUp) {
                Lsn before = replayed;
                replayed = replayed();
                if (!before.equals(replayed)) {
                    until = Deadline.after(time, limit);
                    return;
                }
                LOG.log(
                        System.Logger.Level.WARNING,
                        "The archive has delivered no WAL for {0} ms: promoting without it",
                        Long.toString(limit.toMillis()));
                new HistoryFiles(data).take(timeline, taken);
                givenUp = true;
            }
            request.giveUp();
        }

        private Lsn replayed() throws SQLException, InterruptedException {
            return closed.position("SELECT pg_last_wal_replay_lsn()");
        }

        @Override
        public void close() {
            requests.promoting(false);
        }
    }
}
