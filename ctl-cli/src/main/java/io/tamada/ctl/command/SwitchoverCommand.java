package io.tamada.ctl.command;

import io.tamada.client.Operation;
import io.tamada.client.Operations;
import io.tamada.client.Outcome;
import io.tamada.client.SwitchoverCheck;
import io.tamada.client.SwitchoverRequest;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.TimeText;
import io.tamada.ctl.output.VerdictText;
import io.tamada.ctl.terminal.Colors;
import io.tamada.ctl.terminal.Prompt;
import io.tamada.ha.model.MemberName;
import java.time.Duration;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "switchover",
        description =
                "Moves the primary role to another member without data loss, immediately or at a scheduled time.",
        footer = {
            "  tamadactl switchover batman",
            "  tamadactl switchover batman --leader pg0 --candidate pg1 --force",
            "  tamadactl switchover batman --candidate pg1 --scheduled 2027-01-01T03:00+01:00",
            "  tamadactl switchover batman --dry-run",
            "  tamadactl switchover batman --max-gap 5s --force"
        })
final class SwitchoverCommand extends GroupCommand {

    @Option(
            names = {"--leader", "--primary"},
            paramLabel = "NAME",
            description = "Current leader.")
    private @Nullable String leader;

    @Option(
            names = "--candidate",
            paramLabel = "NAME",
            description = "Member to promote. Default: the best candidate.")
    private @Nullable String candidate;

    @Option(
            names = "--site",
            paramLabel = "SITE",
            description = "Promote the best member of this site, instead of --candidate.")
    private @Nullable String site;

    @Option(
            names = "--scheduled",
            paramLabel = "TIME",
            description = "Scheduled time in ISO 8601; local time if it has no time zone.")
    private @Nullable String scheduled;

    @Option(
            names = "--max-gap",
            paramLabel = "SPAN",
            description = {
                "Maximum write downtime, for example 5s. If the candidate has not received all WAL by then, the switchover is cancelled and the old primary resumes. Default: the time of the shutdown plus retry_timeout.",
                "Requires a Tamada leader."
            })
    private @Nullable String maxGap;

    @Option(
            names = "--dry-run",
            description =
                    "Only check the preconditions, and show the candidate and the expected write downtime. Exits with 1 if the switchover would be refused.")
    private boolean dryRun;

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    @Override
    protected Outcome execute() {
        LeaderChangeDialogue.checkTarget(candidate, site);
        Duration gap = maxGap == null ? null : TimeText.parseDuration(maxGap);
        LeaderChangeDialogue transfer =
                LeaderChangeDialogue.begin(ctl, "switchover", cluster, group, force || dryRun);
        Operations operations = transfer.cluster().prepare();
        MemberName current = transfer.view().leaderName();
        if (current == null) {
            throw new CtlError("This cluster has no leader");
        }
        confirmLeader(transfer, current);
        // A wrong candidate is reported before the question about the time.
        SwitchoverRequest now = new SwitchoverRequest(target(transfer), null, gap);
        Operation<?> switchover = operations.switchover(transfer.view(), now);
        if (isAlreadyDone(switchover) && scheduled == null) {
            return report(switchover.run());
        }
        if (dryRun) {
            return show(current, transfer.cluster().checkSwitchover(now));
        }
        OffsetDateTime at = scheduledTime(scheduled, force, Prompt.SWITCHOVER_TIME);
        if (at != null) {
            switchover = operations.switchover(transfer.view(), now.scheduledAt(at));
        }
        if (isAlreadyDone(switchover)) {
            return report(switchover.run());
        }
        String name = transfer.cluster().scope();
        Confirmation confirmation = new Confirmation(ctl, force, "switchover");
        confirmation.ask(
                switchover,
                at == null
                        ? "Are you sure you want to switchover cluster %s, demoting current leader %s?"
                                .formatted(name, current)
                        : Prompt.SWITCHOVER_LATER.text(ctl, name, TimeText.iso(at), current));
        return transfer.run(confirmation, switchover);
    }

    /// Returns a member or a site; null for any member.
    private @Nullable String target(LeaderChangeDialogue transfer) {
        // A site without candidates is not refused here, because the leader may already be in it.
        String chosen =
                site != null && transfer.view().candidates(site).isEmpty()
                        ? null
                        : transfer.candidate(candidate, site, !force && !dryRun);
        return chosen == null && site != null ? SwitchoverRequest.toSite(site).candidate() : chosen;
    }

    @Override
    protected int exitCodeFor(Outcome outcome) {
        return dryRun && !outcome.isSuccess() ? 1 : super.exitCodeFor(outcome);
    }

    private Outcome show(MemberName leader, SwitchoverCheck check) {
        console().print(VerdictText.text(check.verdicts(), Colors.of(ctl.host())));
        if (!check.isPossible()) {
            throw new CtlError("The switchover would be refused; nothing was changed");
        }
        console()
                .line(
                        "%s would hand over to %s; expected write gap: about %.1f s. Nothing was changed"
                                .formatted(
                                        leader,
                                        check.successor(),
                                        check.gap().toMillis() / 1000.0));
        return Outcome.DONE;
    }

    private void confirmLeader(LeaderChangeDialogue transfer, MemberName current) {
        String given = leader;
        if (given == null) {
            String label =
                    transfer.view().settings().isStandbyCluster() ? "Standby Leader" : "Primary";
            given = force || dryRun ? current.value() : ctl.dialogue().ask(label, current.value());
        }
        if (!given.equals(current.value())) {
            throw new CtlError(
                    "Member %s is not the leader of cluster %s"
                            .formatted(given, transfer.cluster().scope()));
        }
    }
}
