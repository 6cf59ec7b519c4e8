package io.tamada.jdbc.internal;

import org.jspecify.annotations.Nullable;

/// A server to try, and what it must turn out to be.
///
/// @param standby whether it must be a standby; otherwise it must be a primary
/// @param member the member that publishes this address. Without one, it may be an alias of any.
/// @param minTimeline a primary on an earlier timeline has been deposed
record Candidate(Address address, boolean standby, @Nullable MemberId member, long minTimeline) {

    boolean published() {
        return member != null;
    }

    boolean isSameServer(Candidate other) {
        return address.equals(other.address) && standby == other.standby;
    }
}
