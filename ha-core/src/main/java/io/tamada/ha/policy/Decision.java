package io.tamada.ha.policy;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.upgrade.UpgradeStep;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The next action. Its outcome is part of the next observation.
public sealed interface Decision {

    /// The rule that fired.
    Rule rule();

    /// Whether this decision may be based on cached DCS state. That is allowed if it changes
    /// nothing, keeps the watchdog armed, publishes positions, or maintains slots without dropping
    /// any.
    default boolean allowsCachedView() {
        return switch (this) {
            case Hold _ -> true;
            case Guard(_, boolean on) -> on;
            case Coordinate(_, CoordinationStep step) ->
                    step instanceof CoordinationStep.Write(DcsEntry.Status _, _);
            case Operate(_, PostgresOrder order) ->
                    order instanceof PostgresOrder.SyncSlots(SlotPlan plan) && plan.keepUnknown();
            case AskPeers _,
                    AskConsent _,
                    AskVotes _,
                    AskRecords _,
                    AskUpstream _,
                    ReadWalEnd _,
                    AskPartners _,
                    AskSlots _,
                    Compare _,
                    Begin _,
                    Cancel _,
                    BeginStep _,
                    CancelStep _,
                    Fence _,
                    Answer _,
                    Exit _ ->
                    false;
        };
    }

    /// Do nothing until `atMost` has passed or the loop is woken.
    record Hold(Rule rule, Duration atMost) implements Decision {}

    /// Request the status of these peers.
    record AskPeers(Rule rule, Set<Peer> peers) implements Decision {
        public AskPeers {
            peers = Set.copyOf(peers);
        }
    }

    /// The DCS is unreachable: request the consent of these peers to remain primary.
    ///
    /// @param lasts how long the consent is valid
    /// @param majority whether a majority, including this member, is sufficient
    record AskConsent(Rule rule, Set<Peer> peers, Duration lasts, boolean majority)
            implements Decision {
        public AskConsent {
            peers = Set.copyOf(peers);
        }
    }

    /// There is no leader: request the votes of these peers and of this member.
    ///
    /// @param lasts how long a vote is binding
    record AskVotes(Rule rule, Set<Peer> peers, Duration lasts) implements Decision {
        public AskVotes {
            peers = Set.copyOf(peers);
        }
    }

    /// Check whether the local data can follow a source.
    record Compare(Rule rule, Upstream source) implements Decision {}

    /// Request the cluster record of these peers: the latest state of the cluster that each has
    /// seen.
    record AskRecords(Rule rule, Set<Peer> peers) implements Decision {
        public AskRecords {
            peers = Set.copyOf(peers);
        }
    }

    /// Check whether the upstream server in the local recovery configuration still serves this
    /// cluster.
    record AskUpstream(Rule rule, Upstream source) implements Decision {}

    /// Read where the WAL of the stopped primary ends.
    record ReadWalEnd(Rule rule) implements Decision {}

    /// Find the nodes of an embedded DCS whose member has not written a member key yet.
    record AskPartners(Rule rule) implements Decision {}

    /// Check whether logical slots could be copied from the leader.
    record AskSlots(Rule rule, Upstream leader, Set<String> slots) implements Decision {
        public AskSlots {
            slots = Set.copyOf(slots);
        }
    }

    /// Perform one conditional write or lease operation on the DCS.
    record Coordinate(Rule rule, CoordinationStep step) implements Decision {}

    /// Run one short operation on PostgreSQL.
    record Operate(Rule rule, PostgresOrder order) implements Decision {}

    /// Start a long task in the background.
    ///
    /// @param request the ID of the operator request that it serves; null for none
    record Begin(Rule rule, PostgresTask task, @Nullable Long request) implements Decision {}

    /// Cancel the running task.
    record Cancel(Rule rule) implements Decision {}

    /// Start a step of a major upgrade in the background.
    record BeginStep(Rule rule, UpgradeStep step) implements Decision {}

    /// Cancel the running step of a major upgrade.
    record CancelStep(Rule rule) implements Decision {}

    /// Stop accepting writes immediately, by force if necessary, even while a task is running.
    record Fence(Rule rule) implements Decision {}

    /// Arm or disarm the watchdog.
    record Guard(Rule rule, boolean on) implements Decision {}

    /// Report the result of a request to the operator.
    record Answer(Rule rule, long request, OperatorRequest.Outcome outcome) implements Decision {}

    /// Terminate the agent.
    record Exit(Rule rule, int code) implements Decision {}

    /// Returns the names of the peers.
    static Set<MemberName> namesOf(Set<Peer> peers) {
        return new TreeSet<>(peers.stream().map(Peer::name).toList());
    }
}
