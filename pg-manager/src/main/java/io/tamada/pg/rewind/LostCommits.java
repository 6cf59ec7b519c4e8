package io.tamada.pg.rewind;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalRecords;
import io.tamada.pg.format.WalRecords.Commit;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.server.ServerAlarms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The transactions that a stopped server has committed or prepared after a divergence point. They
/// are read once, and may be too many to hold in memory.
final class LostCommits implements AutoCloseable {

    private static final Duration READ_TIMEOUT = Duration.ofMinutes(10);

    /// The WAL of the local data.
    ///
    /// @param timeline its latest timeline
    /// @param known a position that it is known to reach
    /// @param files the segments that have a file, in the order of their names
    record Wal(Timeline timeline, Lsn known, long segmentSize, List<WalSegment> files) {}

    private final DataDirectory data;
    private final WalRecords records;
    private final Wal wal;
    private final Fork fork;
    private final CommitList list = new CommitList();

    /// The segments with WAL after the divergence point, in the order of their names.
    private final List<WalSegment> written = new ArrayList<>();

    private long count;
    private @Nullable Commit first;
    private @Nullable Commit last;

    /// Why some WAL could not be read, so that there may be more commits; null if all WAL was read.
    private @Nullable String readProblem;

    /// A caveat that is appended to the summary and to the list; usually empty.
    private String caveat = "";

    private LostCommits(DataDirectory data, WalRecords records, Wal wal, Fork fork) {
        this.data = data;
        this.records = records;
        this.wal = wal;
        this.fork = fork;
    }

    static LostCommits after(Fork fork, DataDirectory data, WalRecords records, Wal wal)
            throws IOException, InterruptedException {
        LostCommits lost = new LostCommits(data, records, wal, fork);
        for (WalSegment segment : wal.files()) {
            if (!segment.timeline().isBefore(fork.timeline())
                    && segment.end().isAfter(fork.at())
                    && segment.hasWalIn(data.walDirectory())) {
                lost.written.add(segment);
            }
        }
        try {
            lost.readProblem = lost.read().map(Finding::text).orElse(null);
            return lost;
        } catch (InterruptedException | RuntimeException e) {
            lost.close();
            throw e;
        }
    }

    private void add(Commit commit) {
        first = Objects.requireNonNullElse(first, commit);
        last = commit;
        count++;
        list.add(commit);
    }

    /// Notes that the divergence point may be later than the one that was given.
    void noteInexactFork() {
        caveat =
                "The earliest of them may have reached the source; this cannot be checked, because the source has removed that WAL";
    }

    /// Returns the number of commits that were found.
    long count() {
        return count;
    }

    /// Whether it is certain that no commit was lost.
    boolean isEmpty() {
        return count == 0
                && (readProblem == null
                        || (!wal.known().isAfter(fork.at()) && segments().isEmpty()));
    }

    /// Returns a name for the directory of the saved WAL. It depends only on the fork and the last
    /// commit, so a later attempt gets the same name even if the earlier commits are gone.
    String name() {
        return String.format(
                Locale.ROOT,
                "timeline-%s-%s-%08x",
                fork.timeline(),
                fork.at().toString().replace('/', '-'),
                String.valueOf(last).hashCode());
    }

    String summary() {
        String because =
                readProblem == null ? "" : "; could not read the WAL to its end: " + readProblem;
        if (first == null || last == null) {
            return "%s on timeline %s after the divergence point %s%s"
                    .formatted(
                            readProblem == null
                                    ? "no transaction was committed"
                                    : "it is unknown whether a transaction was committed",
                            fork.timeline(),
                            fork.at(),
                            because);
        }
        return "%s%s committed %s lost in the failover: timeline %s from %s to %s, %s to %s%s"
                .formatted(
                        readProblem == null ? "" : "at least ",
                        count,
                        count == 1 ? "transaction was" : "transactions were",
                        fork.timeline(),
                        first.at(),
                        last.at(),
                        first.time(),
                        last.time(),
                        caveat.isEmpty() ? because : because + ". " + caveat);
    }

    /// Writes a heading, and one line for each commit.
    void list(Path file) throws IOException {
        list.copyTo(file, readProblem);
        if (!caveat.isEmpty()) {
            Files.writeString(file, "\n" + caveat + ".\n", StandardOpenOption.APPEND);
        }
    }

    @Override
    public void close() {
        list.close();
    }

    /// Returns the segments that hold the commits, and the timeline history files.
    List<Path> files() throws IOException {
        Path directory = data.walDirectory();
        List<Path> files = new ArrayList<>();
        segments().forEach(segment -> files.add(directory.resolve(segment.name())));
        DataDirectory.names(directory, name -> name.endsWith(".history"))
                .forEach(name -> files.add(directory.resolve(name)));
        return files;
    }

    private List<WalSegment> segments() {
        // The last record may continue in the next segment.
        Lsn end = readProblem == null && last != null ? last.at().plus(wal.segmentSize()) : null;
        return written.stream()
                .filter(segment -> end == null || !segment.start().isAfter(end))
                .toList();
    }

    /// Reads the commits of all timelines that the server has been on after the divergence point.
    ///
    /// @return why some WAL could not be read
    private Optional<Finding> read() throws InterruptedException {
        Lsn from = fork.at();
        Optional<Finding> problem = Optional.empty();
        TimelineHistory history =
                Objects.requireNonNullElse(
                        data.effectiveHistory(wal.timeline()), TimelineHistory.EMPTY);
        for (TimelineHistory.Switch ended : history.switches()) {
            if (!ended.parent().isBefore(fork.timeline()) && ended.at().isAfter(from)) {
                Optional<Finding> found = read(ended.parent(), from, ended.at());
                problem = found.isPresent() ? found : problem;
                // A promotion renames the last segment for the archive, and copies it to the next
                // timeline.
                WalSegment cut =
                        WalSegment.containing(ended.parent(), ended.at(), wal.segmentSize());
                from = written.contains(cut) ? ended.at() : Lsn.max(from, cut.start());
            }
        }
        Optional<Finding> found = read(wal.timeline(), from, null);
        return found.isPresent() ? found : problem;
    }

    /// @param end null for the end of the WAL
    private Optional<Finding> read(Timeline timeline, Lsn from, @Nullable Lsn end)
            throws InterruptedException {
        Lsn needed = Objects.requireNonNullElse(end, wal.known());
        WalSegment first =
                written.stream()
                        .filter(segment ->
                                segment.timeline().equals(timeline) && segment.end().isAfter(from))
                        .filter(segment -> end == null || segment.start().isBefore(end))
                        .findFirst()
                        .orElse(null);
        if (first == null) {
            return from.isBefore(needed) ? missing(timeline, from) : Optional.empty();
        }
        WalSegment last = first.lastIn(data.walDirectory(), end);
        WalRecords.ReadFailure unread =
                records.commits(
                        first,
                        last,
                        Lsn.max(from, first.start()),
                        end == null || end.isAfter(last.end()) ? last.end() : end,
                        this::add,
                        READ_TIMEOUT);
        if (first.start().isAfter(from)) {
            return missing(timeline, from);
        }
        if (unread == null) {
            return last.end().isBefore(needed) ? missing(timeline, last.end()) : Optional.empty();
        }
        Lsn reached = unread.from();
        return reached != null && !reached.isBefore(needed)
                ? Optional.empty()
                : unreadable(unread.problem());
    }

    private Optional<Finding> missing(Timeline timeline, Lsn position) {
        return unreadable(
                "could not find the segment "
                        + WalSegment.name(timeline, position, wal.segmentSize()));
    }

    private static Optional<Finding> unreadable(String problem) {
        return Optional.of(ServerAlarms.COMMITS_LOST.finding(problem, ""));
    }
}
