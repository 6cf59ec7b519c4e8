package io.tamada.ctl.command;

import io.tamada.client.Operations;
import io.tamada.client.Outcome;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "drain",
        description = {
            "Takes a member out of elections, synchronous replication and read balancing, before work on its host.",
            "Switches over first if the member is the leader, and waits until it is drained. Refuses if commits would block."
        },
        footer = {"  tamadactl drain batman pg1"})
final class DrainCommand extends TagsCommand {

    @Parameters(
            paramLabel = "[CLUSTER] MEMBER",
            arity = "1..2",
            hideParamSyntax = true,
            description = MEMBER)
    private List<String> names = List.of();

    @Override
    protected Outcome execute() {
        return run(names, Operations::drain);
    }
}
