package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.operations.plan.Candidate;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The prompts and output that `switchover` and `failover` share.
///
/// @param action the command's name
/// @param view the cluster state when the command started
record LeaderChangeDialogue(Ctl ctl, String action, ClusterClient cluster, ClusterSnapshot view) {

    /// Prints the cluster. With Citus, prompts for the group if none was given.
    static LeaderChangeDialogue begin(
            Ctl ctl, String action, @Nullable String name, @Nullable Integer group, boolean force) {
        ClusterClient cluster = ctl.open(name, group, ctl::timestamp);
        ctl.console().line("Current cluster topology");
        ctl.showMembers(cluster, cluster.snapshots());
        if (cluster.isCitus() && group == null) {
            if (force) {
                throw new CtlError("For Citus clusters the --group must me specified");
            }
            String answer = ctl.dialogue().ask("Citus group", null);
            if (!answer.matches("\\d{1,9}")) {
                throw new CtlError("'%s' is not a group number".formatted(answer));
            }
            cluster = ctl.open(name, Integer.valueOf(answer), ctl::timestamp);
        }
        return new LeaderChangeDialogue(ctl, action, cluster, cluster.snapshot());
    }

    static void checkTarget(@Nullable String candidate, @Nullable String site) {
        if (candidate != null && site != null) {
            throw new CtlError("--candidate and --site are mutually exclusive options");
        }
    }

    /// The given or prompted candidate; null for any.
    @Nullable String candidate(@Nullable String given, @Nullable String site, boolean mayAsk) {
        if (!ctl.asPatronictl()
                && given != null
                && given.equals(String.valueOf(view.leaderName()))) {
            return given;
        }
        if (view.candidates(null).isEmpty()) {
            throw new CtlError("No candidates found to %s to".formatted(action));
        }
        List<String> offered = view.candidates(site);
        if (offered.isEmpty()) {
            throw new CtlError("No candidates found to %s to in site %s".formatted(action, site));
        }
        String answer = Objects.requireNonNullElse(given, "");
        if (given == null && mayAsk) {
            String shown = "['" + String.join("', '", offered) + "']";
            answer = ctl.dialogue().ask("Candidate " + shown, defaultCandidate(offered));
        }
        if (site != null && !answer.isEmpty() && !offered.contains(answer)) {
            throw new CtlError(
                    "Member %s does not exist in site %s of cluster %s or is tagged as nofailover"
                            .formatted(answer, site, cluster.scope()));
        }
        return answer.isEmpty() ? null : answer;
    }

    /// Shows what a failover to each member would lose, and returns the best member as the default
    /// for the prompt. There is no default for a switchover, which loses nothing and leaves the
    /// choice to the cluster, or for `patronictl`.
    private String defaultCandidate(List<String> offered) {
        if (!action.equals("failover") || !ctl.showsRemarks()) {
            return "";
        }
        List<Candidate> ranked =
                cluster.candidates().stream().filter(c -> offered.contains(c.name())).toList();
        ctl.remark("Candidates, best first:");
        ranked.forEach(each -> ctl.remark("  " + each.name() + " " + each.summary()));
        return ranked.stream()
                .filter(each -> each.lagBytes() != null && !ctl.asPatronictl())
                .map(Candidate::name)
                .findFirst()
                .orElse("");
    }

    /// Runs the change and prints its result. The first line of the message is that of
    /// `patronictl`, and the other lines explain it.
    Outcome run(Confirmation confirmed, Operation<?> change) {
        OperationResult result = confirmed.run(change, ctl.exitsStrictly());
        String[] message = result.message().split("\n", 2);
        String title = action.substring(0, 1).toUpperCase(Locale.ROOT) + action.substring(1);
        String start =
                switch (result.outcome()) {
                    case DONE, ACCEPTED -> ctl.timestamp();
                    case REFUSED -> title + " failed, details: ";
                    case UNKNOWN -> title + " result unknown, details: ";
                };
        ctl.console().line(start + message[0]);
        if (message.length > 1) {
            ctl.remark(message[1]);
        }
        if (result.isSuccess()) {
            ctl.showMembers(cluster, List.of(cluster.snapshot()));
        }
        return result.outcome();
    }
}
