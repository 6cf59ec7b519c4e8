package io.tamada.jdbc.internal;

import org.jspecify.annotations.Nullable;

/// A server to try, and the conditions that it must meet after the login.
///
/// @param standby whether it must be a standby; otherwise it must be a primary
/// @param member the member that publishes this address; null if none does, in which case the
///   address may be an alias of any member
/// @param minTimeline a primary on an earlier timeline is a former primary
record Candidate(Address address, boolean standby, @Nullable MemberId member, long minTimeline) {

    boolean published() {
        return member != null;
    }

    boolean isSameServer(Candidate other) {
        return address.equals(other.address) && standby == other.standby;
    }
}
