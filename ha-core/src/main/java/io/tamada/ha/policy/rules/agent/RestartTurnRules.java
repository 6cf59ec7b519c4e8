package io.tamada.ha.policy.rules.agent;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.sync.SyncStandbyRelease;
import io.tamada.ha.policy.state.RestartTurn;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Rules by which standbys claim and take a [RestartTurn].
public final class RestartTurnRules {

    private RestartTurnRules() {}

    /// Restarts this standby when it is its turn. As for a requested restart, it is first removed
    /// from the synchronous standbys.
    ///
    /// @return null while the member waits for its turn
    public static @Nullable Decision restartInTurn(
            DecisionContext d, ClusterView view, Supplier<Decision> restart) {
        List<MemberStatus> others =
                view.members().values().stream()
                        .filter(m -> !m.name().equals(d.me()) && !view.leader().isHeldBy(m.name()))
                        .toList();
        List<MemberStatus> ahead = others.stream().filter(RestartTurnRules::isRestarting).toList();
        boolean claims =
                d.memory.requests.restartTurn() == null
                        ? ahead.isEmpty()
                        : ahead.stream().allMatch(m -> m.name().compareTo(d.me()) > 0);
        d.memory.requests =
                d.memory.requests.withRestartTurn(
                        claims ? new RestartTurn(d.seen.now(), false) : null);
        if (!ahead.isEmpty()) {
            // If the other claims are about to be withdrawn, this member stays out of the
            // synchronous standbys.
            // Otherwise the leader would list it again just as it stops.
            if (!claims || !ahead.stream().allMatch(MemberStatus::isRunning)) {
                d.memory.requests = d.memory.requests.withSyncRemovalRequested(d.seen, false);
            }
            return d.skipBecause(ahead.getFirst().name() + " restarts first");
        }
        MemberStatus published = view.member(d.me());
        if (!others.isEmpty() && (published == null || !published.claimsRestart())) {
            return d.skipBecause("announcing a restart to the other standbys");
        }
        Decision syncRemoval = SyncStandbyRelease.request(d, view);
        if (syncRemoval != null) {
            return syncRemoval;
        }
        d.memory.requests = d.memory.requests.withRestartTurn(new RestartTurn(d.seen.now(), true));
        return restart.get();
    }

    private static boolean isRestarting(MemberStatus member) {
        return member.claimsRestart() || member.state().equals(PostgresState.RESTARTING.text());
    }
}
