package io.tamada.ctl.command;

import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Operation;
import io.tamada.client.Outcome;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.terminal.Prompt;
import io.tamada.ha.model.MemberName;
import io.tamada.operations.plan.Consequence;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "failover",
        description = {
            "Promotes a member whether or not the cluster has a leader.",
            "Commits that the candidate has not received are lost. On a healthy cluster, use 'switchover'."
        },
        footer = {
            "  tamadactl failover batman --candidate pg1",
            "  tamadactl failover batman --candidate pg1 --force"
        })
final class FailoverCommand extends GroupCommand {

    @Option(names = "--candidate", paramLabel = "NAME", description = "Member to promote.")
    private @Nullable String candidate;

    @Option(
            names = "--site",
            paramLabel = "SITE",
            description =
                    "Offer only the members of this site as candidates, instead of --candidate.")
    private @Nullable String site;

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    @Override
    protected Outcome execute() {
        LeaderChangeDialogue.checkTarget(candidate, site);
        LeaderChangeDialogue transfer =
                LeaderChangeDialogue.begin(ctl, "failover", cluster, group, force);
        String to = transfer.candidate(candidate, site, !force);
        if (to == null) {
            throw new CtlError("Failover could be performed only to a specific candidate");
        }
        ClusterSnapshot view = transfer.view();
        Operation<?> failover = transfer.cluster().prepare().failover(view, to);
        if (isAlreadyDone(failover)) {
            return report(failover.run());
        }
        List<String> questions = new ArrayList<>();
        for (Consequence cost : failover.consequences()) {
            if (cost.code().equals("asynchronous_candidate")) {
                questions.add(Prompt.ASYNCHRONOUS_CANDIDATE.text(ctl, to));
            } else if (cost.needsConfirmation() && !ctl.asPatronictl()) {
                // A script for patronictl cannot answer an additional question.
                questions.add(
                        "Are you sure you want to promote %s, and accept that loss?".formatted(to));
            }
        }
        MemberName current = view.leaderName();
        questions.add(
                "Are you sure you want to failover cluster %s%s?"
                        .formatted(
                                transfer.cluster().scope(),
                                current == null ? "" : ", demoting current leader " + current));
        Confirmation confirmation = new Confirmation(ctl, force, "failover");
        confirmation.ask(failover, questions.toArray(String[]::new));
        return transfer.run(confirmation, failover);
    }
}
