package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.StandbySource;
import io.tamada.ctl.terminal.Prompt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The base class of `demote-cluster` and `promote-cluster`.
abstract class ClusterRoleCommand extends ClusterCommand {

    /// @param source what the cluster is to replicate from; null to promote it
    final Outcome changeRole(@Nullable StandbySource source, boolean force) {
        ClusterClient target = ctl.openWithRemarks(cluster, () -> ctl.nowInSeconds() + " ");
        Operation<ClusterSnapshot> change =
                source == null
                        ? target.prepare().promoteCluster()
                        : target.prepare().demoteCluster(source);
        if (isAlreadyDone(change)) {
            console().line(requireSuccess(change.run()).message());
            return Outcome.DONE;
        }
        if (ctl.asPatronictl()) {
            console().line("Current cluster topology");
        }
        ctl.showMembers(target, List.of(change.plan()));
        String verb = source == null ? "promote" : "demote";
        String question = Prompt.CLUSTER_ROLE.text(ctl, verb, target.scope());
        ctl.confirm(force, source == null ? "promotion" : "demotion", question);
        OperationResult _ = requireSuccess(change.start());
        OperationResult result = failIfDcsLost(change.run());
        if (result.outcome() == Outcome.UNKNOWN) {
            console().printError("Warning: " + result.message());
            return Outcome.UNKNOWN;
        }
        if (ctl.asPatronictl() && result.isSuccess()) {
            console().line(ctl.nowInSeconds() + " cluster is successfully " + verb + "d");
        }
        ctl.showMembers(target, List.of(target.snapshot()));
        return requireSuccess(result).outcome();
    }
}
