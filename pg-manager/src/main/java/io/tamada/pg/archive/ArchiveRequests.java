package io.tamada.pg.archive;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.archive.RequestLimit.Need;
import io.tamada.pg.config.file.RestoreGate;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Keeps a standby's requests to the archive from blocking its own WAL and its stream, which
/// PostgreSQL reads only between two requests. It watches them while the standby does not stream,
/// and gives up those that the [RequestLimit] names.
public final class ArchiveRequests {

    private static final System.Logger LOG = System.getLogger(ArchiveRequests.class.getName());
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration QUICK_POLL = Duration.ofMillis(10);

    private final TimeSource time;
    private final ServerRuntimeState memory;
    private final Job job;
    private final Job updating;
    private final Job probing;
    private final AtomicBoolean scriptUpdated = new AtomicBoolean();

    /// Used only by the job, so that the probing thread never waits for a file.
    private final RequestLimit limit = new RequestLimit();

    private final AtomicBoolean resetsLimit = new AtomicBoolean();
    private volatile @Nullable PostgresInstance watched;

    /// A server has no PID file in its first moments.
    private volatile @Nullable OsProcess launched;

    private volatile boolean replaysOwnWal = true;
    private volatile boolean hasBacklog;
    private volatile @Nullable Deadline upstreamAliveUntil;

    /// Held while a request is given up, so that this cannot end a promotion that begins meanwhile.
    private final ReentrantLock deciding = new ReentrantLock();

    private boolean promoting;

    public ArchiveRequests(Background background, ServerRuntimeState memory) {
        time = background.time();
        job = background.job("archive-requests");
        updating = background.job("restore-script");
        probing = background.job("upstream-alive");
        this.memory = memory;
    }

    /// Returns immediately.
    public void update(PostgresInstance instance, LocalPostgres seen) {
        if (seen.running() != null && !scriptUpdated.getAndSet(true)) {
            updating.request(new RestoreGate(instance.data)::update);
        }
        switch (seen) {
            case LocalPostgres.Standby s when s.isStreaming() -> {
                replaysOwnWal = false;
                watched = null;
                resetsLimit.set(true);
            }
            case LocalPostgres.Standby s -> {
                replaysOwnWal = s.isReplayingOwn();
                hasBacklog = s.replayed().isBefore(s.received());
                watch(instance);
            }
            case LocalPostgres.Starting s when s.standby() -> starting(instance);
            default -> {}
        }
    }

    /// Called when a server is launched. Returns immediately.
    public void launched(PostgresInstance instance, OsProcess postmaster) {
        launched = postmaster;
        resetsLimit.set(true);
        starting(instance);
    }

    private void starting(PostgresInstance instance) {
        replaysOwnWal = true;
        watch(instance);
    }

    /// Called when the standby has a new upstream. Returns immediately.
    public void follows(PostgresInstance instance) {
        resetsLimit.set(true);
        watch(instance);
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

    private void watch(PostgresInstance instance) {
        watched = instance;
        job.repeat(this::check);
    }

    private @Nullable Duration check() throws IOException {
        PostgresInstance instance = watched;
        OsProcess postmaster = launched;
        if (instance == null
                || ((postmaster == null || !postmaster.isAlive())
                        && instance.postmaster.find() == null)
                || !instance.data.hasStandbySignal()
                || instance.files.writtenRecoverySetting(RestoreGate.SETTING).isEmpty()) {
            return null;
        }
        if (resetsLimit.getAndSet(false)) {
            limit.reset();
        }
        boolean hasAlternative = replaysOwnWal || hasBacklog || upstream(instance) != null;
        if (!hasAlternative && !limit.hasMissedHistory(time.nanos())) {
            return null;
        }
        RunningRequest request = RunningRequest.of(instance);
        if (request != null) {
            giveUpIfDue(instance, request);
        }
        return limit.isImpatient(time.nanos()) ? QUICK_POLL : POLL;
    }

    private void giveUpIfDue(PostgresInstance instance, RunningRequest request) throws IOException {
        deciding.lock();
        try {
            boolean wasPatient = !limit.isImpatient(time.nanos());
            Need need = need(instance, request.file());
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

    private Need need(PostgresInstance instance, String file) throws IOException {
        DataDirectory data = instance.data;
        ServerAddress upstream = upstream(instance);
        // In a pause an operator may promote the server at any time, once its upstream is gone.
        if (memory.ordered.cluster().paused() && !isAlive(instance, upstream)) {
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

    private @Nullable ServerAddress upstream(PostgresInstance instance) {
        Upstream upstream = memory.role.upstream();
        return upstream == null ? null : RecoverySettings.address(upstream, instance.settings);
    }

    /// Whether the upstream has just accepted a replication connection. Returns immediately.
    private boolean isAlive(PostgresInstance instance, @Nullable ServerAddress upstream) {
        if (upstream == null) {
            return false;
        }
        probing.poll(
                RequestLimit.FIRST,
                () -> {
                    try {
                        instance.logins.open(instance.logins.replication(upstream)).close();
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
