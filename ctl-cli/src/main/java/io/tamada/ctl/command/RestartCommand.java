package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.RestartOptions;
import io.tamada.client.RestartRequest;
import io.tamada.client.RestartStep;
import io.tamada.client.RollingRestartOptions;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.TimeText;
import io.tamada.ctl.terminal.Prompt;
import io.tamada.ha.model.MemberStatus;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "restart",
        description = {
            "Restarts PostgreSQL on members one at a time, immediately or at a scheduled time.",
            "If a member fails to start, the remaining members are not restarted."
        },
        footer = {
            "  tamadactl restart batman",
            "  tamadactl restart batman pg1 --force",
            "  tamadactl restart batman --rolling --dry-run",
            "  tamadactl restart batman --pending --scheduled 2027-01-01T03:00+01:00"
        })
final class RestartCommand extends MembersCommand {

    @Option(
            names = "--rolling",
            description =
                    "Restart the members that have a pending restart or a new PostgreSQL version, one by one and with at most one switchover. Run it again to continue after a failure.")
    private boolean rolling;

    @Option(names = "--all", description = "With --rolling: include members that need no restart.")
    private boolean all;

    @Option(names = "--dry-run", description = "With --rolling: print the plan and change nothing.")
    private boolean dryRun;

    @Option(names = "--any", description = "Restart only one randomly chosen member.")
    private boolean any;

    @Option(
            names = "--scheduled",
            paramLabel = "TIME",
            description = "Scheduled time in ISO 8601; local time if it has no time zone.")
    private @Nullable String scheduled;

    @Option(
            names = "--pg-version",
            paramLabel = "VERSION",
            description = "Restart only if PostgreSQL is older than this version.")
    private @Nullable String version;

    @Option(names = "--pending", description = "Restart only members that have a pending restart.")
    private boolean pending;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "Startup timeout, for example 30 or 5min.")
    private @Nullable String timeout;

    @Override
    protected Outcome execute() {
        resolveArguments();

        if (rolling) {
            return rollingRestart();
        }
        if (dryRun || all) {
            throw new CtlError("--dry-run and --all require --rolling");
        }
        ClusterClient target = ctl.open(cluster, group);
        MemberChoice choice = MemberChoice.among(ctl, target, role, members);
        List<MemberStatus> chosen = choice.namedOrAll(members);
        OffsetDateTime at = scheduledTime(scheduled, force, Prompt.RESTART_TIME);
        Outcome known = Outcome.DONE;
        if (pending && at == null) {
            OperationResult applied = target.awaitConfig(MemberChoice.sameAs(chosen));
            ctl.remark(applied.message());
            known = applied.outcome();
            choice = choice.reread();
            chosen = choice.candidates().stream().filter(MemberChoice.sameAs(chosen)).toList();
        }
        chosen = narrowed(chosen, at == null);
        if (chosen.isEmpty()) {
            ctl.remark(
                    known.isSuccess()
                            ? "No member has a pending restart"
                            : "No member was restarted");
            // As patronictl, ask the remaining questions anyway, because a script waits for them.
            if (!ctl.asPatronictl()) {
                return known;
            }
        }
        Confirmation confirmation = new Confirmation(ctl, force, "restart");
        Operation<?> restart = prepare(choice, chosen, at, version);
        confirmation.ask(restart, question(chosen, at));
        // patronictl asks for the version after the confirmation.
        String answer =
                version == null && !force
                        ? ctl.dialogue().ask(Prompt.RESTART_VERSION.text(ctl), "")
                        : "";
        if (!answer.isEmpty()) {
            Operation<?> confirmed = restart;
            restart = prepare(choice, chosen, at, answer);
            if (confirmation.asksAgain()
                    && !confirmed.consequences().containsAll(restart.consequences())) {
                throw new Confirmation.Outdated();
            }
        }
        return confirmation.run(restart, true).outcome().worse(known);
    }

    private Operation<?> prepare(
            MemberChoice choice,
            List<MemberStatus> chosen,
            @Nullable OffsetDateTime at,
            @Nullable String olderThan) {
        String below = olderThan == null || olderThan.isEmpty() ? null : olderThan;
        RestartRequest request = RestartRequest.of(new RestartOptions(pending, below, at));
        if (timeout != null) {
            request = request.withStartTimeout(timeout);
        }
        if (force) {
            request = request.replacingScheduled();
        }
        return choice.cluster().prepare().restart(choice.groups(), chosen::contains, request);
    }

    private Outcome rollingRestart() {
        if (!members.isEmpty()
                || role != RoleFilter.ANY
                || any
                || scheduled != null
                || (all && pending)) {
            throw new CtlError(
                    "--rolling cannot be combined with member names, --role, --any or --scheduled, or with both --all and --pending");
        }
        ClusterClient target = ctl.openGroup(cluster, group, ctl::timestamp);
        Duration limit =
                timeout == null
                        ? RollingRestartOptions.NEEDED.timeout()
                        : TimeText.parseDuration(timeout);

        ctl.showMembers(target, List.of(target.snapshot()));
        Operation<List<RestartStep>> restart =
                target.prepare().rollingRestart(new RollingRestartOptions(all, version, limit));
        List<RestartStep> steps = restart.plan();
        if (steps.isEmpty()) {
            console().line("No member needs a restart; --all restarts them anyway");
            return Outcome.DONE;
        }
        for (int i = 0; i < steps.size(); i++) {
            console().line("%d. %s".formatted(i + 1, steps.get(i)));
        }
        if (dryRun) {
            console().line("Nothing was changed");
            return Outcome.DONE;
        }
        Confirmation confirmation = new Confirmation(ctl, force, "restart");
        confirmation.ask(restart, "Are you sure you want to take these steps?");
        return report(requireSuccess(confirmation.run(restart, true)));
    }

    private List<MemberStatus> narrowed(List<MemberStatus> chosen, boolean immediate) {
        List<MemberStatus> result =
                pending && immediate
                        ? chosen.stream().filter(MemberStatus::isRestartPending).toList()
                        : chosen;
        return any && !result.isEmpty()
                ? List.of(result.get(ThreadLocalRandom.current().nextInt(result.size())))
                : result;
    }

    private String question(List<MemberStatus> chosen, @Nullable OffsetDateTime at) {
        String names = MemberChoice.names(chosen);
        if (at == null) {
            return "Are you sure you want to restart members " + names + "?";
        }
        String time = TimeText.iso(at);
        return (pending ? Prompt.RESTART_LATER_IF_PENDING : Prompt.RESTART_LATER)
                .text(ctl, names, time, time.replace('T', ' '));
    }
}
