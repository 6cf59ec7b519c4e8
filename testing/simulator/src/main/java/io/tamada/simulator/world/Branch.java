package io.tamada.simulator.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A range of WAL with one writer. It corresponds to a PostgreSQL timeline, but two branches stay
/// distinct even if they have the same timeline number.
///
/// WAL records are not modeled: a data directory is a prefix `(branch, position)`, and it contains
/// a commit at `(branch, position)` exactly when the prefix reaches it.
public final class Branch {

    private final int timeline;
    private final @Nullable Branch parent;
    private final long forkAt;
    private final DataDirectory writer;
    private final long promotedAt;
    private boolean converted;
    private long end;
    private long acknowledgedUpTo = -1;

    /// The checkpoints that were requested. Nothing is written while they run.
    private final TreeSet<Long> checkpoints = new TreeSet<>();

    /// For each run of vacuum, by position: the transaction before which catalog rows are removed.
    private final TreeMap<Long, Long> vacuums = new TreeMap<>();

    /// @param promotedAt the wall-clock time of the promotion in microseconds; 0 if there was none
    Branch(
            int timeline,
            @Nullable Branch parent,
            long forkAt,
            DataDirectory writer,
            long promotedAt) {
        this.promotedAt = promotedAt;
        this.timeline = timeline;
        this.parent = parent;
        this.forkAt = forkAt;
        this.writer = writer;
        this.end = forkAt;
    }

    public int timeline() {
        return timeline;
    }

    /// Returns the first branch of an upgraded cluster. It has this branch's commits up to the
    /// position, but none of its timelines.
    Branch converted(long position, DataDirectory upgraded) {
        Branch first = new Branch(1, this, position, upgraded, 0);
        first.converted = true;
        return first;
    }

    public @Nullable Branch parent() {
        return converted ? null : parent;
    }

    /// The position at which it forked from its parent.
    public long forkAt() {
        return forkAt;
    }

    long promotedAt() {
        return promotedAt;
    }

    DataDirectory writer() {
        return writer;
    }

    public long end() {
        return end;
    }

    void append(long bytes) {
        end += bytes;
    }

    void checkpoint(long position) {
        checkpoints.add(position);
    }

    /// Returns the last requested checkpoint in the prefix that ends here at this position; 0 if
    /// there is none.
    long lastCheckpoint(long position) {
        Long own = checkpoints.floor(position);
        Branch before = parent();
        return own != null
                ? own
                : before == null ? 0 : before.lastCheckpoint(Math.min(position, forkAt));
    }

    void vacuum(long position, long horizon) {
        Map.Entry<Long, Long> last = lastVacuum(position);
        if (last == null || horizon > last.getValue()) {
            vacuums.put(position, horizon);
        }
    }

    /// Returns the position and horizon of the last run that removed rows in the prefix that ends
    /// here at this position; null if there is none.
    Map.@Nullable Entry<Long, Long> lastVacuum(long position) {
        Map.Entry<Long, Long> own = vacuums.floorEntry(position);
        Branch before = parent();
        return own != null || before == null ? own : before.lastVacuum(Math.min(position, forkAt));
    }

    /// The highest acknowledged commit on this branch that has not been found lost; -1 if none.
    public long acknowledgedUpTo() {
        return acknowledgedUpTo;
    }

    public void acknowledged(long position) {
        acknowledgedUpTo = Math.max(acknowledgedUpTo, position);
    }

    /// Forgets acknowledged commits beyond a position, once their loss has been checked.
    public void forgetBeyond(long position) {
        acknowledgedUpTo = Math.min(acknowledgedUpTo, position);
    }

    /// How far the prefix that ends on this branch at `position` reaches into `other`; -1 if it
    /// contains none of it.
    public long reachInto(Branch other, long position) {
        long reach = position;
        for (Branch b = this; b != null; b = b.parent) {
            if (b == other) {
                return reach;
            }
            reach = Math.min(reach, b.forkAt);
        }
        return -1;
    }

    /// Whether the prefix that ends here at `position` contains the prefix of `other` up to
    /// `otherPosition`.
    public boolean contains(long position, Branch other, long otherPosition) {
        return reachInto(other, position) >= otherPosition;
    }

    /// This branch and its ancestors, newest first.
    public List<Branch> lineage() {
        List<Branch> all = new ArrayList<>();
        for (Branch b = this; b != null; b = b.parent()) {
            all.add(b);
        }
        return all;
    }

    @Override
    public String toString() {
        return "timeline "
                + timeline
                + (parent == null
                        ? ""
                        : " (forked from " + parent.timeline + " at " + forkAt + ")");
    }
}
