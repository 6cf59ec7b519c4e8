package io.tamada.ha.policy.questions.election;

import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.policy.state.ClusterState;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the DCS and the local data against the [ClusterRecord], the latest state of the cluster
/// that this member knows. A [Ballot] cannot detect that the DCS or a disk was restored from a
/// backup, because the restored state looks current.
public final class ClusterRecordCheck {

    /// How often a member requests the records of its peers while its DCS does not appear outdated.
    private static final Duration ASK_AGAIN = Duration.ofSeconds(5);

    private ClusterRecordCheck() {}

    private static ClusterRecord record(DecisionInput k) {
        return k.memory().cluster().known();
    }

    /// Whether the record is checked. It is not checked in a standby cluster, whose primary is
    /// elsewhere, or in a paused cluster, which holds no election.
    public static boolean applies(DecisionInput k) {
        return !k.standbyCluster() && !k.paused();
    }

    /// Returns the names of the other members in the record, with or without an address.
    public static Set<MemberName> otherMembers(DecisionInput k) {
        Set<MemberName> names = new TreeSet<>(record(k).members().keySet());
        names.remove(k.me());
        return names;
    }

    // ---- checking the DCS

    /// Whether the DCS is older than the record or the data, or is empty.
    public static boolean isOutdated(DecisionInput k) {
        return dcsLacksKnownLeader(k) || TimelineBranches.isUnknownToDcs(k);
    }

    /// Whether this member remembers a leader that the DCS does not show, or a later state of that
    /// leader.
    public static boolean dcsLacksKnownLeader(DecisionInput k) {
        return record(k).contradicts(k.storedView()) || lastUpstream(k) != null;
    }

    /// Returns the view to use for an election. If the DCS is outdated, its `/sync` and `/failsafe`
    /// keys do not show who has the latest commits. They are then left out, so that all members are
    /// compared, and lag is measured from the recorded position.
    public static ClusterView trustedView(DecisionInput k) {
        ClusterView view = k.storedView();
        ClusterRecord.Progress known = record(k).progress();
        ClusterStatus status = view.status();
        if (!isOutdated(k)) {
            boolean earlier =
                    known.timeline() == status.lineage().timeline()
                            && known.optime().isAfter(status.optime());
            return !earlier
                    ? view
                    : view.toBuilder()
                            .status(
                                    status.withOptime(known.optime())
                                            .withAcknowledged(known.acknowledged()))
                            .build();
        }
        Lsn required =
                Timelines.number(k.seen().postgres().timeline()) > known.timeline()
                        ? Lsn.ZERO
                        : Objects.requireNonNullElse(known.acknowledged(), known.optime());
        return view.toBuilder()
                .sync(new Versioned<>(SyncState.EMPTY, view.sync().revision()))
                .failsafe(new Versioned<>(FailsafeList.EMPTY, view.failsafe().revision()))
                .history(null)
                .status(ClusterStatus.UNKNOWN.withOptime(required))
                .build();
    }

    // ---- requesting the records of other members

    /// Returns the members whose records must be requested now. In an ordinary failover there are
    /// none, because this member has followed the leader and has reached the DCS ever since.
    public static Collection<Peer> peersToAsk(DecisionInput k) {
        ClusterState cluster = k.memory().cluster();
        Long live = cluster.leaderSeenNanos();
        Long asked = cluster.askedNanos();
        if (record(k).contradicts(k.storedView())
                || (live == null && (asked == null || !hasWaited(k)))) {
            return Candidates.recordedPeers(k).values();
        }
        Long connected = k.memory().agent().dcsSinceNanos();
        if ((live != null && (connected == null || live - connected >= 0))
                || (asked != null && !k.hasElapsed(asked, ASK_AGAIN))) {
            return List.of();
        }
        // A request to the lost leader would only delay the failover by its timeout.
        return Candidates.members(k.me(), k.storedView()).values().stream()
                .filter(peer -> live == null || !peer.name().equals(record(k).leader()))
                .toList();
    }

    /// Whether an agent that has just started has waited long enough for the other members. The
    /// wait is needed because hosts start at different times, and limited because a host may never
    /// return. If a member's address is unknown, it can be found only through the DCS, so the wait
    /// starts when the DCS is reachable.
    private static boolean hasWaited(DecisionInput k) {
        boolean isConfirmed = wasLastLeader(k) && !dcsLacksKnownLeader(k);
        Long since =
                Candidates.recordedPeers(k).keySet().equals(otherMembers(k))
                        ? k.memory().agent().firstTurnNanos()
                        : k.memory().agent().dcsSinceNanos();
        return k.hasLasted(since, isConfirmed ? LivePeers.maxWait(k) : k.ttl());
    }

    /// Whether this member wrote the latest known timeline under the lease, with this data.
    private static boolean wasLastLeader(DecisionInput k) {
        ClusterRecord record = record(k);
        return k.me().equals(record.leader())
                && (!record.sync().isActive() || record.sync().isLeader(k.me()))
                && Timelines.number(k.seen().postgres().timeline()) >= record.progress().timeline()
                && TimelineOrigins.isAuthorized(k.seen())
                && !k.seen().facts().copied();
    }

    // ---- waiting for other members

    /// Returns the members that have not sent their records, for as long as an agent that has seen
    /// no live leader waits for them.
    public static Set<MemberName> stillStarting(DecisionInput k) {
        if (!applies(k)
                || !k.storedView().isLeaderless()
                || k.memory().cluster().leaderSeenNanos() != null
                || hasWaited(k)) {
            return Set.of();
        }
        Set<MemberName> awaited = otherMembers(k);
        if (k.outcome(Rule.ASK_RECORDS) instanceof Outcome.OfRecords(var responded)) {
            awaited.removeAll(responded.keySet());
        }
        return awaited;
    }

    /// Returns the members that respond and use a DCS, but have no key in this one. They may elect
    /// a leader there at any time.
    public static Set<MemberName> inOtherDcs(DecisionInput k) {
        return Candidates.recordedPeers(k).keySet().stream()
                .filter(name ->
                        k.storedView().member(name) == null
                                && k.answerOf(name) instanceof Answered a
                                && (!a.inRecovery()
                                        || !a.obstacles()
                                                .contains(PromotionObstacle.DCS_UNREACHABLE)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Whether the DCS has become empty while this agent was running, and at least half of the
    /// members are unreachable. This happens on a host that is partitioned off together with a DCS
    /// node that has lost its data.
    public static boolean mayBePartitioned(DecisionInput k) {
        ClusterView before = k.memory().cluster().lastHealthy();
        if (before == null || !isEmpty(k.storedView())) {
            return false;
        }
        Set<MemberName> others = Candidates.members(k.me(), before).keySet();
        long lost =
                others.stream()
                        .filter(name ->
                                k.storedView().member(name) == null && !hasResponded(k, name))
                        .count();
        return 2 * lost > others.size();
    }

    /// Whether the member's agent responded, regardless of the state of its PostgreSQL.
    private static boolean hasResponded(DecisionInput k, MemberName name) {
        PeerAnswer answer = k.answerOf(name);
        return answer instanceof Answered
                || (answer instanceof PeerAnswer.Silent silent && silent.responded());
    }

    private static boolean isEmpty(ClusterView view) {
        return view.status().optime().isZero();
    }

    /// Returns the members whose final WAL position a candidate needs, because the DCS is outdated.
    public static Set<MemberName> missingPositions(DecisionInput k) {
        Set<MemberName> missing = new TreeSet<>();
        if (!isOutdated(k)) {
            return missing;
        }
        missing.addAll(Candidates.allKnownPeers(k, k.storedView()).keySet());
        if (record(k).contradicts(k.storedView())) {
            missing.addAll(otherMembers(k));
        }
        Stream.of(k.storedView().sync().value(), record(k).sync())
                .flatMap(ClusterRecordCheck::names)
                .forEach(missing::add);
        missing.addAll(knownFromData(k));
        Set<MemberName> ahead = new TreeSet<>(missing);
        ahead.removeIf(name -> !mayHaveMoreCommits(k, name));
        if (!ahead.isEmpty()) {
            return ahead;
        }
        missing.removeIf(name ->
                name.equals(k.me()) || LivePeers.hasReportedAllWal(k, name) || hasNoData(k, name));
        return !lacksAcknowledgedWal(k) && mayPromoteWithout(k, missing) ? Set.of() : missing;
    }

    /// Whether the member is ahead on the same timeline and may have confirmed synchronous commits.
    /// This needs a separate check, because a ballot without `/sync` skips a member that is
    /// slightly ahead and cannot be promoted.
    private static boolean mayHaveMoreCommits(DecisionInput k, MemberName name) {
        return wasSynchronous(k)
                && k.seen().postgres() instanceof LocalPostgres.Standby own
                && k.answerOf(name) instanceof Answered other
                && (!other.tags().noSync() || mayHaveConfirmed(k, name))
                && Objects.equals(other.timeline(), own.timeline())
                && other.position().isAfter(own.position());
    }

    /// Whether the member may have been a synchronous standby. Its current `nosync` tag does not
    /// rule that out.
    private static boolean mayHaveConfirmed(DecisionInput k, MemberName name) {
        return record(k).sync().includes(name)
                || k.storedView().sync().value().includes(name)
                || lacksAcknowledgedWal(k);
    }

    /// Whether replication may have been synchronous. The record is checked too, because the
    /// settings may come from an outdated DCS.
    private static boolean wasSynchronous(DecisionInput k) {
        return k.seen().settings().replication().isSynchronous() || record(k).sync().isActive();
    }

    private static boolean lacksAcknowledgedWal(DecisionInput k) {
        ClusterRecord.Progress known = record(k).progress();
        Lsn acknowledged = known.acknowledged();
        return wasSynchronous(k)
                && k.seen().postgres() instanceof LocalPostgres.Standby own
                && Timelines.number(own.timeline()) <= known.timeline()
                && acknowledged != null
                && Eligibility.isEndOfRecord(acknowledged)
                && own.position().isBefore(acknowledged);
    }

    private static boolean mayPromoteWithout(DecisionInput k, Set<MemberName> missing) {
        if (mayBePartitioned(k)) {
            return false;
        }
        if (wasLastLeader(k)) {
            return true;
        }
        ClusterView view = k.storedView();
        ClusterState cluster = k.memory().cluster();
        SyncState sync = record(k).sync();
        boolean hadSyncStandbys =
                wasSynchronous(k) && (view.sync().value().isActive() || sync.isActive());
        if (!k.raceHasLasted(k.ttl())) {
            return false;
        }
        if (!isEmpty(view) || cluster.lastHealthy() != null) {
            return !hadSyncStandbys && !Candidates.eligibility(k, view).isOutOfFailsafe(k.me());
        }
        // An operator has started this agent with an empty DCS, to continue with the remaining
        // members. If the cluster has had a leader in another DCS since then, a third member may
        // have succeeded that leader.
        if (cluster.leaderSeenNanos() != null && missing.size() > 1) {
            return false;
        }
        // The leader may have changed `/sync` after it was recorded. In strict mode each of its
        // commits is still on at least one other member.
        return !hadSyncStandbys
                || (sync.leader() != null && !missing.contains(sync.leader()))
                || (missing.size() == 1 && k.seen().settings().replication().isStrict());
    }

    private static Stream<MemberName> names(SyncState sync) {
        return Stream.concat(Stream.ofNullable(sync.leader()), sync.standbys().stream());
    }

    /// Whether the member responds that it has no data. Such a member has no commits, and cannot
    /// get any until there is a leader. Its member key is not used, because that may come from the
    /// backup of the DCS. The member is given two ttls to get its volume back.
    private static boolean hasNoData(DecisionInput k, MemberName name) {
        return k.answerOf(name) instanceof PeerAnswer.Silent silent
                && silent.withoutData()
                && k.raceHasLasted(k.ttl().multipliedBy(2));
    }

    // ---- what the local data directory shows

    /// Returns the upstream in a standby's recovery configuration if the DCS has no trace of a
    /// leader; otherwise null. That server is queried directly, because it may be running without
    /// an agent.
    public static Upstream.@Nullable Member lastUpstream(DecisionInput k) {
        boolean standby =
                !(k.seen().postgres() instanceof LocalPostgres.Stopped stopped)
                        || stopped.standbySignal();
        return standby
                        && k.seen().facts().lastUpstream() instanceof Upstream.Member source
                        && !k.standbyCluster()
                        && k.memory().cluster().lastHealthy() == null
                        && isEmpty(k.storedView())
                        && mayBeMember(k.memory().cluster().record(), source)
                ? source
                : null;
    }

    /// Whether the local data may belong to a member of the upstream's cluster. A member whose
    /// address has changed has dropped the other members' addresses from its record. Its data may
    /// be a copy, which would take the original's slot on that upstream and confirm commits in its
    /// name.
    private static boolean mayBeMember(ClusterRecord own, Upstream.Member upstream) {
        return own.progress().timeline() == 0
                || own.members().values().stream()
                        .anyMatch(address -> isAddressOf(upstream, address.connUrl()));
    }

    private static boolean isAddressOf(Upstream.Member upstream, @Nullable String connUrl) {
        return (connUrl + "/").startsWith(upstream.connUrl() + "/");
    }

    /// Whether the upstream is a primary or streams from one. An upstream whose member key in this
    /// DCS shows that it is not streaming is excluded: two standbys may name each other as their
    /// upstream, and would wait for each other forever.
    public static boolean servesElsewhere(DecisionInput k, Upstream.Member upstream) {
        return k.outcome(Rule.ASK_UPSTREAM) instanceof Outcome.OfUpstream(boolean inService)
                && inService
                && keysOf(k, upstream).allMatch(key -> "streaming".equals(key.replicationState()));
    }

    private static Stream<MemberStatus> keysOf(DecisionInput k, Upstream.Member upstream) {
        return k.storedView().members().values().stream()
                .filter(member -> isAddressOf(upstream, member.connUrl()));
    }

    /// Returns the members without a member key that a standby without a cluster record can infer
    /// from its data. It has a physical slot for each member, including its upstream, unless slots
    /// are disabled.
    private static Set<MemberName> knownFromData(DecisionInput k) {
        Upstream.Member upstream = lastUpstream(k);
        LocalPostgres.Server server = k.seen().postgres().running();
        if (upstream == null || server == null || record(k).contradicts(k.storedView())) {
            return Set.of();
        }
        Set<String> slots = new TreeSet<>();
        server.slots()
                .forEach((name, slot) -> {
                    if (!slot.logical()) {
                        slots.add(name);
                    }
                });
        slots.removeAll(k.seen().settings().permanentSlots().keySet());
        k.storedView().members().keySet().forEach(name -> slots.remove(SlotNames.of(name)));
        return slots.isEmpty() && keysOf(k, upstream).findAny().isEmpty()
                ? Set.of(upstream.name())
                : slots.stream().map(MemberName::of).collect(Collectors.toSet());
    }

    // ---- checking the local WAL

    /// Detects WAL that has been lost from the local disk. Returns a position past the end of the
    /// local WAL that this primary is known to have reached on its timeline; null if there is none,
    /// or if the end has not been read. A primary sends and publishes only what it has flushed.
    public static @Nullable Lsn lostFromDisk(DecisionInput k) {
        if (!(k.outcome(Rule.READ_WAL_END) instanceof Outcome.OfWalEnd(Lsn end)) || end == null) {
            return null;
        }
        int mine = Timelines.number(k.seen().postgres().timeline());
        ClusterRecord.Progress known = record(k).progress();
        Stream<Lsn> published =
                known.timeline() == mine
                        ? Stream.concat(
                                Stream.of(known.optime()), Stream.ofNullable(known.acknowledged()))
                        : Stream.empty();
        Stream<Lsn> received =
                k.seen().evidence().peers().values().stream()
                        .mapMulti((answer, found) -> {
                            if (answer instanceof Answered a
                                    && Timelines.number(a.timeline()) == mine) {
                                found.accept(a.position());
                            }
                        });
        return Stream.concat(published, received)
                .filter(position -> position.isAfter(end))
                .reduce(Lsn::max)
                .orElse(null);
    }
}
