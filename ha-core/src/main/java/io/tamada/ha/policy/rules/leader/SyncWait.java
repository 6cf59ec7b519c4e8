package io.tamada.ha.policy.rules.leader;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailoverRequest.Switchover;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.policy.questions.sync.AbsentStandbys;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.leader.SuccessionRules.SuccessorSearch;
import io.tamada.ha.policy.state.RequestState.Joining;
import io.tamada.ha.policy.state.RequestState.Pending;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Postpones a switchover until its candidate is a synchronous standby, because no other member can
/// win the election.
///
/// This class only tells the planner of synchronous replication to prefer the candidate. The
/// planner then takes the same safe steps as for any replacement. The preference ends with the
/// request, so a switchover that is cancelled or abandoned has nothing to undo.
///
/// @param candidates the members that the request names, by name or by site
record SyncWait(
        DecisionContext d,
        ClusterView view,
        Switchover request,
        Pending pending,
        List<MemberStatus> candidates) {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /// Returns the wait for the request; null unless a running primary has a switchover request
    /// whose candidates are all asynchronous standbys.
    static @Nullable SyncWait of(DecisionContext d, ClusterView view, FailoverRequest request) {
        Pending pending = d.memory.requests.pending();
        List<MemberStatus> named =
                view.members().values().stream()
                        .filter(member -> !member.name().equals(d.me()))
                        .filter(member ->
                                request.site() == null
                                        ? member.name().equals(request.target())
                                        : request.site().equals(member.site())
                                                && !member.tags().noFailover())
                        .toList();
        return request instanceof Switchover switchover
                        && pending != null
                        && d.seen.postgres() instanceof LocalPostgres.Primary
                        && !named.isEmpty()
                        && named.stream()
                                .noneMatch(m -> SuccessionRules.syncAllows(d, view, m.name()))
                ? new SyncWait(d, view, switchover, pending, named)
                : null;
    }

    /// Returns `Yes` with the member that the leader waits for, or `No` with the reason why it
    /// gives up.
    ///
    /// @param mine the primary's position
    SuccessorSearch advance(Lsn mine) {
        Joining joining = pending.joining();
        if (joining == null) {
            return begin(mine);
        }
        return d.hasElapsed(pending.sinceNanos(), TIMEOUT)
                ? new SuccessorSearch.No(
                        "%s did not become a synchronous standby within %d s"
                                .formatted(joining.name(), TIMEOUT.toSeconds()))
                : new SuccessorSearch.Yes(List.of(joining.name()));
    }

    /// Chooses the candidate to make synchronous. The synchronous standbys are changed only for a
    /// member that could be promoted afterwards.
    private SuccessorSearch begin(Lsn mine) {
        // A candidate that runs Patroni is refused. If this leader failed meanwhile, the standbys
        // that run Patroni would wait for the candidate until it withdraws the request, which
        // Patroni never does.
        List<MemberStatus> tamada = candidates.stream().filter(m -> m.software() != null).toList();
        if (tamada.isEmpty()) {
            return new SuccessorSearch.No(
                    candidates.getFirst().name()
                            + " runs Patroni and is not a synchronous standby");
        }
        List<MemberName> able =
                tamada.stream()
                        .filter(member -> AbsentStandbys.mayBeSynchronous(d, view, member))
                        .map(MemberStatus::name)
                        .toList();
        if (able.isEmpty()) {
            return new SuccessorSearch.No(
                    "the tags or the site of %s do not allow it to be a synchronous standby"
                            .formatted(tamada.getFirst().name()));
        }
        SuccessorSearch answer =
                SuccessionRules.findSuccessors(d, view, request.target(), null, true, mine, null);
        if (!(answer instanceof SuccessorSearch.Yes(List<MemberName> healthy))) {
            return answer;
        }
        MemberName best = healthy.stream().filter(able::contains).findFirst().orElse(null);
        if (best == null) {
            return new SuccessorSearch.No("none of " + able + " may be promoted");
        }
        d.memory.requests = d.memory.requests.withPending(pending.with(new Joining(best, mine)));
        return new SuccessorSearch.Yes(List.of(best));
    }
}
