package io.tamada.ha.model;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The response of a peer to a status request.
public sealed interface PeerAnswer {

    /// The peer responded.
    ///
    /// @param inRecovery false if the server accepts writes
    /// @param position the end of its WAL; zero if not reported
    /// @param timeline null if not reported
    /// @param watchdogFailed whether it cannot be promoted, for any reason
    /// @param leaseGeneration identifies the leader lease after whose end the peer stopped its WAL
    ///   receiver; positions of the same generation are final and comparable. Null if not reported,
    ///   as with Patroni
    /// @param replaying whether it is still replaying the WAL it had at startup, so that it has
    ///   more WAL than its position shows
    /// @param lineage the history that the position belongs to
    /// @param obstacles the reasons for `watchdogFailed`; empty if not reported
    record Answered(
            boolean inRecovery,
            Lsn position,
            @Nullable Timeline timeline,
            Tags tags,
            boolean watchdogFailed,
            @Nullable String leaseGeneration,
            boolean replaying,
            Lineage lineage,
            Set<PromotionObstacle> obstacles)
            implements PeerAnswer {

        public Answered {
            obstacles = Set.copyOf(obstacles);
        }

        /// Whether the peer reports that its data has diverged from the last leader's.
        public boolean hasDiverged() {
            return obstacles.contains(PromotionObstacle.DIVERGED);
        }
    }

    /// The peer is unreachable, or responded without a WAL position.
    ///
    /// @param withoutData whether its agent responded that it has no data
    /// @param responded whether its agent responded
    record Silent(String reason, boolean withoutData, boolean responded) implements PeerAnswer {

        public Silent(String reason, boolean withoutData) {
            this(reason, withoutData, withoutData);
        }

        public Silent(String reason) {
            this(reason, false);
        }
    }
}
