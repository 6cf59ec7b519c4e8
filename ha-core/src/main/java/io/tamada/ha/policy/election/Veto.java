package io.tamada.ha.policy.election;

import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.PeerAnswer.Answered;
import org.jspecify.annotations.Nullable;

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
    /// In asynchronous mode, a member that may not lead shows that the last leader committed more
    /// than may be lost, on a timeline that it never published.
    UNPUBLISHED_COMMITS,
    /// A better member cannot reach the DCS, or still replays its WAL. This ends after one ttl, and
    /// not before [AbandonedWal#WAIT_MIN] if that member is far ahead.
    NOT_READY;

    /// Returns the veto that the WAL of one member holds against a candidate; null for none.
    static Ballot.@Nullable Blocked of(Eligibility rules, Contender holder, Contender candidate) {
        if (!holder.wal().isLaterThan(candidate.wal()) || holder.has(Reason.OTHER_PROMOTION)) {
            return null;
        }
        int timeline = holder.wal().timeline();
        boolean farAhead =
                holder.position().minus(candidate.position())
                        > rules.settings().maximumLagOnFailover();
        if (farAhead && showsUnpublishedCommits(rules, holder)) {
            return new Ballot.Blocked(
                    UNPUBLISHED_COMMITS,
                    "%s is ahead by more than maximum_lag_on_failover, at %s of timeline %s"
                            .formatted(holder.name(), holder.position(), timeline));
        }
        boolean losesTooMuch =
                farAhead
                        || rules.settings().replication().isSynchronous()
                        || holder.wal().relationTo(candidate.wal()).isDiverged();
        return losesTooMuch && showsOutdatedDcs(rules, holder)
                ? new Ballot.Blocked(
                        UNKNOWN_TIMELINE,
                        "%s is on timeline %s, and %s on timeline %s; the DCS may be older than the data"
                                .formatted(
                                        holder.name(),
                                        timeline,
                                        candidate.name(),
                                        candidate.wal().timeline()))
                : null;
    }

    /// The published position says nothing about the lag behind a leader that has only reserved its
    /// timeline. Waiting makes sense only if that leader could win when it returns.
    private static boolean showsUnpublishedCommits(Eligibility rules, Contender holder) {
        ClusterStatus.Reservation last = rules.view().status().reservation();
        return !rules.isSynchronous()
                && last != null
                && last.timeline().value() == holder.wal().timeline()
                && !last.member().equals(holder.name())
                && !rules.isOutOfFailsafe(last.member());
    }

    /// A member that was promoted without the lease proves nothing. One without a lineage does not
    /// say whether that is why it cannot be promoted.
    private static boolean showsOutdatedDcs(Eligibility rules, Contender holder) {
        Answered a = holder.answer();
        return !Timelines.isAnnounced(rules.view(), holder.wal().timeline())
                && !a.hasDiverged()
                && (a.lineage().isKnown() || !a.watchdogFailed())
                && (rules.isSynchronous() || !holder.has(Reason.NOFAILOVER));
    }
}
