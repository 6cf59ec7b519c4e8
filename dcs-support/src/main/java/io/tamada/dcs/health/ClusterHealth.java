package io.tamada.dcs.health;

import io.tamada.dcs.health.internal.HealthFacts;
import io.tamada.dcs.health.internal.HealthReasons;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.MemberName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The verdict on a cluster, or on one Citus group.
///
/// @param leader the member that serves as the primary or standby leader; null if none does
/// @param members the members in the DCS
/// @param missing the members that have left the DCS and still have slots
/// @param reasons why the cluster is not healthy, the critical ones first
public record ClusterHealth(
        State state,
        @Nullable String leader,
        List<String> members,
        List<String> missing,
        FailoverOutlook failover,
        List<Reason> reasons) {

    /// The states, from best to worst.
    public enum State {
        /// The leader serves, a failover would succeed, and there is no alarm.
        HEALTHY,
        /// The leader serves, but something needs attention.
        DEGRADED,
        /// No leader is seen to serve, or its commits are blocked.
        UNAVAILABLE;

        /// Returns the name under which it is published.
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// An alarm that a member has raised, or one that shows only when all members are compared.
    ///
    /// @param member whom it concerns; null for the whole cluster
    /// @param raised whether that member has raised it
    public record Reason(@Nullable String member, Alarm alarm, boolean raised) {

        /// Returns the member's name, or `cluster`.
        public String about() {
            return member == null ? "cluster" : member;
        }
    }

    public ClusterHealth {
        members = List.copyOf(members);
        missing = List.copyOf(missing);
        reasons = List.copyOf(reasons);
    }

    /// Judges a cluster. Has no side effects.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    public static ClusterHealth of(HealthFacts facts) {
        return of(facts, null);
    }

    /// The same, with the servers of an embedded DCS; null for another DCS.
    public static ClusterHealth of(HealthFacts facts, StoreServers.@Nullable Listing voters) {
        FailoverOutlook failover = FailoverOutlook.of(facts, voters);
        List<Reason> reasons =
                HealthReasons.of(facts, failover, voters).stream()
                        .sorted(Comparator.comparing((Reason r) -> r.alarm().severity()).reversed())
                        .toList();
        MemberName leader = facts.serving();
        State state;
        if (leader == null
                || reasons.stream().anyMatch(r -> r.alarm().is(AlarmCode.COMMITS_BLOCKED))) {
            state = State.UNAVAILABLE;
        } else {
            state = reasons.isEmpty() ? State.HEALTHY : State.DEGRADED;
        }
        return new ClusterHealth(
                state,
                leader == null ? null : leader.value(),
                facts.view().members().keySet().stream().map(MemberName::value).toList(),
                facts.missing(),
                failover,
                reasons);
    }

    /// Returns the reasons that follow from no other, each with those that probably follow from it.
    /// The groups with a critical reason come first.
    public Map<Reason, List<Reason>> causes() {
        Causes causes = new Causes(this);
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

    /// Returns the JSON form.
    public Map<String, @Nullable Object> document() {
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put("state", state.text());

        out.put("leader", leader);
        out.put("members", members);
        out.put("healthy_members", members.stream().filter(this::isHealthy).toList());
        out.put("missing", missing);
        out.put("failover", failover.document());
        out.put("reasons", reasons.stream().map(this::document).toList());
        return out;
    }

    private Map<String, @Nullable Object> document(Reason reason) {
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put("member", reason.member());
        out.putAll(reason.alarm().document());
        Reason root = new Causes(this).root(reason);
        if (!root.equals(reason)) {
            out.put("cause", reasons.indexOf(root));
        }
        return out;
    }
}
