package io.tamada.pg.health;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.bootstrap.SourceCheck;
import io.tamada.pg.process.OsProcess;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.storage.ControlFile;
import io.tamada.pg.storage.LocalWal;
import io.tamada.pg.storage.WalSegment;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds out why a standby receives no WAL, above all whether the WAL that it needs next is gone at
/// its source.
///
/// The server reports it only in its log. So when it has stayed at one WAL file for a while, and
/// has nothing left to replay from its own disk, its source is asked for that file.
public final class MissingWalDetector {

    private static final Duration STALL = Duration.ofSeconds(5);

    /// A server whose position is not known may be busy with a file for some time.
    private static final Duration LONG_STALL = Duration.ofMinutes(1);

    private static final Duration AGAIN = Duration.ofSeconds(30);
    private static final Duration ANSWER = Duration.ofSeconds(3);

    private final TimeSource time;
    private final Changes changes;
    private @Nullable OsProcess startup;
    private @Nullable Wait wait;
    private boolean asking;
    private long askedNanos;
    private @Nullable Finding finding;
    private @Nullable String error;
    private boolean delayed;

    /// Where the WAL should come from.
    ///
    /// @param archive the server looks in an archive as well
    /// @param position how far it has got; null when it can't tell yet
    public record Source(
            Upstream upstream, ServerAddress address, boolean archive, @Nullable Lsn position) {

        @Override
        public String toString() {
            return upstream instanceof Upstream.Member(var name, _)
                    ? name.value()
                    : address.urlForm();
        }
    }

    /// What a recovering server's title says that it does.
    ///
    /// @param waits it has not got that file yet
    public record Progress(boolean waits, String file) {

        private static final Pattern TITLE =
                Pattern.compile("startup.* (waiting for|recovering) ([0-9A-F]{24})");

        public static @Nullable Progress of(String title) {
            Matcher m = TITLE.matcher(title);
            return m.find() ? new Progress(m.group(1).startsWith("waiting"), m.group(2)) : null;
        }
    }

    /// @param gone the server needs the file from its source, and the source has removed it
    /// @param delayed the server holds back WAL that it has
    /// @param error why it can't stream; null when that is not known
    public record Diagnosis(boolean gone, boolean delayed, @Nullable String error) {}

    private record Wait(String file, Source source, long sinceNanos) {}

    private record Finding(String problem, boolean archive, long sinceNanos) {}

    public MissingWalDetector(TimeSource time, Changes changes) {
        this.time = time;
        this.changes = changes;
    }

    /// What is known to be missing.
    public synchronized @Nullable MissingWal missing() {
        Finding known = finding;
        return known == null
                ? null
                : new MissingWal(
                        known.problem(),
                        known.archive(),
                        Duration.ofNanos(time.nanos() - known.sinceNanos()));
    }

    /// WAL arrives, or there is nobody to bring any.
    synchronized void isFine() {
        wait = null;
        finding = null;
        error = null;
        delayed = false;
    }

    /// Why the standby can't stream; null when that is not known.
    synchronized @Nullable String error() {
        return error;
    }

    /// Whether it holds back WAL that it has.
    synchronized boolean isDelayed() {
        return delayed;
    }

    /// The server recovers, and doesn't stream.
    void isDry(PostgresInstance site, OsProcess postmaster, Source source) {
        OsProcess process = startup(postmaster);
        Progress progress = process == null ? null : Progress.of(process.title());
        // While a command restores a file nothing is known yet.
        if (process == null || progress == null) {
            return;
        }
        if (!process.children().isEmpty()) {
            synchronized (this) {
                error = Objects.requireNonNullElse(error, "restore_command has not ended");
            }
            return;
        }
        Wait due = due(progress, source);
        if (due != null) {
            Thread.ofVirtual()
                    .name("wal-supply")
                    .start(() -> answered(due, examine(site, due.source(), due.file())));
        }
    }

    private @Nullable OsProcess startup(OsProcess postmaster) {
        OsProcess known = startup;
        if (known == null || !known.isAlive()) {
            known =
                    postmaster.children().stream()
                            .filter(child -> Progress.of(child.title()) != null)
                            .findFirst()
                            .orElse(null);
            startup = known;
        }
        return known;
    }

    /// The wait that the source has to be asked about now; null when there is time.
    private synchronized @Nullable Wait due(Progress progress, Source source) {
        long now = time.nanos();
        Wait known = wait;
        int order = known == null ? 1 : progress.file().compareTo(known.file());
        if (known == null || order > 0 || !known.source().equals(source)) {
            finding = null;
            askedNanos = now - AGAIN.toNanos();
            wait = new Wait(progress.file(), source, now);
            return null;
        }
        // A record that goes on in the next file is read from its beginning with each attempt.
        if (order < 0) {
            return null;
        }
        Duration stall = progress.waits() || source.position() != null ? STALL : LONG_STALL;
        if (asking
                || now - known.sinceNanos() < stall.toNanos()
                || now - askedNanos < AGAIN.toNanos()) {
            return null;
        }
        asking = true;
        askedNanos = now;
        return known;
    }

    private void answered(Wait about, Diagnosis diagnosis) {
        boolean gone = diagnosis.gone();
        synchronized (this) {
            asking = false;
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
                                    "the WAL file that comes next, %s, is gone on %s"
                                            .formatted(about.file(), about.source()),
                                    about.source().archive(),
                                    time.nanos())
                            : null;
        }
        changes.tell();
    }

    public static Diagnosis examine(PostgresInstance site, Source source, String file) {
        try {
            ControlFile.Read control = site.control.readAll(ANSWER);
            WalSegment segment =
                    control == null ? null : WalSegment.parse(file, control.segmentSize());
            if (segment == null || LocalWal.hasMoreToReplay(site, segment)) {
                return new Diagnosis(false, LocalWal.holdsBack(site), null);
            }
            try (Connection connection =
                    Sql.open(SourceCheck.replication(site, source.address()))) {
                var _ = WalStream.read(connection, segment.timeline(), segment.start(), 1);
            }
            // The source serves the file, so the obstacle is the slot or on this side.
            return new Diagnosis(false, false, ServerLog.lastReplicationError(site.serverLog()));
        } catch (SQLException e) {
            return new Diagnosis(WalStream.isGone(e), false, Sql.problem(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Diagnosis(false, false, null);
        }
    }
}
