package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.StandbySource;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The prompt and output that `demote-cluster` and `promote-cluster` share.
final class ClusterRoleDialogue {

    private ClusterRoleDialogue() {}

    /// @param source what the cluster is to replicate from; null to promote it
    static Outcome run(
            Ctl ctl, @Nullable String name, @Nullable StandbySource source, boolean force) {
        ClusterClient cluster = ctl.open(name, null, () -> ctl.nowInSeconds() + " ");
        Operation<ClusterSnapshot> change =
                source == null
                        ? cluster.prepare().promoteCluster()
                        : cluster.prepare().demoteCluster(source);
        ctl.showMembers(cluster, List.of(change.plan()));
        String question =
                "Are you sure you want to %s cluster %s?"
                        .formatted(source == null ? "promote" : "demote", cluster.scope());
        MemberChoice.confirm(ctl, force, source == null ? "promotion" : "demotion", question);
        OperationResult requested = change.start();
        if (!requested.isSuccess()) {
            throw new CtlError(requested.message());
        }
        OperationResult result = change.run();
        if (result.outcome() == Outcome.UNKNOWN) {
            ctl.console().printError("Warning: " + result.message());
            return Outcome.UNKNOWN;
        }
        ctl.showMembers(cluster, List.of(cluster.snapshot()));
        if (!result.isSuccess()) {
            throw new CtlError(result.message());
        }
        return Outcome.DONE;
    }
}
