package io.tamada.pg.timeline;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.data.StagedSegment;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalEnd;
import io.tamada.pg.format.WalFiles;
import io.tamada.pg.format.WalSegment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Helps a standby past an incomplete WAL record at the point where another server was promoted.
///
/// Recovery keeps waiting for the rest of that record, even on the new timeline and after a
/// restart. If the rest belongs in a later segment, the standby requests that segment from its
/// upstream, and not the one with the fork point. The request is refused until the new primary has
/// written that far. The standby then confirms what it receives, and panics. If it has the first
/// segment of the new timeline, it never sees the record.
final class IncompleteRecord {
    private static final System.Logger LOG = System.getLogger(IncompleteRecord.class.getName());

    private static final Duration CONTROL_WAIT = Duration.ofSeconds(1);

    private final DataDirectory data;
    private final ControlFile control;

    /// The latest timeline whose start replay has safely passed, so that it need not be checked
    /// again.
    private volatile int passedTimeline = 1;

    /// @param last the standby's segment in which the record begins
    /// @param first the same segment on the next timeline
    private record ForkSegments(Lsn at, WalSegment last, WalSegment first) {}

    IncompleteRecord(DataDirectory data, ControlFile control) {
        this.data = data;
        this.control = control;
    }

    /// Whether such a record keeps a standby from a later timeline.
    boolean blocks(int own, int later) {
        try {
            return find(own, later) != null;
        } catch (IOException _) {
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Creates the first segment of the next timeline on a stopped standby, with the WAL up to the
    /// fork point, as a WAL receiver would have. A failure is only logged, because it must not
    /// prevent a start.
    void bypass(int own, int later) throws InterruptedException {
        try {
            ForkSegments fork = find(own, later);
            if (fork != null) {
                StagedSegment.installTruncated(
                        data.walDirectory(), fork.last(), fork.at(), fork.first().name());
                LOG.log(
                        System.Logger.Level.INFO,
                        "The WAL ends with an incomplete record at {0}: created {1} without it",
                        fork.at(),
                        fork.first().name());
            }
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not check the WAL for an incomplete record: {0}",
                    Errors.text(e));
        }
    }

    /// Whether a standby has received WAL after such a record, but not all WAL before that. It has
    /// then confirmed commits that it lacks.
    boolean hasLeftGap(int own, Lsn replayed) {
        try {
            int newest = new HistoryFiles(data).newest(own);
            for (int timeline = Math.max(own, passedTimeline + 1); timeline <= newest; timeline++) {
                if (hasGap(Timeline.of(timeline), replayed)) {
                    return true;
                }
            }
        } catch (IOException _) {
            // The next probe reads the files again.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private boolean hasGap(Timeline timeline, Lsn replayed)
            throws IOException, InterruptedException {
        TimelineHistory history =
                new HistoryFiles(data).isReal(timeline.value())
                        ? data.effectiveHistory(timeline)
                        : null;
        ControlFile.ControlFileContent layout =
                history == null || history.isEmpty() ? null : control.recent(CONTROL_WAIT);
        if (history == null || layout == null) {
            return false;
        }
        TimelineHistory.Switch fork = history.last();
        Lsn from = Lsn.max(fork.at(), replayed);
        WalSegment parent = WalSegment.containing(fork.parent(), from, layout.segmentSize());
        WalSegment child = WalSegment.containing(timeline, from, layout.segmentSize());
        if (replayed.isAfter(fork.at()) && !isFull(parent, layout)) {
            passedTimeline = timeline.value();
        }
        Path wal = data.walDirectory();
        // The record can span many segments, and the standby has asked for the one after them.
        for (; isFull(parent, layout); parent = parent.next(), child = child.next()) {
            if (child.next().hasWalIn(wal)
                    && !new WalEnd(wal, timeline, child.size(), layout.pageSize())
                            .isContinuousThrough(child.start())) {
                return endsAt(fork.parent(), fork.at(), layout);
            }
        }
        return false;
    }

    private boolean isFull(WalSegment segment, ControlFile.ControlFileContent layout)
            throws IOException {
        Path wal = data.walDirectory();
        return segment.hasWalIn(wal) && segment.hasPageIn(wal, segment.size() - layout.pageSize());
    }

    private boolean endsAt(Timeline timeline, Lsn at, ControlFile.ControlFileContent layout)
            throws IOException {
        return at.equals(new WalFiles(data, layout).end(timeline, at));
    }

    private @Nullable ForkSegments find(int own, int later)
            throws IOException, InterruptedException {
        TimelineHistory history =
                later > own && new HistoryFiles(data).isReal(later)
                        ? data.effectiveHistory(Timeline.of(later))
                        : null;
        List<TimelineHistory.Switch> forks =
                history == null
                        ? List.of()
                        : history.switches().stream()
                                .dropWhile(fork -> fork.parent().value() != own)
                                .toList();
        ControlFile.ControlFileContent layout =
                forks.isEmpty() ? null : control.recent(CONTROL_WAIT);
        if (layout == null) {
            return null;
        }
        Path wal = data.walDirectory();
        Lsn at = forks.getFirst().at();
        long size = layout.segmentSize();
        Timeline next = forks.size() > 1 ? forks.get(1).parent() : Timeline.of(later);
        WalSegment last = WalSegment.containing(Timeline.of(own), at, size);
        WalSegment first = WalSegment.containing(next, at, size);
        if (Files.exists(wal.resolve(first.name())) || !isFull(last, layout)) {
            return null;
        }
        // A complete record after the fork point may have changed the data, and must be replayed.
        return endsAt(last.timeline(), at, layout) ? new ForkSegments(at, last, first) : null;
    }
}
