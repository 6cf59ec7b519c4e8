package io.tamada.operations.plan.internal;

import static io.tamada.operations.plan.Consequence.Severity.CRITICAL;
import static io.tamada.operations.plan.Consequence.Severity.INFO;
import static io.tamada.operations.plan.Consequence.Severity.WARNING;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.health.Objection;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailoverRequest.Switchover;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.plan.Consequence;
import io.tamada.operations.plan.internal.Plan.PatroniResponse;
import io.tamada.operations.plan.internal.Plan.Refused;
import io.tamada.operations.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Plans a switchover or a failover.
///
/// It refuses what cannot work. What can change from one moment to the next, such as a lag, is only
/// an [#OBJECTION], because the leader decides on its own measurements.
public final class LeaderChangePlan {

    /// The code of a consequence which says that the leader would refuse the request now.
    public static final String OBJECTION = "objection";

    public static final Refused NO_LEADER =
            refused(
                    ErrorCode.NO_LEADER,
                    "This cluster has no leader",
                    "leader name does not match");

    public static final Refused SCHEDULED_IN_PAUSE =
            paused("Can't schedule switchover in the paused state", false);

    private static final String NOT_SYNCHRONOUS = "candidate name does not match with sync_standby";

    private final HealthFacts facts;
    private final ClusterView view;
    private final FailoverRequest request;
    private final boolean askedByMember;
    private final Candidates candidates;

    /// The members that the request allows to be promoted, best first.
    private final List<MemberStatus> requested;

    /// @param askedByMember whether a member has collected the facts. A client may be unable to
    ///   reach a standby that the leader reaches.
    public LeaderChangePlan(HealthFacts facts, FailoverRequest request, boolean askedByMember) {
        this.facts = facts;
        this.view = facts.view();
        this.request = request;
        this.askedByMember = askedByMember;
        candidates = new Candidates(facts);
        requested =
                candidates.ranked().stream()
                        .filter(m -> candidates.isAllowed(m.name()))
                        .filter(m -> request.target() == null || m.name().equals(request.target()))
                        .filter(m -> request.site() == null || request.site().equals(m.site()))
                        .toList();
    }

    /// Returns `switchover` or `failover`.
    public static String action(FailoverRequest request) {
        return request instanceof Switchover ? "switchover" : "failover";
    }

    private Refused alreadyLeaderRefusal() {
        return new Refused(
                ErrorCode.IS_LEADER,
                "Member %s is already the leader of cluster %s"
                        .formatted(request.target(), facts.cluster()),
                request instanceof Switchover
                        ? new PatroniResponse(
                                400, "Switchover target and source are the same", false)
                        : new PatroniResponse(503, "Failover failed", false));
    }

    public Plan plan() {
        Refused invalid = request instanceof Switchover s ? invalidSwitchover(s) : null;
        if (invalid == null) {
            invalid = invalidCandidate();
        }
        if (invalid != null) {
            return invalid;
        }
        Refused obstacle = obstacle();
        if (obstacle != null && !request.isScheduled()) {
            return obstacle;
        }
        List<Consequence> all = new ArrayList<>(consequences());
        all.addAll(
                ClusterPlans.pendingRequest(
                        view, WARNING, "replaces_request", "This replaces the %s."));
        List<String> basis = all.stream().map(Consequence::toString).toList();
        all.addAll(poolerWarnings());
        for (String reason : obstacle != null ? List.of(obstacle.message()) : objections()) {
            all.add(
                    new Consequence(
                            WARNING,
                            OBJECTION,
                            "The leader would refuse the request now: " + reason + "."));
        }
        return new Plan.Ready(steps(), all, basis);
    }

    /// Returns the member that would be promoted; null if the leader objects to all.
    public @Nullable MemberName successor() {
        return requested.stream()
                .map(MemberStatus::name)
                .filter(name -> objectionTo(name) == null)
                .findFirst()
                .orElse(null);
    }

    // ---- refusals

    private @Nullable Refused invalidSwitchover(Switchover switchover) {
        if (facts.settings().paused() && request.isScheduled()) {
            return SCHEDULED_IN_PAUSE;
        }
        if (facts.settings().paused() && request.target() == null) {
            return paused(
                    "Switchover is possible only to a specific candidate in a paused state", true);
        }
        MemberName leader = switchover.leader();
        if (leader.equals(request.target())) {
            return alreadyLeaderRefusal();
        }
        if (!view.leader().isHeldBy(leader)) {
            return view.leaderName() == null
                    ? NO_LEADER
                    : refused(
                            ErrorCode.CONFLICT,
                            leader + " is not the leader",
                            "leader name does not match");
        }
        MemberStatus key = view.leaderMember();
        if (key == null || !runsPatroni(key)) {
            return null;
        }
        if (switchover.maxGap() != null) {
            return new Refused(
                    ErrorCode.UNSUPPORTED,
                    "The leader %s runs Patroni, which does not support a maximum gap"
                            .formatted(leader));
        }
        // A leader that does not know sites would switch over to any member.
        if (request.site() != null && key.site() == null && !requested.isEmpty()) {
            return new Refused(
                    ErrorCode.UNSUPPORTED,
                    "The leader %s has no site; name a candidate instead".formatted(leader));
        }
        return null;
    }

    private @Nullable Refused invalidCandidate() {
        MemberName target = request.target();
        if (!requested.isEmpty()) {
            return null;
        }
        if (target == null) {
            String site = request.site();
            String why =
                    site != null
                            ? "site " + site + " has no candidate"
                            : patroniChecksSyncKey()
                                    ? "can not find sync_standby"
                                    : candidates.ranked().isEmpty()
                                            ? "cluster does not have members except leader"
                                            : "no good candidates have been found";
            return refused(
                    ErrorCode.NO_CANDIDATE,
                    "No candidates found to switchover to"
                            + (site == null ? "" : " in site " + site),
                    impossible(why));
        }
        if (view.leader().isHeldBy(target)) {
            return alreadyLeaderRefusal();
        }
        boolean exists = view.member(target) != null;
        return refused(
                exists ? ErrorCode.INVALID_REQUEST : ErrorCode.NO_SUCH_MEMBER,
                "Member %s does not exist in cluster %s or is tagged as nofailover"
                        .formatted(target, facts.cluster()),
                patroniChecksSyncKey() && !isSynchronous(target)
                        ? NOT_SYNCHRONOUS
                        : exists
                                ? impossible("no good candidates have been found")
                                : "candidate does not exists");
    }

    /// Returns why a valid request cannot run now; null if it can.
    private @Nullable Refused obstacle() {
        if (makesSynchronous()) {
            if (request.target() == null && request.site() == null) {
                return notSynchronous(
                        ErrorCode.NO_CANDIDATE,
                        "The cluster has no synchronous standby that may be promoted",
                        impossible("can not find sync_standby"));
            }
            String why = whyNotSynchronous();
            if (why != null) {
                String eligible =
                        view.sync().value().standbys().stream()
                                .filter(candidates::isAllowed)
                                .map(MemberName::value)
                                .collect(Collectors.joining(" or "));
                return notSynchronous(
                        ErrorCode.INVALID_STATE,
                        "%s is not a synchronous standby, and %s%s"
                                .formatted(
                                        requested.getFirst().name(),
                                        why,
                                        eligible.isEmpty()
                                                ? ""
                                                : "; switch over to " + eligible + " instead"),
                        NOT_SYNCHRONOUS);
            }
        }
        List<MemberStatus> contenders =
                patroniChecksSyncKey() && !makesSynchronous()
                        ? requested.stream().filter(m -> isSynchronous(m.name())).toList()
                        : requested;
        return askedByMember && contenders.stream().noneMatch(this::isAdmitted)
                ? relayed(
                        ErrorCode.NO_CANDIDATE,
                        contenders.stream()
                                .map(m -> m.name() + " " + candidates.describe(m.name()).summary())
                                .collect(Collectors.joining("; ")),
                        impossible("no good candidates have been found"))
                : null;
    }

    private boolean isAdmitted(MemberStatus member) {
        return facts.report(member.name()).answer() instanceof Answered answer
                && candidates.rules().acceptsAsCandidate(request, answer);
    }

    private boolean isSynchronous(MemberName name) {
        return view.sync().value().lists(name);
    }

    private boolean runsPatroni(MemberStatus member) {
        return member.software() == null && !facts.report(member.name()).isTamada();
    }

    /// Whether Patroni's REST API would check the candidate against the `sync` key. In quorum mode
    /// it accepts a switchover to any member, and the leader then abandons it.
    private boolean patroniChecksSyncKey() {
        return request instanceof Switchover
                && facts.settings().replication() instanceof ReplicationMode.Priority;
    }

    /// Whether the leader first has to make a requested member synchronous.
    private boolean makesSynchronous() {
        return request instanceof Switchover
                && (patroniChecksSyncKey() || candidates.rules().isSynchronous())
                && requested.stream().noneMatch(m -> isSynchronous(m.name()));
    }

    /// Returns why the leader cannot make a requested member synchronous; null if it can.
    private @Nullable String whyNotSynchronous() {
        MemberName leader = Objects.requireNonNull(view.leaderName());
        MemberReport report = facts.report(leader);
        MemberStatus key = view.leaderMember();
        if (report.problem() == null
                ? !report.makesCandidateSynchronous()
                : key != null && runsPatroni(key)) {
            return "the leader %s runs %s, which cannot make it one"
                    .formatted(leader, report.isTamada() ? "an earlier release" : "Patroni");
        }
        if (requested.stream()
                .noneMatch(m -> MemberPlans.mayBeSynchronous(m, view, facts.settings()))) {
            return "its tags or its site do not allow it to become one";
        }
        return requested.stream().allMatch(this::runsPatroni)
                ? "a member that runs Patroni must already be one"
                : null;
    }

    private String impossible(String why) {
        return action(request) + " is not possible: " + why;
    }

    private Refused notSynchronous(ErrorCode code, String message, String patroniText) {
        return patroniChecksSyncKey()
                ? relayed(code, message, patroniText)
                : new Refused(code, message, new PatroniResponse(503, "Switchover failed", true));
    }

    private static Refused paused(String text, boolean isRelayed) {
        return new Refused(ErrorCode.PAUSED, text, new PatroniResponse(400, text, isRelayed));
    }

    private static Refused refused(ErrorCode code, String message, String patroniText) {
        return new Refused(code, message, new PatroniResponse(412, patroniText, false));
    }

    private static Refused relayed(ErrorCode code, String message, String patroniText) {
        return new Refused(code, message, new PatroniResponse(412, patroniText, true));
    }

    // ---- a request that is possible

    private List<String> steps() {
        String successor = Objects.toString(request.target(), "the best candidate");
        List<String> steps = new ArrayList<>();
        if (makesSynchronous()) {
            steps.add("Make %s a synchronous standby.".formatted(successor));
        }
        if (request instanceof Switchover || facts.servingLeader() != null) {
            steps.add(
                    "Stop %s."
                            .formatted(
                                    Objects.requireNonNullElse(
                                            facts.servingLeader(), view.leaderName())));
        }
        steps.add("Promote %s.".formatted(successor));
        return steps;
    }

    private List<Consequence> consequences() {
        if (!(request instanceof FailoverRequest.Failover(MemberName target))) {
            return List.of(
                    new Consequence(
                            INFO,
                            "writes_interrupted",
                            "Writes are briefly unavailable, and the clients of %s are disconnected."
                                    .formatted(view.leaderName())));
        }
        List<Consequence> costs = new ArrayList<>();
        costs.add(
                new Consequence(
                        CRITICAL,
                        "may_lose_commits",
                        "Commits that %s has not received will be lost.".formatted(target)));
        if (facts.servingLeader() != null) {
            costs.add(
                    new Consequence(
                            WARNING,
                            "leader_stopped",
                            facts.servingLeader()
                                    + " is still running as the leader, and will be stopped."));
        }
        if (candidates.rules().isSynchronous() && !view.sync().value().includes(target)) {
            costs.add(
                    loss(
                            "asynchronous_candidate",
                            target
                                    + " is not a synchronous standby, so it may lack acknowledged commits."));
        } else if (candidates.describe(target).losesMore()) {
            costs.add(
                    loss(
                            "loses_more",
                            target
                                    + " is not the best candidate: it may lack commits that another standby has."));
        }
        return List.copyOf(costs);
    }

    private static Consequence loss(String code, String message) {
        return new Consequence(CRITICAL, code, message, true, null);
    }

    /// Warns about PgBouncer alarms. The leader proceeds even if it cannot pause or redirect a
    /// PgBouncer.
    private List<Consequence> poolerWarnings() {
        return view.members().values().stream()
                .flatMap(member ->
                        member.alarms().stream()
                                .filter(alarm -> alarm.code().startsWith("pooler_"))
                                .map(alarm -> member.name() + ": " + alarm.message()))
                .map(problem ->
                        new Consequence(
                                WARNING,
                                "pooler_errors",
                                problem + "; clients of that PgBouncer may see errors."))
                .toList();
    }

    /// Returns why the leader would refuse the request now. A failover without a running leader has
    /// no such objections.
    private List<String> objections() {
        MemberName leader = view.leaderName();
        if (leader == null || (facts.servingLeader() == null && !(request instanceof Switchover))) {
            return List.of();
        }
        MemberReport report = facts.report(leader);
        if (report.problem() != null) {
            return List.of(leader + " is unreachable: " + report.problem());
        }
        if (report.task() != null) {
            return List.of(leader + " is running a task: " + report.task());
        }
        return successor() != null
                ? List.of()
                : requested.stream().map(m -> m.name() + " " + objectionTo(m.name())).toList();
    }

    private @Nullable String objectionTo(MemberName name) {
        boolean failover = !(request instanceof Switchover);
        return candidates.rules().objections(name, facts.report(name).answer()).stream()
                .filter(objection ->
                        switch (objection.reason()) {
                            case NOT_SYNCHRONOUS -> !failover && !makesSynchronous();
                            case NO_WAL -> !failover && !facts.settings().isStandbyCluster();
                            default -> true;
                        })
                .map(Objection::sentence)
                .findFirst()
                .orElse(null);
    }
}
