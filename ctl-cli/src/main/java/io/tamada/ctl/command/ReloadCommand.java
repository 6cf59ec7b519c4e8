package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.Operation;
import io.tamada.client.Outcome;
import io.tamada.ctl.Ctl;
import io.tamada.ha.model.MemberStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "reload",
        description = "Reloads the configuration files of members.",
        footerHeading = "%nExamples:%n",
        footer = {"  tamadactl reload batman --force", "  tamadactl reload batman pg1"})
final class ReloadCommand extends CtlCommand {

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
            description = "Default: all members with the given role.")
    private List<String> members = List.of();

    @Option(
            names = {"-r", "--role"},
            paramLabel = "ROLE",
            converter = RoleFilter.Converter.class,
            completionCandidates = RoleFilter.Candidates.class,
            description = "Only members with this role: ${COMPLETION-CANDIDATES}; default any.")
    private RoleFilter role = RoleFilter.ANY;

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    ReloadCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome execute() {
        CommandTarget addressed = CommandTarget.resolve(ctl, cluster, members, group);
        cluster = addressed.cluster();
        members = addressed.members();

        ClusterClient target = ctl.open(cluster, group);
        MemberChoice choice = MemberChoice.among(ctl, target, role, members);
        List<MemberStatus> chosen =
                members.isEmpty()
                        ? choice.candidates()
                        : choice.named(members, "'" + role.text() + "'");
        MemberChoice.confirm(
                ctl,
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
