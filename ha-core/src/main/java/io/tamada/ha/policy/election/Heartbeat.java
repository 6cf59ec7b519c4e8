package io.tamada.ha.policy.election;

import io.tamada.ha.model.MemberName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The last renewal of another member's lease, as observed in its member key.
///
/// @param renewal a token that changes with every renewal
/// @param ttl the duration that the DCS granted
/// @param firstSeenNanos when the renewal was first seen; it was sent before this time
/// @param lastSeenNanos when the leader key was last seen
/// @param vanishedNanos when the leader key was first found missing; null while it exists
public record Heartbeat(
        MemberName holder,
        String renewal,
        Duration ttl,
        long firstSeenNanos,
        long lastSeenNanos,
        @Nullable Long vanishedNanos) {

    /// Returns the earliest time at which the next renewal is expected.
    public long nextNanos() {
        return firstSeenNanos + ttl.toNanos() / 4;
    }
}
