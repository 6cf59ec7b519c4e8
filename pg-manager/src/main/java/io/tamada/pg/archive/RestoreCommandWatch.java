package io.tamada.pg.archive;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.ArchiveNeed;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.archive.ArchivePlan.Step;
import io.tamada.pg.config.file.RestoreGate;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerRole;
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

/// Watches the `restore_command` of a standby that is not streaming, and cancels it when the
/// [ArchivePlan] says so.
final class RestoreCommandWatch {

    private final PgInstance instance;
    private final DataDirectory data;
    private final RestoreScript script;
    private final ArchiveCommands commands;
    private final Logins logins;
    private final ServerRole role;
    private final Job job;
    private final Job updating;
    private final Job probing;
    private final ArchivePlan plan = new ArchivePlan();
    private final AtomicBoolean scriptUpdated = new AtomicBoolean();

    /// Held while a request is being cancelled. Otherwise the cancellation could end the recovery
    /// of a promotion that has begun in the meantime.
    private final ReentrantLock deciding = new ReentrantLock();

    private volatile @Nullable Deadline upstreamAliveUntil;

    RestoreCommandWatch(
            Background background,
            PgInstance instance,
            RestoreScript script,
            ArchiveCommands commands,
            Logins logins,
            ServerRole role) {
        this.instance = instance;
        data = instance.data();
        this.script = script;
        this.commands = commands;
        this.logins = logins;
        this.role = role;
        job = background.job(JobKind.ARCHIVE_REQUESTS);
        updating = background.job(JobKind.RESTORE_SCRIPT);
        probing = background.job(JobKind.UPSTREAM_ALIVE);
    }

    void update(LocalPostgres seen) {
        if (seen.running() != null && !scriptUpdated.getAndSet(true)) {
            updating.request(new RestoreGate(data)::update);
        }
        if (plan.observe(seen)) {
            job.repeat(this::check);
        }
    }

    void launched(OsProcess postmaster) {
        script.launched(postmaster);
        plan.launched();
        job.repeat(this::check);
    }

    void upstreamChanged() {
        plan.upstreamChanged();
        job.repeat(this::check);
    }

    ArchivePlan.Promotion beginPromotion(ArchiveNeed need, Duration latency) {
        deciding.lock();
        try {
            return plan.beginPromotion(need, latency, instance.time().nanos());
        } finally {
            deciding.unlock();
        }
    }

    void endPromotion() {
        plan.endPromotion();
    }

    private @Nullable Duration check() throws IOException {
        if (!plan.shouldWatch(upstream() != null, instance.time().nanos())
                || !script.hasServer()
                || !data.hasStandbySignal()
                || commands.restoreCommand().isEmpty()) {
            return null;
        }
        RestoreScript.Run run = script.running();
        if (run != null) {
            deciding.lock();
            try {
                if (plan.next(request(run), standby(), instance.time().nanos())
                        instanceof Step.GiveUp step) {
                    script.giveUp(run, step);
                }
            } finally {
                deciding.unlock();
            }
        }
        return plan.interval(instance.time().nanos());
    }

    private ArchivePlan.Request request(RestoreScript.Run run) throws IOException {
        return new ArchivePlan.Request(
                run.process().pid(),
                run.file(),
                hasCompleteSegment(data, run.file()),
                lacksOwnHistory(data, run.file()));
    }

    private ArchivePlan.Standby standby() {
        ServerAddress upstream = upstream();
        boolean paused = instance.clusterSettings().paused();
        return new ArchivePlan.Standby(
                paused,
                upstream != null,
                plan.shouldProbeUpstream(paused) && isAlive(upstream),
                data.hasBackupLabel(),
                Files.exists(data.file("promote")));
    }

    private @Nullable ServerAddress upstream() {
        Upstream upstream = role.upstream();
        return upstream == null ? null : RecoverySettings.address(upstream, instance.settings());
    }

    /// Whether the upstream has just accepted a replication connection. Returns immediately.
    private boolean isAlive(@Nullable ServerAddress upstream) {
        if (upstream == null) {
            return false;
        }
        probing.poll(
                JobKind.UPSTREAM_ALIVE.interval(),
                () -> {
                    try {
                        logins.open(logins.replication(upstream)).close();
                        upstreamAliveUntil =
                                Deadline.after(instance.time(), RestoreTimeout.BYPASS_PERIOD);
                        plan.upstreamProbed(true);
                    } catch (SQLException _) {
                        upstreamAliveUntil = null;
                        plan.upstreamProbed(false);
                    }
                });
        Deadline until = upstreamAliveUntil;
        return until != null && !until.hasPassed();
    }

    /// A segment is complete if the next one has been begun, because PostgreSQL flushes it first.
    private static boolean hasCompleteSegment(DataDirectory data, String file) throws IOException {
        Path wal = data.walDirectory();
        long size = wal.resolve(file).toFile().length();
        WalSegment segment = Long.bitCount(size) == 1 ? WalSegment.parse(file, size) : null;
        return segment != null && segment.hasWalIn(wal) && segment.next().hasWalIn(wal);
    }

    private static boolean lacksOwnHistory(DataDirectory data, String file) throws IOException {
        return file.endsWith(".history")
                && !Files.exists(data.walDirectory().resolve(file))
                && file.equals(HistoryFiles.name(new HistoryFiles(data).newestWithWal()));
    }
}
