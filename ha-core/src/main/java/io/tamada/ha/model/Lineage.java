package io.tamada.ha.model;

import io.tamada.ha.model.internal.WalHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The chain of promotions that leads to a server's WAL, oldest first.
///
/// A timeline number alone does not identify a history: two servers that do not know of each other
/// can be promoted to the same number, even at the same position. WAL positions are comparable only
/// if neither lineage [excludes][#excludes] the other.
///
/// @param promotions empty if unknown; a published lineage omits the oldest
public record Lineage(List<Promotion> promotions) {

    /// The lineage of a member that publishes none, such as Patroni.
    public static final Lineage UNKNOWN = new Lineage(List.of());

    private static final int PUBLISHED_MAX = 6;

    private static final Pattern ENTRY =
            Pattern.compile(
                    "([1-9]\\d{0,8})@([0-7]?\\p{XDigit}{1,7}/\\p{XDigit}{1,8})(?:#(\\d{1,18}))?");

    /// The start of a timeline. The first timeline starts at position zero.
    ///
    /// @param id the time of the promotion in microseconds, as PostgreSQL wrote it in the first WAL
    ///   record of the timeline; 0 if unknown
    public record Promotion(Timeline timeline, Lsn at, long id) {

        @Override
        public String toString() {
            return timeline + "@" + at + (id == 0 ? "" : "#" + id);
        }
    }

    public Lineage {
        promotions = List.copyOf(promotions);
    }

    /// Parses the result of [#toString]. Anything else is [#UNKNOWN].
    public static Lineage parse(@Nullable Object text) {
        if (!(text instanceof String entries)) {
            return UNKNOWN;
        }
        List<Promotion> promotions = new ArrayList<>();
        for (String entry : entries.split(" ", -1)) {
            Matcher m = ENTRY.matcher(entry);
            if (!m.matches()) {
                return UNKNOWN;
            }
            promotions.add(
                    new Promotion(
                            Timeline.of(Integer.parseInt(m.group(1))),
                            Lsn.parse(m.group(2)),
                            m.group(3) == null ? 0 : Long.parseLong(m.group(3))));
        }
        return new Lineage(promotions);
    }

    public boolean isKnown() {
        return !promotions.isEmpty();
    }

    /// Returns the number of the latest timeline; 0 if unknown.
    public int timeline() {
        return isKnown() ? promotions.getLast().timeline().value() : 0;
    }

    /// Returns the latest promotions, which bounds the size of a published value.
    public Lineage recent() {
        int size = promotions.size();
        return size <= PUBLISHED_MAX
                ? this
                : new Lineage(promotions.subList(size - PUBLISHED_MAX, size));
    }

    /// Whether a timeline number stands for different promotions in the two lineages. PostgreSQL
    /// and `pg_rewind` may not notice this.
    public boolean conflictsWith(Lineage other) {
        return WalHistory.of(this, null).relationTo(WalHistory.of(other, null))
                == WalHistory.Relation.SAME_NUMBER_OTHER_PROMOTION;
    }

    /// Whether the other server is known to have WAL that is not part of this history. A later
    /// timeline may continue this history, so it is excluded only by a conflict.
    ///
    /// @param otherEnd the end of its WAL; null if unknown
    public boolean excludes(Lineage other, @Nullable Lsn otherEnd) {
        WalHistory.Relation relation =
                WalHistory.of(other, otherEnd).relationTo(WalHistory.of(this, null));
        return relation == WalHistory.Relation.SAME_NUMBER_OTHER_PROMOTION
                || (relation == WalHistory.Relation.FORKED && other.timeline() < timeline());
    }

    /// Returns the published form, such as `1@0/0 3@0/3000148#851612345678901`.
    @Override
    public String toString() {
        return promotions.stream().map(Promotion::toString).collect(Collectors.joining(" "));
    }
}
