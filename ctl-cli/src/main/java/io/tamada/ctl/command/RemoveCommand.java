package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.Footer;
import io.tamada.ctl.output.MemberTable;
import io.tamada.ctl.terminal.Dialogue;
import io.tamada.ctl.terminal.Prompt;
import io.tamada.ha.model.MemberName;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "remove",
        description = {
            "Deletes all keys of a cluster from the DCS. The PostgreSQL data is not changed.",
            "Members that are still running will create their keys again."
        },
        footer = {"  tamadactl remove batman"})
final class RemoveCommand extends CtlCommand {

    private static final String CONSENT = "Yes I am aware";

    @Parameters(
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Default: the configured scope.")
    private @Nullable String cluster;

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Mixin private FormatOption output = new FormatOption();

    @Override
    protected Outcome execute() {
        ClusterClient target = ctl.open(cluster, group);
        if (target.isCitus() && group == null) {
            throw new CtlError("For Citus clusters the --group must me specified");
        }
        Operation<ClusterSnapshot> removal = target.prepare().removeCluster();
        ClusterSnapshot view = removal.plan();
        MemberTable table = MemberTable.of(target, List.of(view), ctl.host().zone());
        console().print(output.render(ctl, table, false, null));
        if (output.format.isPretty()) {
            ctl.showFooter(table, () -> Footer.of(table));
        }
        Dialogue dialogue = ctl.dialogue();
        if (!dialogue.ask(Prompt.REMOVE_NAME.text(ctl), null).equals(target.scope())) {
            throw new CtlError("Cluster names specified do not match");
        }
        String consent =
                dialogue.ask(Prompt.REMOVE_CONSENT.text(ctl, target.scope(), CONSENT), null);
        if (!consent.equals(CONSENT)) {
            throw new CtlError("You did not exactly type \"" + CONSENT + "\"");
        }
        MemberName leader = view.leaderName();
        if (leader != null
                && !dialogue.ask(Prompt.REMOVE_LEADER.text(ctl), null).equals(leader.value())) {
            throw new CtlError("You did not specify the current leader of the cluster");
        }
        OperationResult result = removal.run();
        // For patronictl, it is no error that there was nothing to remove.
        return result.reason() == Reason.NO_SUCH_CLUSTER && !ctl.exitsStrictly()
                ? Outcome.DONE
                : requireSuccess(result).outcome();
    }
}
