package io.tamada.ha.policy.questions.election;

/// The reasons why a [Ballot] can have no winner. There are no others.
public enum Veto {
    /// A member still runs as a primary.
    ACCEPTS_WRITES,
    /// There is an objection to every member.
    NO_CANDIDATE,
    /// In quorum mode, no candidate has enough votes.
    TOO_FEW_VOTES,
    /// A member is on a later timeline that the DCS does not know, so the DCS may be older than the
    /// data. Giving up that timeline could lose more than the replication mode allows.
    UNKNOWN_TIMELINE,
    /// In asynchronous mode, a member that may not be promoted shows that the last leader wrote
    /// more than `maximum_lag_on_failover` on a timeline that it never published.
    UNPUBLISHED_COMMITS,
    /// A better member cannot reach the DCS, or still replays its WAL. This ends after one ttl, and
    /// not before `AbandonedWal.WAIT_MIN` if that member is far ahead.
    NOT_READY
}
