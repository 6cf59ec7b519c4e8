package io.tamada.pg.timeline;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.internal.PostgresText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The timeline history files in the WAL directory.
///
/// PostgreSQL finds the newest timeline, both to follow it and to number a promotion, by counting
/// up until a history file is missing. A number that the cluster must not use therefore gets a
/// *placeholder*: a valid history file whose timeline forks off before any WAL exists, so that no
/// server can follow it.
public final class HistoryFiles {

    private static final String PLACEHOLDER = "1\t0/1\tnumber skipped by Tamada\n";

    private final DataDirectory data;

    public HistoryFiles(DataDirectory data) {
        this.data = data;
    }

    private Path directory() {
        return data.walDirectory();
    }

    public static String name(int timeline) {
        return String.format(Locale.ROOT, "%08X.history", timeline);
    }

    public Path file(int timeline) {
        return directory().resolve(name(timeline));
    }

    public boolean exists(int timeline) {
        return Files.exists(file(timeline));
    }

    /// Whether there is a history file that is not a placeholder.
    public boolean isReal(int timeline) {
        return isReal(file(timeline));
    }

    /// Whether the file is readable and is not a placeholder.
    public static boolean isReal(Path file) {
        try {
            return !PostgresText.read(file).equals(PostgresText.of(PLACEHOLDER));
        } catch (IOException e) {
            return false;
        }
    }

    /// Returns the timeline that PostgreSQL would call the latest, apart from the archive.
    public int newest(int from) {
        int newest = from;
        while (exists(newest + 1)) {
            newest++;
        }
        return newest;
    }

    /// Returns the timeline of a standby's last WAL. A standby fetches a history file long before
    /// it gets any WAL of that timeline, and may never get any.
    ///
    /// @param end the end of its WAL
    /// @param reported the timeline that the server last reported; 0 if unknown
    public int timelineAt(Lsn end, int reported) {
        int later = reported;
        try {
            later = reported > 0 && exists(reported + 1) ? newestWithWal() : reported;
        } catch (IOException e) {
            // The next probe lists the segments again.
        }
        TimelineHistory history =
                later > reported ? data.effectiveHistory(Timeline.of(later)) : null;
        if (history != null
                && !history.isEmpty()
                && isReal(later)
                && end.isAfter(history.last().at())) {
            return later;
        }
        history = reported > 1 ? data.effectiveHistory(Timeline.of(reported)) : null;
        return history == null || history.isEmpty() || !end.equals(history.last().at())
                ? reported
                : history.switches().stream()
                        .filter(fork -> fork.at().equals(end))
                        .mapToInt(fork -> fork.parent().value())
                        .min()
                        .orElse(reported);
    }

    /// Returns where the history of one timeline leaves another; null if it does not contain it.
    public @Nullable Lsn forkOf(int timeline, int ancestor) {
        TimelineHistory history =
                isReal(timeline) ? data.effectiveHistory(Timeline.of(timeline)) : null;
        return history == null
                ? null
                : history.switches().stream()
                        .filter(end -> end.parent().value() == ancestor)
                        .map(TimelineHistory.Switch::at)
                        .findFirst()
                        .orElse(null);
    }

    public void writePlaceholder(int timeline) throws IOException {
        DurableFiles.write(file(timeline), PLACEHOLDER, DurableFiles.permissionsIn(data.root()));
    }

    void removePlaceholder(int timeline) throws IOException {
        if (exists(timeline) && !isReal(timeline)) {
            Files.deleteIfExists(new WalQueue(directory()).ready(name(timeline)));
            Files.deleteIfExists(file(timeline));
        }
    }

    /// Returns the highest timeline of any WAL segment; 0 if there is none.
    public int newestWithWal() throws IOException {
        return segments()
                .mapToInt(file ->
                        Integer.parseUnsignedInt(String.valueOf(file.getFileName()), 0, 8, 16))
                .max()
                .orElse(0);
    }

    /// Returns the size of a WAL segment; 0 if none can be found.
    public long segmentSize() {
        return data.segmentSize();
    }

    public Stream<Path> segments() throws IOException {
        return data.segments();
    }
}
