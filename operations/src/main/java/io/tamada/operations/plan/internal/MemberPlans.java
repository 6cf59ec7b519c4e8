package io.tamada.operations.plan.internal;

import static io.tamada.operations.plan.Consequence.Severity.CRITICAL;
import static io.tamada.operations.plan.Consequence.Severity.INFO;
import static io.tamada.operations.plan.Consequence.Severity.WARNING;

import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.policy.questions.sync.AbsentStandbys;
import io.tamada.ha.policy.questions.sync.SiteOrder;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.health.RestartOrder;
import io.tamada.operations.plan.Consequence;
import io.tamada.operations.plan.Consequence.Severity;
import io.tamada.operations.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Plans the restart and the reinitialization of members. What depends on the state of a member's
/// server, such as the conditions of a restart, is left to its agent.
public final class MemberPlans {

    /// The objections that come and go while a standby serves.
    private static final Set<Reason> TEMPORARY = Set.of(Reason.LAG, Reason.NOT_SYNCHRONOUS);

    private final HealthFacts facts;
    private final ClusterView view;
    private final List<String> steps = new ArrayList<>();
    private final List<Consequence> costs = new ArrayList<>();

    private MemberPlans(HealthFacts facts) {
        this.facts = facts;
        this.view = facts.eligibility().view();
    }

    /// Plans restarts in place, one at a time.
    public static Plan restart(HealthFacts facts, List<String> names, boolean scheduled) {
        Plan refused = refusalOfRestart(facts.settings(), scheduled);
        MemberPlans plan = new MemberPlans(facts);
        return refused != null ? refused : plan.forMembers(names, plan::restart);
    }

    /// Checks a restart without asking any member. Returns null if it is possible.
    public static Plan.@Nullable Refused refusalOfRestart(
            ClusterSettings settings, boolean scheduled) {
        String text = "Can't schedule restart in the paused state";
        return scheduled && settings.paused()
                ? new Plan.Refused(
                        ErrorCode.PAUSED, text, new Plan.PatroniResponse(500, text, false))
                : null;
    }

    /// Plans clones that run at the same time.
    public static Plan reinitialize(HealthFacts facts, List<String> names) {
        MemberPlans plan = new MemberPlans(facts);
        return plan.forMembers(names, plan::reinitialize);
    }

    public static Plan cancelRestart(HealthFacts facts, String name) {
        MemberPlans plan = new MemberPlans(facts);
        return plan.forMembers(List.of(name), members -> plan.cancelRestart(members.getFirst()));
    }

    private Plan forMembers(List<String> names, Function<List<MemberStatus>, Plan> plan) {
        List<MemberStatus> members =
                view.members().values().stream()
                        .filter(m -> names.contains(m.name().value()))
                        .toList();
        for (String name : names) {
            if (members.stream().noneMatch(m -> m.name().value().equals(name))) {
                return new Plan.Refused(
                        ErrorCode.NO_SUCH_MEMBER, name + " is not a member of the cluster.");
            }
        }
        return plan.apply(members);
    }

    private Plan restart(List<MemberStatus> members) {
        members.forEach(member -> restart(member, members.size() == 1));
        return new Plan.Ready(steps, costs);
    }

    /// @param alone whether it is the only member to restart; several restart in the right order
    private void restart(MemberStatus member, boolean alone) {
        MemberName name = member.name();
        steps.add("Restart %s.".formatted(name));
        boolean leads = view.leader().isHeldBy(name);
        if (leads) {
            add(
                    WARNING,
                    "writes_interrupted",
                    name + " is the leader. Writes are unavailable during the restart.");
        } else {
            addAbsenceConsequences(List.of(member), "until %s has restarted".formatted(name));
        }
        List<RestartOrder> order = RestartOrder.pending(view);
        if (alone
                && member.isRestartPending()
                && order.getFirst().member().isPrimary() != member.isPrimary()) {
            String stays = "The restart of %s will still be pending afterwards. ".formatted(name);
            add(WARNING, "out_of_order", (leads ? "" : stays) + RestartOrder.advice(order));
        }
        ScheduledRestart scheduled = member.scheduledRestart();
        if (scheduled != null) {
            String message =
                    "A restart now cancels the scheduled one of %s. To schedule another, cancel that first."
                            .formatted(name);
            costs.add(new Consequence(WARNING, "replaces_restart", message, false, scheduled.at()));
        }
    }

    private Plan cancelRestart(MemberStatus member) {
        ScheduledRestart scheduled = member.scheduledRestart();
        if (scheduled == null) {
            return new Plan.Refused(
                    ErrorCode.NOTHING_TO_DO,
                    "No restart of %s is scheduled.".formatted(member.name()));
        }
        String message = "This removes the scheduled restart. PostgreSQL keeps running.";
        return new Plan.Ready(
                new Consequence(INFO, "removes_restart", message, false, scheduled.at()));
    }

    private Plan reinitialize(List<MemberStatus> members) {
        for (MemberStatus member : members) {
            MemberName name = member.name();
            if (view.leader().isHeldBy(name)) {
                return new Plan.Refused(
                        ErrorCode.IS_LEADER, name + " is the leader, and cannot be reinitialized.");
            }
            steps.add("Clone %s again.".formatted(name));
            add(
                    WARNING,
                    "data_replaced",
                    "The data directory of %s is replaced with a clone of another member."
                            .formatted(name));
        }
        addAbsenceConsequences(members, "until the clone is done");
        return new Plan.Ready(steps, costs);
    }

    /// Adds the consequences of these standbys being unavailable.
    private void addAbsenceConsequences(List<MemberStatus> absent, String until) {
        for (MemberStatus standby : absent) {
            add(
                    INFO,
                    "clients_disconnected",
                    "%s serves no clients %s.".formatted(standby.name(), until));
        }
        ClusterSettings settings = facts.settings();
        ReplicationMode mode = settings.replication();
        boolean last =
                mode.isSynchronous()
                        && !settings.isStandbyCluster()
                        && absent.stream().anyMatch(m -> mayBeSynchronous(m, view, settings))
                        && !hasReplacement(absent, view, settings);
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
        Candidates candidates = new Candidates(facts);
        List<MemberStatus> able =
                candidates.ranked().stream()
                        .filter(m ->
                                candidates.objections(m.name()).stream()
                                        .allMatch(o -> TEMPORARY.contains(o.reason())))
                        .filter(m ->
                                !candidates.rules().isSynchronous()
                                        || mayBeSynchronous(m, view, settings))
                        .toList();
        if (!settings.paused() && !able.isEmpty() && absent.containsAll(able)) {
            add(
                    WARNING,
                    "no_failover",
                    "If the leader fails, no member can take over %s.".formatted(until));
        }
    }

    /// Whether another standby could confirm commits in the place of these.
    public static boolean hasReplacement(
            List<MemberStatus> absent, ClusterView view, ClusterSettings settings) {
        return view.members().values().stream()
                .filter(other -> absent.stream().noneMatch(m -> m.name().equals(other.name())))
                .anyMatch(other ->
                        "streaming".equals(other.replicationState())
                                && mayBeSynchronous(other, view, settings));
    }

    /// Asks the policy whether the leader may make this member a synchronous standby.
    static boolean mayBeSynchronous(
            MemberStatus member, ClusterView view, ClusterSettings settings) {
        MemberStatus leader = view.leaderMember();
        SiteOrder sites =
                new SiteOrder(settings.crossSite(), leader == null ? null : leader.site());
        return !view.leader().isHeldBy(member.name())
                && AbsentStandbys.mayBeSynchronous(sites, view, member);
    }

    private void add(Severity severity, String code, String message) {
        costs.add(new Consequence(severity, code, message));
    }
}
