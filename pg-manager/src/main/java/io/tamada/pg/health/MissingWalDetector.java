package io.tamada.pg.health;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.Upstream;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.server.OpenWal;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.WalStream;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Diagnoses why a standby receives no WAL, in particular whether the source has removed the next
/// segment.
///
/// The server reports this only in its log. So if it stays at one segment for some time and has no
/// local WAL left to replay, the detector requests that segment from the source.
final class MissingWalDetector {

    private static final Duration STALL_DELAY = Duration.ofSeconds(5);

    private static final Duration RETRY_DELAY = JobKind.WAL_SUPPLY.interval();
    private static final Duration CONTROL_FILE_TIMEOUT = Duration.ofSeconds(3);

    private final Job job;
    private final PgInstance instance;
    private final Logins logins;
    private final LocalWal localWal;
    private final ChangeNotifier changes;
    private @Nullable ReplayStall currentStall;

    /// The stall to investigate at the source, according to the last probe; null if there is none.
    private @Nullable ReplayStall toExamine;

    private @Nullable Result finding;
    private @Nullable String error;
    private boolean delayed;

    /// The expected source of the WAL.
    ///
    /// @param archive whether the server also restores from an archive
    /// @param position the server's WAL position; null if not known yet
    record Source(
            Upstream upstream, ServerAddress address, boolean archive, @Nullable Lsn position) {

        @Override
        public String toString() {
            return upstream instanceof Upstream.Member(var name, _)
                    ? name.value()
                    : address.urlForm();
        }
    }

    /// @param removedSegment the segment that the server needs and its source has removed; null for
    ///   none
    /// @param delayed whether the server is delaying the replay of WAL that it has
    /// @param error why it cannot stream; null if unknown
    record Diagnosis(@Nullable String removedSegment, boolean delayed, @Nullable String error) {}

    /// A period in which the standby has not advanced.
    ///
    /// @param furthest the furthest segment at which recovery was seen; null if it was seen at none
    private record ReplayStall(@Nullable String furthest, Source source, long sinceNanos) {}

    private record Result(String problem, boolean archive, long sinceNanos) {}

    MissingWalDetector(
            Background background,
            PgInstance instance,
            Logins logins,
            LocalWal localWal,
            ChangeNotifier changes) {
        this.instance = instance;
        this.logins = logins;
        this.localWal = localWal;
        this.changes = changes;
        job = background.job(JobKind.WAL_SUPPLY);
    }

    /// Returns the missing WAL; null if none is known to be missing.
    synchronized @Nullable MissingWal missing() {
        Result known = finding;
        return known == null
                ? null
                : new MissingWal(
                        known.problem(),
                        known.archive(),
                        Duration.ofNanos(instance.time().nanos() - known.sinceNanos()));
    }

    /// Resets the detector when WAL is arriving or there is no source.
    synchronized void reset() {
        currentStall = null;
        finding = null;
        error = null;
        delayed = false;
    }

    /// Returns why the standby cannot stream; null if unknown.
    synchronized @Nullable String error() {
        return error;
    }

    /// Whether the standby is delaying the replay of WAL that it has.
    synchronized boolean isDelayed() {
        return delayed;
    }

    /// Checks that a server in recovery receives WAL.
    void watch(OsProcess postmaster, LocalPostgres seen) {
        Upstream source = null;
        boolean archive = false;
        Lsn position = null;
        if (seen instanceof LocalPostgres.Standby s && !s.isStreaming()) {
            source = s.upstream();
            archive = s.replicationState() != null;
            position = s.position();
        } else if (seen instanceof LocalPostgres.Starting s && s.standby()) {
            source = s.upstream();
            archive = !instance.files().writtenRecoverySetting("restore_command").isEmpty();
        }
        ServerAddress address =
                source == null ? null : RecoverySettings.address(source, instance.settings());
        if (source == null || address == null) {
            reset();
        } else {
            notStreaming(postmaster, new Source(source, address, archive, position));
        }
    }

    /// Called when the server is in recovery and not streaming.
    private void notStreaming(OsProcess postmaster, Source source) {
        OsProcess startup = ServerProcesses.listedStartup(postmaster);
        if (startup == null) {
            return;
        }
        ReplayStall due = due(OpenWal.ofRecovery(startup), source);
        // No diagnosis is possible while restore_command is running.
        if (!startup.listedChildren().isEmpty()) {
            synchronized (this) {
                error = Objects.requireNonNullElse(error, "restore_command is still running");
            }
        } else if (due != null && startup.isSleeping()) {
            synchronized (this) {
                toExamine = due;
            }
        }
    }

    /// Requests the segment from the source, if the last probe has found a stall. Returns
    /// immediately.
    synchronized void maintain() {
        ReplayStall due = toExamine;
        toExamine = null;
        if (due != null && due.equals(currentStall)) {
            job.poll(RETRY_DELAY, () -> recordDiagnosis(due, examine(due.source())));
        }
    }

    /// Returns the stall to investigate at the source now; null if no check is due.
    ///
    /// @param segment the segment that recovery is reading; null if unknown
    private synchronized @Nullable ReplayStall due(@Nullable String segment, Source source) {
        long now = instance.time().nanos();
        ReplayStall known = currentStall;
        String furthest = known == null ? null : known.furthest();
        // A record that continues in the next segment is reread from its start on each attempt.
        boolean further =
                segment != null
                        && furthest != null
                        && OpenWal.BY_POSITION.compare(segment, furthest) > 0;
        if (known == null || further || !known.source().equals(source)) {
            finding = null;
            job.dueIn(Duration.ZERO);
            currentStall = new ReplayStall(segment, source, now);
            return null;
        }
        if (furthest == null) {
            known = new ReplayStall(segment, source, known.sinceNanos());
            currentStall = known;
        }
        return now - known.sinceNanos() < STALL_DELAY.toNanos() ? null : known;
    }

    private void recordDiagnosis(ReplayStall about, Diagnosis diagnosis) {
        String problem =
                diagnosis.removedSegment() == null
                        ? null
                        : "the next required WAL segment %s has been removed from %s"
                                .formatted(diagnosis.removedSegment(), about.source());
        synchronized (this) {
            ReplayStall known = currentStall;
            if (known == null || known.sinceNanos() != about.sinceNanos()) {
                return;
            }
            error = diagnosis.error();
            delayed = diagnosis.delayed();
            if (Objects.equals(problem, finding == null ? null : finding.problem())) {
                return;
            }
            finding =
                    problem == null
                            ? null
                            : new Result(
                                    problem, about.source().archive(), instance.time().nanos());
        }
        changes.notifyListeners();
    }

    Diagnosis examine(Source source) {
        String name = null;
        try {
            ControlFile.ControlFileContent control =
                    instance.control().recent(CONTROL_FILE_TIMEOUT);
            WalSegment segment =
                    control == null || localWal.hasMoreToReplay()
                            ? null
                            : localWal.nextNeededSegment(control, source.position());
            if (segment == null) {
                return new Diagnosis(null, localWal.isReplayHeldBack(), null);
            }
            name = WalSegment.name(segment.timeline(), segment.start(), segment.size());
            try (RemoteSession connection = logins.open(logins.replication(source.address()))) {
                var _ =
                        connection.copyWal(
                                segment.timeline(),
                                segment.start(),
                                1,
                                segment.size(),
                                (_, _, _) -> {});
            }
            // The source has the segment, so the problem is the slot or is local.
            return new Diagnosis(
                    null,
                    false,
                    ServerLog.lastReplicationError(
                            ServerLog.file(instance.settings(), instance.data())));
        } catch (SQLException e) {
            return new Diagnosis(
                    WalStream.isSegmentRemoved(e) ? name : null, false, Sql.problem(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Diagnosis(null, false, null);
        }
    }
}
