package io.tamada.jdbc.internal;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of asking a REST API for its member's status.
sealed interface Answer {

    /// The request failed.
    record Failure(IOException cause) implements Answer {}

    /// What a member reports about itself.
    ///
    /// @param name null from Patroni versions that do not report it
    /// @param timeline 0 if unknown
    /// @param servesReads for each lag limit that was checked, whether `/replica` passed
    /// @param askedAt the monotonic time before the request was sent
    record Report(
            @Nullable String scope,
            @Nullable String name,
            Role role,
            long timeline,
            Map<Long, Boolean> servesReads,
            long askedAt)
            implements Answer {}

    enum Role {
        /// A primary that holds the leader key.
        LEADER,
        /// A primary that passes `/primary` without a view of the leader key: the DCS is
        /// unreachable, and the cluster is paused or in failsafe mode.
        UNVERIFIED_LEADER,
        STANDBY,
        /// Not running, or a primary that does not lead.
        OTHER;

        boolean leads() {
            return this == LEADER || this == UNVERIFIED_LEADER;
        }
    }
}
