package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Explanation;
import io.tamada.client.Outcome;
import io.tamada.client.RecordedStep;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.Footer;
import io.tamada.ctl.output.JournalText;
import io.tamada.ctl.output.TimeText;
import io.tamada.ctl.output.WhyText;
import io.tamada.ha.model.MemberStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "why",
        description = {
            "Explains which member is the leader and why, or why there is no leader.",
            "Prints a one-screen summary of the decision journals of the members. --all, --since and --seen list the journal entries."
        },
        footer = {
            "  tamadactl why batman",
            "  tamadactl why batman --all",
            "  tamadactl why batman --member pg0 --since 15min"
        })
final class WhyCommand extends GroupCommand {

    @Option(
            names = {"-m", "--member"},
            paramLabel = "NAME",
            description = "Read only the journal of this member.")
    private @Nullable String member;

    @Option(names = "--all", description = "List all journal entries.")
    private boolean all;

    @Option(
            names = "--since",
            paramLabel = "SPAN",
            description = "List the entries of this period, for example 90s, 15min or 2h.")
    private @Nullable String since;

    @Option(
            names = "--seen",
            description =
                    "Include the observed state of each entry, for debugging. Lists the last hour unless --all or --since is given.")
    private boolean seen;

    @Override
    protected Outcome execute() {
        Instant from = listFrom();
        ClusterClient target = ctl.observe(cluster, group);
        List<ClusterSnapshot> groups = ctl.survey(target, true);
        List<WhyText> texts = explain(target, groups);
        int entries = 0;
        for (WhyText text : texts) {
            if (texts.size() > 1) {
                console().line("Citus group: " + text.view().group());
            }
            if (from == null) {
                summarize(text);
            } else {
                list(text, from);
            }
            entries += text.journal().since(Instant.MIN).size();
        }
        if (from == null && entries > 0) {
            console().line("\nUse --all to list all journal entries (%d)".formatted(entries));
        }
        Ctl.requireDcs(groups);
        return texts.stream().allMatch(text -> text.journal().isComplete())
                ? Outcome.DONE
                : Outcome.REFUSED;
    }

    /// The start of the period to list; null for the summary.
    private @Nullable Instant listFrom() {
        Instant now = ctl.host().time().wall();
        if (since != null) {
            return now.minus(TimeText.parseDuration(since));
        }
        if (all) {
            return Instant.MIN;
        }
        return seen ? now.minus(Duration.ofHours(1)) : null;
    }

    private List<WhyText> explain(ClusterClient target, List<ClusterSnapshot> groups) {
        List<WhyText> texts = new ArrayList<>();
        for (ClusterSnapshot view : groups) {
            List<MemberStatus> chosen =
                    view.members().stream()
                            .filter(m -> member == null || m.name().value().equals(member))
                            .toList();
            if (!chosen.isEmpty()) {
                texts.add(
                        new WhyText(
                                view,
                                target.explain(view, chosen),
                                target.health(view),
                                ctl.host().time().wall().atZone(ctl.host().zone())));
            }
        }
        if (texts.isEmpty()) {
            if (groups.getFirst().outage().isEmpty()) {
                target.requireCluster();
            }
            throw new CtlError(
                    member == null
                            ? "The cluster has no members; check with 'tamadactl list'"
                            : "Member %s does not exist in the cluster".formatted(member));
        }
        return texts;
    }

    private void summarize(WhyText text) {
        List<String> lines =
                member == null ? text.cluster() : text.member(text.journal().members().getFirst());
        lines.forEach(console()::line);
    }

    private void list(WhyText text, Instant from) {
        Explanation journal = text.journal();
        ZoneId zone = ctl.host().zone();
        List<String> head = member == null ? text.heading() : Footer.alarms(journal.members());
        head.forEach(console()::line);
        List<RecordedStep> entries = journal.since(from);
        if (entries.isEmpty() && journal.isComplete()) {
            console().line("The journal is empty");
        }
        entries.forEach(entry -> console().print(JournalText.of(entry, zone, seen)));
    }
}
