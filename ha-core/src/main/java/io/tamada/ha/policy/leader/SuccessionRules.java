package io.tamada.ha.policy.leader;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.election.Candidates;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Determines whether another member can take over from this leader now.
public final class SuccessionRules {

    private SuccessionRules() {}

    public sealed interface Answer {

        /// @param best the candidates, best first
        record Yes(List<MemberName> best) implements Answer {}

        record No(String reason) implements Answer {}

        /// The peers must be queried first.
        record Ask(Decision question) implements Answer {}
    }

    /// @param only the requested candidate; null for any
    /// @param except a member to exclude; null for none
    /// @param manual whether this is a manual failover, which may promote an asynchronous standby
    /// @param atLeast the required position; null to apply the lag limit
    public static Answer ask(
            DecisionContext d,
            ClusterView view,
            @Nullable MemberName only,
            @Nullable MemberName except,
            boolean manual,
            Lsn mine,
            @Nullable Lsn atLeast) {
        Collection<Peer> peers =
                Candidates.members(d.me(), view).values().stream()
                        .filter(p -> only == null || p.name().equals(only))
                        .filter(p -> !p.name().equals(except))
                        .filter(p -> !noFailover(view, p.name()))
                        .filter(p -> manual || syncAllows(d, view, p.name()))
                        .toList();
        if (peers.isEmpty()) {
            return new Answer.No(
                    only == null
                            ? "no other member may be promoted"
                            : only + " may not be promoted");
        }
        Decision question = d.askMissing(Rule.ASK_SUCCESSORS, peers);
        if (question != null) {
            return new Answer.Ask(question);
        }
        List<MemberName> good = Candidates.successors(d, view, peers, mine, atLeast);
        int needed =
                only == null && Candidates.quorumActive(d, view)
                        ? view.sync().value().quorum() + 1
                        : 1;
        return good.size() >= needed
                ? new Answer.Yes(good)
                : new Answer.No("no healthy candidate has enough WAL");
    }

    /// Looks for any member that is within the lag limit of this position.
    public static Answer anyNear(DecisionContext d, ClusterView view, Lsn mine) {
        return ask(d, view, null, null, false, mine, null);
    }

    private static boolean noFailover(ClusterView view, MemberName name) {
        MemberStatus member = view.member(name);
        return member != null && member.tags().noFailover();
    }

    /// In synchronous mode, only a synchronous standby may take over.
    private static boolean syncAllows(DecisionContext d, ClusterView view, MemberName name) {
        return !Candidates.syncActive(d, view) || view.sync().value().lists(name);
    }

    /// Finds the members that have this leader's shutdown checkpoint, that is, a position past the
    /// start of that record.
    public static Answer whoHasAll(
            DecisionContext d, ClusterView view, SteppingDown down, ControlData.Shutdown shutdown) {
        MemberName only = down.candidate();
        Lsn past = shutdown.checkpoint().plus(1);
        return ask(d, view, only, null, only != null, shutdown.publish(), past);
    }
}
