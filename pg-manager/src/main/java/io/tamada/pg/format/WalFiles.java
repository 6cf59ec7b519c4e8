package io.tamada.pg.format;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds how far the files in the WAL directory reach.
public record WalFiles(DataDirectory data, ControlFile.ControlFileContent control) {

    public record End(Timeline timeline, Lsn position) {}

    /// Returns the end of one timeline; see [WalEnd#after].
    public @Nullable Lsn end(Timeline timeline, Lsn known) throws IOException {
        return new WalEnd(data.walDirectory(), timeline, control.segmentSize(), control.pageSize())
                .after(known);
    }

    /// Returns the furthest end of a range of timelines, and at least `known`.
    public Lsn furthestEnd(Timeline first, int last, Lsn known) throws IOException {
        Lsn end = known;
        for (int number = first.value(); number <= last; number++) {
            Lsn found = end(Timeline.of(number), end);
            end = found == null ? end : Lsn.max(end, found);
        }
        return end;
    }

    /// Returns the highest timeline of the segments and the control file.
    public Timeline newestTimeline() throws IOException {
        return data.segments(control.segmentSize()).stream()
                .map(WalSegment::timeline)
                .reduce(control.control().latestTimeline(), WalFiles::later);
    }

    /// Returns the end of a standby's WAL; null unless it reaches `consistent`.
    ///
    /// The control file shows a timeline switch only after the next write of a page. But a standby
    /// gets WAL of a later timeline only when it has replayed all WAL before it.
    public @Nullable End endOfStandby(Lsn consistent) throws IOException {
        Timeline own = control.control().latestTimeline();
        Timeline newest = newestTimeline();
        TimelineHistory history = own.isBefore(newest) ? data.effectiveHistory(newest) : null;
        if (history != null
                && history.switches().stream()
                        .anyMatch(fork ->
                                fork.parent().equals(own) && !fork.at().isBefore(consistent))) {
            Lsn end = end(newest, history.last().at());
            if (end != null && end.isAfter(history.last().at())) {
                return new End(newest, end);
            }
        }
        Lsn end = end(own, consistent);
        return end == null || end.isBefore(consistent) ? null : new End(own, end);
    }

    /// Returns the start of the first segment from `from` on that is missing or incomplete.
    public Lsn firstGap(Lsn from) throws IOException {
        long size = control.segmentSize();
        Map<Lsn, Timeline> written = new HashMap<>();
        for (WalSegment segment : data.segments(size)) {
            if (segment.end().isAfter(from) && segment.hasPageIn(data.walDirectory(), 0)) {
                written.merge(segment.start(), segment.timeline(), WalFiles::later);
            }
        }
        Lsn start = Lsn.of(from.value() & -size);
        for (Timeline on = written.get(start); on != null; on = written.get(start)) {
            WalSegment segment = new WalSegment(on, start, size);
            if (!written.containsKey(segment.end()) && !isComplete(segment)) {
                break;
            }
            start = segment.end();
        }
        return start;
    }

    /// Whether a segment is full, or ends with a switch to the next.
    private boolean isComplete(WalSegment segment) throws IOException {
        Path directory = data.walDirectory();
        return segment.hasPageIn(directory, segment.size() - control.pageSize())
                || segment.end().equals(end(segment.timeline(), segment.start()));
    }

    private static Timeline later(Timeline a, Timeline b) {
        return a.isBefore(b) ? b : a;
    }
}
