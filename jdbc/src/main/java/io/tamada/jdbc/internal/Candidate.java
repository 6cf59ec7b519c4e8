package io.tamada.jdbc.internal;

/// A server to try, and what it must turn out to be.
///
/// @param standby whether it must be a standby; otherwise it must be a primary
/// @param published whether the cluster lists this address. Any other may be an alias of a member.
/// @param minTimeline a primary on an earlier timeline has been deposed
record Candidate(Address address, boolean standby, boolean published, long minTimeline) {

    boolean isSameServer(Candidate other) {
        return address.equals(other.address) && standby == other.standby;
    }
}
