package io.tamada.ha.policy.rules.recovery;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.HostFault;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.leader.SuccessionRules;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.policy.state.SteppingDown;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rules for a stopped server that the agent cannot examine or start because of a [HostFault].
/// Nothing is known to be wrong with the data, so a leader is given time for the fault to clear.
public final class HostRules {

    private static final Duration SOON = Duration.ofMillis(500);

    /// How long the control file may be unreadable before the leader gives up. This is the timeout
    /// of `pg_controldata`, so the program has then failed and is not merely slow.
    private static final Duration UNREADABLE_MAX = Duration.ofSeconds(30);

    private HostRules() {}

    /// Waits until the control file can be read. Without it a leader can neither start its server
    /// nor act on a request, so it eventually releases the lease even if no member can take over.
    public static Decision await(DecisionContext d, ClusterView view, HostFault fault) {
        boolean givesUp =
                d.mayRelease(Rule.RELEASE_HOST_FAULT)
                        && fault.elapsed().compareTo(UNREADABLE_MAX) >= 0;
        return d.first(
                () -> handOver(d, view, fault),
                () -> givesUp ? release(d, view, fault) : null,
                () -> d.holdFor(SOON, Rule.WAIT_FOR_HOST, fault.problem()));
    }

    /// @return null while this member may still start its server in time, or no other member can
    ///   take over
    static @Nullable Decision handOver(DecisionContext d, ClusterView view, HostFault fault) {
        if (!d.mayRelease(Rule.RELEASE_HOST_FAULT)) {
            return null;
        }
        SteppingDown down = d.memory.steppingDown;
        if (down != null && !needsControlFile(down.why())) {
            return Demotion.release(d, Rule.RELEASE_HOST_FAULT, null, fault.problem());
        }
        Duration limit = down != null ? d.startTimeout() : d.seen.settings().primaryStartTimeout();
        if (d.paused() || fault.elapsed().compareTo(limit) < 0) {
            return null;
        }
        return switch (SuccessionRules.findWithinLagLimit(d, view)) {
            case SuccessionRules.SuccessorSearch.Ask(Decision question) -> question;
            case SuccessionRules.SuccessorSearch.Yes _ -> release(d, view, fault);
            case SuccessionRules.SuccessorSearch.No(String reason) ->
                    d.skipBecause("no member can take over: " + reason);
        };
    }

    /// Releases the lease. The end of the local WAL is unknown, so the position of the best standby
    /// is published instead. The candidate of a switchover skips the comparison with the others if
    /// it has that position.
    private static Decision release(DecisionContext d, ClusterView view, HostFault fault) {
        Lsn sent = null;
        switch (SuccessionRules.findWithinLagLimit(d, view)) {
            case SuccessionRules.SuccessorSearch.Ask(Decision question) -> {
                return question;
            }
            case SuccessionRules.SuccessorSearch.Yes(List<MemberName> best) -> {
                if (d.answerOf(best.getFirst()) instanceof PeerAnswer.Answered a) {
                    sent = Lsn.max(a.position(), view.status().optime());
                }
            }
            case SuccessionRules.SuccessorSearch.No(String reason) -> d.because(reason);
        }
        if (d.memory.steppingDown == null) {
            // A switchover in progress keeps its cause, so that this member resumes as the primary
            // if no other takes over.
            Demotion.begin(d, SteppingDown.Why.FAILED_POSTGRES);
        }
        return Demotion.release(d, Rule.RELEASE_HOST_FAULT, sent, fault.problem());
    }

    /// Whether the choice of the next leader depends on the end of the local WAL.
    private static boolean needsControlFile(SteppingDown.Why why) {
        return why == SteppingDown.Why.SWITCHOVER
                || why == SteppingDown.Why.STALLED_PROMOTION
                || why == SteppingDown.Why.DEMOTE_CLUSTER;
    }
}
