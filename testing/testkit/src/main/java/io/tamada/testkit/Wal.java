package io.tamada.testkit;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.TimelineHistory.Switch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The write-ahead log of one simulated server: its branch and its end position.
///
/// Two servers that promote independently create timelines with the same number. They are distinct
/// branches here, so it is always known which records a server has.
///
/// @param branch the last branch
/// @param end the end position
public record Wal(Branch branch, Lsn end) {

    /// One timeline of one server. Compared by identity.
    public static final class Branch {
        private final Timeline timeline;
        private final @Nullable Branch parent;
        private final Lsn fork;
        private final String madeAt;

        Branch(Timeline timeline, @Nullable Branch parent, Lsn fork, String madeAt) {
            this.timeline = timeline;
            this.parent = parent;
            this.fork = fork;
            this.madeAt = madeAt;
        }

        public Timeline timeline() {
            return timeline;
        }

        /// Returns the parent branch, or null for the first branch.
        public @Nullable Branch parent() {
            return parent;
        }

        /// Returns the LSN at which it forked from its parent.
        public Lsn fork() {
            return fork;
        }

        @Override
        public String toString() {
            return "timeline " + timeline + " from " + fork;
        }
    }

    /// Returns the end of this WAL on a branch, or null if the branch is not in its history.
    public @Nullable Lsn endOn(Branch wanted) {
        Lsn limit = end;
        for (Branch here = branch; here != null; here = here.parent()) {
            if (here.equals(wanted)) {
                return limit;
            }
            limit = here.fork();
        }
        return null;
    }

    /// True if this WAL contains a branch up to `position`.
    public boolean contains(Branch wanted, Lsn position) {
        Lsn there = endOn(wanted);
        return there != null && !there.isBefore(position);
    }

    /// True if the other WAL contains all of this one.
    public boolean isPrefixOf(Wal other) {
        return other.contains(branch, end);
    }

    /// Returns the common prefix of both WALs, or null if they belong to different clusters.
    public @Nullable Wal common(Wal other) {
        Lsn limit = end;
        for (Branch here = branch; here != null; here = here.parent()) {
            Lsn there = other.endOn(here);
            if (there != null) {
                return new Wal(here, there.isBefore(limit) ? there : limit);
            }
            limit = here.fork();
        }
        return null;
    }

    Wal grown(long bytes) {
        return new Wal(branch, end.plus(bytes));
    }

    /// Returns this WAL continued on a new timeline.
    Wal promoted(String madeAt) {
        Timeline next = Timeline.of(branch.timeline().value() + 1);
        return new Wal(new Branch(next, branch, end, madeAt), end);
    }

    /// Returns the timeline history of this WAL.
    TimelineHistory history() {
        Deque<Switch> switches = new ArrayDeque<>();
        for (Branch here = branch; here.parent() != null; here = here.parent()) {
            switches.addFirst(
                    new Switch(
                            here.parent().timeline(),
                            here.fork(),
                            "no recovery target specified",
                            here.madeAt,
                            null));
        }
        return new TimelineHistory(List.copyOf(switches));
    }
}
