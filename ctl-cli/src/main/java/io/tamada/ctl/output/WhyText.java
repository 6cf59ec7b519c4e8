package io.tamada.ctl.output;

import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Explanation;
import io.tamada.client.RecordedStep;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The one-screen output of `why`.
public record WhyText(
        ClusterSnapshot view, Explanation journal, ClusterHealth health, ZonedDateTime now) {

    /// These limits keep the output within 24 lines for three members.
    private static final int REASONS_MAX = 2;

    private static final int ALARMS_MAX = 3;
    private static final int MEMBER_DECISIONS_MAX = 6;
    private static final int ACTIONS_MAX = 3;

    /// The maximum number of lines, not counting the title of the actions and the footer.
    private static final int LINES_MAX = 20;

    private static final Duration RECENT = Duration.ofHours(24);

    /// Returns the heading lines: the leader, the last attempt to change it if that was abandoned,
    /// and the health verdict.
    public List<String> heading() {

        MemberName leader = view.leaderName();
        String since =
                journal.leaderSince()
                        .map(at -> " since " + TimeText.seconds(at, now.getZone()))
                        .orElse("");
        String reason = journal.reason().isEmpty() ? "" : " (" + journal.reason() + ")";
        List<String> lines = new ArrayList<>();
        lines.add((leader == null ? "No leader" : "Leader: " + leader) + since + reason);
        RecordedStep abandoned = journal.abandoned().orElse(null);
        if (abandoned != null) {
            lines.add(
                    "Abandoned switchover or failover at %s: %s"
                            .formatted(
                                    TimeText.seconds(abandoned.at(), now.getZone()),
                                    firstLine(abandoned.decision())));
        }
        List<String> verdict = Footer.verdict(health, now);
        lines.add(verdict.getFirst());
        lines.addAll(reasons(_ -> true).stream().limit(ALARMS_MAX).toList());
        lines.addAll(verdict.subList(1, verdict.size()));
        if (view.settings().paused()) {
            lines.add("Maintenance mode: on");
        }
        return lines;
    }

    /// Returns the summary of the cluster: the [heading lines][#heading], the key decisions, the
    /// latest decision of each member, and the recent actions.
    public List<String> cluster() {
        List<String> lines = heading();
        section(lines, "Key decisions:", journal.keyDecisions(), REASONS_MAX);
        List<RecordedStep> latest =
                journal.members().stream().flatMap(m -> journal.latest(m, 1).stream()).toList();
        // Without a leader, the reasons explain why each member does not take over.
        section(
                lines,
                "Latest decision of each member:",
                latest,
                view.leaderName() == null ? REASONS_MAX : 0);
        actions(lines, journal.actions(now.toInstant().minus(RECENT)));
        return lines;
    }

    /// Adds the latest action of each kind and member, as far as there is room.
    private void actions(List<String> lines, List<RecordedStep> all) {
        Set<List<String>> kinds = new HashSet<>();
        int room = Math.clamp(LINES_MAX - lines.size(), 1, ACTIONS_MAX);
        List<RecordedStep> shown = new ArrayList<>();
        for (RecordedStep action : all.reversed()) {
            if (shown.size() < room && kinds.add(List.of(action.member(), action.rule()))) {
                shown.addFirst(action);
            }
        }
        String part =
                shown.size() < all.size() ? " (%d of %d)".formatted(shown.size(), all.size()) : "";
        section(lines, "Actions in the last 24 hours" + part + ":", shown, 0);
    }

    /// The health and the latest decisions of one member.
    public List<String> member(MemberStatus member) {
        List<String> lines = reasons(reason -> member.name().value().equals(reason.member()));
        if (lines.isEmpty()) {
            lines.addAll(
                    health.isHealthy(member.name().value())
                            ? List.of(member.name() + " is healthy")
                            : Footer.verdict(health, now));
        }
        section(
                lines,
                "Latest decisions:",
                journal.latest(member, MEMBER_DECISIONS_MAX),
                REASONS_MAX);
        return lines;
    }

    /// Returns only the first reason for each member and for the cluster. `tamadactl list` shows
    /// all of them.
    private List<String> reasons(Predicate<ClusterHealth.Reason> wanted) {
        Map<String, String> first = new LinkedHashMap<>();
        Set<ClusterHealth.Reason> causes = health.causes().keySet();
        // Prefer the member's own alarm: it is more specific than what others observe.
        for (ClusterHealth.Reason reason :
                health.reasons().stream()
                        .sorted(
                                Comparator.comparing((ClusterHealth.Reason r) -> !r.raised())
                                        .thenComparing(r -> !causes.contains(r)))
                        .toList()) {
            boolean explained = reason.member() == null && !causes.contains(reason);
            if (wanted.test(reason) && !explained && Footer.isShown(health, reason)) {
                first.putIfAbsent(reason.about(), Footer.line(reason));
            }
        }
        return new ArrayList<>(first.values());
    }

    private void section(
            List<String> lines, String title, List<RecordedStep> records, int reasonsMax) {
        if (!records.isEmpty()) {
            lines.addAll(List.of("", title));
        }
        for (RecordedStep each : records) {
            lines.add(
                    "  %s  %s: [%s] %s"
                            .formatted(
                                    TimeText.seconds(each.at(), now.getZone()),
                                    each.member(),
                                    each.rule(),
                                    firstLine(each.decision())));
            int shown = Math.min(reasonsMax, each.because().size());
            int omitted = each.because().size() - shown;
            for (int i = 0; i < shown; i++) {
                String more = i == shown - 1 && omitted > 0 ? " (and " + omitted + " more)" : "";
                lines.add("      " + firstLine(each.because().get(i)) + more);
            }
        }
    }

    /// Keeps only the first line, because a decision can quote the output of a failed command.
    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("");
    }
}
