package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.Operation;
import io.tamada.client.Outcome;
import io.tamada.client.ReinitRequest;
import io.tamada.ctl.terminal.Prompt;
import io.tamada.ha.model.MemberStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "reinit",
        description = "Reinitializes replicas: discards their data and clones it again.",
        footer = {
            "  tamadactl reinit batman pg1",
            "  tamadactl reinit batman pg1 pg2 --force --wait"
        })
final class ReinitCommand extends CtlCommand {

    @Parameters(
            index = "0",
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Default: the configured scope.")
    private @Nullable String cluster;

    @Parameters(
            index = "1..*",
            paramLabel = "MEMBER",
            arity = "0..*",
            description = "Prompted for if omitted.")
    private List<String> members = List.of();

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Option(names = "--wait", description = "Wait until the reinitialization is complete.")
    private boolean wait;

    @Option(
            names = "--from-leader",
            description = "Clone from the leader with the built-in method.")
    private boolean fromLeader;

    @Option(
            names = "--force",
            description = "Do not ask for confirmation; cancel the member's running task.")
    private boolean force;

    @Override
    protected Outcome execute() {
        CommandTarget addressed = CommandTarget.resolve(ctl, cluster, members, group);
        cluster = addressed.cluster();
        members = addressed.members();

        ClusterClient target = ctl.open(cluster, group);
        MemberChoice choice = MemberChoice.among(ctl, target, RoleFilter.REPLICA, members);
        List<MemberStatus> chosen = chosen(choice);
        if (chosen.isEmpty()) {
            ctl.failIfStrict(
                    "No member was reinitialized: --force requires the names of the members");
            return Outcome.DONE;
        }
        ReinitRequest request =
                force
                        ? ReinitRequest.DEFAULT.cancellingTask()
                        : ReinitRequest.DEFAULT.cancellingTaskIf(this::mayCancelTask);
        Operation<?> clones =
                target.prepare().reinitialize(chosen, fromLeader ? request.fromLeader() : request);
        Confirmation confirmation = new Confirmation(ctl, force, "reinitialize");
        confirmation.ask(
                clones,
                "Are you sure you want to reinitialize members "
                        + MemberChoice.names(chosen)
                        + "?");
        return confirmation.run(clones, wait).outcome();
    }

    private List<MemberStatus> chosen(MemberChoice choice) {
        if (!members.isEmpty()) {
            return choice.named(members, RoleFilter.REPLICA.toString());
        }
        if (force) {
            return List.of();
        }
        String answer =
                ctl.dialogue()
                        .ask(
                                "Which member do you want to reinitialize [%s]?"
                                        .formatted(MemberChoice.names(choice.candidates())),
                                "");
        return List.of(choice.one(answer));
    }

    private boolean mayCancelTask(MemberStatus member) {
        return ctl.dialogue().confirm(Prompt.CANCEL_TASK.text(ctl, member.name()));
    }
}
