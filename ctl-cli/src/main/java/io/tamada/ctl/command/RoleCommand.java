package io.tamada.ctl.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A command that can be limited to the members with one role.
abstract class RoleCommand extends CtlCommand {

    @Option(
            names = {"-r", "--role"},
            paramLabel = "ROLE",
            converter = RoleFilter.Converter.class,
            description = "Only members with this role: ${COMPLETION-CANDIDATES}; default any.")
    RoleFilter role = RoleFilter.ANY;

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    @Nullable Integer group;

    @Option(names = "--force", description = "Do not ask for confirmation.")
    boolean force;
}
