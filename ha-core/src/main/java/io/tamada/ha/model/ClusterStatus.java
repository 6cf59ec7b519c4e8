package io.tamada.ha.model;

import java.util.Collections;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The `/status` key. Only the leader writes it.
///
/// @param optime the leader's last published WAL position; zero if unknown
/// @param slots the positions of replication slots, by name
/// @param retainSlots the slots of recently seen members, which are retained while those members
///   are absent
public record ClusterStatus(Lsn optime, Map<String, Lsn> slots, Set<String> retainSlots) {

    public static final ClusterStatus UNKNOWN = new ClusterStatus(Lsn.ZERO, Map.of(), Set.of());

    public ClusterStatus {
        slots =
                Collections.unmodifiableSequencedMap(
                        (SequencedMap<String, Lsn>) new TreeMap<>(slots));
        retainSlots = Collections.unmodifiableSortedSet(new TreeSet<>(retainSlots));
    }

    public ClusterStatus withOptime(Lsn position) {
        return new ClusterStatus(position, slots, retainSlots);
    }
}
