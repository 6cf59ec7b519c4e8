package io.tamada.operations.plan.internal;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.dcs.StoreServers.Server;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.plan.Consequence;
import io.tamada.operations.protocol.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides the next step in the removal of a member. Has no side effects.
///
/// Every step follows from what is left of the member, so a removal can be repeated at any point.
/// Nothing is changed until the member is known to be down and no commit depends on it. The slots
/// go last, because only their loss cannot be undone.
///
/// @param name the name of the member, or of its slot
/// @param leaderReport the leader's status; null without a leader
/// @param voters the servers of the embedded DCS; empty for another DCS
/// @param owners the member that runs each voter, by address; release 0.6.0 does not record it
/// @param lastKey the member's key as this removal has last seen it; null if it never has
/// @param settled whether enough time has passed for the DCS to report a stopped voter as
///   unreachable
public record RemovalPlan(
        MemberName name,
        ClusterView view,
        ClusterSettings settings,
        Agent agent,
        @Nullable MemberReport leaderReport,
        List<Server> voters,
        Map<String, String> owners,
        @Nullable MemberStatus lastKey,
        boolean settled) {

    /// What a request to the member's agent has shown.
    public enum Agent {
        RESPONDS,
        /// No connection could be made.
        UNREACHABLE,
        /// It was not asked, or has not responded in time.
        UNKNOWN
    }

    public sealed interface Step {}

    public record Refuse(ErrorCode code, String message) implements Step {}

    /// @param until completes "Waiting until"
    /// @param otherwise the result if it never happens
    public record Wait(String until, Refuse otherwise) implements Step {}

    public record RemoveVoter(String address) implements Step {}

    public record DeleteKey(MemberName member) implements Step {}

    public record ReleaseSlots(MemberStatus leader) implements Step {}

    public record Finished() implements Step {}

    /// Plans the last step alone, which is all that the REST API offers. It is refused while an
    /// earlier step is left.
    public static Plan ofSlots(HealthFacts facts, MemberName name) {
        ClusterView view = facts.view();
        MemberStatus key = key(view, name);
        boolean responds = key != null && facts.report(key.name()).problem() == null;
        MemberName leader = view.leaderName();
        Step next =
                new RemovalPlan(
                                name,
                                view,
                                facts.settings(),
                                responds ? Agent.RESPONDS : Agent.UNKNOWN,
                                leader == null ? null : facts.report(leader),
                                List.of(),
                                Map.of(),
                                key,
                                true)
                        .next();
        String slots =
                "The replication slots of %s are dropped. If it returns, it may need a new clone."
                        .formatted(name);
        return switch (next instanceof Wait wait ? wait.otherwise() : next) {
            case Refuse(ErrorCode code, String message) -> new Plan.Refused(code, message);
            case ReleaseSlots _ ->
                    new Plan.Ready(
                            new Consequence(Consequence.Severity.WARNING, "slots_dropped", slots));
            default ->
                    new Plan.Refused(
                            ErrorCode.NOTHING_TO_DO, "No member named " + name + " is missing");
        };
    }

    /// Returns the key of the member with this name, or with the same slot.
    public static @Nullable MemberStatus key(ClusterView view, MemberName name) {
        MemberStatus exact = view.member(name);
        return exact != null
                ? exact
                : view.members().values().stream()
                        .filter(m -> hasSameSlot(m.name(), name))
                        .findFirst()
                        .orElse(null);
    }

    private static boolean hasSameSlot(@Nullable MemberName one, MemberName other) {
        return one != null && SlotNames.of(one).equals(SlotNames.of(other));
    }

    public Step next() {
        MemberStatus key = key(view, name);
        if (agent == Agent.RESPONDS) {
            return running();
        }
        if (settings.permanentSlots().get(SlotNames.of(name)) instanceof SlotDefinition.Physical) {
            return new Refuse(
                    ErrorCode.INVALID_STATE,
                    "%s has a permanent slot; delete slots.%s from the dynamic configuration"
                            .formatted(name, SlotNames.of(name)));
        }
        if (hasSameSlot(view.leaderName(), name)) {
            return new Wait(name + " has lost the leader key", running());
        }
        List<Server> own = ownVoters();
        if (key == null && !isInSync() && !isInFailsafeList() && !hasSlots() && own.isEmpty()) {
            return new Finished();
        }
        MemberStatus leader = view.leaderMember();
        if (leader == null || leaderReport == null) {
            return new Wait(
                    "the cluster has a leader",
                    new Refuse(
                            ErrorCode.NO_LEADER,
                            "The cluster has no leader, and "
                                    + name
                                    + " may have commits that no other member has"));
        }
        if (leader.software() == null && hasSlots()) {
            return new Refuse(
                    ErrorCode.UNSUPPORTED,
                    "The leader %s runs Patroni, which removes a member only after member_slots_ttl"
                            .formatted(leader.name()));
        }
        Step obstacle = obstacle(key, leader, leaderReport, own);
        if (obstacle != null) {
            return obstacle;
        }
        if (!own.isEmpty()) {
            return new RemoveVoter(own.getFirst().address());
        }
        if (key != null) {
            return new DeleteKey(key.name());
        }
        if (isInFailsafeList()) {
            return new Wait(
                    name + " has left the failsafe list",
                    stillListed(ErrorCode.NOT_READY, "in the failsafe list"));
        }
        return hasSlots() ? new ReleaseSlots(leader) : new Finished();
    }

    /// Returns the wait or the refusal that blocks the removal; null if the member is known to be
    /// down, and no commit depends on it.
    private @Nullable Step obstacle(
            @Nullable MemberStatus key,
            MemberStatus leader,
            MemberReport report,
            List<Server> own) {
        if (isLastSynchronousStandby()) {
            return neededForCommits();
        }
        // A member that this client cannot reach may still be running. It is known to be down only
        // if it has published the state `stopped`, or if its key has expired.
        if (key != null
                && !(key.state().equals(PostgresState.STOPPED.text())
                        && agent == Agent.UNREACHABLE)) {
            return keyExpiry();
        }
        if (report.problem() != null) {
            return new Wait(
                    "the leader responds",
                    new Refuse(
                            ErrorCode.UNREACHABLE,
                            "The leader %s is unreachable: %s"
                                    .formatted(leader.name(), report.problem())));
        }
        if (report.sendsTo(lastKey == null ? name : lastKey.name())) {
            return new Wait(
                    name + " no longer streams from the leader",
                    new Refuse(
                            ErrorCode.MEMBER_RUNNING,
                            "PostgreSQL on " + name + " still streams from the leader; stop it"));
        }
        if (own.stream().anyMatch(Server::heard) || (!settled && unclaimedOnItsHost().size() > 1)) {
            return new Wait(
                    "the DCS reports the voter of " + name + " as unreachable",
                    refusalWhileRunning(
                            "The DCS voter of " + name + " still runs; stop its agent"));
        }
        return isInSync()
                ? new Wait(
                        name + " is no longer a synchronous standby",
                        stillListed(ErrorCode.MEMBER_NEEDED, "a synchronous standby"))
                : null;
    }

    public Wait keyExpiry() {
        return new Wait(
                "the key of " + name + " has expired",
                refusalWhileRunning(
                        name
                                + " still has its key in the DCS; stop its agent, or delete its pod if it has one"));
    }

    private Refuse running() {
        return refusalWhileRunning(
                name + " is still running; stop its agent and its PostgreSQL first");
    }

    /// Gives the advice to stop the member only if the cluster can do without it. A program acts on
    /// [ErrorCode#MEMBER_RUNNING].
    private Refuse refusalWhileRunning(String advice) {
        if (hasSameSlot(view.leaderName(), name)) {
            return new Refuse(ErrorCode.IS_LEADER, name + " is the leader; switch over first");
        }
        if (leaderReport == null || !leaderReport.state().equals(PostgresState.RUNNING.text())) {
            return new Refuse(
                    ErrorCode.NO_LEADER,
                    "Do not stop %s: no leader is known to run, so it may have to take over"
                            .formatted(name));
        }
        // Do not rely on the `sync` key alone. A former leader, for example, is needed for commits
        // before that key lists it.
        if (settings.replication().isStrict()
                && !settings.isStandbyCluster()
                && (isInSync() || lastKey == null || maySync(lastKey))
                && replacements().stream()
                        .noneMatch(m -> "streaming".equals(m.replicationState()))) {
            return replacements().isEmpty()
                    ? neededForCommits()
                    : new Refuse(
                            ErrorCode.NOT_READY,
                            "Do not stop %s: no other standby that can be synchronous is streaming, so commits would block"
                                    .formatted(name));
        }
        long left = voters.stream().filter(Server::heard).count() - 1;
        // If no voter is known to belong to the member, it may run any voter without a recorded
        // owner.
        boolean mayVote =
                ownVoters().isEmpty()
                        ? voters.stream()
                                .anyMatch(voter ->
                                        voter.heard() && !owners.containsKey(voter.address()))
                        : ownVoters().stream().anyMatch(Server::heard);
        if (mayVote && left <= voters.size() / 2) {
            return new Refuse(
                    ErrorCode.MEMBER_NEEDED,
                    "Do not stop %s: with one voter less, the embedded DCS would have %d of %d, which is not a majority; start or add a voter first"
                            .formatted(name, left, voters.size()));
        }
        return new Refuse(ErrorCode.MEMBER_RUNNING, advice);
    }

    private Refuse neededForCommits() {
        return new Refuse(
                ErrorCode.MEMBER_NEEDED,
                "Commits would block without %s, the last standby that can be synchronous; add a standby, or turn off synchronous_mode_strict"
                        .formatted(name));
    }

    private Refuse stillListed(ErrorCode code, String what) {
        return new Refuse(
                code,
                name + " is still " + what + "; check the other members with 'tamadactl list'");
    }

    private boolean isLastSynchronousStandby() {
        return settings.replication().isStrict() && isInSync() && replacements().isEmpty();
    }

    /// Returns the other standbys that may be synchronous.
    private List<MemberStatus> replacements() {
        return view.members().values().stream()
                .filter(m -> !hasSameSlot(m.name(), name) && maySync(m))
                .toList();
    }

    private boolean maySync(MemberStatus standby) {
        // A cascading standby streams from the leader once the member that it follows is gone.
        return MemberPlans.mayBeSynchronous(
                standby, view.toBuilder().withoutMember(name).build(), settings);
    }

    private boolean isInSync() {
        SyncState sync = view.sync().value();
        return settings.replication().isSynchronous()
                && (hasSameSlot(sync.leader(), name)
                        || sync.standbys().stream().anyMatch(each -> hasSameSlot(each, name)));
    }

    /// Whether the failsafe list has the member. The list is ignored while failsafe mode is off and
    /// no votes are required, because nobody maintains it then.
    private boolean isInFailsafeList() {
        FailsafeList list = view.failsafe().value();
        return (settings.failsafe() != FailsafeMode.OFF || list.needsVotes())
                && list.members().keySet().stream().anyMatch(each -> hasSameSlot(each, name));
    }

    private boolean hasSlots() {
        return view.status().retainSlots().contains(SlotNames.of(name));
    }

    /// Returns the member's voters. A voter that still runs after the member's key is gone is
    /// excluded: it belongs to another program now, such as a standalone voter on the same address.
    private List<Server> ownVoters() {
        List<Server> claimed =
                voters.stream()
                        .filter(voter -> {
                            String owner = owners.getOrDefault(voter.address(), "");
                            return !owner.isEmpty() && hasSameSlot(MemberName.of(owner), name);
                        })
                        .toList();
        List<Server> own = claimed.isEmpty() ? onlyOneOnItsHost() : claimed;
        return settled && key(view, name) == null
                ? own.stream().filter(voter -> !voter.heard()).toList()
                : own;
    }

    private List<Server> onlyOneOnItsHost() {
        List<Server> all = unclaimedOnItsHost();
        List<Server> fitting =
                all.size() > 1 && settled
                        ? all.stream().filter(voter -> !voter.heard()).toList()
                        : all;
        return fitting.size() == 1 ? fitting : List.of();
    }

    /// Returns the voters on the member's host that have no recorded owner. A member of release
    /// 0.6.0 may run one of them.
    private List<Server> unclaimedOnItsHost() {
        String url = lastKey == null ? null : lastKey.connUrl();
        if (url == null || owners.containsValue(Objects.requireNonNull(lastKey).name().value())) {
            return List.of();
        }
        String address = url.replaceFirst("(?s).*?://(?:[^/?]*@)?([^/?]*).*", "$1");
        return voters.stream()
                .filter(voter ->
                        !owners.containsKey(voter.address())
                                && host(voter.address()).equals(host(address)))
                .toList();
    }

    private static String host(String address) {
        return address.substring(0, Math.max(0, address.lastIndexOf(':')));
    }

    /// Returns the unreachable voters that are not known to belong to any member.
    public List<String> unexplainedVoters() {
        return voters.stream()
                .filter(voter -> !voter.heard() && !owners.containsKey(voter.address()))
                .map(Server::address)
                .toList();
    }
}
