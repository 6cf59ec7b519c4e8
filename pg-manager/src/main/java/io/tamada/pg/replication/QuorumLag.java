package io.tamada.pg.replication;

import io.tamada.ha.model.Lsn;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds the quorum standbys that lag behind those that confirm the commits.
///
/// @param confirmed the position that a quorum had flushed at the last sample
/// @param behindAt when each slot was last seen behind, in nanoseconds
record QuorumLag(Lsn confirmed, Map<String, Long> behindAt) {

    static final QuorumLag START = new QuorumLag(Lsn.ZERO, Map.of());

    /// How long a standby must keep up before it is no longer considered behind. Each change costs
    /// a reload.
    private static final Duration HOLD_DOWN = Duration.ofSeconds(30);

    /// Returns the state after a sample.
    ///
    /// @param listed the slots of the quorum standbys
    /// @param count how many of them a commit needs
    /// @param flushed the positions of the slots that have a connected standby
    QuorumLag next(List<String> listed, int count, Map<String, Lsn> flushed, long now) {
        Map<String, Long> behind = new HashMap<>(behindAt);
        behind.keySet().retainAll(listed);
        behind.values().removeIf(at -> now - at >= HOLD_DOWN.toNanos());
        for (String slot : listed) {
            Lsn position = flushed.get(slot);
            if (position == null || position.isBefore(confirmed)) {
                behind.put(slot, now);
            }
        }
        Lsn quorum =
                listed.stream()
                        .map(slot -> flushed.getOrDefault(slot, Lsn.ZERO))
                        .sorted(Comparator.reverseOrder())
                        .skip(count - 1L)
                        .findFirst()
                        .orElse(Lsn.ZERO);
        return new QuorumLag(quorum, Map.copyOf(behind));
    }

    /// Returns the slots that are behind, the most recently lagging first.
    List<String> behind() {
        return behindAt.entrySet().stream()
                .sorted(
                        Map.Entry.<String, Long>comparingByValue()
                                .reversed()
                                .thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
