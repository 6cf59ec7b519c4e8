package io.tamada.dcs.health;

import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.operations.health.ClusterCheck;
import io.tamada.operations.health.ClusterFacts;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.health.HealthReasons;
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.operations.protocol.JsonBinding.Inline;
import io.tamada.operations.protocol.VerdictDocument;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The health of a cluster, or of one Citus group. This is also called the verdict.
///
/// @param leader the member that serves as the primary or standby leader; null if none does
/// @param members the members in the DCS
/// @param missing the members that have left the DCS and still have slots
/// @param reasons why the cluster is not healthy, the critical ones first
/// @param activity null unless no leader serves, and the cluster is getting one by itself
/// @param takeover null unless the leader has taken over in a failover
/// @param doubt why the state is [State#UNKNOWN], in whole sentences; otherwise empty
public record ClusterHealth(
        State state,
        @Nullable String leader,
        List<String> members,
        List<String> missing,
        FailoverOutlook failover,
        List<Reason> reasons,
        @Nullable Activity activity,
        @Nullable Takeover takeover,
        String doubt) {

    /// For how long a failover is mentioned after the former leader has returned.
    private static final Duration RECENT = Duration.ofHours(24);

    /// The states of a cluster.
    public enum State {
        /// The leader serves, a failover would succeed, and there is no alarm.
        HEALTHY,
        /// The leader serves, but something needs attention.
        DEGRADED,
        /// No leader serves, or its commits are blocked.
        UNAVAILABLE,
        /// The leader does not respond to the caller, but nothing shows that it has failed.
        UNKNOWN;

        /// Returns the name under which it is published.
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// An alarm that a member has raised, or one that shows only when all members are compared.
    ///
    /// @param member the member that it concerns; null for the whole cluster
    /// @param raised whether that member has raised the alarm itself
    public record Reason(@Nullable String member, Alarm alarm, boolean raised) {

        /// Returns the member's name, or `cluster`.
        public String about() {
            return member == null ? "cluster" : member;
        }

        /// Whether it is planned or will end by itself, so that nobody needs to act.
        public boolean isNote() {
            return alarm.isNote();
        }
    }

    public ClusterHealth {
        members = List.copyOf(members);
        missing = List.copyOf(missing);
        reasons = List.copyOf(reasons);
    }

    /// Evaluates the health of a cluster. Has no side effects.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    public static ClusterHealth of(HealthFacts facts) {
        return of(facts, null);
    }

    /// Evaluates the health of a cluster, including its embedded DCS.
    ///
    /// @param voters the servers of the embedded DCS; null for another DCS
    public static ClusterHealth of(HealthFacts facts, StoreServers.@Nullable Listing voters) {
        FailoverOutlook failover = new SimulatedElection(facts, voters).outlook();
        Activity activity = Activity.of(facts, failover);
        MemberName serving = facts.servingLeader();
        String leader = serving == null ? null : serving.value();
        List<Reason> reasons = reasons(new ClusterFacts(facts, failover, activity, voters), leader);
        State state;
        if (reasons.stream().anyMatch(r -> r.alarm().is(AlarmCode.COMMITS_BLOCKED))) {
            state = State.UNAVAILABLE;
        } else if (leader == null) {
            state = facts.isLeaderUnknown() ? State.UNKNOWN : State.UNAVAILABLE;
        } else {
            state = reasons.isEmpty() ? State.HEALTHY : State.DEGRADED;
        }
        return new ClusterHealth(
                state,
                leader,
                facts.view().members().keySet().stream().map(MemberName::value).toList(),
                facts.missing(),
                failover,
                reasons,
                activity,
                Takeover.of(facts),
                state == State.UNKNOWN ? Activity.ofUnknownLeader(facts, failover) : "");
    }

    /// Returns the members' own alarms and the findings of the checks. A finding that follows from
    /// another has no remedy of its own, and is a note only if its cause is one.
    private static List<Reason> reasons(ClusterFacts cluster, @Nullable String leader) {
        List<Reason> found = new ArrayList<>();
        for (MemberStatus member : cluster.facts().members()) {
            cluster.facts().alarms(member).stream()
                    .filter(alarm -> !alarm.isNote())
                    .forEach(alarm -> found.add(new Reason(member.name().value(), alarm, true)));
        }
        Map<Reason, Finding> checked = new LinkedHashMap<>();
        ClusterCheck.all().stream()
                .flatMap(check -> check.run(cluster).stream())
                .forEach(finding -> checked.put(reason(finding), finding));
        RootCauses causes =
                new RootCauses(
                        Stream.concat(found.stream(), checked.keySet().stream()).toList(), leader);
        checked.forEach((reason, finding) -> {
            Reason root = causes.root(reason);
            boolean note = root.isNote() || (reason.isNote() && cluster.activity() != null);
            Severity severity = note ? Severity.NOTE : finding.code().severity();
            Finding consequence =
                    new Finding(finding.code(), severity, finding.subject(), finding.message(), "");
            found.add(root.equals(reason) ? reason : reason(consequence));
        });
        found.sort(Comparator.comparing((Reason r) -> r.alarm().severity()).reversed());
        return found;
    }

    private static Reason reason(Finding finding) {
        return new Reason(
                finding.subject().isEmpty() ? null : finding.subject(), finding.since(null), false);
    }

    /// Returns the answer to "how is the cluster?" that `list`, `why` and `doctor` print: the
    /// state, what is happening, and whether commits were lost or would be.
    ///
    /// @param now also gives the time zone
    /// @return the main line, and at most one more
    public List<String> describe(ZonedDateTime now) {
        List<String> lines = new ArrayList<>(messages(now, ""));
        boolean brief = activity != null || state == State.UNKNOWN || isFormerLeaderMissing();
        String title = activity != null ? activity.title() : brief ? state.text() : summary();
        lines.set(0, title + ". " + lines.getFirst());
        return List.copyOf(lines);
    }

    private boolean isFormerLeaderMissing() {
        return takeover != null && missing.contains(takeover.former());
    }

    /// Returns the lines about the current activity, the next failover and the last one.
    ///
    /// @param zone the text to append to each time
    private List<String> messages(ZonedDateTime now, String zone) {
        if (activity != null || state == State.UNKNOWN) {
            return List.of(activity != null ? activity.message() : doubt);
        }
        String outlook = failover.sentence();
        boolean gone = isFormerLeaderMissing();
        if (takeover == null || (!gone && takeover.at().isBefore(now.toInstant().minus(RECENT)))) {
            return List.of(outlook);
        }
        String past = takeover.message(gone, at -> clock(at, now) + zone);
        return gone ? List.of(past, outlook) : List.of(outlook, past);
    }

    /// Returns the time of day, with the date unless that is today's.
    private static String clock(Instant at, ZonedDateTime now) {
        ZonedDateTime local = at.atZone(now.getZone());
        boolean today = local.toLocalDate().equals(now.toLocalDate());
        return (today ? "%1$tT" : "%1$tF %1$tT").formatted(local);
    }

    /// Returns the reasons that follow from no other, each with those that probably follow from it.
    /// The groups with a critical reason come first.
    public Map<Reason, List<Reason>> causes() {
        RootCauses causes = new RootCauses(reasons, leader);
        Map<Reason, List<Reason>> groups = new LinkedHashMap<>();
        for (Reason reason : reasons) {
            Reason root = causes.root(reason);
            List<Reason> consequences = groups.computeIfAbsent(root, _ -> new ArrayList<>());
            if (!root.equals(reason)) {
                consequences.add(reason);
            }
        }
        return groups;
    }

    /// Whether no reason concerns this member.
    public boolean isHealthy(String member) {
        return reasons.stream().noneMatch(r -> member.equals(r.member()));
    }

    /// Returns the state and the number of healthy members, as in `degraded, 2 of 3 members
    /// healthy`.
    public String summary() {
        long unchecked =
                reasons.stream().filter(r -> r.alarm().is(HealthReasons.NOT_CHECKED)).count();
        if (state == State.DEGRADED && unchecked == reasons.size()) {
            return "not checked on %d of %d members".formatted(unchecked, members.size());
        }
        return "%s, %d of %d members healthy%s"
                .formatted(
                        state.text(),
                        members.stream().filter(this::isHealthy).count(),
                        members.size() + missing.size(),
                        unchecked == 0 ? "" : ", " + unchecked + " not checked");
    }

    /// Returns the JSON form, with the sentences of [#describe] in `message`.
    public Map<String, @Nullable Object> document(Instant now) {
        String message =
                messages(now.atZone(ZoneOffset.UTC), " UTC").stream()
                        .map(text -> text.endsWith(".") ? text : text + ".")
                        .collect(Collectors.joining(" "));
        return JsonBinding.write(
                new VerdictDocument(
                        state.text(),
                        activity == null ? null : activity.title(),
                        message,
                        leader,
                        members,
                        members.stream().filter(this::isHealthy).toList(),
                        missing,
                        failover.document(),
                        reasons.stream().map(this::document).toList()));
    }

    private VerdictDocument.Reason document(Reason reason) {
        Reason root = new RootCauses(reasons, leader).root(reason);
        return new VerdictDocument.Reason(
                reason.member(),
                new Inline(reason.alarm().document()),
                root.equals(reason) ? null : reasons.indexOf(root));
    }
}
