package io.tamada.ctl.command;

import io.tamada.client.Operation;
import io.tamada.client.Operations;
import io.tamada.client.Outcome;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The base class of `tag`, `drain` and `undrain`, which show their plan, ask for confirmation, and
/// run it.
abstract class TagsCommand extends CtlCommand {

    static final String MEMBER = "The cluster defaults to the configured scope.";

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Option(names = "--dry-run", description = "Print the plan and change nothing.")
    private boolean dryRun;

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    /// @param names the optional cluster name, followed by the member name
    /// @param prepare prepares the operation for the member of the given name
    final Outcome run(
            List<String> names, BiFunction<Operations, String, Operation<List<String>>> prepare) {
        String cluster = ctl.clusterName(names.size() > 1 ? names.getFirst() : null);
        Operation<List<String>> operation =
                prepare.apply(ctl.openGroup(cluster, group).prepare(), names.getLast());
        if (operation.isAlreadyDone()) {
            return report(operation.run());
        }
        operation.plan().forEach(console()::line);
        operation.consequences().forEach(each -> console().line(each.message()));
        if (dryRun) {
            return Outcome.DONE;
        }
        confirmOrAbort(force, "Go on?");
        return report(requireSuccess((force ? operation.force() : operation).run()));
    }
}
