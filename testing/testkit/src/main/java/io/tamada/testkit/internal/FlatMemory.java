package io.tamada.testkit.internal;

import io.tamada.ha.policy.Memory;
import io.tamada.operations.journal.ObservationCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts the policy's memory in the journals of formats 1 and 2, which is one flat object, to
/// one object per concern.
final class FlatMemory {

    private static final List<String> CONCERNS =
            List.of(
                    "agent",
                    "waits",
                    "requests",
                    "cluster",
                    "bootstrap",
                    "start",
                    "standby",
                    "election",
                    "lease",
                    "failsafeList",
                    "leader",
                    "replication");

    /// Maps the present name of each renamed component to its earlier name.
    private static final Map<String, String> EARLIER_NAMES =
            Map.ofEntries(
                    Map.entry("waiting", "waitingSinceNanos"),
                    Map.entry("stopping", "stoppingSinceNanos"),
                    Map.entry("unsettled", "unsettledSinceNanos"),
                    Map.entry("nameTaken", "nameTakenNanos"),
                    Map.entry("phase", "bootstrap"),
                    Map.entry("failedNanos", "startFailedNanos"),
                    Map.entry("timeout", "startTimeout"),
                    Map.entry("sinceNanos", "backoffSinceNanos"),
                    Map.entry("trustedNanos", "leaseTrustedNanos"),
                    Map.entry("doubtedNanos", "leaseDoubtedNanos"),
                    Map.entry("askedNanos", "consentAskedNanos"));

    private FlatMemory() {}

    /// Returns the observation with its memory in the present form.
    static Object converted(Object observation, ObservationCodec codec) {
        if (!(observation instanceof Map<?, ?> seen)
                || !(seen.get("memory") instanceof Map<?, ?> flat)
                || !(flat.get("bootstrap") instanceof String)) {
            return observation;
        }
        // Each concern reads its own components from the same object, and ignores the others.
        Map<Object, @Nullable Object> all = new HashMap<>();
        Map<?, ?> empty = (Map<?, ?>) codec.memory(Memory.EMPTY);
        CONCERNS.forEach(
                concern -> all.putAll((Map<?, ?>) Objects.requireNonNull(empty.get(concern))));
        all.putAll(flat);
        // These releases asked for no records, like a member that has just seen the leader.
        all.put("leaderSeenNanos", seen.get("now"));
        EARLIER_NAMES.forEach((name, earlier) -> all.put(name, flat.get(earlier)));
        // In these formats, the state of the rewind also recorded that a start was still required.
        all.put(
                "owed",
                flat.get("rewind") instanceof Map<?, ?> rewind
                        && List.of("Check", "Needed", "Rewound")
                                .contains(String.valueOf(rewind.get("@"))));
        if (flat.get("lastPosition") != null) {
            Map<String, @Nullable Object> wal = new HashMap<>();
            wal.put("position", flat.get("lastPosition"));
            wal.put("compared", flat.get("previousPosition") != null);
            wal.put("movedNanos", flat.get("walMovedNanos"));
            all.put("wal", wal);
        }
        Map<Object, @Nullable Object> memory = new HashMap<>(flat);
        CONCERNS.forEach(concern -> memory.put(concern, all));
        Map<Object, @Nullable Object> result = new HashMap<>(seen);
        result.put("memory", memory);
        return result;
    }
}
