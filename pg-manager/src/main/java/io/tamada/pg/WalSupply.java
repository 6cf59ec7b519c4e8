package io.tamada.pg;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.process.OsProcess;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;

/// Finds out that the WAL which a standby needs next is gone at its source.
///
/// The server reports it only in its log. So when it has stayed at one WAL file for a while, and
/// has nothing left to replay from its own disk, its source is asked for that file.
final class WalSupply {

    private static final Duration STALL = Duration.ofSeconds(5);

    /// A server whose position is not known may be busy with a file for some time.
    private static final Duration LONG_STALL = Duration.ofMinutes(1);

    private static final Duration AGAIN = Duration.ofSeconds(30);
    private static final Duration ANSWER = Duration.ofSeconds(3);
    private static final Duration POLL = Duration.ofMillis(20);

    /// What the source says of a file that it has thrown away.
    private static final String UNDEFINED_FILE = "58P01";

    private final TimeSource time;
    private final Changes changes;
    private @Nullable OsProcess startup;
    private @Nullable Wait wait;
    private boolean asking;
    private long askedNanos;
    private @Nullable Finding finding;

    /// Where the WAL should come from.
    ///
    /// @param archive the server looks in an archive as well
    /// @param position how far it has got; null when it can't tell yet
    record Source(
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
    record Progress(boolean waits, String file) {

        private static final Pattern TITLE =
                Pattern.compile("startup.* (waiting for|recovering) ([0-9A-F]{24})");

        static @Nullable Progress of(String title) {
            Matcher m = TITLE.matcher(title);
            return m.find() ? new Progress(m.group(1).startsWith("waiting"), m.group(2)) : null;
        }
    }

    private record Wait(String file, Source source, long sinceNanos) {}

    private record Finding(String problem, boolean archive, long sinceNanos) {}

    WalSupply(TimeSource time, Changes changes) {
        this.time = time;
        this.changes = changes;
    }

    /// What is known to be missing.
    synchronized @Nullable MissingWal missing() {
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
    }

    /// The server recovers, and doesn't stream.
    void isDry(Site site, OsProcess postmaster, Source source) {
        OsProcess process = startup(postmaster);
        Progress progress = process == null ? null : Progress.of(process.title());
        // While a command restores a file nothing is known yet.
        if (process == null || progress == null || !process.children().isEmpty()) {
            return;
        }
        Wait due = due(progress, source);
        if (due != null) {
            Thread.ofVirtual()
                    .name("wal-supply")
                    .start(() -> answered(due, isMissing(site, due.source(), due.file())));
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

    private void answered(Wait about, boolean gone) {
        synchronized (this) {
            asking = false;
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

    /// Whether the server needs this file from its source, and the source has removed it.
    static boolean isMissing(Site site, Source source, String file) {
        try {
            ControlFile.Read control = site.control.readAll(ANSWER);
            WalSegment segment =
                    control == null ? null : WalSegment.parse(file, control.segmentSize());
            Sql.Target target =
                    site.target(source.address(), site.settings.replication, site.settings.database)
                            .replicating(Sql.Replication.PHYSICAL);
            return segment != null
                    && !LocalWal.hasMoreToReplay(site, segment)
                    && isGone(target, segment.timeline(), segment.start());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Asks for a stream as a standby does. Whatever else the source objects to says nothing about
    /// the file.
    private static boolean isGone(Sql.Target target, Timeline timeline, Lsn start)
            throws InterruptedException {
        try (Connection connection = Sql.open(target)) {
            CopyDual stream =
                    connection
                            .unwrap(PGConnection.class)
                            .getCopyAPI()
                            .copyDual(
                                    "START_REPLICATION PHYSICAL %s TIMELINE %s"
                                            .formatted(start, timeline));
            long end = System.nanoTime() + ANSWER.toNanos();
            while (stream.readFromCopy(false) == null && System.nanoTime() - end < 0) {
                Thread.sleep(POLL);
            }
            // It sends, or has nothing to send yet; either way it would go on for ever.
            connection.abort(Runnable::run);
            return false;
        } catch (SQLException e) {
            return UNDEFINED_FILE.equals(e.getSQLState());
        }
    }
}
