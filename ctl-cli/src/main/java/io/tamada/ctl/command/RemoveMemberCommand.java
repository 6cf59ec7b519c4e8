package io.tamada.ctl.command;

import io.tamada.client.Operation;
import io.tamada.client.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "remove-member",
        description = {
            "Removes a stopped member, with its replication slots and its voter in the embedded DCS.",
            "Waits until the member is known to be down and no commit depends on it. The command can be repeated. The member may need a new clone if it returns."
        },
        footer = {"  tamadactl remove-member batman pg2"})
final class RemoveMemberCommand extends CtlCommand {

    @Parameters(
            paramLabel = "[CLUSTER] MEMBER",
            arity = "1..2",
            hideParamSyntax = true,
            description =
                    "The name of the member, as 'tamadactl list' shows it. The cluster defaults to the configured scope.")
    private List<String> names = List.of();

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    @Override
    protected Outcome execute() {
        String cluster = ctl.clusterName(names.size() > 1 ? names.getFirst() : null);
        String member = names.getLast();

        Operation<?> removal = ctl.openGroup(cluster, group).prepare().removeMember(member);
        confirmOrAbort(
                force || removal.isAlreadyDone(),
                "Remove " + member + " and drop its replication slots?");
        return report(requireSuccess(removal.run()));
    }
}
