package io.tamada.ctl.command;

import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.ClusterRoleChange;
import io.tamada.client.internal.GroupView;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ha.model.MemberStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The prompt and output that `demote-cluster` and `promote-cluster` share.
final class ClusterRoleDialogue {

    private ClusterRoleDialogue() {}

    /// @param standby the new `standby_cluster` section; null to promote
    static Outcome run(
            Ctl ctl, @Nullable String name, @Nullable Map<String, Object> standby, boolean force) {
        ClusterDcs cluster = ctl.open(name, null);
        ClusterRoleChange change =
                new ClusterRoleChange(ctl.access(cluster, () -> ctl.nowInSeconds() + " "), standby);
        GroupView view = cluster.read();
        MemberStatus leader = change.validate(view);
        ctl.showMembers(cluster, List.of(view));
        String question =
                "Are you sure you want to %s cluster %s?".formatted(change.verb(), cluster.name());
        MemberChoice.confirm(ctl, force, change.noun(), question);
        OperationResult requested = change.request(leader);
        if (!requested.isSuccess()) {
            throw new CtlError(requested.message());
        }
        OperationResult result = change.await(leader.name());
        if (result.outcome() == Outcome.UNKNOWN) {
            ctl.console().printError("Warning: " + result.message());
            return Outcome.UNKNOWN;
        }
        ctl.showMembers(cluster, List.of(cluster.read()));
        if (!result.isSuccess()) {
            throw new CtlError(result.message());
        }
        return Outcome.DONE;
    }
}
