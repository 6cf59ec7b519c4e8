package io.tamada.ha.health;

import java.util.Locale;

/// A reason why a member cannot be promoted.
///
/// @param sentence continues the member's name, as in `receives no WAL`
public record Objection(Reason reason, String sentence) {

    /// The kinds of objection, in the order in which they are reported.
    public enum Reason {
        /// Its agent or its PostgreSQL server does not respond.
        UNREACHABLE,
        /// It is tagged `nofailover`, or its `failover_priority` is 0.
        NOFAILOVER,
        /// It reports a [io.tamada.ha.model.PromotionObstacle].
        OBSTACLE,
        /// In failsafe mode, only members whose consent the primary needs may be promoted.
        NOT_IN_FAILSAFE,
        /// It is not listed in `/sync`. In quorum mode it can still be promoted if enough of the
        /// listed standbys respond.
        NOT_SYNCHRONOUS,
        /// It receives no WAL. An election ignores this, because the source is gone by then.
        NO_WAL,
        /// It is too far behind.
        LAG,
        /// One of its timelines has the same number as one of the leader's, but began with a
        /// different promotion.
        OTHER_PROMOTION,
        /// It has not reached the cluster's timeline.
        OLD_TIMELINE,
        /// It has WAL beyond the point at which the cluster left its timeline.
        DIVERGED,
        /// It is still replaying WAL of an earlier timeline, which may extend beyond the point at
        /// which the cluster left that timeline.
        REPLAYING,
        /// It cannot reach the DCS, so it cannot take the leader key.
        NO_DCS;

        /// Returns the name under which it is published.
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
