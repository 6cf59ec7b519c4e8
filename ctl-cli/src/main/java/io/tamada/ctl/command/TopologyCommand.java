package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.ctl.output.MemberTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "topology",
        description = "Shows the members of clusters as a replication tree.",
        footer = {"  tamadactl topology batman", "  tamadactl topology batman -w 5"})
final class TopologyCommand extends MemberTableCommand {

    @Mixin private WatchOptions watch = new WatchOptions();

    @Override
    protected Outcome execute() {
        watch.repeat(ctl, () -> show(false, true));
        return Outcome.DONE;
    }

    @Override
    String text(MemberTable table) {
        return table.pretty(true, ctl.width());
    }
}
