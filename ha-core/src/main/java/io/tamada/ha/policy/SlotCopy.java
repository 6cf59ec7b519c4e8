package io.tamada.ha.policy;

import java.time.Instant;
import java.util.Set;

/// An attempt to copy logical slots from the leader.
///
/// @param slots of this attempt and the recent ones before it
/// @param postmasterStart of the server then: a copy that was installed has restarted it
/// @param restarts how many of the recent attempts before it restarted the server
public record SlotCopy(Set<String> slots, long atNanos, Instant postmasterStart, int restarts) {

    public SlotCopy {
        slots = Set.copyOf(slots);
    }
}
