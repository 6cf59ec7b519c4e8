package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.output.MemberTable;
import io.tamada.ctl.output.OutputFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "topology",
        description = "Shows the members of clusters as a replication tree.",
        footer = {"  tamadactl topology batman", "  tamadactl topology batman -w 5"})
final class TopologyCommand extends CtlCommand {

    @Parameters(
            paramLabel = "CLUSTER",
            arity = "0..*",
            description = "Cluster name. Default: the configured scope.")
    private List<String> clusters = List.of();

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Mixin private WatchOptions watch = new WatchOptions();

    TopologyCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome execute() {
        watch.repeat(ctl, () -> ListCommand.show(ctl, clusters, group, false, true, this::text));
        return Outcome.DONE;
    }

    private String text(MemberTable table) {
        return OutputFormat.PRETTY.render(
                table.table(true, false, true), table.header(), true, ctl.width());
    }
}
