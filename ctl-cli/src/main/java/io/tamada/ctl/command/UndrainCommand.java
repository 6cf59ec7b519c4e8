package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.ctl.output.TimeText;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "undrain",
        description = {
            "Returns a drained member to service once it is streaming again.",
            "The member keeps its other tags. If it does not come back in time, it stays drained."
        },
        footer = {"  tamadactl undrain batman pg1"})
final class UndrainCommand extends TagsCommand {

    @Parameters(
            paramLabel = "[CLUSTER] MEMBER",
            arity = "1..2",
            hideParamSyntax = true,
            description = MEMBER)
    private List<String> names = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "SPAN",
            description = "How long to wait for the member; default 5min.")
    private String timeout = "5min";

    @Override
    protected Outcome execute() {
        Duration span = TimeText.parseDuration(timeout);
        return run(names, (operations, member) -> operations.undrain(member, span));
    }
}
