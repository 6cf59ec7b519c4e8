package io.tamada.ha.policy.rules.recovery;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.recovery.StorageFaults;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.leader.SuccessionRules;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.PostgresTask.Stop;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules for full or faulty storage: let another member take over, and do not start the server.
public final class StorageRules {

    /// A server that cannot write its shutdown checkpoint is stopped by force after this time. If
    /// writes hang, no checkpoint is attempted.
    private static final Duration STOP_LIMIT = Duration.ofSeconds(5);

    private StorageRules() {}

    /// Hands over as soon as another member can take over. Until then the leader keeps running,
    /// because its storage may still serve reads and some writes.
    public static @Nullable Decision handOver(DecisionContext d, ClusterView view) {
        StorageFault fault = StorageFaults.confirmedFault(d.seen);
        if (fault == null || !d.permits(Rule.HAND_OVER_STORAGE)) {
            return null;
        }
        return switch (SuccessionRules.findWithinLagLimit(d, view)) {
            case SuccessionRules.SuccessorSearch.Ask(Decision question) -> question;
            case SuccessionRules.SuccessorSearch.Yes _ -> {
                Demotion.begin(d, SteppingDown.Why.FAILED_POSTGRES);
                var mode = fault.answers() ? Stop.Mode.FAST : Stop.Mode.IMMEDIATE;
                var stop = new Stop(mode, false, STOP_LIMIT, Stop.Reason.DEMOTION);
                yield d.begin(Rule.HAND_OVER_STORAGE, stop, fault.problem());
            }
            case SuccessionRules.SuccessorSearch.No(String reason) ->
                    d.skipBecause(fault.problem() + ", but no member can take over: " + reason);
        };
    }

    /// Stops a server that cannot be managed through its data directory. It could neither follow a
    /// new leader nor be promoted, but would still confirm synchronous commits.
    ///
    /// @return null for the leader, which hands over instead
    static @Nullable Decision stopDetached(DecisionContext d, String problem) {
        if (!d.permits(Rule.STOP_DETACHED) || d.seen.lease() != null) {
            return null;
        }
        d.memory.rewind = d.memory.rewind.requireComparison();
        return d.seen.postgres().mayAcceptWrites()
                ? Demotion.fence(d, Rule.FENCE_WITHOUT_LEASE)
                : d.begin(Rule.STOP_DETACHED, Demotion.STOP_IMMEDIATELY, problem);
    }

    /// Keeps a stopped server down until its storage accepts writes again, because every start
    /// would crash.
    static @Nullable Decision keepStopped(DecisionContext d) {
        StorageFault fault = StorageFaults.confirmedFault(d.seen);
        if (fault == null) {
            return null;
        }
        return d.mayRelease(Rule.RELEASE_STORAGE)
                ? d.release(Rule.RELEASE_STORAGE, d.shutdownPosition(), fault.problem())
                : d.hold(Rule.WAIT_FOR_STORAGE, fault.problem());
    }
}
