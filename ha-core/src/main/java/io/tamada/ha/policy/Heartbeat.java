package io.tamada.ha.policy;

import io.tamada.ha.model.MemberName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The last renewal of another member's lease, as this member saw it in that member's key.
///
/// @param renewal differs with every renewal
/// @param ttl what the DCS granted
/// @param firstSeenNanos the renewal was sent before this
/// @param lastSeenNanos when the leader key was last seen
/// @param vanishedNanos when the leader key was first missed; null while it is there
public record Heartbeat(
        MemberName holder,
        String renewal,
        Duration ttl,
        long firstSeenNanos,
        long lastSeenNanos,
        @Nullable Long vanishedNanos) {

    /// From then on the next renewal may be published at any moment.
    public long nextNanos() {
        return firstSeenNanos + ttl.toNanos() / 4;
    }
}
