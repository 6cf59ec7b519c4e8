package io.tamada.ha.health.internal;

import io.tamada.ha.health.Objection;
import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.internal.WalHistory;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether a member can be promoted, and if not, why. `position`, `timeline` and `lineage`
/// describe the leader that the member would replace.
///
/// @param lagMax how many bytes the member may be behind `position`
/// @param timeline the timeline that the member must have reached; 0 for any
public record Eligibility(
        ClusterView view,
        ClusterSettings settings,
        Lsn position,
        long lagMax,
        int timeline,
        Lineage lineage) {

    private static final int WAL_PAGE_BYTES = 8192;

    /// The obstacles that concern the data. With one of them, a member's WAL position does not
    /// prove that it has the commits that it confirmed.
    private static final Set<PromotionObstacle> DATA_OBSTACLES =
            Set.of(PromotionObstacle.DIVERGED, PromotionObstacle.NOT_CAUGHT_UP);

    /// Compares candidates with what the last leader published, as an election does. WAL and
    /// timelines that contain no acknowledged commit are ignored. Once the leader is gone,
    /// positions are final, and a candidate must have all WAL that the synchronous standbys had
    /// confirmed.
    public static Eligibility of(ClusterView view, ClusterSettings settings) {
        Lsn acknowledged = acknowledged(view, settings);
        TimelineHistory.Switch unused = firstSwitchWithoutCommits(view, settings);
        int required =
                unused != null
                        ? unused.parent().value()
                        : acknowledged != null || settings.checkTimeline() ? view.timeline() : 0;
        return new Eligibility(
                view,
                settings,
                acknowledged != null ? acknowledged : view.status().optime(),
                view.isLeaderless() && isEndOfRecord(acknowledged)
                        ? 0
                        : settings.maximumLagOnFailover(),
                required,
                view.status().lineage());
    }

    /// Whether the position is certainly the end of a WAL record. PostgreSQL flushes and sends WAL
    /// up to the end of a record or of a page. A standby that has confirmed part of a record
    /// reports only the start of that record after a restart.
    public static boolean isEndOfRecord(@Nullable Lsn position) {
        return position != null && position.value() % WAL_PAGE_BYTES != 0;
    }

    /// Returns the position up to which the leader may have acknowledged commits; null unless it
    /// has published one and synchronous replication is active.
    private static @Nullable Lsn acknowledged(ClusterView view, ClusterSettings settings) {
        return settings.replication().isSynchronous() && view.sync().value().isActive()
                ? view.status().acknowledged()
                : null;
    }

    /// Returns the first timeline switch after which no commit is known to have been acknowledged;
    /// null if there is none, or if `check_timeline` demands the latest timeline.
    private static TimelineHistory.@Nullable Switch firstSwitchWithoutCommits(
            ClusterView view, ClusterSettings settings) {
        Lsn acknowledged = acknowledged(view, settings);
        TimelineHistory history = view.history();
        return acknowledged == null || history == null || settings.checkTimeline()
                ? null
                : history.effective().switches().stream()
                        .filter(end -> !acknowledged.isAfter(end.at()))
                        .findFirst()
                        .orElse(null);
    }

    /// Returns a copy that compares candidates with a running leader, which may not have published
    /// its state yet.
    public Eligibility againstRunningLeader(
            Lsn now, long behindMax, int memberTimeline, Lineage history) {
        return new Eligibility(
                view, settings, now, behindMax, Math.max(view.timeline(), memberTimeline), history);
    }

    /// Whether synchronous replication is both configured and recorded in the DCS.
    public boolean isSynchronous() {
        return settings.replication().isSynchronous() && view.sync().value().isActive();
    }

    /// Whether an election needs a quorum of the synchronous standbys. This is also true just after
    /// quorum mode is turned off: until the leader rewrites `/sync`, a quorum is needed to find
    /// commits that a quorum acknowledged.
    public boolean needsQuorum() {
        return isSynchronous()
                && (settings.replication().isQuorum() || view.sync().value().quorum() > 0);
    }

    /// Whether the member is missing from the failsafe list that is in effect.
    public boolean isOutOfFailsafe(MemberName name) {
        FailsafeList list = view.failsafe().value();
        return settings.failsafe() != FailsafeMode.OFF && !list.isEmpty() && !list.includes(name);
    }

    /// Whether the member may be requested as a candidate; its position is checked later. A
    /// failover without a leader may name diverged or restored data, because that is how an
    /// operator chooses a branch.
    public boolean acceptsAsCandidate(FailoverRequest request, Answered a) {
        boolean choosesBranch =
                request instanceof FailoverRequest.Failover
                        && view.isLeaderless()
                        && !a.obstacles().isEmpty()
                        && DATA_OBSTACLES.containsAll(a.obstacles());
        return !a.tags().noFailover() && (!a.watchdogFailed() || choosesBranch);
    }

    /// Returns the first objection for one of the given reasons; null if there is none.
    public @Nullable Objection firstObjection(
            MemberName name, PeerAnswer answer, Set<Reason> among) {
        return objections(name, answer, among).findFirst().orElse(null);
    }

    /// Returns every objection to the member; empty if it can be promoted.
    public List<Objection> objections(MemberName name, PeerAnswer answer) {
        return objections(name, answer, Set.of(Reason.values())).toList();
    }

    private Stream<Objection> objections(MemberName name, PeerAnswer answer, Set<Reason> among) {
        return among.stream()
                .sorted()
                .mapMulti((reason, found) -> {
                    String sentence =
                            switch (answer) {
                                case Answered a -> check(reason, name, a);
                                case PeerAnswer.Silent(String why, _, _) ->
                                        reason == Reason.UNREACHABLE
                                                ? "is unreachable: " + why
                                                : null;
                            };
                    if (sentence != null) {
                        found.accept(new Objection(reason, sentence));
                    }
                });
    }

    private @Nullable String check(Reason reason, MemberName name, Answered a) {
        int memberTimeline = a.timeline() == null ? 0 : a.timeline().value();
        long lag = position.minus(a.position());
        String limit =
                lag > settings.maximumLagOnFailover()
                        ? ", which exceeds maximum_lag_on_failover"
                        : position.equals(view.status().acknowledged())
                                ? ", and lacks WAL that the synchronous standbys have confirmed"
                                : "";
        // Only a primary maintains the history in the DCS, so it is outdated in a standby cluster.
        boolean history = !settings.isStandbyCluster() && !wasElectedSince(name);
        return switch (reason) {
            case NOFAILOVER -> a.tags().noFailover() ? "is tagged nofailover" : null;
            case OBSTACLE -> a.watchdogFailed() ? "cannot be promoted: " + obstacles(a) : null;
            case NOT_IN_FAILSAFE -> isOutOfFailsafe(name) ? "is not in the failsafe list" : null;
            case NOT_SYNCHRONOUS ->
                    isSynchronous() && !view.sync().value().includes(name)
                            ? "is not a synchronous standby, so it may lack committed transactions"
                            : null;
            case NO_WAL -> receivesWal(view.member(name)) ? null : "receives no WAL";
            case LAG -> lag > lagMax ? "is " + lag + " bytes behind the leader" + limit : null;
            case OTHER_PROMOTION ->
                    lineage.conflictsWith(a.lineage())
                            ? "has the same timeline number as the cluster, but from a different promotion"
                            : null;
            // `check_timeline` also excludes servers whose timeline is unknown.
            case OLD_TIMELINE ->
                    history
                                    && memberTimeline < timeline
                                    && (memberTimeline > 0 || settings.checkTimeline())
                            ? "is on %s, behind the cluster timeline %s"
                                    .formatted(
                                            memberTimeline > 0
                                                    ? "timeline " + memberTimeline
                                                    : "an unknown timeline",
                                            timeline)
                            : null;
            case DIVERGED ->
                    history
                                    && hasLeft(
                                            WalHistory.of(view.history(), view.timeline()),
                                            memberTimeline,
                                            a.position())
                                    && !leavesOnlyUnusedTimelines(memberTimeline)
                            ? "has WAL on timeline "
                                    + memberTimeline
                                    + " that is not part of the cluster history"
                            : null;
            case REPLAYING ->
                    history && a.replaying() && memberTimeline < view.timeline()
                            ? "is still replaying WAL of an earlier timeline, which may have diverged"
                            : null;
            case NO_DCS ->
                    a.obstacles().contains(PromotionObstacle.DCS_UNREACHABLE)
                            ? "cannot reach the DCS"
                            : null;
            case UNREACHABLE -> null;
        };
    }

    /// Whether the member has won a later election than `/history` shows. The history may have been
    /// written after that election, and the member may be the only one in the member lists that it
    /// wrote as the winner. The history must not exclude it then.
    private boolean wasElectedSince(MemberName name) {
        ClusterStatus.Reservation last = view.status().reservation();
        return last != null
                && last.member().equals(name)
                && last.timeline().value() > view.timeline();
    }

    private boolean leavesOnlyUnusedTimelines(int memberTimeline) {
        TimelineHistory.Switch unused = firstSwitchWithoutCommits(view, settings);
        return unused != null && memberTimeline >= unused.parent().value();
    }

    /// Whether the member's WAL position counts toward the quorum of an election. A member that
    /// cannot be promoted still shows what it has confirmed, unless its data may have diverged or
    /// was replaced. Earlier releases do not report why they cannot be promoted, so their position
    /// does not count then.
    public static boolean hasReliablePosition(Answered a) {
        Set<PromotionObstacle> reasons = watchdogFailedReasons(a);
        return !a.watchdogFailed()
                || (!reasons.isEmpty() && Collections.disjoint(reasons, DATA_OBSTACLES));
    }

    /// Returns the reasons for `watchdog_failed`.
    private static Set<PromotionObstacle> watchdogFailedReasons(Answered a) {
        return a.obstacles().stream()
                .filter(o -> o != PromotionObstacle.DCS_UNREACHABLE)
                .collect(Collectors.toSet());
    }

    /// Returns why the member reports `watchdog_failed`. The text is generic for Patroni and
    /// earlier releases, which give no reason.
    public static String obstacles(Answered a) {
        List<String> known =
                watchdogFailedReasons(a).stream().sorted().map(PromotionObstacle::text).toList();
        return known.isEmpty()
                ? "it has no usable watchdog or storage, or its data has diverged"
                : String.join("; ", known);
    }

    /// Whether the member streams, or restores from the archive because its tags ask for that.
    public static boolean receivesWal(@Nullable MemberStatus member) {
        return member != null
                && ("streaming".equals(member.replicationState())
                        || (member.tags().noStream() && member.replicationState() != null));
    }

    /// Whether the position lies beyond the point at which the cluster left that timeline.
    ///
    /// @param timeline 0 if unknown
    public static boolean hasDiverged(@Nullable TimelineHistory history, int timeline, Lsn at) {
        return hasLeft(WalHistory.of(history, 0), timeline, at);
    }

    /// Whether the member has WAL that is not part of the cluster's later history. A timeline that
    /// a truncated history no longer lists counts as diverged.
    private static boolean hasLeft(WalHistory cluster, int timeline, Lsn at) {
        WalHistory member =
                WalHistory.of(Lineage.UNKNOWN, timeline == 0 ? null : Timeline.of(timeline), at);
        return cluster.isLaterThan(member)
                && member.relationTo(cluster) != WalHistory.Relation.CONTAINED;
    }
}
