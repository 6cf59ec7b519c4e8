package io.tamada.pg.rewind;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import org.jspecify.annotations.Nullable;

/// Where two servers' logs part.
///
/// @param timeline the last one that both have been on
/// @param at where one of them left it, or both in different ways
record Fork(Timeline timeline, Lsn at) {

    /// @param oursEnd where our log ends
    /// @return null when ours is a part of theirs, as far as the histories tell
    static @Nullable Fork between(
            Timeline ours,
            TimelineHistory ourHistory,
            Lsn oursEnd,
            Timeline theirs,
            TimelineHistory theirHistory) {
        Lsn last = Lsn.ZERO;
        Timeline shared = Timeline.FIRST;
        for (int i = 0; ; i++) {
            Stretch a = Stretch.number(i, ourHistory, ours);
            Stretch b = Stretch.number(i, theirHistory, theirs);
            if (a == null || b == null) {
                return null;
            }
            if (!a.timeline().equals(b.timeline())) {
                return new Fork(shared, last);
            }
            shared = a.timeline();
            if (b.end() == null) {
                // They are still on it: whatever we have beyond is a timeline of our own.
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

    /// A timeline on the way to the present one.
    ///
    /// @param end null for the present one
    private record Stretch(Timeline timeline, @Nullable Lsn end) {

        static @Nullable Stretch number(int i, TimelineHistory history, Timeline present) {
            int ended = history.switches().size();
            if (i < ended) {
                TimelineHistory.Switch s = history.switches().get(i);
                return new Stretch(s.parent(), s.at());
            }
            return i == ended ? new Stretch(present, null) : null;
        }
    }
}
