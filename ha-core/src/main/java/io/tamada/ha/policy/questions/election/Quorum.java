package io.tamada.ha.policy.questions.election;

import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Counts the votes of a [Ballot] in quorum mode. A member votes for a candidate if it has no
/// acknowledged commit that the candidate lacks. Any `quorum + 1` members of `/sync` include one
/// that has a given commit, so a candidate needs that many votes, including its own.
///
/// @param lastLeader the last holder of the leader key; null if unknown
record Quorum(Eligibility rules, List<Contender> all, @Nullable MemberName lastLeader) {

    private SyncState sync() {
        return rules.view().sync().value();
    }

    /// Whether the candidate is known to have every acknowledged commit.
    boolean confirms(Contender candidate) {
        return !rules.needsQuorum()
                || votes(candidate) > sync().quorum()
                || isLastLeaderWithAllWal(candidate);
    }

    /// Returns the message that explains how many votes a candidate lacks.
    String describeMissingVotes(Contender candidate) {
        int own = sync().includes(candidate.name()) ? 1 : 0;
        return "only %d of %d required quorum standbys confirm that they are not ahead"
                .formatted(votes(candidate) - own, sync().quorum() + 1 - own);
    }

    /// Counts the members that can vote, whatever their positions are.
    long voters() {
        return all.stream().filter(c -> sync().includes(c.name()) && canVote(c)).count();
    }

    private long votes(Contender candidate) {
        return all.stream()
                .filter(voter -> sync().includes(voter.name()))
                .filter(voter ->
                        voter.name().equals(candidate.name())
                                || (canVote(voter)
                                        && !voter.answer().replaying()
                                        && !mayHaveMoreCommits(voter, candidate)))
                .count();
    }

    /// Whether the candidate is the last leader and no member has more WAL. It has all of its own
    /// commits, so it then needs no votes. This does not apply if another member has held the
    /// leader key since, because that member may have accepted commits before it could rewrite
    /// `/sync`.
    boolean isLastLeaderWithAllWal(Contender candidate) {
        return sync().isLeader(candidate.name())
                && (lastLeader == null || lastLeader.equals(candidate.name()))
                && all.stream()
                        .filter(other -> !other.has(Reason.OTHER_PROMOTION))
                        .noneMatch(other ->
                                other.wal().isLaterThan(candidate.wal())
                                        || (canVote(other)
                                                && mayHaveMoreCommits(other, candidate)));
    }

    private static boolean canVote(Contender voter) {
        return Eligibility.hasReliablePosition(voter.answer())
                && !voter.position().isZero()
                && !voter.has(Reason.OTHER_PROMOTION);
    }

    /// Whether the member may have acknowledged commits that the candidate lacks.
    private boolean mayHaveMoreCommits(Contender member, Contender candidate) {
        return switch (member.wal().relationTo(candidate.wal())) {
            case CONTAINED -> false;
            case EXTENDS -> true;
            // The election that began the candidate's timeline found every commit acknowledged
            // until then, and a member
            // on an earlier branch has confirmed none since. This argument does not hold for a
            // candidate outside
            // `/sync`, which must have the voter's WAL.
            case FORKED, SAME_NUMBER_OTHER_PROMOTION ->
                    !(candidate.wal().isLaterThan(member.wal())
                            && sync().includes(candidate.name())
                            && Timelines.isKnownToDcs(rules.view(), candidate.wal().timeline()));
            case UNKNOWN ->
                    member.wal().isLaterThan(candidate.wal())
                            || member.position().isAfter(candidate.position());
        };
    }
}
