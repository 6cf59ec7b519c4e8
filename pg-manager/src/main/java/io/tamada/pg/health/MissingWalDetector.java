package io.tamada.pg.health;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.process.Background;
import io.tamada.pg.process.Job;
import io.tamada.pg.process.OsProcess;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.RemoteLogin;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.server.SourceCheck;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.WalStream;
import io.tamada.pg.storage.ControlFile;
import io.tamada.pg.storage.WalSegment;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Diagnoses why a standby receives no WAL, in particular whether the source has removed the next
/// segment.
///
/// The server reports this only in its log. So if it stays at one segment for some time and has no
/// local WAL left to replay, the detector requests that segment from the source.
public final class MissingWalDetector {

    private static final Duration STALL = Duration.ofSeconds(5);

    /// A server whose position is unknown may need a long time to replay one segment.
    private static final Duration LONG_STALL = Duration.ofMinutes(1);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(30);
    private static final Duration ANSWER = Duration.ofSeconds(3);

    private final TimeSource time;
    private final Changes changes;
    private final Job job;
    private @Nullable OsProcess startup;
    private @Nullable Wait wait;

    private @Nullable Finding finding;
    private @Nullable String error;
    private boolean delayed;

    /// The expected source of the WAL.
    ///
    /// @param archive whether the server also restores from an archive
    /// @param position the server's WAL position; null if not known yet
    public record Source(
            Upstream upstream, ServerAddress address, boolean archive, @Nullable Lsn position) {

        @Override
        public String toString() {
            return upstream instanceof Upstream.Member(var name, _)
                    ? name.value()
                    : address.urlForm();
        }
    }

    /// The recovery progress shown in the title of the startup process.
    ///
    /// @param waits whether the process is still waiting for the file
    public record Progress(boolean waits, String file) {

        private static final Pattern TITLE =
                Pattern.compile("startup.* (waiting for|recovering) ([0-9A-F]{24})");

        public static @Nullable Progress of(String title) {
            Matcher m = TITLE.matcher(title);
            return m.find() ? new Progress(m.group(1).startsWith("waiting"), m.group(2)) : null;
        }
    }

    /// @param gone whether the server needs a segment that its source has removed
    /// @param delayed whether the server is delaying the replay of WAL that it has
    /// @param error why it cannot stream; null if unknown
    public record Diagnosis(boolean gone, boolean delayed, @Nullable String error) {}

    private record Wait(String file, Source source, long sinceNanos) {}

    private record Finding(String problem, boolean archive, long sinceNanos) {}

    public MissingWalDetector(Background background, Changes changes) {
        time = background.time();
        job = background.job("wal-supply");
        this.changes = changes;
    }

    /// Returns the missing WAL; null if none is known to be missing.
    public synchronized @Nullable MissingWal missing() {
        Finding known = finding;
        return known == null
                ? null
                : new MissingWal(
                        known.problem(),
                        known.archive(),
                        Duration.ofNanos(time.nanos() - known.sinceNanos()));
    }

    /// Resets the detector when WAL is arriving or there is no source.
    synchronized void reset() {
        wait = null;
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

    /// Called when the server is in recovery and not streaming.
    void notStreaming(PostgresInstance instance, OsProcess postmaster, Source source) {
        OsProcess process = startup(postmaster);
        Progress progress = process == null ? null : Progress.of(process.title());
        // No diagnosis is possible while restore_command is running.
        if (process == null || progress == null) {
            return;
        }
        if (!process.listedChildren().isEmpty()) {
            synchronized (this) {
                error = Objects.requireNonNullElse(error, "restore_command is still running");
            }
            return;
        }
        Wait due = due(progress, source);
        if (due != null) {
            job.poll(RETRY_DELAY, () -> answered(due, examine(instance, due.source(), due.file())));
        }
    }

    private @Nullable OsProcess startup(OsProcess postmaster) {
        OsProcess known = startup;
        if (known == null || !known.isAlive()) {
            known =
                    postmaster.listedChildren().stream()
                            .filter(child -> Progress.of(child.title()) != null)
                            .findFirst()
                            .orElse(null);
            startup = known;
        }
        return known;
    }

    /// Returns the wait to investigate at the source now; null if no check is due.
    private synchronized @Nullable Wait due(Progress progress, Source source) {
        long now = time.nanos();
        Wait known = wait;
        int order = known == null ? 1 : progress.file().compareTo(known.file());
        if (known == null || order > 0 || !known.source().equals(source)) {
            finding = null;
            job.dueIn(Duration.ZERO);
            wait = new Wait(progress.file(), source, now);
            return null;
        }
        // A record that continues in the next segment is reread from its start on each attempt.
        if (order < 0) {
            return null;
        }
        Duration stall = progress.waits() || source.position() != null ? STALL : LONG_STALL;
        return now - known.sinceNanos() < stall.toNanos() ? null : known;
    }

    private void answered(Wait about, Diagnosis diagnosis) {
        boolean gone = diagnosis.gone();
        synchronized (this) {
            if (about.equals(wait)) {
                error = diagnosis.error();
                delayed = diagnosis.delayed();
            }
            if (!about.equals(wait) || gone == (finding != null)) {
                return;
            }
            finding =
                    gone
                            ? new Finding(
                                    "the next required WAL segment %s has been removed from %s"
                                            .formatted(about.file(), about.source()),
                                    about.source().archive(),
                                    time.nanos())
                            : null;
        }
        changes.notifyListeners();
    }

    public static Diagnosis examine(PostgresInstance instance, Source source, String file) {
        try {
            ControlFile.Read control = instance.control.recent(ANSWER);
            WalSegment segment =
                    control == null ? null : WalSegment.parse(file, control.segmentSize());
            if (segment == null || LocalWal.hasMoreToReplay(instance, segment)) {
                return new Diagnosis(false, LocalWal.holdsBack(instance), null);
            }
            try (RemoteSession connection =
                    RemoteLogin.open(
                            instance, SourceCheck.replication(instance, source.address()))) {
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
                    false, false, ServerLog.lastReplicationError(instance.serverLog()));
        } catch (SQLException e) {
            return new Diagnosis(WalStream.isGone(e), false, Sql.problem(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Diagnosis(false, false, null);
        }
    }
}
