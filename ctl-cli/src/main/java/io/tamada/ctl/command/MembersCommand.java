package io.tamada.ctl.command;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/// A command for the named members, or for all that have a role.
abstract class MembersCommand extends RoleCommand {

    @Parameters(
            index = "0",
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Default: the configured scope.")
    @Nullable String cluster;

    @Parameters(
            index = "1..*",
            paramLabel = "MEMBER",
            arity = "0..*",
            description = "Default: all members with the given role.")
    List<String> members = List.of();

    /// Moves the first argument to the members if it names one; see [CommandTarget#resolve].
    final void resolveArguments() {
        CommandTarget addressed = CommandTarget.resolve(ctl, cluster, members, group);
        cluster = addressed.cluster();
        members = addressed.members();
    }
}
