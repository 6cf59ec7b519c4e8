package io.tamada.ha.policy.questions.election;

import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.policy.questions.DecisionInput;
import org.jspecify.annotations.Nullable;

/// Checks a local timeline that the DCS does not know against the WAL of the other members.
public final class TimelineBranches {

    private TimelineBranches() {}

    /// Whether the local timeline history continues past the one in the DCS. Timeline numbers alone
    /// do not show this, because a promotion may skip some. A reserved timeline is treated as
    /// known, although it is not published yet.
    static boolean isUnknownToDcs(DecisionInput k) {
        ClusterView view = k.storedView();
        TimelineHistory mine = k.seen().data().history();
        TimelineHistory stored = view.history();
        if (k.standbyCluster()
                || mine == null
                || mine.isEmpty()
                || TimelineOrigins.isUnauthorized(k.seen())
                || Timelines.isKnownToDcs(view, k.seen().data().lineage().timeline())) {
            return false;
        }
        return stored == null
                || stored.isEmpty()
                || mine.switches().subList(0, mine.switches().size() - 1).stream()
                        .anyMatch(s -> Timelines.isSame(s, stored.last()));
    }

    /// Finds another branch that may have acknowledged commits. A peer's WAL past the fork point is
    /// harmless only if an election has abandoned it.
    ///
    /// @return the member that has that branch, as text for a message; null if there is none
    public static @Nullable String otherBranchHolder(DecisionInput k) {
        ClusterView view = k.storedView();
        if (!isUnknownToDcs(k)) {
            return null;
        }
        Lineage mine = k.seen().data().lineage();
        if (TimelineOrigins.leaderWroteElsewhere(view, mine)) {
            return "the last leader";
        }
        if (TimelineOrigins.isAuthorized(k.seen())) {
            return null;
        }
        for (MemberName peer : Candidates.allKnownPeers(k, view).keySet()) {
            if (k.answerOf(peer) instanceof PeerAnswer.Answered a
                    && !a.hasDiverged()
                    && Eligibility.hasDiverged(
                            k.seen().data().history(),
                            Timelines.number(a.timeline()),
                            a.position())) {
                return peer.value();
            }
        }
        return null;
    }
}
