package io.tamada.ha.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.ScriptedStore;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.HostFault;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.model.WalShortage;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.model.internal.StoredRecords;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PeerClient.Consent;
import io.tamada.ha.port.PeerClient.FailsafePing;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotRecord;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeStep;
import io.tamada.ha.upgrade.UpgradeTask;
import io.tamada.ha.upgrade.UpgradeView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Builds the observation of member `a` in a cluster of `a`, `b` and `c`. By default the cluster is
/// healthy: `b` is the leader on the first timeline, `a` and `c` stream from it, and all are at
/// position 1000. A test sets what is different, and then runs an HA cycle on `a`.
final class Given {

    static final SystemId SYSTEM = new SystemId("7000000000000000001");
    static final SystemId FOREIGN = new SystemId("7000000000000000002");
    static final MemberName A = MemberName.of("a");
    static final MemberName B = MemberName.of("b");
    static final MemberName C = MemberName.of("c");
    static final Duration TTL = Duration.ofSeconds(30);
    static final Instant WALL = Instant.parse("2040-01-01T12:00:00Z");
    static final Instant POSTMASTER_START = Instant.parse("2040-01-01T00:00:00Z");

    private static final int ROUNDS_MAX = 40;

    long now = Duration.ofHours(1).toNanos();
    MemberSettings me = MemberSettings.of(A, api("a"), conn("a"));
    private final Map<String, Object> config = new LinkedHashMap<>();
    private @Nullable String silence;
    ClusterView view;
    LocalPostgres postgres;
    private @Nullable HeldLease lease;
    private boolean leaseRefused;
    private TaskView task = TaskView.IDLE;
    private List<PendingRequest> requests = new ArrayList<>();
    private boolean watchdogHealthy = true;
    private @Nullable StorageFault storage;
    private @Nullable MissingWal missingWal;
    private DataFacts data = DataFacts.NONE;
    private ServerHealth health = ServerHealth.UNKNOWN;
    private boolean watchdogCanBeHad = true;
    private @Nullable FailsafePromise ping;
    private boolean leaving;
    private Evidence evidence = Evidence.NONE;
    private Duration peerDelay = Duration.ZERO;
    private Memory memory;
    private boolean configured = true;
    private Consumer<Given> afterGrant = _ -> {};

    private final Map<MemberName, PeerAnswer> peers = new HashMap<>();
    private final Map<MemberName, Consent> consents = new HashMap<>();
    private Divergence divergence = new Divergence.None();
    private Duration answersTake = Duration.ZERO;
    private final Map<Rule, WriteResult> writes = new HashMap<>();
    private final Map<Rule, LeaseResult> leases = new HashMap<>();
    private final Map<Rule, OrderResult> orders = new HashMap<>();

    private Given() {
        Map<String, Object> postgresql = new LinkedHashMap<>();
        postgresql.put("use_slots", false);
        config.put("postgresql", postgresql);
        view =
                ClusterView.builder()
                        .initialized(SYSTEM)
                        .leader(B)
                        .member(member("a").build())
                        .member(
                                member("b")
                                        .role(MemberRole.PRIMARY)
                                        .timeline(Timeline.FIRST)
                                        .build())
                        .member(member("c").replicationState("streaming").build())
                        .status(new ClusterStatus(Lsn.of(1000), Map.of(), Set.of()))
                        .build();
        postgres = streaming(1, 1000, Upstreams.ofMember(view.member(B)));
        MemoryFixture draft = new MemoryFixture(Memory.EMPTY);
        draft.lastHealthy = view;
        // It follows the leader until the test begins, however much later that is.
        draft.leaderSeenNanos = Long.MAX_VALUE / 2;
        draft.firstTurnNanos = 0L;
        draft.rewind = new RewindState.NotNeeded();
        memory = draft.build();
    }

    static Given given() {
        return new Given();
    }

    static String api(String name) {
        return "http://" + name + ":8008/patroni";
    }

    static String conn(String name) {
        return "postgres://" + name + ":5432/postgres";
    }

    static MemberStatus.Builder member(String name) {
        return MemberStatus.builder(MemberName.of(name)).apiUrl(api(name)).connUrl(conn(name));
    }

    static Upstream.Member upstreamOf(String name) {
        return new Upstream.Member(MemberName.of(name), conn(name));
    }

    // ---- the cluster

    Given store(UnaryOperator<ClusterView.Builder> change) {
        view = change.apply(view.toBuilder()).build();
        return this;
    }

    /// As before, and the last view with a leader shows the same.
    Given knownStore(UnaryOperator<ClusterView.Builder> change) {
        store(change);
        ClusterView before = memory.cluster().lastHealthy();
        if (before != null) {
            remember(m -> m.lastHealthy = change.apply(before.toBuilder()).build());
        }
        return this;
    }

    Given member(String name, UnaryOperator<MemberStatus.Builder> change) {
        MemberStatus status = view.member(MemberName.of(name));
        MemberStatus.Builder builder = status == null ? member(name) : status.toBuilder();
        return knownStore(v -> v.member(change.apply(builder).build()));
    }

    Given without(String name) {
        return knownStore(v -> v.withoutMember(MemberName.of(name)));
    }

    Given config(String key, Object value) {
        config.put(key, value);
        return this;
    }

    Given paused() {
        remember(m -> m.wasPaused = true);
        return config("pause", true);
    }

    Given standbyCluster() {
        return config("standby_cluster", Map.of("host", "far", "port", 5432));
    }

    Given sync(String leader, String voters, int quorum) {
        return knownStore(v ->
                v.sync(SyncState.of(MemberName.of(leader), QuorumModel.members(voters), quorum)));
    }

    Given optime(long position) {
        return store(v -> v.status(view.status().withOptime(Lsn.of(position))));
    }

    /// The cluster's history: each timeline ended at the position given for it.
    Given history(long... ends) {
        List<TimelineHistory.Switch> switches = new ArrayList<>();
        for (int i = 0; i < ends.length; i++) {
            switches.add(
                    new TimelineHistory.Switch(
                            Timeline.of(i + 1), Lsn.of(ends[i]), "why", "when", "who"));
        }
        return store(v -> v.history(new TimelineHistory(switches)));
    }

    Given failoverTo(String candidate) {
        return store(v -> v.failover(new FailoverRequest.Failover(MemberName.of(candidate))));
    }

    Given switchover(String leader, @Nullable String candidate) {
        return switchover(leader, candidate, null);
    }

    Given switchover(String leader, @Nullable String candidate, @Nullable Instant at) {
        return store(v ->
                v.failover(
                        new FailoverRequest.Switchover(
                                MemberName.of(leader),
                                candidate == null ? null : MemberName.of(candidate),
                                at == null
                                        ? null
                                        : new FailoverRequest.Schedule(at.toString(), at))));
    }

    Given initialization(Initialization value) {
        return store(v -> v.initialization(value));
    }

    Given leader(@Nullable String name) {
        return store(
                v -> name == null ? v.leader(LeaderKey.free()) : v.leader(MemberName.of(name)));
    }

    /// The leader key is gone; my receiver has been stopped already, so that my position is final.
    Given nobodyLeads() {
        leader(null);
        postgres = standby(1, 1000, Upstream.none(), null);
        return remember(m -> {
            m.generation = "b@b";
            m.backoffSinceNanos = now;
        });
    }

    /// Everybody in the list has to consent.
    Given failsafe(String... members) {
        return knownStore(v -> v.failsafe(FailsafeList.ofAll(urls(members))));
    }

    /// A majority of the list decides.
    Given majorityOf(String... members) {
        return knownStore(v -> v.failsafe(new FailsafeList(urls(members), TTL)));
    }

    static Map<MemberName, String> urls(String... members) {
        Map<MemberName, String> urls = new HashMap<>();
        for (String name : members) {
            urls.put(MemberName.of(name), api(name));
        }
        return urls;
    }

    Given storeSilent() {
        silence = "timeout";
        return this;
    }

    Given storeReturns() {
        silence = null;
        return this;
    }

    // ---- me

    Given tag(String name, Object value) {
        Map<String, Object> tags = new LinkedHashMap<>(me.tags().all());
        tags.put(name, value);
        me = me.withTags(new Tags(tags));
        return this;
    }

    Given settings(UnaryOperator<MemberSettings> change) {
        me = change.apply(me);
        return this;
    }

    /// I hold the lease, freshly renewed.
    Given iLead() {
        return iLeadFor(TTL);
    }

    /// I hold the lease, and this much of it is left. The list of failsafe members is mine.
    Given iLeadFor(Duration left) {
        knownStore(v -> v.leader(A));
        if (view.member(B) != null) {
            member("b", m -> m.replicationState("streaming"));
        }
        lease = ScriptedStore.lease(A, TTL, now + left.toNanos());
        return remember(m -> {
            m.listIsOurs = true;
            m.isStandbyLeader = true;
        });
    }

    Given noLease() {
        lease = null;
        return this;
    }

    Given leaseRefused() {
        leaseRefused = true;
        lease = null;
        return this;
    }

    Given postgres(LocalPostgres value) {
        postgres = value;
        return this;
    }

    /// A primary that needs nothing.
    Given primary() {
        return primary(1, 1000);
    }

    Given primary(int timeline, long position) {
        return primary(timeline, position, "");
    }

    Given primary(int timeline, long position, String synchronousStandbys, WalSender... senders) {
        postgres =
                new LocalPostgres.Primary(
                        server(timeline, List.of(senders), Map.of()),
                        Lsn.of(position),
                        synchronousStandbys,
                        "on",
                        null,
                        true);
        return this;
    }

    static LocalPostgres.Server server(
            int timeline, List<WalSender> senders, Map<String, SlotFacts> slots) {
        return new LocalPostgres.Server(
                SYSTEM,
                150_004,
                POSTMASTER_START,
                timeline == 0 ? null : Timeline.of(timeline),
                true,
                PendingRestart.NONE,
                senders,
                slots);
    }

    static WalSender sender(String name, String syncState, long position) {
        Lsn at = Lsn.of(position);
        return new WalSender(name, "replicator", null, "streaming", syncState, 1, at, at, at);
    }

    static LocalPostgres.Standby standby(
            int timeline, long position, @Nullable Upstream upstream, @Nullable String state) {
        return new LocalPostgres.Standby(
                server(timeline, List.of(), Map.of()),
                Lsn.of(position),
                Lsn.of(position),
                null,
                false,
                state,
                upstream,
                null);
    }

    static LocalPostgres.Standby streaming(int timeline, long position, Upstream upstream) {
        return standby(timeline, position, upstream, "streaming");
    }

    static ControlData control(ControlData.State state, int timeline) {
        return new ControlData(
                SYSTEM, state, Lsn.of(1000), Timeline.of(timeline), null, null, true, null);
    }

    /// Cleanly shut down as a primary: the shutdown checkpoint lies at 1000, 990 is published.
    static ControlData shutDown() {
        return new ControlData(
                SYSTEM,
                ControlData.State.SHUT_DOWN,
                Lsn.of(1000),
                Timeline.FIRST,
                null,
                null,
                true,
                new ControlData.Shutdown(Lsn.of(1000), Lsn.of(990)));
    }

    Given down(ControlData.State state) {
        return down(control(state, 1));
    }

    Given down(@Nullable ControlData control) {
        return postgres(new LocalPostgres.Stopped(control, true, false, false, null));
    }

    Given standbyDown() {
        return postgres(
                new LocalPostgres.Stopped(
                        control(ControlData.State.SHUT_DOWN_IN_RECOVERY, 1),
                        false,
                        true,
                        false,
                        null));
    }

    Given noData() {
        return postgres(new LocalPostgres.NoData(null));
    }

    Given starting(boolean asStandby, Duration elapsed) {
        return postgres(new LocalPostgres.Starting(null, asStandby, null, elapsed));
    }

    Given startingFrom(Upstream upstream) {
        return postgres(new LocalPostgres.Starting(null, true, upstream, Duration.ofSeconds(1)));
    }

    Given stoppingPrimary(@Nullable ControlData control) {
        return postgres(new LocalPostgres.Stopping(control, true));
    }

    Given unresponsive(boolean wasPrimary, Duration elapsed) {
        return postgres(
                new LocalPostgres.Unresponsive(null, wasPrimary, elapsed, "connection refused"));
    }

    Given running(PostgresTask value) {
        return running(value, Duration.ofSeconds(1), false);
    }

    Given running(PostgresTask value, Duration elapsed, boolean cancelled) {
        task = new TaskView.Running(value, elapsed, cancelled);
        return this;
    }

    Given ended(PostgresTask value, TaskResult result) {
        task = new TaskView.Ended(value, result);
        return this;
    }

    Given idle() {
        task = TaskView.IDLE;
        return this;
    }

    Given request(OperatorRequest request) {
        requests.add(new PendingRequest(requests.size() + 1, request));
        return this;
    }

    /// Nobody waits for an answer any more.
    Given answered() {
        requests.clear();
        return this;
    }

    Given watchdogUnhealthy() {
        watchdogHealthy = false;
        return this;
    }

    Given storage(StorageFault fault) {
        storage = fault;
        return this;
    }

    Given missingWal(MissingWal missing) {
        missingWal = missing;
        return this;
    }

    Given data(DataFacts facts) {
        data = facts;
        return this;
    }

    Given health(ServerHealth value) {
        health = value;
        return this;
    }

    Given connectionsFail(ServerHealth.Cause cause, Duration elapsed) {
        return health(
                new ServerHealth(
                        new ServerHealth.ConnectionFailure(cause, "the error", elapsed),
                        null,
                        null,
                        false));
    }

    Given stalledFor(Duration time) {
        return health(
                new ServerHealth(
                        null, new ServerHealth.Progress("the startup process", time), null, false));
    }

    Given watchdogFails() {
        watchdogCanBeHad = false;
        return this;
    }

    /// A primary said this long ago that it goes on without the store.
    Given promised(String leader, Duration ago) {
        return promised(leader, ago, Map.of());
    }

    Given promised(String leader, Duration ago, Map<String, Lsn> slots) {
        ping =
                new FailsafePromise(
                        new FailsafePing(
                                MemberName.of(leader),
                                conn(leader),
                                api(leader),
                                slots,
                                TTL,
                                false),
                        now - ago.toNanos(),
                        now - ago.toNanos() + TTL.toNanos());
        return this;
    }

    Given leaving() {
        leaving = true;
        return this;
    }

    Given remember(Consumer<MemoryFixture> change) {
        MemoryFixture draft = new MemoryFixture(memory);
        change.accept(draft);
        memory = draft.build();
        return this;
    }

    Given rewind(RewindState state) {
        return remember(m -> m.rewind = state);
    }

    Given steppingDown(
            SteppingDown.Why why, @Nullable String candidate, Duration ago, boolean released) {
        long since = now - ago.toNanos();
        remember(m ->
                m.startOwed =
                        why == SteppingDown.Why.SWITCHOVER || why == SteppingDown.Why.FAILOVER);
        return remember(m ->
                m.steppingDown =
                        new SteppingDown(
                                why,
                                candidate == null ? null : MemberName.of(candidate),
                                since,
                                released ? since : null,
                                null,
                                null));
    }

    /// The server was stopped to hand over to b, who has to have everything within 5 s.
    Given steppingDownWithin5s() {
        return switchover("a", "b")
                .remember(m ->
                        m.steppingDown =
                                new SteppingDown(
                                        SteppingDown.Why.SWITCHOVER,
                                        MemberName.of("b"),
                                        now,
                                        null,
                                        Duration.ofSeconds(5),
                                        null));
    }

    Given notConfigured() {
        configured = false;
        return this;
    }

    Given later(Duration by) {
        now += by.toNanos();
        return this;
    }

    /// Requests to peers take this long.
    Given peersTake(Duration delay) {
        peerDelay = delay;
        return this;
    }

    // ---- what comes of what is done

    Given peer(String name, PeerAnswerBuilder answer) {
        peers.put(MemberName.of(name), answer.said());
        return this;
    }

    Given silent(String name) {
        peers.remove(MemberName.of(name));
        return this;
    }

    Given peerWithoutData(String name) {
        peers.put(MemberName.of(name), new PeerAnswer.Silent("no data", true));
        return this;
    }

    /// To a primary that wants to go on, or with a vote.
    Given consents(String name) {
        return consents(name, null);
    }

    Given consents(String name, @Nullable Lsn position) {
        consents.put(MemberName.of(name), new Consent.Accepted(position));
        return this;
    }

    /// My own word binds me to another.
    Given iAmBound() {
        consents.put(A, new Consent.Denied("bound"));
        return this;
    }

    /// How long it takes until those who are asked for their consent have answered.
    Given answersTake(Duration time) {
        answersTake = time;
        return this;
    }

    Given compared(Divergence result) {
        divergence = result;
        return this;
    }

    Given storeSays(Rule rule, WriteResult result) {
        writes.put(rule, result);
        return this;
    }

    Given refuses(Rule rule) {
        return storeSays(rule, new WriteResult.Refused("not as expected"));
    }

    Given leaseSays(Rule rule, LeaseResult result) {
        leases.put(rule, result);
        return this;
    }

    /// What has changed in the DCS by the time that the lease is granted.
    Given afterGrant(Consumer<Given> change) {
        afterGrant = change;
        return this;
    }

    Given deniesLease(Rule rule) {
        return leaseSays(rule, new LeaseResult.Refused("another has it"));
    }

    Given orderEnds(Rule rule, OrderResult result) {
        orders.put(rule, result);
        return this;
    }

    // ---- the turn

    Observation observation() {
        ClusterSettings settings = ClusterSettings.of(ConfigDocument.of(config));
        assertThat(settings.problems()).hasSize(invalidSettings);
        ConfigDocument document = ConfigDocument.of(config);
        if (view.config() == null && !configMissing) {
            view = view.toBuilder().config(new Versioned<>(document, Revision.of(1))).build();
        }
        if (configured) {
            remember(m -> m.configured = settings);
        }
        return new Observation(
                me,
                settings,
                document,
                silence == null ? new StoreAnswer.Seen(view) : new StoreAnswer.Silent(silence),
                new ScriptedStore().capabilities(),
                postgres,
                lease,
                leaseRefused,
                task,
                requests,
                watchdogHealthy,
                watchdogMargin,
                PostgresFacts.builder()
                        .storageFault(storage)
                        .missingWal(missingWal)
                        .data(data)
                        .health(health)
                        .origin(origin)
                        .commitsWait(commitsWait)
                        .asynchronousDefaults(asynchronousDefaults)
                        .slotsAhead(slotsAhead)
                        .recoveryConflict(recoveryConflict)
                        .delaysReplay(delaysReplay)
                        .hostFault(hostFault)
                        .copied(copied)
                        .walGap(walGap)
                        .redo(redo)
                        .walShortage(walShortage)
                        .slotRecord(slotRecord)
                        .refusesQueries(refusesQueries)
                        .restores(restores)
                        .lastUpstream(lastUpstream)
                        .build(),
                new UpgradeView(UpgradeCodec.decode(view), view.systemId(), local, orphaned, step),
                Sites.of(view, A),
                ping,
                leaving,
                evidence,
                memory,
                now,
                WALL);
    }

    private LocalState local = LocalState.of(null, SYSTEM);
    private boolean orphaned;
    boolean commitsWait;
    boolean asynchronousDefaults;
    @Nullable List<String> slotsAhead;
    boolean recoveryConflict;
    boolean delaysReplay;
    int invalidSettings;
    Duration watchdogMargin = Duration.ZERO;
    boolean copied;
    boolean walGap;
    final Map<MemberName, ClusterRecord> records = new HashMap<>();
    @Nullable Lsn walEnd;
    @Nullable Upstream lastUpstream;
    boolean upstreamInService;
    boolean refusesQueries;
    boolean restores;
    List<String> absentPartners = List.of();
    @Nullable Lsn redo;
    @Nullable WalShortage walShortage;
    @Nullable SlotRecord slotRecord;
    private UpgradeView.@Nullable Run step;

    Given upgrade(UpgradeRecord record) {
        return store(v -> written(v, UpgradeCodec.encode(record)));
    }

    Given local(LocalState value) {
        local = value;
        return this;
    }

    Given site(String name, String site) {
        return member(name, m -> m.extra(MemberExtras.builder().site(site).build()));
    }

    Given orphaned() {
        orphaned = true;
        return this;
    }

    /// A step of the current phase has this result; null while it runs.
    Given step(UpgradeTask kind, @Nullable TaskResult result) {
        step =
                new UpgradeView.Run(
                        new UpgradeStep(kind, UpgradeCodec.decode(view), null), false, result);
        return this;
    }

    private @Nullable TimelineOrigin origin;

    /// What is stored about this promotion, in the notation of a lineage.
    Given origin(String promotion, boolean authorized) {
        origin = new TimelineOrigin(Lineage.parse(promotion).promotions().getLast(), authorized);
        return this;
    }

    Given started(StoredRecords stored) {
        memory = Memory.starting(stored);
        return started(stored.own());
    }

    /// The agent has just started, with this record on its disk.
    Given started(ClusterRecord record) {
        return remember(m -> {
            m.record = record;
            m.lastHealthy = null;
            m.leaderSeenNanos = null;
            m.firstTurnNanos = now;
        });
    }

    private boolean configMissing;

    Given configMissing() {
        configMissing = true;
        return this;
    }

    /// Decides once.
    Step decide() {
        Observation seen = observation();
        Step step = new HaPolicy().decide(seen);
        assertThat(new HaPolicy().decide(seen)).as("the same again").isEqualTo(step);
        RuleHits.note(step.decision().rule());
        assertLawful(step.decision());
        return step;
    }

    /// What no decision may ever be.
    private void assertLawful(Decision decision) {
        if (decision instanceof Decision.Begin(_, PostgresTask begun, _)) {
            assertThat(task)
                    .as("%s while another runs", begun)
                    .isNotInstanceOf(TaskView.Running.class);
            boolean needsLease =
                    begun instanceof PostgresTask.Promote
                            || begun instanceof PostgresTask.StartPrimary;
            assertThat(!needsLease || lease != null).as("%s without the lease", begun).isTrue();
        }
        if (decision instanceof Decision.Hold(_, Duration atMost)) {
            assertThat(atMost).isPositive().isLessThanOrEqualTo(Duration.ofSeconds(10));
        }
    }

    /// Decides, does what can be done at once, and decides again, until there is something to wait
    /// for.
    CycleResult runCycle() {
        List<Step> steps = new ArrayList<>();
        evidence = Evidence.NONE;
        String silenceBefore = silence;
        for (int round = 0; round < ROUNDS_MAX; round++) {
            Step step = decide();
            steps.add(step);
            memory = step.memory();
            configured = false;
            if (task instanceof TaskView.Ended) {
                task = TaskView.IDLE;
            }
            if (this.step != null && this.step.result() != null) {
                this.step = null;
            }
            Outcome outcome = done(step.decision());
            if (outcome == null) {
                evidence = Evidence.NONE;
                silence = silenceBefore;
                return new CycleResult(steps, this);
            }
            // As in the engine, the rest of the cycle has no view.
            if (outcome instanceof Outcome.OfWrite(WriteResult.Unknown(String problem))) {
                silence = problem;
            }
            evidence = evidence.with(step.decision().rule(), outcome);
        }
        throw new AssertionError("no end: " + new CycleResult(steps, this).rules());
    }

    /// @return null where a new look has to show what came of it
    private @Nullable Outcome done(Decision decision) {
        return switch (decision) {
            case Decision.Hold _,
                    Decision.Begin _,
                    Decision.Cancel _,
                    Decision.BeginStep _,
                    Decision.CancelStep _,
                    Decision.Fence _,
                    Decision.Answer _,
                    Decision.Exit _ ->
                    null;
            case Decision.AskPeers(_, var asked) -> {
                Map<MemberName, PeerAnswer> answers = new HashMap<>();
                asked.forEach(p ->
                        answers.put(
                                p.name(),
                                peers.getOrDefault(p.name(), new PeerAnswer.Silent("timeout"))));
                evidence = evidence.withPeers(answers);
                later(peerDelay);
                yield Outcome.NONE;
            }
            case Decision.AskConsent(_, var asked, _, _) -> consented(asked);
            case Decision.AskVotes(_, var asked, _) -> consented(asked);
            case Decision.Compare(_, Upstream source) -> {
                evidence = evidence.withDivergence(source, divergence);
                yield Outcome.NONE;
            }
            case Decision.AskSlots _ ->
                    new Outcome.OfOrder(orders.getOrDefault(decision.rule(), OrderResult.DONE));
            case Decision.AskPartners _ -> new Outcome.OfPartners(absentPartners);
            case Decision.AskRecords _ -> new Outcome.OfRecords(records);
            case Decision.AskUpstream _ -> new Outcome.OfUpstream(upstreamInService);
            case Decision.ReadWalEnd _ -> new Outcome.OfWalEnd(walEnd);
            case Decision.Operate(Rule rule, var order) -> {
                OrderResult result = orders.getOrDefault(rule, OrderResult.DONE);
                if (result instanceof OrderResult.Done
                        && order instanceof PostgresOrder.SetSynchronousStandbys(String names)
                        && postgres instanceof LocalPostgres.Primary p) {
                    postgres =
                            new LocalPostgres.Primary(
                                    p.server(),
                                    p.position(),
                                    names,
                                    p.synchronousCommit(),
                                    p.history(),
                                    p.checkpointed());
                }
                yield new Outcome.OfOrder(result);
            }
            case Decision.Guard(_, boolean on) -> new Outcome.OfGuard(!on || watchdogCanBeHad);
            case Decision.Coordinate(Rule rule, CoordinationStep step) -> coordinated(rule, step);
        };
    }

    private Outcome consented(Set<Peer> asked) {
        Map<MemberName, Consent> answers = new HashMap<>();
        asked.forEach(p ->
                answers.put(
                        p.name(), consents.getOrDefault(p.name(), new Consent.Denied("timeout"))));
        answers.put(A, consents.getOrDefault(A, new Consent.Accepted(null)));
        evidence = evidence.withConsents(answers);
        now += answersTake.toNanos();
        return Outcome.NONE;
    }

    private Outcome coordinated(Rule rule, CoordinationStep step) {
        WriteResult result = writes.getOrDefault(rule, new WriteResult.Applied(Revision.of(2)));
        return switch (step) {
            case CoordinationStep.Acquire _ -> {
                LeaseGrant grant = new LeaseGrant(A, Revision.of(2), "a", TTL);
                LeaseResult answer = leases.getOrDefault(rule, new LeaseResult.Granted(grant));
                if (answer instanceof LeaseResult.Granted) {
                    lease = ScriptedStore.lease(A, TTL, now + TTL.toNanos());
                    leader("a");
                    afterGrant.accept(this);
                }
                yield new Outcome.OfLease(answer);
            }
            case CoordinationStep.Release _ -> {
                lease = null;
                if (result.isApplied()) {
                    leader(null);
                }
                yield new Outcome.OfWrite(result);
            }
            case CoordinationStep.Abandon _ -> {
                lease = null;
                yield Outcome.NONE;
            }
            case CoordinationStep.Write(DcsEntry entry, _) -> {
                if (result.isApplied()) {
                    store(v -> written(v, entry));
                }
                yield new Outcome.OfWrite(result);
            }
            case CoordinationStep.Delete(DcsKey key, _) -> {
                if (result.isApplied() && key.equals(DcsKey.SYNC)) {
                    store(v -> v.sync(new Versioned<>(SyncState.EMPTY, ClusterView.ABSENT)));
                }
                if (result.isApplied() && key.equals(DcsKey.STATUS)) {
                    store(v -> v.status(ClusterStatus.UNKNOWN));
                }
                if (result.isApplied() && key.equals(DcsKey.HISTORY)) {
                    store(v -> v.history(null));
                }
                if (result.isApplied() && key.equals(DcsKey.INITIALIZE)) {
                    store(v -> v.initialization(new Initialization.Absent()));
                }
                yield new Outcome.OfWrite(result);
            }
        };
    }

    private static ClusterView.Builder written(ClusterView.Builder v, DcsEntry entry) {
        Revision revision = Revision.of(2);
        return switch (entry) {
            case DcsEntry.Initialize(var id) ->
                    v.initialization(
                            id == null
                                    ? new Initialization.InProgress(revision)
                                    : new Initialization.Done(id));
            case DcsEntry.Config(var document) -> v.config(new Versioned<>(document, revision));
            case DcsEntry.Status(var status) -> v.status(status);
            case DcsEntry.Sync(var state) -> v.sync(new Versioned<>(state, revision));
            case DcsEntry.Failover(var request) ->
                    v.failover(request == null ? null : new Versioned<>(request, revision));
            case DcsEntry.History(var history) -> v.history(history);
            case DcsEntry.Failsafe(var list) -> v.failsafe(new Versioned<>(list, revision));
            case DcsEntry.Upgrade(var document) -> v.upgrade(new Versioned<>(document, revision));
            case DcsEntry.Member(var status) -> v.member(status);
        };
    }

    private @Nullable HostFault hostFault;

    /// The agent has not been able to run `pg_controldata` for so long.
    Given hostFault(Duration elapsed) {
        hostFault = new HostFault("pg_controldata timed out", elapsed);
        return this;
    }
}
