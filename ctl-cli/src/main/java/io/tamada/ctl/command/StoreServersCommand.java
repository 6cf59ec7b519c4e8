package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.ctl.output.OutputFormat;
import io.tamada.ctl.output.Table;
import io.tamada.ha.dcs.StoreServers;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "store-servers",
        description = {
            "Lists the voters of the embedded DCS cluster.",
        },
        footer = {"  tamadactl -c node.yml store-servers"})
public final class StoreServersCommand extends ClusterCommand {

    private static final List<Table.Column> COLUMNS =
            List.of(
                    Table.Column.left("Server"),
                    Table.Column.left("Role"),
                    Table.Column.left("State"));

    @Mixin private FormatOption output = new FormatOption();

    @Override
    protected Outcome execute() {
        console()
                .print(text(ctl.observe(cluster, null).storeServers(), output.format, ctl.width()));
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
