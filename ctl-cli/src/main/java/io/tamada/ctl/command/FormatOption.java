package io.tamada.ctl.command;

import io.tamada.ctl.output.OutputFormat;
import picocli.CommandLine.Option;

/// The option that selects the format of a table.
final class FormatOption {

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            defaultValue = "pretty",
            description = "Output format: ${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}.")
    OutputFormat format = OutputFormat.PRETTY;
}
