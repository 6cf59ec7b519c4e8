package io.tamada.ha.model;

import io.tamada.ha.model.internal.Sites;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The `/status` key. Only the leader writes it.
///
/// @param optime the leader's last published WAL position; zero if unknown
/// @param slots the positions of replication slots, by name. Names with a slash hold other data, so
///   use [#slotPositions] to list the slots
/// @param retainSlots the slots of recently seen members, which are retained while those members
///   are absent
/// @param lineage the history that `optime` belongs to
/// @param reservation a promotion that may have happened, but whose leader has not published its
///   status; null if there is none
public record ClusterStatus(
        Lsn optime,
        Map<String, Lsn> slots,
        Set<String> retainSlots,
        Lineage lineage,
        @Nullable Reservation reservation) {

    /// A timeline number that the lease holder reserves before it is promoted. Later promotions use
    /// higher numbers, unless the reservation is withdrawn unused.
    public record Reservation(Timeline timeline, MemberName member) {}

    public static final ClusterStatus UNKNOWN = new ClusterStatus(Lsn.ZERO, Map.of(), Set.of());

    private static final String ACKNOWLEDGED = "commits/acknowledged";
    private static final String AUTHOR = "author/";
    private static final String LOSSLESS = "lossless/";

    public ClusterStatus {
        slots =
                Collections.unmodifiableSequencedMap(
                        (SequencedMap<String, Lsn>) new TreeMap<>(slots));
        retainSlots = Collections.unmodifiableSortedSet(new TreeSet<>(retainSlots));
    }

    /// Creates a status as Patroni publishes it.
    public ClusterStatus(Lsn optime, Map<String, Lsn> slots, Set<String> retainSlots) {
        this(optime, slots, retainSlots, Lineage.UNKNOWN, null);
    }

    public ClusterStatus withOptime(Lsn position) {
        return new ClusterStatus(position, slots, retainSlots, lineage, reservation);
    }

    public ClusterStatus withReservation(Reservation value) {
        return new ClusterStatus(optime, slots, retainSlots, lineage, value);
    }

    /// Returns the position up to which the leader may have acknowledged commits, if all commits
    /// wait for its synchronous standbys. Otherwise returns null, and any WAL up to `optime` may
    /// contain acknowledged commits.
    public @Nullable Lsn acknowledged() {
        return slots.get(ACKNOWLEDGED);
    }

    /// Returns a copy with another [#acknowledged] position; null for none.
    public ClusterStatus withAcknowledged(@Nullable Lsn position) {
        Map<String, Lsn> all = new TreeMap<>(slots);
        all.compute(ACKNOWLEDGED, (_, _) -> position);
        return new ClusterStatus(optime, all, retainSlots, lineage, reservation);
    }

    /// Returns the primary that wrote this status; null if it is unknown.
    public @Nullable MemberName author() {
        return slots.keySet().stream()
                .filter(name -> name.startsWith(AUTHOR))
                .findFirst()
                .map(name -> MemberName.of(name.substring(AUTHOR.length())))
                .orElse(null);
    }

    /// Returns a copy with another [#author]; null for none.
    public ClusterStatus withAuthor(@Nullable MemberName primary) {
        Map<String, Lsn> all = new TreeMap<>(slots);
        all.keySet().removeIf(name -> name.startsWith(AUTHOR));
        if (primary != null) {
            all.put(AUTHOR + primary, Lsn.ZERO);
        }
        return new ClusterStatus(optime, all, retainSlots, lineage, reservation);
    }

    /// Returns the end positions of the recent timelines whose successor was promoted with every
    /// acknowledged commit. WAL beyond such a position on another member contains no commit that
    /// was acknowledged to a client. Nothing is known about a timeline that is not listed.
    public Map<Timeline, Lsn> losslessEnds() {
        Map<Timeline, Lsn> ends = new TreeMap<>(Comparator.comparingInt(Timeline::value));
        slots.forEach((name, end) -> {
            if (name.matches(LOSSLESS + "[1-9]\\d{0,8}")) {
                ends.put(Timeline.of(Integer.parseInt(name.substring(LOSSLESS.length()))), end);
            }
        });
        return ends;
    }

    /// Returns a copy with other [#losslessEnds].
    public ClusterStatus withLosslessEnds(Map<Timeline, Lsn> ends) {
        Map<String, Lsn> all = new TreeMap<>(slots);
        all.keySet().removeIf(name -> name.startsWith(LOSSLESS));
        ends.forEach((timeline, end) -> all.put(LOSSLESS + timeline.value(), end));
        return new ClusterStatus(optime, all, retainSlots, lineage, reservation);
    }

    /// Returns the entries of [#slots] that are replication slots.
    public Map<String, Lsn> slotPositions() {
        return Sites.withCurrent(
                        withAcknowledged(null).withAuthor(null).withLosslessEnds(Map.of()), null)
                .slots;
    }
}
