package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.ctl.output.MemberTable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = "Shows the members of clusters: role, state, timeline, positions and lag.",
        footer = {
            "  tamadactl list",
            "  tamadactl list batman -e -W",
            "  tamadactl -d 10.0.0.1:2379 list batman -f json"
        })
final class ListCommand extends MemberTableCommand {

    @Option(
            names = "--site",
            paramLabel = "SITE",
            description = "Show only the members of this site.")
    private @Nullable String site;

    @Option(
            names = {"-e", "--extended"},
            description = "Show the restart and tag columns even if they are empty.")
    private boolean extended;

    @Option(
            names = {"-t", "--timestamp"},
            description = "Print a timestamp before the table.")
    private boolean timestamp;

    @Mixin private FormatOption output = new FormatOption();

    @Mixin private WatchOptions watch = new WatchOptions();

    @Override
    protected Outcome execute() {
        watch.repeat(ctl, () -> show(timestamp, output.format.isPretty()));
        return Outcome.DONE;
    }

    @Override
    String text(MemberTable table) {
        return output.render(ctl, table, extended, site);
    }
}
