package io.tamada.ha.policy.state;

import java.time.Instant;
import java.util.Set;

/// An attempt to copy logical slots from the leader.
///
/// @param slots the slots of this attempt and of recent ones
/// @param postmasterStart the server's start time at the attempt; installing a copy restarts the
///   server
/// @param restarts how many of the recent attempts restarted the server
public record SlotCopy(Set<String> slots, long atNanos, Instant postmasterStart, int restarts) {

    public SlotCopy {
        slots = Set.copyOf(slots);
    }
}
