package io.tamada.client;

import io.tamada.ha.model.internal.Sites;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A request for a switchover: a planned leader change that loses no commits.
///
/// @param candidate the member to promote, or a [site][#toSite]; null for the best candidate
/// @param at the scheduled time; null to switch over immediately
/// @param maxGap the maximum write downtime before the switchover is cancelled; null for the time
///   of the shutdown plus `retry_timeout`
public record SwitchoverRequest(
        @Nullable String candidate, @Nullable OffsetDateTime at, @Nullable Duration maxGap) {

    /// Returns a request for an immediate switchover to the best candidate.
    public static SwitchoverRequest toBest() {
        return new SwitchoverRequest(null, null, null);
    }

    /// Returns a request for an immediate switchover to the given member.
    public static SwitchoverRequest to(String member) {
        return new SwitchoverRequest(
                Objects.requireNonNull(member, "member; use toBest() for any candidate"),
                null,
                null);
    }

    /// Returns a request for an immediate switchover to the best member of a site.
    public static SwitchoverRequest toSite(String site) {
        return to(Sites.anyIn(Objects.requireNonNull(site, "site")).value());
    }

    /// Returns a copy that is scheduled for the given time.
    public SwitchoverRequest scheduledAt(OffsetDateTime time) {
        return new SwitchoverRequest(candidate, Objects.requireNonNull(time, "time"), maxGap);
    }

    /// Returns a copy with a maximum write downtime, which must be at least one second. Requires a
    /// Tamada leader.
    public SwitchoverRequest withMaxGap(Duration limit) {
        return new SwitchoverRequest(candidate, at, Objects.requireNonNull(limit, "limit"));
    }
}
