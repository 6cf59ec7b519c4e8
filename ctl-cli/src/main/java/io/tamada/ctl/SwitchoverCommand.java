package io.tamada.ctl;

import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    Outcome act() {
        Duration gap = gap();
        RoleTransfer transfer =
                RoleTransfer.begin(ctl, "switchover", cluster, group, force || dryRun);
        GroupView view = transfer.view();
        MemberName current = view.leaderName();
        if (current == null) {
            throw new CtlError("This cluster has no leader");
        }
        confirmLeader(transfer, current);
        if (gap != null) {
            requireTamada(leaderMember(view, current));
        }
        List<String> candidates = transfer.candidates();
        String to = transfer.candidate(candidates, candidate, !force && !dryRun);
        MemberName successor = to.isEmpty() ? null : MemberName.of(to);
        if (dryRun) {
            return rehearse(transfer, current, successor);
        }
        OffsetDateTime at = moment();
        if (at != null && view.settings().paused()) {
            throw new CtlError("Can't schedule switchover in the paused state");
        }
        MemberChoice.confirm(
                ctl,
                force,
                "switchover",
                "Are you sure you want to %sswitchover cluster %s, demoting current leader %s?"
                        .formatted(
                                at == null ? "" : "schedule at " + Moments.iso(at) + " the ",
                                transfer.cluster().name(),
                                current));
        Map<String, Object> body = new LinkedHashMap<>();
        if (!to.isEmpty()) {
            body.put("candidate", to);
        }
        body.put("leader", current.value());
        if (at != null) {
            body.put("scheduled_at", Moments.iso(at));
        }
        if (gap != null) {
            body.put("max_gap", gap.toSeconds());
        }
        var direct =
                new FailoverRequest.Switchover(
                        current,
                        successor,
                        at == null
                                ? null
                                : new FailoverRequest.Schedule(Moments.iso(at), at.toInstant()),
                        gap);
        return transfer.send(leaderMember(view, current), body, direct);
    }

    private @Nullable Duration gap() {
        Duration gap = maxGap == null ? null : Moments.span(maxGap);
        if (gap != null && gap.isZero()) {
            throw new CtlError("--max-gap: at least a second is needed");
        }
        return gap;
    }

    /// Others would not understand the bound, and go on without it.
    private void requireTamada(MemberStatus leader) {
        MemberFacts facts = facts(List.of(leader)).getFirst();
        if (!facts.answered()) {
            throw new CtlError("The leader can't be asked: " + facts.problem());
        }
        if (!facts.isTamada()) {
            throw new CtlError(
                    "--max-gap: the leader %s runs %s, which can't keep to it"
                            .formatted(facts.name(), facts.agent()));
        }
    }

    private Outcome rehearse(
            RoleTransfer transfer, MemberName current, @Nullable MemberName successor) {
        GroupView view = transfer.view();
        List<MemberStatus> asked =
                view.members().stream()
                        .filter(m -> successor == null || m.name().equals(successor))
                        .filter(m -> !view.isLeader(m))
                        .toList();
        Rehearsal.Result result =
                new Rehearsal(
                                view,
                                facts(List.of(leaderMember(view, current))).getFirst(),
                                facts(asked),
                                successor,
                                transfer.cluster().readTakes())
                        .result();
        console().print(Verdict.text(result.verdicts(), Paint.of(ctl.world())));
        if (!result.isPossible()) {
            throw new CtlError("The switchover would be refused; nothing was changed");
        }
        console()
                .line(
                        "%s would hand over to %s; expected write gap: about %.1f s. Nothing was changed"
                                .formatted(
                                        current,
                                        result.successor(),
                                        result.gap().toMillis() / 1000.0));
        return Outcome.DONE;
    }

    private List<MemberFacts> facts(List<MemberStatus> members) {
        return MemberFacts.of(members, ctl.api(), ctl.world().time());
    }

    private static MemberStatus leaderMember(GroupView view, MemberName name) {
        MemberStatus published = view.leader();
        return published == null ? MemberStatus.builder(name).build() : published;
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
