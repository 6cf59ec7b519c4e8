package io.tamada.ctl.command;

import io.tamada.ctl.Ctl;
import io.tamada.ctl.output.MemberTable;
import io.tamada.ctl.output.OutputFormat;
import io.tamada.ctl.output.Table;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that selects the format of a table.
final class FormatOption {

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            defaultValue = "pretty",
            description = "Output format: ${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}.")
    OutputFormat format = OutputFormat.PRETTY;

    /// Prints a table without a title.
    void print(Ctl ctl, Table table) {
        ctl.console().print(format.render(table, "", false, ctl.width()));
    }

    /// Renders the member table. In the `tsv` format of `patronictl`, a row with several reasons
    /// for a restart spans several lines.
    ///
    /// @param extended includes empty columns, and never narrows the table
    /// @param site null for all members
    String render(Ctl ctl, MemberTable members, boolean extended, @Nullable String site) {
        Table rows = members.table(false, extended, format.isPretty(), site);
        int width = extended ? Integer.MAX_VALUE : ctl.width();
        return format == OutputFormat.TSV && ctl.asPatronictl()
                ? OutputFormat.tabSeparated(rows)
                : format.render(rows, members.header(), true, width);
    }
}
