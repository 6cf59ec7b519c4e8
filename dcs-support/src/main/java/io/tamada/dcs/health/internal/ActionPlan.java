package io.tamada.dcs.health.internal;

import io.tamada.dcs.health.FailoverOutlook;
import io.tamada.ha.health.Objection;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.ReplicationMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What an operator's action would cost in the present state, and what it would replace. Has no
/// side effects.
///
/// A plan contains nothing that changes by itself, such as a lag. A caller can therefore compare it
/// with the one that the operator has confirmed.
public final class ActionPlan {

    public enum Action {
        SWITCHOVER,
        FAILOVER,
        CANCEL_SWITCHOVER,
        PAUSE,
        RESUME,
        RESTART,
        CANCEL_RESTART,
        REINITIALIZE,
        REMOVE_MEMBER;

        /// Returns the name under which it is requested.
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }

        public boolean needsMember() {
            return List.of(RESTART, CANCEL_RESTART, REINITIALIZE, REMOVE_MEMBER).contains(this);
        }
    }

    private static final String INFO = "info";
    private static final String WARNING = "warning";
    private static final String CRITICAL = "critical";

    private final HealthFacts facts;
    private final ClusterView view;
    private final FailoverOutlook failover;
    private final List<Map<String, Object>> effects = new ArrayList<>();
    private final List<Map<String, Object>> candidates = new ArrayList<>();
    private boolean possible = true;

    private ActionPlan(HealthFacts facts, FailoverOutlook failover) {
        this.facts = facts;
        this.view = facts.view();
        this.failover = failover;
    }

    /// Returns the JSON form of the plan.
    ///
    /// @param member empty unless the action [needs one][Action#needsMember]
    public static Map<String, @Nullable Object> of(
            Action action, String member, HealthFacts facts, FailoverOutlook failover) {
        ActionPlan plan = new ActionPlan(facts, failover);
        if (!facts.dcsReachable()) {
            plan.add(WARNING, "outdated", "The DCS is unreachable, so this plan may be outdated.");
        }
        switch (action) {
            case SWITCHOVER -> plan.switchover();
            case FAILOVER -> plan.failover();
            case CANCEL_SWITCHOVER -> plan.cancelSwitchover();
            case PAUSE -> plan.pause();
            case RESUME ->
                    plan.add(INFO, "failover_enabled", "Automatic failover is enabled again.");
            case REMOVE_MEMBER -> plan.remove(member);
            case RESTART, CANCEL_RESTART, REINITIALIZE -> plan.onMember(action, member);
        }
        return plan.document();
    }

    private Map<String, @Nullable Object> document() {
        MemberName leader = view.leaderName();
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put("possible", possible);
        out.put("effects", effects);
        out.put("leader", leader == null ? null : leader.value());
        out.put("candidates", candidates);
        out.put("needs_candidate", leader == null || facts.settings().paused());
        out.put("can_schedule", leader != null && !facts.settings().paused());
        return out;
    }

    private void switchover() {
        if (view.leaderName() == null) {
            refuse("no_leader", "The cluster has no leader that could hand over.");
            return;
        }
        add(
                INFO,
                "writes_interrupted",
                "Writes are briefly unavailable, and the clients of %s are disconnected."
                        .formatted(view.leaderName()));
        succession();
    }

    private void failover() {
        add(
                CRITICAL,
                "may_lose_commits",
                "The selected member is promoted even if it lacks committed transactions, which are then lost.");
        if (view.leaderName() != null) {
            add(
                    WARNING,
                    "leader_stopped",
                    view.leaderName() + " is the leader now, and is stopped.");
        }
        succession();
    }

    private void succession() {
        pendingRequest(WARNING, "replaces_request", "This replaces the %s.");
        failover.objections()
                .forEach((name, objections) -> {
                    // An operator may overrule the other objections, or schedule the switchover for
                    // later.
                    boolean allowed =
                            objections.stream()
                                    .noneMatch(o -> o.reason() == Objection.Reason.NOFAILOVER);
                    candidates.add(new TreeMap<>(Map.of("name", name, "allowed", allowed)));
                });
        if (candidates.isEmpty()) {
            refuse("no_candidate", "There is no other member that could lead.");
        }
    }

    private void cancelSwitchover() {
        if (isSwitchoverScheduled()) {
            pendingRequest(
                    INFO, "removes_request", "This removes the %s. The leader does not change.");
        } else {
            refuse("nothing_to_do", "No switchover is scheduled.");
        }
    }

    private void pause() {
        add(
                WARNING,
                "failover_disabled",
                "Automatic failover is disabled until you resume. A failed primary is not restarted or replaced.");
        if (isSwitchoverScheduled()) {
            pendingRequest(
                    WARNING, "suspends_request", "The %s does not take place during a pause.");
        }
    }

    private boolean isSwitchoverScheduled() {
        return view.failover() != null
                && view.failover().value() instanceof FailoverRequest.Switchover request
                && request.scheduledAt() != null;
    }

    /// @param sentence takes a description of the request in the DCS, if there is one
    private void pendingRequest(String severity, String code, String sentence) {
        if (view.failover() == null) {
            return;
        }
        FailoverRequest request = view.failover().value();
        FailoverRequest.Schedule schedule =
                request instanceof FailoverRequest.Switchover s ? s.scheduledAt() : null;
        String target =
                request.site() != null
                        ? "site " + request.site()
                        : request.target() != null
                                ? String.valueOf(request.target())
                                : "the best candidate";
        String description =
                "%s %s to %s"
                        .formatted(
                                schedule == null ? "pending" : "scheduled",
                                request instanceof FailoverRequest.Switchover
                                        ? "switchover"
                                        : "failover",
                                target);
        add(
                severity,
                code,
                sentence.formatted(description),
                schedule == null ? null : schedule.instant());
    }

    private void remove(String name) {
        if (view.leaderName() == null) {
            refuse("no_leader", "Only the leader can remove a member, and there is none.");
        } else if (!facts.missing().contains(name)) {
            refuse("nothing_to_do", name + " is not missing.");
        } else {
            add(
                    WARNING,
                    "slots_dropped",
                    "The replication slots of %s are dropped. If it returns, it may need a new clone."
                            .formatted(name));
        }
    }

    private void onMember(Action action, String name) {
        MemberStatus member =
                facts.members().stream()
                        .filter(m -> m.name().value().equals(name))
                        .findFirst()
                        .orElse(null);
        if (member == null) {
            refuse("no_such_member", name + " is not a member of the cluster.");
        } else if (action == Action.RESTART) {
            restart(member);
        } else if (action == Action.REINITIALIZE) {
            reinitialize(member);
        } else if (member.scheduledRestart() != null) {
            add(
                    INFO,
                    "removes_restart",
                    "This removes the scheduled restart. PostgreSQL keeps running.",
                    member.scheduledRestart().at());
        } else {
            refuse("nothing_to_do", "No restart of %s is scheduled.".formatted(name));
        }
    }

    private void restart(MemberStatus member) {
        boolean leads = view.leader().isHeldBy(member.name());
        if (leads) {
            add(
                    WARNING,
                    "writes_interrupted",
                    member.name() + " is the leader. Writes are unavailable during the restart.");
        } else {
            absence(member, "until it has restarted");
        }
        List<RestartOrder> order = RestartOrder.pending(view);
        if (member.isRestartPending()
                && order.getFirst().member().isPrimary() != member.isPrimary()) {
            add(
                    WARNING,
                    "out_of_order",
                    (leads
                                    ? ""
                                    : "The restart of %s will still be pending afterwards. "
                                            .formatted(member.name()))
                            + RestartOrder.advice(order));
        }
        if (member.scheduledRestart() != null) {
            add(
                    WARNING,
                    "replaces_restart",
                    "A restart now cancels the scheduled one. To schedule another, cancel that first.",
                    member.scheduledRestart().at());
        }
    }

    private void reinitialize(MemberStatus member) {
        if (view.leader().isHeldBy(member.name())) {
            refuse("is_leader", member.name() + " is the leader, and cannot be reinitialized.");
            return;
        }
        add(
                WARNING,
                "data_replaced",
                "The data directory of %s is replaced with a clone of another member."
                        .formatted(member.name()));
        absence(member, "until the clone is done");
    }

    /// What the cluster lacks without this standby.
    private void absence(MemberStatus standby, String until) {
        MemberName name = standby.name();
        add(INFO, "clients_disconnected", "%s serves no clients %s.".formatted(name, until));
        ReplicationMode mode = facts.settings().replication();
        boolean last =
                mode.isSynchronous()
                        && !facts.settings().isStandbyCluster()
                        && !standby.tags().noSync()
                        && facts.members().stream()
                                .noneMatch(other -> canReplace(other, standby, view));
        if (last && mode.isStrict()) {
            add(
                    CRITICAL,
                    "commits_blocked",
                    "All commits will block %s: the cluster is in strict mode, and no other standby can confirm them."
                            .formatted(until));
        } else if (last) {
            add(
                    WARNING,
                    "commits_unconfirmed",
                    "No standby will confirm commits %s.".formatted(until));
        }
        if (failover.candidates().equals(List.of(name.value()))) {
            add(
                    WARNING,
                    "no_failover",
                    "If the leader fails, no member can take over %s.".formatted(until));
        }
    }

    /// Whether another member could confirm commits in the place of a standby.
    public static boolean canReplace(MemberStatus other, MemberStatus standby, ClusterView view) {
        MemberName upstream = other.tags().replicateFrom();
        return !other.name().equals(standby.name())
                && !view.leader().isHeldBy(other.name())
                && "streaming".equals(other.replicationState())
                && !other.tags().noSync()
                && (upstream == null
                        || view.leader().isHeldBy(upstream)
                        || view.member(upstream) == null);
    }

    private void refuse(String code, String message) {
        possible = false;
        add(CRITICAL, code, message);
    }

    private void add(String severity, String code, String message) {
        add(severity, code, message, null);
    }

    private void add(String severity, String code, String message, @Nullable Instant scheduledAt) {
        Map<String, Object> effect =
                new TreeMap<>(Map.of("severity", severity, "code", code, "message", message));
        if (scheduledAt != null) {
            effect.put("scheduled_at", scheduledAt.toString());
        }
        effects.add(effect);
    }
}
