package io.tamada.client;

import java.time.Duration;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/// A planned change of the leader, which loses no commit.
///
/// @param candidate the next leader; null for the best one
/// @param at when it is to happen; null for now
/// @param maxGap how long writes may be unavailable before it is given up; null for `retry_timeout`
///   after the shutdown
public record SwitchoverRequest(
        @Nullable String candidate, @Nullable OffsetDateTime at, @Nullable Duration maxGap) {

    /// To the best candidate, now.
    public static SwitchoverRequest toBest() {
        return new SwitchoverRequest(null, null, null);
    }

    /// To this member, now.
    public static SwitchoverRequest to(String member) {
        return new SwitchoverRequest(member, null, null);
    }

    /// The same at a later time.
    public SwitchoverRequest scheduledAt(OffsetDateTime time) {
        return new SwitchoverRequest(candidate, time, maxGap);
    }

    /// The same with a limit of at least one second. The leader must run Tamada.
    public SwitchoverRequest withMaxGap(Duration limit) {
        return new SwitchoverRequest(candidate, at, limit);
    }
}
