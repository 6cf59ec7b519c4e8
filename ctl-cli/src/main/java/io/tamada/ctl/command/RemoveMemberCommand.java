package io.tamada.ctl.command;

import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "remove-member",
        description = {
            "Removes a missing member without waiting for member_slots_ttl.",
            "Its replication slots are dropped, so it may need a new clone if it returns."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamadactl remove-member batman pg2"})
final class RemoveMemberCommand extends CtlCommand {

    @Parameters(
            paramLabel = "[CLUSTER] MEMBER",
            arity = "1..2",
            hideParamSyntax = true,
            description =
                    "The member as shown below the table of list. The cluster defaults to the configured scope.")
    private List<String> names = List.of();

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    RemoveMemberCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome act() {
        String cluster = ctl.clusterName(names.size() > 1 ? names.getFirst() : null);
        String member = names.getLast();

        if (!force
                && !ctl.dialogue()
                        .confirm("Remove " + member + " and drop its replication slots?")) {
            throw new CtlError.Aborted();
        }
        OperationResult result = ctl.openGroup(cluster, group).removeMember(member);
        if (!result.isSuccess()) {
            throw new CtlError(result.message());
        }
        return report(result);
    }
}
