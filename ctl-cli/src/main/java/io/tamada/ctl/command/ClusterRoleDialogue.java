package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.StandbySource;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.terminal.Prompt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The prompt and output that `demote-cluster` and `promote-cluster` share.
final class ClusterRoleDialogue {

    private ClusterRoleDialogue() {}

    /// @param source what the cluster is to replicate from; null to promote it
    static Outcome run(
            Ctl ctl, @Nullable String name, @Nullable StandbySource source, boolean force) {
        ClusterClient cluster = ctl.openWithRemarks(name, () -> ctl.nowInSeconds() + " ");
        Operation<ClusterSnapshot> change =
                source == null
                        ? cluster.prepare().promoteCluster()
                        : cluster.prepare().demoteCluster(source);
        if (CtlCommand.isAlreadyDone(ctl, change)) {
            ctl.console().line(CtlCommand.requireSuccess(change.run()).message());
            return Outcome.DONE;
        }
        if (ctl.asPatronictl()) {
            ctl.console().line("Current cluster topology");
        }
        ctl.showMembers(cluster, List.of(change.plan()));
        String verb = source == null ? "promote" : "demote";
        String question = Prompt.CLUSTER_ROLE.text(ctl, verb, cluster.scope());
        MemberChoice.confirm(ctl, force, source == null ? "promotion" : "demotion", question);
        OperationResult _ = CtlCommand.requireSuccess(change.start());
        OperationResult result = CtlCommand.failIfDcsLost(change.run());
        if (result.outcome() == Outcome.UNKNOWN) {
            ctl.console().printError("Warning: " + result.message());
            return Outcome.UNKNOWN;
        }
        if (ctl.asPatronictl() && result.isSuccess()) {
            ctl.console().line(ctl.nowInSeconds() + " cluster is successfully " + verb + "d");
        }
        ctl.showMembers(cluster, List.of(cluster.snapshot()));
        return CtlCommand.requireSuccess(result).outcome();
    }
}
