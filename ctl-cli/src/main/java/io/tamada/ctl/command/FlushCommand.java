package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.ctl.terminal.Prompt;
import io.tamada.ha.model.MemberStatus;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "flush",
        customSynopsis = "tamadactl flush [OPTIONS] [CLUSTER] [MEMBER...] restart|switchover",
        description = "Cancels scheduled restarts or a scheduled switchover.",
        footer = {
            "  tamadactl flush batman restart",
            "  tamadactl flush batman pg1 restart",
            "  tamadactl flush batman switchover"
        })
final class FlushCommand extends RoleCommand {

    @Parameters(
            paramLabel = "[CLUSTER] [MEMBER...] TARGET",
            arity = "1..*",
            hideParamSyntax = true,
            description =
                    "The target is restart or switchover. The cluster defaults to the configured scope.")
    private List<String> arguments = List.of();

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    protected Outcome execute() {
        return switch (arguments.getLast()) {
            case "restart" -> restarts(addressed());
            case "switchover" -> switchover();
            default ->
                    throw new ParameterException(
                            spec.commandLine(),
                            "The last argument must be 'restart' or 'switchover', not '%s'"
                                    .formatted(arguments.getLast()));
        };
    }

    private CommandTarget addressed() {
        List<String> names = arguments.subList(0, arguments.size() - 1);
        return CommandTarget.resolve(
                ctl,
                names.isEmpty() ? null : names.getFirst(),
                names.stream().skip(1).toList(),
                group);
    }

    private Outcome restarts(CommandTarget addressed) {
        List<String> names = addressed.members();
        MemberChoice choice =
                MemberChoice.among(ctl, ctl.open(addressed.cluster(), group), role, names);
        List<MemberStatus> chosen = choice.namedOrAll(names);
        ctl.confirm(force, "flush", Prompt.FLUSH.text(ctl, MemberChoice.names(chosen)));
        Outcome outcome = Outcome.DONE;
        for (MemberStatus member : chosen) {
            if (member.scheduledRestart() == null) {
                console().line("No scheduled restart for member " + member.name());
                continue;
            }
            outcome = outcome.worse(report(choice.cluster().prepare().cancelRestart(member).run()));
        }
        return outcome;
    }

    private Outcome switchover() {
        ClusterClient target = ctl.open(addressed().cluster(), group);
        if (!ctl.exitsStrictly() && !target.snapshot().exists()) {
            console().line("No pending scheduled switchover");
            return Outcome.DONE;
        }
        Operation<ClusterSnapshot> cancellation = target.prepare().cancelSwitchover();
        OperationResult result = requireSuccess(cancellation.run());
        if (ctl.asPatronictl()
                && result.reason() == Reason.ALREADY_DONE
                && !cancellation.isAlreadyDone()) {
            // The request has vanished since it was read.
            console().line("Failed: " + result.message());
            return result.outcome();
        }
        // An empty message means that no member cancelled it, and the request was removed from the
        // DCS directly.
        if (result.message().isEmpty()) {
            console()
                    .line(
                            ctl.timestamp()
                                    + "Could not find any accessible member of cluster "
                                    + target.scope());
        }
        return report(result);
    }
}
