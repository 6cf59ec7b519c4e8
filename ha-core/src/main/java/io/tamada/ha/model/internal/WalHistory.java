package io.tamada.ha.model.internal;

import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.Lineage.Promotion;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is known about the WAL of a server or a cluster: its timeline, the promotions that led to
/// it, and where it ends. Any of these may be unknown.
///
/// A higher position does not mean more commits, because two servers may have written different WAL
/// at the same positions. [#relationTo] is the one place that compares two histories. It never
/// guesses, so each caller must decide what an unknown relation means for it.
public final class WalHistory {

    /// How one history relates to another.
    public enum Relation {
        /// The other history contains all WAL of this one.
        CONTAINED,
        /// This history contains all WAL of the other, and more.
        EXTENDS,
        /// Each has WAL that the other lacks. `pg_rewind` can repair this.
        FORKED,
        /// They use one timeline number for different promotions. PostgreSQL and `pg_rewind` may
        /// not notice this.
        SAME_NUMBER_OTHER_PROMOTION,
        /// Too little is known about one of them.
        UNKNOWN;

        /// Whether the two are known to be on different branches.
        public boolean isDiverged() {
            return this == FORKED || this == SAME_NUMBER_OTHER_PROMOTION;
        }
    }

    private final int oldest;
    private final List<Promotion> promotions;
    private final int timeline;
    private final @Nullable Lsn end;

    /// @param oldest the earliest timeline that is known to be part of the history
    private WalHistory(int oldest, List<Promotion> promotions, int timeline, @Nullable Lsn end) {
        this.oldest = oldest;
        this.promotions = promotions;
        this.timeline = timeline;
        this.end = end;
    }

    /// Returns the history of a server that has a lineage.
    ///
    /// @param end the end of its WAL; null if that is unknown or still grows
    public static WalHistory of(Lineage lineage, @Nullable Lsn end) {
        return of(lineage, null, end);
    }

    /// Returns the history of a server that may report only a timeline number.
    ///
    /// @param timeline null to take it from the lineage
    public static WalHistory of(Lineage lineage, @Nullable Timeline timeline, @Nullable Lsn end) {
        int number = timeline == null ? lineage.timeline() : timeline.value();
        int oldest =
                lineage.isKnown() ? lineage.promotions().getFirst().timeline().value() : number;
        return new WalHistory(oldest, lineage.promotions(), number, end);
    }

    /// Returns the history that a list of timeline switches describes, such as `/history`.
    ///
    /// @param history null if unknown
    /// @param latest the timeline after the last switch, if the promotion may have skipped numbers;
    ///   otherwise 0
    public static WalHistory of(@Nullable TimelineHistory history, int latest) {
        if (history == null) {
            return of(Lineage.UNKNOWN, null);
        }
        int current = Math.max(latest, history.current().value());
        List<TimelineHistory.Switch> switches = history.switches();
        List<Promotion> promotions = new ArrayList<>();
        for (int i = 0; i < switches.size(); i++) {
            Timeline next =
                    i + 1 < switches.size() ? switches.get(i + 1).parent() : Timeline.of(current);
            promotions.add(new Promotion(next, switches.get(i).at(), 0));
        }
        int oldest = switches.isEmpty() ? current : switches.getFirst().parent().value();
        return new WalHistory(oldest, promotions, current, null);
    }

    /// Returns the number of the latest timeline; 0 if unknown.
    public int timeline() {
        return timeline;
    }

    /// Whether both timelines are known, and this one has the higher number. That shows a later
    /// election, but not that this history contains the other.
    public boolean isLaterThan(WalHistory other) {
        return other.timeline > 0 && timeline > other.timeline;
    }

    /// Compares this history with another.
    public Relation relationTo(WalHistory other) {
        if (conflictsWith(other)) {
            return Relation.SAME_NUMBER_OTHER_PROMOTION;
        }
        if (other.isLaterThan(this)) {
            return relationToLater(other);
        }
        if (isLaterThan(other)) {
            Relation theirs = other.relationToLater(this);
            return theirs == Relation.CONTAINED ? Relation.EXTENDS : theirs;
        }
        if (timeline == 0 || other.timeline == 0 || end == null || other.end == null) {
            return Relation.UNKNOWN;
        }
        return end.isAfter(other.end) ? Relation.EXTENDS : Relation.CONTAINED;
    }

    /// Looks for the promotion with which the later history left or skipped this timeline.
    private Relation relationToLater(WalHistory later) {
        int left = later.oldest;
        for (Promotion promotion : later.promotions) {
            if (left <= timeline && promotion.timeline().value() > timeline) {
                if (left < timeline) {
                    return Relation.FORKED;
                }
                if (end == null) {
                    return Relation.UNKNOWN;
                }
                return later.leavesBefore(timeline, end) ? Relation.FORKED : Relation.CONTAINED;
            }
            left = promotion.timeline().value();
        }
        return Relation.UNKNOWN;
    }

    /// Whether this history leaves the timeline before the position. All later promotions are
    /// checked, because switch points can decrease: see [TimelineHistory#effective].
    private boolean leavesBefore(int left, Lsn position) {
        return promotions.stream()
                .anyMatch(p -> p.timeline().value() > left && position.isAfter(p.at()));
    }

    private boolean conflictsWith(WalHistory other) {
        for (Promotion ours : promotions) {
            for (Promotion theirs : other.promotions) {
                boolean otherTime = ours.id() != 0 && theirs.id() != 0 && ours.id() != theirs.id();
                if (ours.timeline().equals(theirs.timeline())
                        && (otherTime || !ours.at().equals(theirs.at()))) {
                    return true;
                }
            }
        }
        return false;
    }
}
