package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.Operation;
import io.tamada.client.Outcome;
import io.tamada.ha.model.MemberStatus;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "reload",
        description = "Reloads the configuration files of members.",
        footer = {"  tamadactl reload batman --force", "  tamadactl reload batman pg1"})
final class ReloadCommand extends MembersCommand {

    @Override
    protected Outcome execute() {
        resolveArguments();

        ClusterClient target = ctl.open(cluster, group);
        MemberChoice choice = MemberChoice.among(ctl, target, role, members);
        List<MemberStatus> chosen = choice.namedOrAll(members);
        ctl.confirm(
                force,
                "reload",
                "Are you sure you want to reload members " + MemberChoice.names(chosen) + "?");

        Outcome outcome = Outcome.DONE;
        for (MemberStatus member : chosen) {
            Operation<MemberStatus> reload =
                    ctl.exitsStrictly()
                            ? target.prepare().reload(member)
                            : target.prepare().requestReload(member);
            outcome = outcome.worse(report(reload.run()));
        }
        return outcome;
    }
}
