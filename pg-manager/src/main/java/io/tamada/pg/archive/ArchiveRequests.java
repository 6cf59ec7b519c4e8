package io.tamada.pg.archive;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.archive.RequestLimit.Need;
import io.tamada.pg.process.Background;
import io.tamada.pg.process.Job;
import io.tamada.pg.process.OsProcess;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.storage.DataDirectory;
import io.tamada.pg.storage.RestoreGate;
import io.tamada.pg.storage.WalSegment;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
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
    private final AtomicBoolean scriptUpdated = new AtomicBoolean();

    /// Used only by the job, so that the probing thread never waits for a file.
    private final RequestLimit limit = new RequestLimit();

    private final AtomicBoolean resetsLimit = new AtomicBoolean();
    private volatile @Nullable PostgresInstance watched;

    /// A server has no PID file in its first moments.
    private volatile @Nullable OsProcess launched;

    private volatile boolean replaysOwnWal = true;
    private volatile boolean promoting;

    public ArchiveRequests(Background background, ServerRuntimeState memory) {
        time = background.time();
        job = background.job("archive-requests");
        updating = background.job("restore-script");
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
                if (replaysOwnWal || s.replayed().isBefore(s.received()) || hasUpstream(instance)) {
                    watch(instance);
                } else {
                    watched = null;
                }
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
        promoting = now;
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
        RunningRequest request = RunningRequest.of(instance);
        if (request != null) {
            boolean wasPatient = !limit.isImpatient(time.nanos());
            Need need = need(instance, request.file());
            if (limit.givesUp(
                    new RequestLimit.Request(request.script().pid(), request.file(), need),
                    time.nanos())) {
                LOG.log(
                        wasPatient ? System.Logger.Level.INFO : System.Logger.Level.DEBUG,
                        "restore_command is too slow, giving up its request for {0}",
                        request.file());
                request.giveUp();
            }
        }
        return limit.isImpatient(time.nanos()) ? QUICK_POLL : POLL;
    }

    private Need need(PostgresInstance instance, String file) throws IOException {
        // An operator may promote the server, which ends recovery at the first failed request.
        if (memory.ordered.cluster().paused()) {
            return Need.NEEDS_ANSWER;
        }
        DataDirectory data = instance.data;
        if (promoting || Files.exists(data.file("promote"))) {
            return hasCompleteSegment(data, file) ? Need.HAS_FILE : Need.NEEDS_ANSWER;
        }
        if (hasCompleteSegment(data, file)) {
            return Need.HAS_FILE;
        }
        boolean alternative = hasUpstream(instance) || (replaysOwnWal && !data.hasBackupLabel());
        return alternative && !lacksOwnHistory(data, file)
                ? Need.HAS_ALTERNATIVE
                : Need.NEEDS_ANSWER;
    }

    private boolean hasUpstream(PostgresInstance instance) {
        Upstream upstream = memory.role.upstream();
        return upstream != null && RecoverySettings.address(upstream, instance.settings) != null;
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
