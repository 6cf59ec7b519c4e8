package io.tamada.operations.plan.internal;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.limits.ConfigLimit;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.internal.MemberTags;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.plan.Consequence;
import io.tamada.operations.plan.Consequence.Severity;
import io.tamada.operations.plan.internal.TagRequest.Kind;
import io.tamada.operations.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Plans a change of a member's tags, a drain, or the end of one. Has no side effects.
///
/// The plan uses the other members' tags from the dynamic configuration, even before those members
/// have applied them. Of two concurrent drains, the second thus sees the first.
public final class TagPlan {

    private static final String SURVIVES = "survives_another_loss";

    private final TagRequest request;
    private final HealthFacts facts;
    private final ClusterView view;
    private final String member;
    private final @Nullable MemberStatus key;
    private final ConfigDocument before;
    private final ConfigDocument after;
    private final List<Consequence> consequences = new ArrayList<>();

    private TagPlan(TagRequest request, HealthFacts facts) {
        this.request = request;
        this.facts = facts;
        view = facts.view();
        member = request.member();
        key = view.member(request.name());
        before = facts.settings().document();
        after = request.appliedTo(before);
    }

    /// @param voters the servers of the embedded DCS; null for another DCS
    public static Plan of(
            TagRequest request, HealthFacts facts, StoreServers.@Nullable Listing voters) {
        String problem = problem(request);
        if (problem != null) {
            return new Plan.Refused(ErrorCode.INVALID_REQUEST, problem);
        }
        TagPlan plan = new TagPlan(request, facts);
        Plan.Refused refusal = plan.refusal();
        return refusal != null ? refusal : plan.ready(voters);
    }

    /// Whether a valid request has nothing to change and nothing to wait for.
    public static boolean isDone(TagRequest request, HealthFacts facts) {
        return problem(request) == null
                && new TagPlan(request, facts).isKnown()
                && request.isStored(facts)
                && request.awaitedAfter(facts) == null;
    }

    private static @Nullable String problem(TagRequest request) {
        if (!MemberTags.isName(request.member())) {
            return "'" + request.member() + "' is not the name of a member";
        }
        if (request.changes().isEmpty()) {
            return "No tag is given";
        }
        for (var tag : request.changes().entrySet()) {
            Object value = tag.getValue();
            if (tag.getKey().isBlank()) {
                return "The name of a tag must not be empty";
            }
            if (value != null
                    && request.kind() == Kind.TAG
                    && tag.getKey().equals(MemberTags.DRAINED)) {
                return "Use drain and undrain for the tag drained";
            }
            String why =
                    value == null ? null : MemberTags.problem(tag.getKey(), value).orElse(null);
            if (why != null) {
                return "The value of the tag %s is invalid; %s".formatted(tag.getKey(), why);
            }
        }
        return null;
    }

    private Plan.@Nullable Refused refusal() {
        if (!facts.dcsReachable()) {
            return new Plan.Refused(
                    ErrorCode.DCS_UNAVAILABLE,
                    "The DCS is unreachable, and the tags are kept there");
        }
        if (view.config() == null) {
            return new Plan.Refused(
                    ErrorCode.NOT_READY, "There is no valid dynamic configuration in the DCS");
        }
        if (!isKnown()) {
            return new Plan.Refused(
                    ErrorCode.NO_SUCH_MEMBER,
                    member + " is not a member of cluster " + facts.cluster());
        }
        if (key != null && key.extra().memberTags() == null && !request.onlyRemoves()) {
            return new Plan.Refused(
                    ErrorCode.UNSUPPORTED,
                    "%s runs %s, which takes its tags only from its own file; edit that file, or upgrade the agent"
                            .formatted(
                                    member,
                                    key.software() == null ? "Patroni" : "an earlier release"));
        }
        String tooLarge = ConfigLimit.objection(before, after);
        if (tooLarge != null) {
            return new Plan.Refused(ErrorCode.INVALID_CONFIG, tooLarge);
        }
        Plan.Refused refusal = request.kind() == Kind.DRAIN ? drainRefusal() : null;
        if (refusal == null
                && losesLastSyncStandby()
                && facts.settings().replication().isStrict()) {
            return new Plan.Refused(
                    ErrorCode.INVALID_STATE,
                    "Commits would block: the cluster is in strict mode, and without %s no standby is there to confirm them; add or repair a standby first"
                            .formatted(member));
        }
        return refusal;
    }

    /// Whether the cluster knows the member. A member that is down is recognized by its tags, its
    /// slot or the other members' reports.
    private boolean isKnown() {
        return key != null
                || before.at(MemberTags.SETTING, member) != null
                || facts.missing().contains(member)
                || facts.missing().contains(SlotNames.of(request.name()))
                || facts.reports().values().stream()
                        .flatMap(MemberReport::absentMembers)
                        .anyMatch(request.name()::equals);
    }

    private Plan.@Nullable Refused drainRefusal() {
        if (view.leaderName() == null) {
            return new Plan.Refused(
                    ErrorCode.NO_LEADER,
                    "The cluster has no leader, and " + member + " may have to take over");
        }
        if (facts.settings().paused() && (switchesOver() || request.isSynchronous(facts))) {
            return new Plan.Refused(
                    ErrorCode.PAUSED,
                    "The cluster is paused, so no other member can replace %s; resume the cluster first"
                            .formatted(member));
        }
        if (switchesOver() && standbys(after, this::mayLead).isEmpty()) {
            return new Plan.Refused(
                    ErrorCode.NO_CANDIDATE,
                    member + " is the leader, and no other member can take over");
        }
        return null;
    }

    /// Whether the leader has not responded. The silence of a standby then says nothing about it,
    /// because the fault may be this client's.
    private boolean isLeaderSilent() {
        MemberName leader = view.leaderName();
        return leader != null && facts.report(leader).problem() != null;
    }

    private Plan ready(StoreServers.@Nullable Listing voters) {
        List<String> basis = new ArrayList<>();
        if (switchesOver()) {
            FailoverRequest toBest = new FailoverRequest.Switchover(request.name(), null, null);
            Plan plan = new LeaderChangePlan(facts, toBest, !isLeaderSilent()).plan();
            if (!(plan instanceof Plan.Ready switchover)) {
                return plan;
            }
            consequences.addAll(switchover.consequences());
            basis.addAll(switchover.basis());
        }
        int ofSwitchover = consequences.size();
        if (key == null && !request.onlyRemoves()) {
            add(
                    Severity.WARNING,
                    "member_down",
                    "%s is down. The change takes effect when it starts, unless it runs Patroni, or Tamada 0.7.0 or earlier."
                            .formatted(member));
        }
        int others = consequences.size();
        if (request.kind() != Kind.UNDRAIN) {
            addRedundancyWarnings();
        }
        if (request.kind() == Kind.DRAIN) {
            if (voters instanceof StoreServers.Listing.Seen(var servers) && key != null) {
                addMajorityWarnings(servers);
            }
            if (consequences.size() == others && !isLeaderSilent()) {
                add(
                        Severity.INFO,
                        SURVIVES,
                        "Meanwhile the cluster still survives the loss of one other member.");
            }
        }
        // Leave the reassuring consequence out of the basis, so that its appearance needs no new
        // confirmation.
        consequences.stream()
                .skip(ofSwitchover)
                .filter(each -> !each.code().equals(SURVIVES))
                .forEach(each -> basis.add(each.toString()));
        return new Plan.Ready(steps(), consequences, basis);
    }

    private List<String> steps() {
        String drain =
                "Take %s out of elections, synchronous replication and read balancing."
                        .formatted(member);
        String undrain =
                "Let %s take part in elections, synchronous replication and read balancing again, as far as its other tags allow."
                        .formatted(member);
        return switch (request.kind()) {
            case TAG -> List.of("Give %s %s.".formatted(member, request.described()));
            case DRAIN ->
                    switchesOver()
                            ? List.of(
                                    "Switch over from %s to the best candidate.".formatted(member),
                                    drain)
                            : List.of(drain);
            case UNDRAIN -> List.of("Wait until %s streams.".formatted(member), undrain);
        };
    }

    /// Adds warnings about the failures that the cluster would no longer survive. For a tag, it
    /// warns only about what the tag changes.
    private void addRedundancyWarnings() {
        boolean drains = request.kind() == Kind.DRAIN;
        if (losesLastSyncStandby()) {
            add(
                    Severity.WARNING,
                    "commits_unconfirmed",
                    "No standby will confirm commits, so the loss of the leader can lose them.");
        } else if (drains
                && isSynchronous()
                && facts.settings().replication().isStrict()
                && countSyncCandidates(after) == 1) {
            add(
                    Severity.WARNING,
                    "commits_at_risk",
                    "Meanwhile commits block if one more member is lost, because the cluster is in strict mode.");
        }
        if (countSuccessors(after) == 0 && (drains || countSuccessors(before) > 0)) {
            add(Severity.WARNING, "no_failover", "If the leader fails, no member can take over.");
        }
    }

    private void addMajorityWarnings(List<StoreServers.Server> voters) {
        long left = voters.stream().filter(StoreServers.Server::heard).count() - 1;
        long spare = left - (voters.size() / 2 + 1);
        String without =
                "If %s is a voter of the embedded DCS, %d of %d voters are left while its agent is stopped. "
                        .formatted(member, left, voters.size());
        if (spare < 0) {
            add(
                    Severity.CRITICAL,
                    "dcs_majority_lost",
                    without + "That is not a majority, so do not stop it.");
        } else if (spare == 0) {
            add(
                    Severity.WARNING,
                    "dcs_majority_at_risk",
                    without + "After the loss of another, no leader can be elected.");
        }
    }

    private boolean switchesOver() {
        return request.needsSwitchover(facts);
    }

    private boolean isSynchronous() {
        return facts.settings().replication().isSynchronous();
    }

    private boolean losesLastSyncStandby() {
        return isSynchronous()
                && countSyncCandidates(after) == 0
                && (request.kind() == Kind.DRAIN || countSyncCandidates(before) > 0);
    }

    /// Counts the standbys that could confirm commits. After a switchover, one of the current
    /// standbys is the leader, and is not counted.
    private int countSyncCandidates(ConfigDocument config) {
        List<MemberStatus> standbys = standbys(config, this::mayConfirm);
        return standbys.size()
                - (switchesOver() && standbys.stream().anyMatch(this::mayLead) ? 1 : 0);
    }

    private int countSuccessors(ConfigDocument config) {
        return standbys(config, this::mayLead).size() - (switchesOver() ? 1 : 0);
    }

    /// Returns the standbys that receive WAL and meet a condition, with the tags of a
    /// configuration.
    private List<MemberStatus> standbys(ConfigDocument config, Predicate<MemberStatus> condition) {
        return view.members().values().stream()
                .filter(each -> !view.leader().isHeldBy(each.name()) && mayReceiveWal(each))
                .map(each -> each.toBuilder().tags(tags(config, each)).build())
                .filter(condition)
                .toList();
    }

    /// Trusts the member key if neither the standby nor the leader has responded.
    private boolean mayReceiveWal(MemberStatus standby) {
        boolean unconfirmed = isLeaderSilent() && facts.report(standby.name()).problem() != null;
        return receivesWal(facts, standby) || (unconfirmed && Eligibility.receivesWal(standby));
    }

    private static Tags tags(ConfigDocument config, MemberStatus member) {
        return member.extra().memberTags() == null
                ? member.tags()
                : MemberTags.effective(config, member.name(), member.tags());
    }

    private boolean mayLead(MemberStatus standby) {
        return !standby.tags().noFailover();
    }

    private boolean mayConfirm(MemberStatus standby) {
        MemberStatus leader = view.leaderMember();
        MemberName upstream = standby.tags().replicateFrom();
        return !standby.tags().noSync()
                && !standby.tags().noStream()
                && (upstream == null
                        || view.leader().isHeldBy(upstream)
                        || view.member(upstream) == null)
                && (leader == null
                        || switchesOver()
                        || Sites.allowsSync(
                                facts.settings().crossSite(), leader.site(), standby.site()));
    }

    /// Whether a standby receives WAL. The member key of a lost host still says `streaming`, so the
    /// standby's agent or the member that sends it WAL must confirm that.
    static boolean receivesWal(HealthFacts facts, MemberStatus standby) {
        MemberReport own = facts.report(standby.name());
        if (own.problem() == null) {
            return Eligibility.receivesWal(own.update(standby));
        }
        return facts.hasUntrustedCertificate(standby.name())
                ? Eligibility.receivesWal(standby)
                : facts.reports().values().stream()
                        .anyMatch(other -> other.sendsTo(standby.name()));
    }

    private void add(Severity severity, String code, String message) {
        consequences.add(new Consequence(severity, code, message));
    }
}
