package io.tamada.simulator;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.policy.CoordinationStep;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Decision.Begin;
import io.tamada.ha.policy.Decision.Coordinate;
import io.tamada.ha.policy.Decision.Operate;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresOrder.SetSynchronousStandbys;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Deliberately faulty engines that the invariants must catch. They test the invariants themselves.
public final class Mutants {

    private static final List<Variant> ALL = all0();

    private static final String WRONG_SETTINGS =
            "wrong settings are undone with the other faults; WrongSettingsTest catches it";

    /// Mutants that usually survive the default budget, with the reason.
    private static final Map<String, String> ELUSIVE =
            Map.ofEntries(
                    Map.entry("trial-ignored", WRONG_SETTINGS),
                    Map.entry("never-falls-back", WRONG_SETTINGS),
                    Map.entry("pending-counts-as-started", WRONG_SETTINGS),
                    Map.entry("falls-back-at-once", WRONG_SETTINGS),
                    Map.entry("fallback-ends-archiving", WRONG_SETTINGS),
                    Map.entry("fallback-never-ends", WRONG_SETTINGS),
                    Map.entry(
                            "refusal-unheard",
                            "the loop reads the leader key as well, and drops a lease that the DCS does not show as its own"),
                    Map.entry(
                            "follows-another-branch",
                            "members reserve timeline numbers, so two branches rarely share one; DivergedTimelinesTest catches it"),
                    Map.entry(
                            "local-commits-wait",
                            "random clusters have no synchronous_commit = local; SweepTest catches it"),
                    Map.entry(
                            "later-timeline-is-unused",
                            "it needs a loss just after a promotion; RelaxedRulesTest catches it"),
                    Map.entry(
                            "vouches-for-less",
                            "it needs a nofailover voter that is ahead; SweepTest catches it"),
                    Map.entry(
                            "unreachable-has-stopped",
                            "it needs a primary that runs by consent beside a lone candidate; RelaxedRulesTest catches it"),
                    Map.entry(
                            "sync-replaces-failsafe",
                            "it needs a strict primary that has lost its last standby and the DCS; RelaxedRulesTest catches it"),
                    Map.entry(
                            "votes-with-old-position",
                            "it needs an agent that is frozen across a loss; SweepTest catches it"),
                    Map.entry(
                            "diverged-connects",
                            "it needs a diverged member that is still a synchronous standby; SweepTest catches it"),
                    Map.entry(
                            "connects-before-promotion",
                            "it needs a synchronous standby that is ahead of the winner; DivergedStandbyTest catches it"),
                    Map.entry(
                            "queries-hold-replay",
                            "queries end with the other faults; SweepTest catches it"),
                    Map.entry(
                            "archive-hides-end-of-replay",
                            "it needs a power cut from which only the standbys return; SlowArchiveTest catches it"),
                    Map.entry(
                            "hand-promotion-skips-archive",
                            "no invariant covers a promotion by hand; ArchiveTest catches it"),
                    Map.entry(
                            "promotion-skips-archive",
                            "it needs a standby that still restores WAL when it is elected; ArchiveTest catches it"),
                    Map.entry(
                            "abandoned-wal-is-delivered",
                            "it needs a former primary that rejoins within the first segment; ArchiveTest catches it"),
                    Map.entry(
                            "resent-segment-is-left",
                            "it needs a loss just after a promotion; SweepTest catches it"),
                    Map.entry(
                            "former-leader-passed-over",
                            "it needs a former leader far ahead that is late at the DCS; RelaxedRulesTest catches it"),
                    Map.entry(
                            "voter-leaves-failsafe",
                            "it needs a successor that never returns; SweepTest catches it"),
                    Map.entry(
                            "quorum-too-small",
                            "it needs a lagging voter that alone survives; RelaxedRulesTest catches it"),
                    Map.entry(
                            "unconfirmed-counts",
                            "acknowledged_lsn keeps that standby from being elected, which only stops writes; SweepTest catches it"),
                    Map.entry(
                            "half-replayed-votes",
                            "it needs commits that the leader has not published; RelaxedRulesTest catches it"),
                    Map.entry(
                            "copy-keeps-its-vote",
                            "it needs commits that the leader has not published; ReplacedDataTest catches it"),
                    Map.entry(
                            "shutdown-never-escalates",
                            "random faults end before the limit; StopPlansTest catches it"),
                    Map.entry(
                            "senders-block-shutdown",
                            "it only prolongs an outage; StopPlansTest catches it"),
                    Map.entry(
                            "pinned-buffer-holds-replay",
                            "random reports pin no buffer; StopPlansTest catches it"),
                    Map.entry(
                            "obstacles-unseen",
                            "it needs a standby without its watchdog; RelaxedRulesTest catches it"));

    private Mutants() {}

    /// Why a mutant is known to survive; empty if it must be caught.
    static String whyElusive(Variant mutant) {
        return ELUSIVE.getOrDefault(mutant.name(), "");
    }

    static List<Variant> all() {
        return ALL;
    }

    /// @throws IllegalArgumentException if there is no such mutant
    public static Variant named(String name) {
        return ALL.stream()
                .filter(v -> v.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "unknown mutant "
                                        + name
                                        + "; available mutants: "
                                        + ALL.stream().map(Variant::name).toList()));
    }

    private static List<Variant> all0() {
        List<Variant> all = new ArrayList<>();
        all.addAll(whoMayLead());
        all.addAll(whatIsConfirmed());
        all.add(
                PolicyMutant.deciding(
                        "swaps-without-key",
                        "a stalled standby stays in /sync when commits stop waiting for it",
                        Mutants::swapWithoutKey));
        all.addAll(whenToStop());
        all.addAll(whatToDoWithData());
        all.addAll(PortMutants.all());
        all.addAll(ConfigMutants.all());
        all.addAll(TrustingMutants.all());
        all.addAll(WaitingMutants.all());
        all.addAll(RecordMutants.all());
        all.addAll(RelaxedMutants.all());
        all.addAll(ReplicationMutants.all());
        all.addAll(SlotMutants.all());
        all.addAll(ArchiveMutants.all());
        all.addAll(StopMutants.all());
        return List.copyOf(all);
    }

    // ---- leader election

    private static List<Variant> whoMayLead() {
        return List.of(
                PolicyMutant.seeing(
                        "lag-ignored",
                        "a candidate ignores its replication lag",
                        o -> Lies.view(o, b -> b.status(ClusterStatus.UNKNOWN))),
                PolicyMutant.seeing(
                        "history-ignored",
                        "a candidate does not compare its timeline with the cluster's history",
                        o -> leaderless(o) ? Lies.view(o, b -> b.history(null)) : o),
                PolicyMutant.seeing(
                        "sync-ignored-in-race",
                        "a candidate uses the asynchronous election rules",
                        o -> leaderless(o) ? Lies.view(o, b -> b.sync(Lies.NO_SYNC)) : o),
                PolicyMutant.seeing(
                        "counts-itself-synchronous",
                        "a candidate assumes that it is listed in /sync",
                        o -> leaderless(o) ? Lies.sync(o, s -> listing(s, o.me().name())) : o),
                PolicyMutant.seeing(
                        "one-vote-less",
                        "a candidate requires one vote fewer than the quorum",
                        o -> leaderless(o) ? Lies.sync(o, s -> withQuorum(s, s.quorum() - 1)) : o),
                PolicyMutant.seeing(
                        "no-votes-needed",
                        "a candidate needs no votes",
                        o -> leaderless(o) ? Lies.sync(o, s -> withQuorum(s, 0)) : o),
                PolicyMutant.seeing(
                        "peers-behind",
                        "a candidate assumes that every peer is behind it",
                        o -> Lies.peers(o, a -> Lies.at(a, Lsn.of(1)))),
                PolicyMutant.seeing(
                        "half-replayed-votes",
                        "a candidate treats the position of a replaying voter as final",
                        o -> Lies.peers(o, Lies::replayedAll)),
                PolicyMutant.seeing(
                        "votes-of-those-ahead",
                        "a candidate treats peers that are ahead as equal",
                        o ->
                                o.postgres() instanceof LocalPostgres.Standby s
                                        ? Lies.peers(
                                                o,
                                                a ->
                                                        a.position().isAfter(s.position())
                                                                ? Lies.at(a, s.position())
                                                                : a)
                                        : o),
                PolicyMutant.seeing(
                        "nofailover-ignored",
                        "a member that must not be promoted joins the leader race",
                        o -> Lies.me(o, o.me().withTags(Tags.NONE))),
                PolicyMutant.deciding(
                        "takes-the-lease",
                        "a candidate overwrites the leader key unconditionally",
                        (_, d) ->
                                asked(d) instanceof CoordinationStep.Acquire
                                        ? new Coordinate(
                                                d.rule(),
                                                new CoordinationStep.Acquire(
                                                        LeaseRequest.Mode.TAKE))
                                        : d),
                PolicyMutant.deciding(
                        "two-bootstraps",
                        "a member bootstraps although another has the initialize key",
                        (_, d) -> written(d) instanceof DcsEntry.Initialize i ? write(d, i) : d),
                PolicyMutant.seeing(
                        "everything-absent",
                        "a member with an empty disk treats the cluster as uninitialized",
                        o ->
                                o.postgres() instanceof LocalPostgres.NoData
                                        ? Lies.view(
                                                o,
                                                b ->
                                                        b.initialization(
                                                                        new Initialization.Absent())
                                                                .leader(LeaderKey.free()))
                                        : o),
                PolicyMutant.seeing(
                        "lease-without-votes",
                        "in quorum failsafe mode, a failover requires no votes",
                        o -> leaderless(o) ? Lies.withoutVotes(o) : o),
                PolicyMutant.seeing(
                        "promise-forgotten",
                        "a member that gave failsafe consent joins the leader race",
                        o -> Lies.ping(o, null)),
                PolicyMutant.deciding(
                        "promise-lost-by-a-restart",
                        "a restarted member ignores failsafe consent that it may have given",
                        (_, d) ->
                                d.rule() == Rule.PROMISE_MAY_RUN
                                        ? new Coordinate(
                                                Rule.WIN_RACE,
                                                new CoordinationStep.Acquire(
                                                        LeaseRequest.Mode.IF_FREE))
                                        : d),
                PolicyMutant.deciding(
                        "promotes-at-the-last-moment",
                        "a server is promoted under a lease that is about to expire",
                        (o, d) ->
                                d.rule() == Rule.LEASE_TOO_SHORT_TO_PROMOTE && o.lease() != null
                                        ? new Begin(
                                                Rule.PROMOTE,
                                                new PostgresTask.Promote(
                                                        o.lease(), Duration.ofMinutes(1)),
                                                null)
                                        : d));
    }

    private static Decision swapWithoutKey(Observation o, Decision d) {
        if (d.rule() == Rule.SYNC_NAMES
                && !o.memory().replication().stalls().waits().isEmpty()
                && o.postgres() instanceof LocalPostgres.Primary p) {
            for (WalSender spare : p.server().senders()) {
                if (spare.syncState().equals("async")) {
                    return new Decision.Operate(
                            Rule.SYNC_NAMES,
                            new PostgresOrder.SetSynchronousStandbys(spare.applicationName()));
                }
            }
        }
        return d.rule() == Rule.SYNC_KEY_VOID
                        && !o.memory().replication().stalls().replaced().isEmpty()
                ? PolicyMutant.rest(d)
                : d;
    }

    private static boolean leaderless(Observation o) {
        ClusterView view = Lies.viewOf(o);
        return view != null
                && (view.isLeaderless()
                        || (o.lease() != null && o.postgres() instanceof LocalPostgres.Standby));
    }

    private static SyncState listing(SyncState state, MemberName name) {
        if (!state.isActive() || state.includes(name)) {
            return state;
        }
        Set<MemberName> more = new TreeSet<>(state.standbys());
        more.add(name);
        return SyncState.of(Objects.requireNonNull(state.leader()), more, state.quorum());
    }

    private static SyncState withQuorum(SyncState state, int quorum) {
        return new SyncState(state.leader(), state.standbys(), Math.max(0, quorum));
    }

    // ---- synchronous replication

    private static List<Variant> whatIsConfirmed() {
        return List.of(
                PolicyMutant.seeing(
                        "unconfirmed-counts",
                        "every connected standby counts as synchronous at once",
                        o -> Lies.senders(o, Mutants::confirmed)),
                PolicyMutant.deciding(
                        "sync-key-first",
                        "a standby enters /sync before it enters synchronous_standby_names",
                        (o, d) ->
                                ordered(d) instanceof SetSynchronousStandbys(String names)
                                                && Lies.wouldGrow(o, names)
                                        ? write(d, new DcsEntry.Sync(Lies.listed(o, names)))
                                        : d),
                PolicyMutant.holding(
                        "sync-key-never-shrinks",
                        "a standby that is gone stays in /sync",
                        (o, d) ->
                                written(d) instanceof DcsEntry.Sync(SyncState s)
                                        && Lies.shrinks(o, s)),
                PolicyMutant.deciding(
                        "names-dropped-first",
                        "synchronous_standby_names is emptied while /sync still lists standbys",
                        (o, d) ->
                                written(d) instanceof DcsEntry.Sync(SyncState s)
                                                && Lies.shrinks(o, s)
                                                && o.postgres() instanceof LocalPostgres.Primary
                                        ? setNames(o, d, "")
                                        : d),
                PolicyMutant.deciding(
                        "names-always-empty",
                        "synchronous_standby_names is never set",
                        (o, d) ->
                                ordered(d) instanceof SetSynchronousStandbys
                                        ? setNames(o, d, "")
                                        : d),
                new PolicyMutant(
                        "quorum-too-small",
                        "/sync is written with a quorum that is too small by one",
                        // The leader would otherwise read the mistake back, and undo it.
                        o ->
                                o.postgres() instanceof LocalPostgres.Primary
                                        ? Lies.sync(
                                                o,
                                                s ->
                                                        s.standbys().size() > 1
                                                                ? withQuorum(s, s.quorum() + 1)
                                                                : s)
                                        : o,
                        (o, d) ->
                                written(d) instanceof DcsEntry.Sync(SyncState s)
                                                && s.standbys().size() > 1
                                        ? writeSync(o, d, withQuorum(s, s.quorum() - 1))
                                        : d),
                PolicyMutant.seeing(
                        "unprepared-promotion",
                        "a candidate that holds the lease does not update /sync and synchronous_standby_names",
                        o ->
                                o.lease() != null && o.postgres() instanceof LocalPostgres.Standby
                                        ? Lies.replication(o, ReplicationMode.asynchronous())
                                        : o),
                PolicyMutant.seeing(
                        "sync-off-forgets",
                        "the primary treats synchronous mode as off",
                        o ->
                                o.postgres() instanceof LocalPostgres.Primary
                                        ? Lies.replication(o, ReplicationMode.asynchronous())
                                        : o));
    }

    private static WalSender confirmed(WalSender s, Lsn position, boolean quorum) {
        return new WalSender(
                s.applicationName(),
                s.user(),
                s.clientAddress(),
                "streaming",
                quorum ? "quorum" : "sync",
                1,
                position,
                position,
                position);
    }

    // ---- fencing and failover

    private static List<Variant> whenToStop() {
        return List.of(
                PolicyMutant.holding(
                        "outage-ignored",
                        "a primary keeps running after lease expiry while the DCS is unreachable",
                        (o, d) ->
                                Lies.viewOf(o) == null
                                        && (d instanceof Decision.Fence
                                                || begun(d) instanceof PostgresTask.Stop)),
                PolicyMutant.deciding(
                        "releases-before-stopping",
                        "a primary that steps down releases the lease before it stops",
                        (o, d) ->
                                begun(d) instanceof PostgresTask.Stop
                                                && o.lease() != null
                                                && o.postgres() instanceof LocalPostgres.Primary
                                        ? new Coordinate(
                                                d.rule(), new CoordinationStep.Release(null))
                                        : d),
                PolicyMutant.deciding(
                        "guard-never-armed",
                        "the lease guard is disarmed",
                        (_, d) ->
                                d instanceof Decision.Guard
                                        ? new Decision.Guard(d.rule(), false)
                                        : d),
                PolicyMutant.deciding(
                        "guarded-too-late",
                        "a crashed primary starts before the lease guard is armed",
                        (o, d) ->
                                d instanceof Decision.Guard
                                                && o.postgres() instanceof LocalPostgres.Stopped
                                        ? new Begin(
                                                Rule.START_CRASHED_PRIMARY,
                                                new PostgresTask.StartPrimary(
                                                        Duration.ofMinutes(5)),
                                                null)
                                        : d),
                PolicyMutant.holding(
                        "never-follows",
                        "standbys are not pointed to a new leader",
                        (_, d) ->
                                ordered(d) instanceof PostgresOrder.Follow f
                                        && !f.upstream().isNone()),
                PolicyMutant.holding(
                        "promotes-at-leisure",
                        "no member acquires a free lease",
                        (o, d) ->
                                asked(d) instanceof CoordinationStep.Acquire
                                        && o.postgres() instanceof LocalPostgres.Standby));
    }

    // ---- data handling

    private static List<Variant> whatToDoWithData() {
        return List.of(
                PolicyMutant.deciding(
                        "clones-instead-of-rewinding",
                        "diverged data is discarded although it could be rewound",
                        (_, d) ->
                                begun(d) instanceof PostgresTask.Rewind r
                                        ? instead(
                                                d, new PostgresTask.Reinitialize(r.source(), false))
                                        : d),
                PolicyMutant.seeing(
                        "divergence-unseen",
                        "diverged data is treated as consistent with the leader",
                        o -> Lies.divergence(o, new Divergence.None())),
                PolicyMutant.deciding(
                        "starts-as-primary",
                        "a stopped server always starts as a primary",
                        (_, d) ->
                                begun(d) instanceof PostgresTask.StartStandby s
                                        ? instead(d, new PostgresTask.StartPrimary(s.timeout()))
                                        : d),
                PolicyMutant.holding(
                        "history-unpublished",
                        "the primary does not publish its timeline",
                        (_, d) -> written(d) instanceof DcsEntry.History),
                PolicyMutant.holding(
                        "position-unpublished",
                        "the primary does not publish its position",
                        (_, d) -> written(d) instanceof DcsEntry.Status),
                PolicyMutant.deciding(
                        "initialize-wiped",
                        "a new leader empties /initialize",
                        (o, d) ->
                                begun(d) instanceof PostgresTask.Promote && isBorn(Lies.viewOf(o))
                                        ? write(d, new DcsEntry.Initialize(null))
                                        : d),
                PolicyMutant.deciding(
                        "follows-another-branch",
                        "a member streams though its data is another branch of the same timeline",
                        (o, d) ->
                                d.rule() == Rule.DIVERGED_FOR_GOOD && !o.postgres().isUp()
                                        ? new Begin(
                                                Rule.START_STANDBY,
                                                new PostgresTask.StartStandby(
                                                        leader(o), false, Duration.ofMinutes(5)),
                                                null)
                                        : d));
    }

    // ---- inspecting and replacing decisions

    private static @Nullable CoordinationStep asked(Decision d) {
        return d instanceof Coordinate c ? c.step() : null;
    }

    private static @Nullable DcsEntry written(Decision d) {
        return asked(d) instanceof CoordinationStep.Write w ? w.entry() : null;
    }

    private static @Nullable PostgresTask begun(Decision d) {
        return d instanceof Begin b ? b.task() : null;
    }

    private static @Nullable PostgresOrder ordered(Decision d) {
        return d instanceof Operate o ? o.order() : null;
    }

    private static Decision write(Decision d, DcsEntry entry) {
        return new Coordinate(d.rule(), new CoordinationStep.Write(entry, Precondition.whatever()));
    }

    private static Decision instead(Decision d, PostgresTask task) {
        return new Begin(d.rule(), task, d instanceof Begin b ? b.request() : null);
    }

    /// Writes another value under the same precondition, but only once, since the planner would
    /// request the correct value again at once.
    private static Decision writeSync(Observation o, Decision d, SyncState value) {
        ClusterView view = Lies.viewOf(o);
        if (!(asked(d) instanceof CoordinationStep.Write w)
                || (view != null && view.sync().value().equals(value))) {
            return PolicyMutant.rest(d);
        }
        return new Coordinate(
                d.rule(), new CoordinationStep.Write(new DcsEntry.Sync(value), w.when()));
    }

    private static Decision setNames(Observation o, Decision d, String value) {
        return o.postgres() instanceof LocalPostgres.Primary p
                        && value.equals(p.synchronousStandbyNames())
                ? PolicyMutant.rest(d)
                : new Operate(d.rule(), new SetSynchronousStandbys(value));
    }

    private static boolean isBorn(@Nullable ClusterView view) {
        return view != null && view.initialization() instanceof Initialization.Done;
    }

    private static Upstream leader(Observation o) {
        ClusterView view = Lies.viewOf(o);
        MemberStatus leader = view == null ? null : view.leaderMember();
        return leader == null || leader.connUrl() == null
                ? Upstream.none()
                : new Upstream.Member(leader.name(), leader.connUrl());
    }
}
