package io.tamada.ha.policy.questions.election;

import io.tamada.ha.health.Objection;
import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PeerAnswer.Answered;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Determines which member should be the next leader. The election, the cluster's health verdict,
/// the choice of a successor and the dry run of a switchover all use this pure function, whose
/// result does not depend on the member that runs it. Members that have the same input therefore
/// agree, and none waits for a peer that excludes itself.
///
/// 1. Members with an [Objection] are removed. In quorum mode, so are those that the [Quorum] does
///    not confirm.
/// 2. The [Ranking] orders the rest. The best members win, and the DCS grants the lease to one of
///    them.
/// 3. If nobody wins, the reason is a [Veto].
public final class Ballot {

    /// The outcome of a ballot.
    public sealed interface Result {}

    /// The members that request the lease, best first.
    public record Winners(List<MemberName> names) implements Result {}

    /// Nobody requests the lease.
    public record Blocked(Veto veto, String why) implements Result {}

    private final Eligibility rules;
    private final ElectionConditions race;
    private final Map<MemberName, List<Objection>> objections = new TreeMap<>();
    private final List<Contender> all = new ArrayList<>();
    private final Quorum quorum;

    private Ballot(
            Eligibility rules,
            Collection<MemberName> members,
            Function<MemberName, PeerAnswer> answers,
            Set<Reason> waived,
            ElectionConditions race) {
        this.rules = rules;
        this.race = race;
        for (MemberName name : members.stream().sorted().distinct().toList()) {
            PeerAnswer answer = answers.apply(name);
            List<Objection> found =
                    rules.objections(name, answer).stream()
                            .filter(o -> !waived.contains(o.reason()))
                            .filter(o ->
                                    o.reason() != Reason.NOT_IN_FAILSAFE
                                            || !FailsafeMembers.joinsUnlisted(
                                                    rules, name, race.overdue(), answers))
                            .toList();
            objections.put(name, found);
            if (answer instanceof Answered a) {
                all.add(new Contender(name, a, found));
            }
        }
        this.quorum = new Quorum(rules, all, race.lastLeader());
    }

    /// Returns the ballot of an election. A member is not excluded for receiving no WAL, because
    /// none does without a leader. In quorum mode it is not excluded for being outside `/sync`,
    /// because votes can show that it has every commit.
    ///
    /// @param answers what each member has reported, including members that do not take part
    public static Ballot election(
            Eligibility rules,
            Collection<MemberName> members,
            Function<MemberName, PeerAnswer> answers,
            ElectionConditions race) {
        Set<Reason> waived =
                rules.needsQuorum()
                        ? Set.of(Reason.NO_WAL, Reason.NOT_SYNCHRONOUS)
                        : Set.of(Reason.NO_WAL);
        return new Ballot(rules, members, answers, waived, race);
    }

    /// Returns the ballot of the members that could replace a leader which still holds the lease.
    ///
    /// @param waived the objections that the caller accepts, or checks in another way
    public static Ballot succession(
            Eligibility rules,
            Collection<MemberName> members,
            Function<MemberName, PeerAnswer> answers,
            Set<Reason> waived) {
        return new Ballot(
                rules,
                members,
                answers,
                waived,
                new ElectionConditions(false, rules.view().leaderName(), null));
    }

    /// Returns the reasons why a member may not be promoted, not counting missing votes; empty for
    /// a candidate.
    public List<Objection> objections(MemberName name) {
        return Objects.requireNonNull(objections.get(name), "not on the ballot");
    }

    /// Returns the members without an objection, best first.
    public List<MemberName> candidates() {
        return names(ranked());
    }

    /// Returns how many members can vote in quorum mode.
    public long voters() {
        return quorum.voters();
    }

    /// Whether enough members can vote for this one to win, if it turns out to have the most WAL.
    public boolean canBeConfirmed(MemberName name) {
        return !rules.needsQuorum()
                || voters() > rules.view().sync().value().quorum()
                || quorum.isLastLeaderWithAllWal(contender(name));
    }

    /// Returns the winners, or why there are none.
    public Result result() {
        for (Contender member : all) {
            if (!member.answer().inRecovery()) {
                return new Blocked(Veto.ACCEPTS_WRITES, member.name() + " still accepts writes");
            }
        }
        List<Contender> candidates = ranked();
        if (candidates.isEmpty()) {
            return new Blocked(Veto.NO_CANDIDATE, "no member can be promoted");
        }
        List<Contender> best = best();
        if (best.isEmpty()) {
            return new Blocked(
                    Veto.TOO_FEW_VOTES, quorum.describeMissingVotes(candidates.getFirst()));
        }
        List<Contender> winners = best.stream().filter(c -> veto(c) == null).toList();
        return winners.isEmpty()
                ? Objects.requireNonNull(veto(best.getFirst()))
                : new Winners(names(winners));
    }

    /// Returns the best-ranked members among those that the quorum confirms.
    private List<Contender> best() {
        List<Contender> left =
                all.stream()
                        .filter(c -> c.isCandidate() || isAwaited(c))
                        .filter(quorum::confirms)
                        .toList();
        Comparator<Contender> order = Ranking.of(left, rules.view(), race);
        return left.stream()
                .filter(c ->
                        left.stream()
                                .noneMatch(other ->
                                        order.compare(other, c) < 0 && !yieldsTo(other, c)))
                .sorted(order)
                .toList();
    }

    /// Whether the election waits for a member that is not ready yet, so that it keeps its rank.
    private boolean isAwaited(Contender member) {
        return race.overdue()
                ? !race.abandonsWal() && isFarAhead(member)
                : member.mayBecomeCandidate();
    }

    /// Whether a member that is not ready is ahead of every candidate by more than
    /// `maximum_lag_on_failover`. This does not apply to a standby cluster, whose source has that
    /// WAL too.
    private boolean isFarAhead(Contender member) {
        return member.mayBecomeCandidate()
                && !rules.settings().isStandbyCluster()
                && all.stream()
                        .filter(Contender::isCandidate)
                        .allMatch(c ->
                                !c.wal().isLaterThan(member.wal())
                                        && member.position().minus(c.position())
                                                > rules.settings().maximumLagOnFailover());
    }

    /// Returns the member with the most WAL among those that are far ahead of every candidate, but
    /// not ready; null if there is none.
    public @Nullable Contender farAhead() {
        return all.stream()
                .filter(c -> !c.isCandidate() && isFarAhead(c))
                .max(Comparator.comparing(Contender::position))
                .orElse(null);
    }

    /// Whether the better-ranked member is the former leader and is passed over for the other. The
    /// former leader may fail again, so nobody waits for it unless its additional WAL may contain
    /// commits. With synchronous replication those can only be commits that did not wait for a
    /// standby, and `maximum_lag_on_failover` applies to them. No lag is allowed for WAL that the
    /// synchronous standbys are known to have confirmed.
    private boolean yieldsTo(Contender ahead, Contender other) {
        boolean sync = rules.isSynchronous();
        boolean former =
                sync
                        ? rules.view().sync().value().isLeader(ahead.name())
                        : ahead.name().equals(race.lastLeader());
        Lsn acknowledged = sync ? rules.view().status().acknowledged() : null;
        return former
                && (acknowledged == null || !other.position().isBefore(acknowledged))
                && !ahead.wal().isLaterThan(other.wal())
                && !ahead.wal().relationTo(other.wal()).isDiverged()
                && ahead.position().minus(other.position())
                        <= (sync ? rules.settings().maximumLagOnFailover() : 0);
    }

    private @Nullable Blocked veto(Contender best) {
        if (!best.isCandidate()) {
            return new Blocked(
                    Veto.NOT_READY,
                    "waiting a limited time for %s, which is the better candidate but %s"
                            .formatted(best.name(), best.objections().getFirst().sentence()));
        }
        return all.stream()
                .map(holder -> vetoOfWal(rules, holder, best))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /// Returns why a member that has responded does not win; null if it does.
    public @Nullable String whyNotWinner(MemberName name) {
        Contender me = contender(name);
        if (!me.isCandidate()) {
            return "this member " + me.objections().getFirst().sentence();
        }
        return switch (result()) {
            case Winners(var names) when names.contains(name) -> null;
            case Blocked blocked when blocked.veto() != Veto.TOO_FEW_VOTES -> blocked.why();
            case Winners(var names)
                    when quorum.confirms(me)
                            || contender(names.getFirst()).position().isAfter(me.position()) ->
                    describe(names.getFirst(), name);
            case Winners _, Blocked _ -> quorum.describeMissingVotes(me);
        };
    }

    /// Describes, for the log, how another member compares with `me`, which must have responded.
    public String describe(MemberName other, MemberName me) {
        return all.stream().anyMatch(c -> c.name().equals(other))
                ? PeerComparison.of(rules, race, contender(other), contender(me))
                : other + " " + objections(other).getFirst().sentence();
    }

    private Contender contender(MemberName name) {
        return all.stream().filter(c -> c.name().equals(name)).findFirst().orElseThrow();
    }

    private List<Contender> ranked() {
        List<Contender> candidates = all.stream().filter(Contender::isCandidate).toList();
        return candidates.stream().sorted(Ranking.of(candidates, rules.view(), race)).toList();
    }

    private static List<MemberName> names(List<Contender> some) {
        return some.stream().map(Contender::name).toList();
    }

    /// Returns the veto against a candidate that follows from another member's WAL on a later
    /// timeline; null for none.
    private static @Nullable Blocked vetoOfWal(
            Eligibility rules, Contender holder, Contender candidate) {
        if (!holder.wal().isLaterThan(candidate.wal()) || holder.has(Reason.OTHER_PROMOTION)) {
            return null;
        }
        int timeline = holder.wal().timeline();
        boolean farAhead =
                holder.position().minus(candidate.position())
                        > rules.settings().maximumLagOnFailover();
        if (farAhead && showsUnpublishedCommits(rules, holder)) {
            return new Blocked(
                    Veto.UNPUBLISHED_COMMITS,
                    "%s is ahead by more than maximum_lag_on_failover, at %s of timeline %s"
                            .formatted(holder.name(), holder.position(), timeline));
        }
        boolean losesTooMuch =
                farAhead
                        || rules.settings().replication().isSynchronous()
                        || holder.wal().relationTo(candidate.wal()).isDiverged();
        return losesTooMuch && showsOutdatedDcs(rules, holder)
                ? new Blocked(
                        Veto.UNKNOWN_TIMELINE,
                        "%s is on timeline %s, and %s on timeline %s; the DCS may be older than the data"
                                .formatted(
                                        holder.name(),
                                        timeline,
                                        candidate.name(),
                                        candidate.wal().timeline()))
                : null;
    }

    /// Whether the holder has WAL of a timeline that the last leader reserved but never published.
    /// The published position then says nothing about the lag. Waiting is useful only if that
    /// leader could win when it returns.
    private static boolean showsUnpublishedCommits(Eligibility rules, Contender holder) {
        ClusterStatus.Reservation last = rules.view().status().reservation();
        return !rules.isSynchronous()
                && last != null
                && last.timeline().value() == holder.wal().timeline()
                && !last.member().equals(holder.name())
                && !rules.isOutOfFailsafe(last.member());
    }

    /// Whether the holder's timeline shows that the DCS is older than the data. A member that was
    /// promoted without the lease does not show that. Neither does a member that reports
    /// `watchdog_failed` and no lineage, because such a promotion may be the reason.
    private static boolean showsOutdatedDcs(Eligibility rules, Contender holder) {
        Answered a = holder.answer();
        return !Timelines.isKnownToDcs(rules.view(), holder.wal().timeline())
                && !a.hasDiverged()
                && (a.lineage().isKnown() || !a.watchdogFailed())
                && (rules.isSynchronous() || !holder.has(Reason.NOFAILOVER));
    }
}
