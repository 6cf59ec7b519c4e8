package io.tamada.pg.rewind;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.data.RewoundWal;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The point at which the WAL of two servers diverges.
///
/// @param timeline the last common timeline
/// @param at the position at which one or both servers left it
record Fork(Timeline timeline, Lsn at) {

    /// @param oursEnd the end of the local WAL
    /// @return null if, according to the histories, the local WAL is a prefix of the other server's
    static @Nullable Fork between(
            Timeline ours,
            TimelineHistory ourHistory,
            Lsn oursEnd,
            Timeline theirs,
            TimelineHistory theirHistory) {
        Lsn last = Lsn.ZERO;
        Timeline shared = Timeline.FIRST;
        for (int i = 0; ; i++) {
            TimelineSpan a = TimelineSpan.number(i, ourHistory, ours);
            TimelineSpan b = TimelineSpan.number(i, theirHistory, theirs);
            if (a == null || b == null) {
                return null;
            }
            if (!a.timeline().equals(b.timeline())) {
                return new Fork(shared, last);
            }
            shared = a.timeline();
            if (b.end() == null) {
                // The other server is still on this timeline, so any later local timeline has
                // diverged.
                return a.end() == null ? null : new Fork(shared, a.end());
            }
            Lsn end = a.end() == null ? oursEnd : a.end();
            if (end.isAfter(b.end())) {
                return new Fork(shared, b.end());
            }
            if (a.end() != null && a.end().isBefore(b.end())) {
                return new Fork(shared, a.end());
            }
            last = b.end();
        }
    }

    /// Whether `pg_rewind` would keep changes after the divergence point. It takes the end of the
    /// last common timeline from the history files, although a later line may leave it earlier: see
    /// [TimelineHistory#effective].
    ///
    /// @param ourHistory with the positions of the file, like `theirHistory`
    static boolean isMissedByRewind(
            Timeline ours,
            TimelineHistory ourHistory,
            Timeline theirs,
            TimelineHistory theirHistory) {
        Map<Timeline, Lsn> shared = RewoundWal.timelineStarts(ours, ourHistory);
        shared.entrySet().retainAll(RewoundWal.timelineStarts(theirs, theirHistory).entrySet());
        int common = 0;
        for (TimelineSpan next = TimelineSpan.number(1, ourHistory, ours);
                next != null && shared.containsKey(next.timeline());
                next = TimelineSpan.number(common + 1, ourHistory, ours)) {
            common++;
        }
        return !Objects.equals(
                earliestEnd(common, ourHistory, theirHistory),
                earliestEnd(common, ourHistory.effective(), theirHistory.effective()));
    }

    private static @Nullable Lsn earliestEnd(int line, TimelineHistory a, TimelineHistory b) {
        return Stream.of(a.switches(), b.switches())
                .filter(switches -> line < switches.size())
                .map(switches -> switches.get(line).at())
                .reduce((x, y) -> x.isBefore(y) ? x : y)
                .orElse(null);
    }

    /// One timeline in the history.
    ///
    /// @param end null for the current timeline
    private record TimelineSpan(Timeline timeline, @Nullable Lsn end) {

        static @Nullable TimelineSpan number(int i, TimelineHistory history, Timeline present) {
            int ended = history.switches().size();
            if (i < ended) {
                TimelineHistory.Switch s = history.switches().get(i);
                return new TimelineSpan(s.parent(), s.at());
            }
            return i == ended ? new TimelineSpan(present, null) : null;
        }
    }
}
