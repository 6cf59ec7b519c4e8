package io.tamada.ctl.command;

import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.LeaderChange;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ha.model.Values;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The prompts and output that `switchover` and `failover` share.
///
/// @param action the command's name
/// @param view the cluster state when the command started
record RoleTransfer(Ctl ctl, String action, ClusterDcs cluster, GroupView view) {

    /// Prints the cluster. With Citus, prompts for the group if none was given.
    static RoleTransfer begin(
            Ctl ctl, String action, @Nullable String name, @Nullable Integer group, boolean force) {
        ClusterDcs cluster = ctl.open(name, group);
        ctl.console().line("Current cluster topology");
        ctl.showMembers(cluster, cluster.readAll());
        if (cluster.isCitus() && group == null) {
            if (force) {
                throw new CtlError("For Citus clusters the --group must me specified");
            }
            String answer = ctl.dialogue().ask("Citus group", null);
            int number =
                    (int)
                            Values.integer(answer)
                                    .orElseThrow(() ->
                                            new CtlError(
                                                    "'%s' is not a group number"
                                                            .formatted(answer)));
            cluster = ctl.open(name, number);
        }
        return new RoleTransfer(ctl, action, cluster, cluster.read());
    }

    LeaderChange change() {
        return new LeaderChange(ctl.timedAccess(cluster), view);
    }

    /// The given or prompted candidate; null for any.
    @Nullable String candidate(@Nullable String given, @Nullable String site, boolean mayAsk) {
        String shown =
                change().candidates(action, given == null ? site : null).stream()
                        .map(n -> "'" + n + "'")
                        .collect(Collectors.joining(", ", "[", "]"));
        String answer =
                given != null ? given : mayAsk ? ctl.dialogue().ask("Candidate " + shown, "") : "";
        String chosen = answer.isEmpty() ? null : answer;
        change().requireCandidate(action, chosen);
        return chosen;
    }

    Outcome report(OperationResult result) {
        if (result.isSuccess()) {
            ctl.console().line(ctl.now() + " " + result.message());
            ctl.showMembers(cluster, List.of(cluster.read()));
        } else {
            String title = action.substring(0, 1).toUpperCase(Locale.ROOT) + action.substring(1);
            ctl.console()
                    .line(
                            "%s %s, details: %s"
                                    .formatted(
                                            title,
                                            result.outcome() == Outcome.REFUSED
                                                    ? "failed"
                                                    : "result unknown",
                                            result.message()));
        }
        return result.outcome();
    }
}
