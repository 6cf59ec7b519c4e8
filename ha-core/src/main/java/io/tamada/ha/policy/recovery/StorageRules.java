package io.tamada.ha.policy.recovery;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.leader.LeaderRules;
import io.tamada.ha.policy.leader.SteppingDown;
import io.tamada.ha.policy.leader.SuccessionRules;
import io.tamada.ha.port.PostgresTask.Stop;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules for full or faulty storage: let another member take over, and do not start the server.
public final class StorageRules {

    /// A server that cannot write its shutdown checkpoint is stopped by force after this time. If
    /// writes hang, no checkpoint is attempted.
    private static final Duration STOP_LIMIT = Duration.ofSeconds(5);

    private StorageRules() {}

    /// Returns null while the storage is usable.
    public static @Nullable StorageFault fault(DecisionContext d) {
        StorageFault fault = d.seen.storage();
        return fault != null && fault.isCertain(d.ttl()) ? fault : null;
    }

    /// Returns null while the data directory is that of the server.
    static @Nullable StorageFault detachment(Observation seen) {
        StorageFault fault = seen.storage();
        return fault != null && fault.detached() ? fault : null;
    }

    /// Hands over as soon as another member can take over. Until then the leader keeps running,
    /// because its storage may still serve reads and some writes.
    public static @Nullable Decision handOver(DecisionContext d, ClusterView view) {
        StorageFault fault = fault(d);
        if (fault == null || !d.permits(Rule.HAND_OVER_STORAGE)) {
            return null;
        }
        return switch (SuccessionRules.anyNear(d, view)) {
            case SuccessionRules.Answer.Ask(Decision question) -> question;
            case SuccessionRules.Answer.Yes _ -> {
                SteppingDown.begin(d, SteppingDown.Why.FAILED_POSTGRES);
                var mode = fault.answers() ? Stop.Mode.FAST : Stop.Mode.IMMEDIATE;
                var stop = new Stop(mode, false, STOP_LIMIT, Stop.Reason.DEMOTION);
                yield d.begin(Rule.HAND_OVER_STORAGE, stop, fault.problem());
            }
            case SuccessionRules.Answer.No(String reason) ->
                    d.pass(fault.problem() + ", but no member can take over: " + reason);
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
        RewindState.suspect(d);
        return d.seen.postgres().mayAcceptWrites()
                ? d.fence(Rule.FENCE_WITHOUT_LEASE)
                : d.begin(Rule.STOP_DETACHED, LeaderRules.STOP_IMMEDIATELY, problem);
    }

    /// Keeps a stopped server down until its storage accepts writes again, because every start
    /// would crash.
    static @Nullable Decision down(DecisionContext d) {
        StorageFault fault = fault(d);
        if (fault == null) {
            return null;
        }
        return d.mayRelease(Rule.RELEASE_STORAGE)
                ? d.release(Rule.RELEASE_STORAGE, d.published(), fault.problem())
                : d.hold(Rule.WAIT_FOR_STORAGE, fault.problem());
    }
}
