package io.tamada.jdbc.internal;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of asking a REST API for its member's status.
sealed interface StatusPollResult {

    /// The request failed.
    record Failure(IOException cause) implements StatusPollResult {}

    /// What a member reports about itself.
    ///
    /// @param name null from Patroni versions that do not report it
    /// @param timeline 0 if unknown
    /// @param started the start time of its server, which is only compared; null if unknown
    /// @param servesReads for each lag limit that was checked, whether `/replica` passed
    /// @param askedAt the monotonic time before the request was sent
    record Report(
            String scope,
            @Nullable String name,
            Role role,
            long timeline,
            DataIdentity data,
            @Nullable String started,
            Map<Long, Boolean> servesReads,
            long askedAt)
            implements StatusPollResult {}

    /// Identifies the cluster that a member's data directory belongs to.
    ///
    /// @param systemId null if the member has no data
    /// @param upgrade the system identifiers of the last major upgrade, if the cluster continues
    ///   with this data
    record DataIdentity(@Nullable String systemId, List<String> upgrade) {}

    enum Role {
        /// A primary that holds the leader key.
        LEADER,
        /// A primary that passes `/primary` without a view of the leader key: the DCS is
        /// unreachable, and the cluster is paused or in failsafe mode.
        UNVERIFIED_LEADER,
        /// The leader of a standby cluster.
        STANDBY_LEADER,
        STANDBY,
        /// A standby that holds the leader key and is being promoted. Its server accepts writes
        /// before the member reports the new role.
        SUCCESSOR,
        /// A member whose server is not running, or a primary that is not the leader.
        OTHER;

        boolean isStandby() {
            return this == STANDBY || this == STANDBY_LEADER || this == SUCCESSOR;
        }

        boolean mayBePrimary() {
            return !isStandby() || this == SUCCESSOR;
        }

        boolean isLeader() {
            return this == LEADER || this == UNVERIFIED_LEADER;
        }
    }
}
