package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.output.OutputFormat;
import io.tamada.ctl.output.Table;
import io.tamada.ha.dcs.StoreServers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "store-servers",
        description = {
            "Lists the voters of the embedded DCS cluster.",
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamadactl -c node.yml store-servers"})
public final class StoreServersCommand extends CtlCommand {

    private static final List<Table.Column> COLUMNS =
            List.of(
                    Table.Column.left("Server"),
                    Table.Column.left("Role"),
                    Table.Column.left("State"));

    @Parameters(
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Cluster name. Default: the configured scope.")
    private @Nullable String cluster;

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            defaultValue = "pretty",
            description = "Output format: ${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}.")
    private OutputFormat format = OutputFormat.PRETTY;

    StoreServersCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome execute() {
        console().print(text(ctl.observe(cluster, null).storeServers(), format, ctl.width()));
        return Outcome.DONE;
    }

    public static String text(List<StoreServers.Server> servers, OutputFormat format, int width) {
        // Scripts compare this value, so the machine-readable formats keep the old words.
        String down = format.isPretty() ? "unreachable" : "not heard of";
        List<List<Object>> rows = new ArrayList<>();
        for (StoreServers.Server server : servers) {
            rows.add(
                    List.of(
                            server.address(),
                            server.leads() ? "Leader" : "Follower",
                            server.heard() ? "running" : down));
        }
        return format.render(new Table(COLUMNS, rows), "", false, width);
    }
}
