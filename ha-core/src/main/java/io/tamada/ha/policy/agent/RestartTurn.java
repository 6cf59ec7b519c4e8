package io.tamada.ha.policy.agent;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.sync.SyncStandbyRelease;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A standby's claim to restart on its own initiative. Standbys take turns, so that commits always
/// find one.
///
/// A member publishes its claim only if it sees no other, and restarts only if it then reads its
/// own and no other. Of two simultaneous claims, that of the later name is withdrawn. The claim
/// lasts until the standby streams again.
///
/// @param atNanos when the restart was last wanted, or when it began
/// @param used whether the restart has begun
public record RestartTurn(long atNanos, boolean used) {

    /// A claim that is no longer renewed ends.
    private static final Duration UNUSED = Duration.ofSeconds(5);

    /// A standby that does not come back must not block the others for good.
    private static final Duration USED = Duration.ofMinutes(5);

    /// Takes the path of a requested restart, when it is this member's turn.
    ///
    /// @return null while the member waits for its turn
    public static @Nullable Decision take(
            DecisionContext d, ClusterView view, Supplier<Decision> restart) {
        List<MemberStatus> others =
                view.members().values().stream()
                        .filter(m -> !m.name().equals(d.me()) && !view.leader().isHeldBy(m.name()))
                        .toList();
        List<MemberStatus> ahead = others.stream().filter(RestartTurn::restarts).toList();
        boolean claims =
                d.memory.requests.restartTurn() == null
                        ? ahead.isEmpty()
                        : ahead.stream().allMatch(m -> m.name().compareTo(d.me()) > 0);
        RequestState.claims(d, claims ? new RestartTurn(d.seen.now(), false) : null);
        if (!ahead.isEmpty()) {
            // A later claim is about to be withdrawn. If this member returned to the synchronous
            // set for that moment, the leader would list it just as it stops.
            if (!claims || !ahead.stream().allMatch(MemberStatus::isRunning)) {
                RequestState.releasesSyncDuty(d, false);
            }
            return d.pass(ahead.getFirst().name() + " restarts first");
        }
        MemberStatus published = view.member(d.me());
        if (!others.isEmpty() && (published == null || !published.claimsRestart())) {
            return d.pass("announcing a restart to the other standbys");
        }
        Decision duty = SyncStandbyRelease.request(d, view);
        if (duty != null) {
            return duty;
        }
        RequestState.claims(d, new RestartTurn(d.seen.now(), true));
        return restart.get();
    }

    private static boolean restarts(MemberStatus member) {
        return member.claimsRestart() || member.state().equals(PostgresState.RESTARTING.text());
    }

    /// Whether this member has claimed a turn and has not used it yet.
    public static boolean isPending(DecisionContext d) {
        RestartTurn turn = d.memory.requests.restartTurn();
        return turn != null && !turn.used;
    }

    /// Ends a claim that is over.
    static void update(DecisionContext d) {
        RestartTurn turn = d.memory.requests.restartTurn();
        if (turn == null || (turn.used && d.seen.task() instanceof TaskView.Running)) {
            return;
        }
        boolean back =
                turn.used
                        && d.seen.postgres() instanceof LocalPostgres.Standby standby
                        && standby.isStreaming();
        if (back
                || d.seen.lease() != null
                || d.hasElapsed(turn.atNanos, turn.used ? USED : UNUSED)) {
            RequestState.claims(d, null);
        }
    }
}
