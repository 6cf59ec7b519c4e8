package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.client.SwitchoverCheck;
import io.tamada.client.SwitchoverRequest;
import io.tamada.client.internal.LeaderChange;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.Moments;
import io.tamada.ctl.output.VerdictText;
import io.tamada.ctl.terminal.Paint;
import io.tamada.dcs.Timestamps;
import io.tamada.ha.model.MemberName;
import java.time.Duration;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "switchover",
        description =
                "Moves the primary's role to another member, at once or at a given time, without losing data.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamadactl switchover batman",
            "  tamadactl switchover batman --leader pg0 --candidate pg1 --force",
            "  tamadactl switchover batman --candidate pg1 --scheduled 2027-01-01T03:00+01:00",
            "  tamadactl switchover batman --dry-run",
            "  tamadactl switchover batman --max-gap 5s --force"
        })
final class SwitchoverCommand extends CtlCommand {

    @Parameters(
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Default: the configured scope.")
    private @Nullable String cluster;

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Option(
            names = {"--leader", "--primary"},
            paramLabel = "NAME",
            description = "The member that leads now.")
    private @Nullable String leader;

    @Option(
            names = "--candidate",
            paramLabel = "NAME",
            description = "The member that is to lead; default: the best.")
    private @Nullable String candidate;

    @Option(
            names = "--scheduled",
            paramLabel = "TIME",
            description = "When; without a zone in local time.")
    private @Nullable String scheduled;

    @Option(
            names = "--max-gap",
            paramLabel = "SPAN",
            description = {
                "Give up when the new leader has not received everything so long after clients can no longer write,"
                        + " as in 5s: the old one then goes on. Without it the switchover waits for the shutdown and retry_timeout.",
                "Needs a leader that runs Tamada."
            })
    private @Nullable String maxGap;

    @Option(
            names = "--dry-run",
            description =
                    "Change nothing: show each condition with its verdict, who would lead, and how long clients could"
                            + " not write. Exits with 1 when it would be refused.")
    private boolean dryRun;

    @Option(names = "--force", description = "Ask nothing.")
    private boolean force;

    SwitchoverCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome act() {
        Duration gap = maxGap == null ? null : Moments.span(maxGap);
        RoleTransfer transfer =
                RoleTransfer.begin(ctl, "switchover", cluster, group, force || dryRun);
        LeaderChange change = transfer.change();
        MemberName current = change.leader().name();
        confirmLeader(transfer, current);
        String to = transfer.candidate(candidate, !force && !dryRun);
        if (dryRun) {
            return show(current, change.check(new SwitchoverRequest(to, null, gap)));
        }
        OffsetDateTime at = moment();
        SwitchoverRequest request = new SwitchoverRequest(to, at, gap);
        if (!force) {
            change.validate(request);
        }
        MemberChoice.confirm(
                ctl,
                force,
                "switchover",
                "Are you sure you want to %sswitchover cluster %s, demoting current leader %s?"
                        .formatted(
                                at == null ? "" : "schedule at " + Timestamps.iso(at) + " the ",
                                transfer.cluster().name(),
                                current));
        return transfer.report(change.switchover(request));
    }

    private Outcome show(MemberName leader, SwitchoverCheck check) {
        console().print(VerdictText.text(check.verdicts(), Paint.of(ctl.world())));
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

    private void confirmLeader(RoleTransfer transfer, MemberName current) {
        String given = leader;
        if (given == null) {
            String label =
                    transfer.view().settings().isStandbyCluster() ? "Standby Leader" : "Primary";
            given = force || dryRun ? current.value() : ctl.dialogue().ask(label, current.value());
        }
        if (!given.equals(current.value())) {
            throw new CtlError(
                    "Member %s is not the leader of cluster %s"
                            .formatted(given, transfer.cluster().name()));
        }
    }

    private @Nullable OffsetDateTime moment() {
        String when = scheduled;
        if (when == null) {
            when =
                    force
                            ? ""
                            : ctl.dialogue()
                                    .ask(
                                            "When should the switchover happen (for example %s)"
                                                    .formatted(
                                                            Moments.example(
                                                                    ctl.world().time().wall(),
                                                                    ctl.world().zone())),
                                            "now");
        }
        return Moments.schedule(when, ctl.world().zone());
    }
}
