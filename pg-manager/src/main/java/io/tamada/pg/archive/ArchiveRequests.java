package io.tamada.pg.archive;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.archive.RequestLimit.Need;
import io.tamada.pg.config.file.RestoreGate;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps a standby's requests to the archive from blocking its own WAL and its stream, which
/// PostgreSQL reads only between two requests. It watches them while the standby does not stream,
/// and gives up those that the [RequestLimit] names.
final class ArchiveRequests {

    private static final System.Logger LOG = System.getLogger(ArchiveRequests.class.getName());
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration QUICK_POLL = Duration.ofMillis(10);

    private final Supplier<ServerSettings> settings;
    private final DataDirectory data;
    private final Postmaster postmaster;
    private final ArchiveCommands commands;
    private final Logins logins;
    private final OrderedSettings ordered;
    private final ServerRole role;
    private final TimeSource time;
    private final Job job;
    private final Job updating;
    private final Job probing;
    private final AtomicBoolean scriptUpdated = new AtomicBoolean();

    /// Used only by the job, so that the probing thread never waits for a file.
    private final RequestLimit limit = new RequestLimit();

    private final AtomicBoolean resetsLimit = new AtomicBoolean();
    private volatile boolean watched;

    /// A server has no PID file in its first moments.
    private volatile @Nullable OsProcess launched;

    private volatile boolean replaysOwnWal = true;
    private volatile boolean hasBacklog;
    private volatile @Nullable Deadline upstreamAliveUntil;

    /// Held while a request is given up, so that this cannot end a promotion that begins meanwhile.
    private final ReentrantLock deciding = new ReentrantLock();

    private boolean promoting;

    ArchiveRequests(
            Background background,
            Supplier<ServerSettings> settings,
            DataDirectory data,
            Postmaster postmaster,
            ArchiveCommands commands,
            Logins logins,
            OrderedSettings ordered,
            ServerRole role) {
        this.settings = settings;
        this.data = data;
        this.postmaster = postmaster;
        this.commands = commands;
        this.logins = logins;
        this.ordered = ordered;
        this.role = role;
        time = background.time();
        job = background.job("archive-requests");
        updating = background.job("restore-script");
        probing = background.job("upstream-alive");
    }

    /// Returns immediately.
    void update(LocalPostgres seen) {
        if (seen.running() != null && !scriptUpdated.getAndSet(true)) {
            updating.request(new RestoreGate(data)::update);
        }
        switch (seen) {
            case LocalPostgres.Standby s when s.isStreaming() -> {
                replaysOwnWal = false;
                watched = false;
                resetsLimit.set(true);
            }
            case LocalPostgres.Standby s -> {
                replaysOwnWal = s.isReplayingOwn();
                hasBacklog = s.replayed().isBefore(s.received());
                watch();
            }
            case LocalPostgres.Starting s when s.standby() -> starting();
            default -> {}
        }
    }

    /// Called when a server is launched. Returns immediately.
    void launched(OsProcess process) {
        launched = process;
        resetsLimit.set(true);
        starting();
    }

    private void starting() {
        replaysOwnWal = true;
        watch();
    }

    /// Called when the standby has a new upstream. Returns immediately.
    void follows() {
        resetsLimit.set(true);
        watch();
    }

    /// A promotion decides by itself how long it waits for WAL that the standby lacks.
    void promoting(boolean now) {
        deciding.lock();
        try {
            promoting = now;
        } finally {
            deciding.unlock();
        }
    }

    private void watch() {
        watched = true;
        job.repeat(this::check);
    }

    private @Nullable Duration check() throws IOException {
        OsProcess process = launched;
        if (!watched
                || ((process == null || !process.isAlive()) && postmaster.find() == null)
                || !data.hasStandbySignal()
                || commands.restoreCommand().isEmpty()) {
            return null;
        }
        if (resetsLimit.getAndSet(false)) {
            limit.reset();
        }
        boolean hasAlternative = replaysOwnWal || hasBacklog || upstream() != null;
        if (!hasAlternative && !limit.hasMissedHistory(time.nanos())) {
            return null;
        }
        RunningRequest request = RunningRequest.of(data, postmaster);
        if (request != null) {
            giveUpIfDue(request);
        }
        return limit.isImpatient(time.nanos()) ? QUICK_POLL : POLL;
    }

    private void giveUpIfDue(RunningRequest request) throws IOException {
        deciding.lock();
        try {
            boolean wasPatient = !limit.isImpatient(time.nanos());
            Need need = need(request.file());
            if (limit.givesUp(
                    new RequestLimit.Request(request.script().pid(), request.file(), need),
                    time.nanos())) {
                LOG.log(
                        wasPatient ? System.Logger.Level.INFO : System.Logger.Level.DEBUG,
                        "restore_command is too slow: giving up its request for {0}",
                        request.file());
                request.giveUp();
            }
        } finally {
            deciding.unlock();
        }
    }

    private Need need(String file) throws IOException {
        ServerAddress upstream = upstream();
        // In a pause an operator may promote the server at any time, once its upstream is gone.
        if (ordered.cluster().paused() && !isAlive(upstream)) {
            return Need.NEEDS_ANSWER;
        }
        if (hasCompleteSegment(data, file)) {
            return Need.HAS_FILE;
        }
        if (promoting || Files.exists(data.file("promote")) || lacksOwnHistory(data, file)) {
            return Need.NEEDS_ANSWER;
        }
        if (upstream != null) {
            return Need.HAS_UPSTREAM;
        }
        return replaysOwnWal && !data.hasBackupLabel() ? Need.HAS_OWN_WAL : Need.HAS_NOTHING;
    }

    private @Nullable ServerAddress upstream() {
        Upstream upstream = role.upstream();
        return upstream == null ? null : RecoverySettings.address(upstream, settings.get());
    }

    /// Whether the upstream has just accepted a replication connection. Returns immediately.
    private boolean isAlive(@Nullable ServerAddress upstream) {
        if (upstream == null) {
            return false;
        }
        probing.poll(
                RequestLimit.FIRST,
                () -> {
                    try {
                        logins.open(logins.replication(upstream)).close();
                        upstreamAliveUntil = Deadline.after(time, RequestLimit.TURN);
                    } catch (SQLException _) {
                        upstreamAliveUntil = null;
                    }
                });
        Deadline until = upstreamAliveUntil;
        return until != null && !until.hasPassed();
    }

    /// A segment is flushed before the next one is begun.
    private static boolean hasCompleteSegment(DataDirectory data, String file) throws IOException {
        Path wal = data.walDirectory();
        long size = wal.resolve(file).toFile().length();
        WalSegment segment = Long.bitCount(size) == 1 ? WalSegment.parse(file, size) : null;
        return segment != null && segment.isBegunIn(wal) && segment.next().isBegunIn(wal);
    }

    /// Without that file the server would take its timeline for one without ancestors.
    private static boolean lacksOwnHistory(DataDirectory data, String file) throws IOException {
        return file.endsWith(".history")
                && !Files.exists(data.walDirectory().resolve(file))
                && file.equals(HistoryFiles.name(new HistoryFiles(data).newestWithWal()));
    }
}
