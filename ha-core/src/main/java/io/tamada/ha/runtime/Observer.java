package io.tamada.ha.runtime;

import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.internal.LeaseKeeper;
import io.tamada.ha.limits.UnreadConfig;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.model.internal.MemberTags;
import io.tamada.ha.model.internal.StoredRecords;
import io.tamada.ha.policy.Evidence;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.WriteAuthority;
import io.tamada.ha.policy.questions.election.TimelineOrigins;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.questions.standby.CopiedData;
import io.tamada.ha.policy.state.LeaseState;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.upgrade.UpgradeView;
import java.time.Instant;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Collects the observation. Each HA cycle reads the DCS and probes PostgreSQL once, and again only
/// after an action on them.
///
/// A routine cycle starts with the cached state of a DCS that pushes changes. That is sufficient
/// only for decisions that change little or nothing. Before any action that other members rely on,
/// the state is [read again][#rereadIfCached()].
final class Observer {

    private final EngineContext context;
    private final Deadlines deadlines;
    private final TaskSlot tasks;
    private final Requests requests;
    private final FailsafeVoteState voteState;
    private final UpgradeObserver upgrades;
    private final ElectionRequests electionRequests;

    private volatile MemberSettings me;
    private volatile boolean shuttingDown;
    private volatile boolean isSteppingDownAfterFailure;
    private volatile @Nullable String site;

    private boolean confirmed;
    private volatile LeaseState leaseState = LeaseState.NONE;
    private final RenewalTiming renewals = new RenewalTiming();

    private volatile StoredRecords records;
    private ConfigDocument ownConfig;
    private volatile ClusterSettings settings;
    private StoreAnswer store = new StoreAnswer.Silent("not read yet");
    private boolean postgresStale = true;
    private volatile LocalPostgres postgres = new LocalPostgres.NoData("not probed yet");
    private @Nullable ClusterView lastView;
    private long lastViewNanos;
    private @Nullable Instant lastViewWall;

    Observer(
            EngineContext context,
            MemberSettings me,
            TaskSlot tasks,
            Requests requests,
            FailsafeVoteState voteState) {
        this.context = context;
        this.me = me;
        this.tasks = tasks;
        this.requests = requests;
        this.voteState = voteState;
        this.upgrades = new UpgradeObserver(context);
        this.electionRequests = new ElectionRequests(context);
        this.deadlines = new Deadlines(context.time(), this::expiryNanos, context.watchdog());
        this.records = context.records().read();
        this.ownConfig = context.ownConfig();
        this.settings = ClusterSettings.of(ownConfig);
    }

    /// Starts an HA cycle.
    ///
    /// @param why empty if only the timer triggered it
    void beginCycle(Set<WakeReason> why) throws InterruptedException {
        boolean routine = why.isEmpty() || why.equals(Set.of(WakeReason.HEARTBEAT));
        renewals.cycleStarted(why.contains(WakeReason.HEARTBEAT));
        postgresStale = true;
        // A watch does not detect a hung DCS, and failsafe consent must be requested early.
        boolean mayNeedConsent =
                settings.failsafe() != FailsafeMode.OFF && context.keeper().current() != null;
        read(!routine || mayNeedConsent);
    }

    /// Ensures that the DCS state was read in this cycle.
    ///
    /// @return false if it already was; true if a new observation is needed
    boolean rereadIfCached() throws InterruptedException {
        if (confirmed) {
            return false;
        }
        read(true);
        return true;
    }

    /// Replaces the view, even if it was read in this cycle.
    void readAgain() throws InterruptedException {
        read(true);
    }

    private void read(boolean bypassCache) throws InterruptedException {
        confirmed = bypassCache;
        Deadline by = deadlines.store(settings);
        long asked = context.time().nanos();
        switch (bypassCache ? context.store().read(by) : context.store().readRecent(by)) {
            case ReadResult.Seen(ClusterView view) -> acceptView(view, asked);
            case ReadResult.Unknown(String problem) -> markDcsUnreachable(problem);
        }
    }

    /// Records a failed DCS request. Another request in this cycle would only delay the necessary
    /// action.
    void markDcsUnreachable(String problem) {
        store = new StoreAnswer.Silent(problem);
        confirmed = true;
    }

    private void acceptView(ClusterView stored, long asked) {
        ClusterView view = upgrades.filterView(stored);
        store = new StoreAnswer.Seen(view);
        lastView = view;
        context.peers().expectCluster(context.scope(), view);
        lastViewNanos = asked;
        lastViewWall = context.time().wall();
        ConfigDocument config = ownConfig;
        if (view.config() != null) {
            config = view.config().value();
        } else if (view.unreadConfig() != null) {
            config = UnreadConfig.applyTo(ownConfig, view.unreadConfig());
        }
        if (!config.equals(ownConfig) && !records.own().supersedesConfig(view, ownConfig)) {
            ownConfig = config;
            settings = ClusterSettings.of(ownConfig);
            context.keeper().useTtl(settings.timings().ttl());
        }
    }

    private LocalPostgres probe() throws InterruptedException {
        PostgresControl server = context.postgres();
        LocalPostgres seen = server.look(deadlines.probe(settings));
        if (server.maintain(seen)) {
            seen = server.look(deadlines.probe(settings));
            boolean _ = server.maintain(seen);
        }
        return seen;
    }

    Observation observe(Memory memory, Evidence evidence) throws InterruptedException {
        // Read the task first, so that a probe after its end sees its effects.
        TaskView task = tasks.view();
        UpgradeView.Run step = tasks.step();
        if (postgresStale
                || task instanceof TaskView.Ended
                || (step != null && step.result() != null)) {
            if (store instanceof StoreAnswer.Seen(ClusterView view)) {
                context.postgres().expectSystemId(view.systemId());
                context.postgres().expectStatus(view.status());
                context.postgres()
                        .expectTimelines(
                                memory.upgrade().suspended()
                                        ? Set.of()
                                        : Timelines.ofCluster(view, settings));
            }
            postgres = probe();
            postgresStale = false;
            // The probe shows no progress for a task that has just ended, as if it were a wait.
            if (task instanceof TaskView.Running && tasks.view() instanceof TaskView.Ended) {
                return observe(memory, evidence);
            }
        }
        UpgradeView upgrade =
                upgrades.observe(step, task, postgres, store instanceof StoreAnswer.Seen);
        // Read the clock before the promises, so that any promise missing here has a later
        // timestamp.
        long now = context.time().nanos();
        discardStaleView(now);
        PostgresFacts facts = context.postgres().facts();
        Observation seen =
                new Observation(
                        me(),
                        settings,
                        ownConfig,
                        store,
                        context.store().capabilities(),
                        postgres,
                        context.keeper().current(),
                        context.keeper().wasRefused(),
                        task,
                        requests.pending(),
                        context.watchdog().isHealthy(),
                        context.watchdog().safetyMargin(settings.timings().ttl()),
                        facts,
                        upgrade,
                        site,
                        voteState.promiseToAnother(),
                        shuttingDown,
                        evidence,
                        memory,
                        now,
                        context.time().wall());
        TimelineOrigin origin = upgrade.suspendsFailover() ? null : TimelineOrigins.toStore(seen);
        if (origin != null) {
            context.postgres().storeTimelineOrigin(origin);
        }
        if (facts.copied() && !CopiedData.isBehind(seen)) {
            context.postgres().caughtUp();
        }
        return seen;
    }

    /// Treats the DCS as unreachable if its last response is older than the ttl, as after a host
    /// suspend. Another member's lease may have begun and expired in that time, so the old view of
    /// the leader key proves nothing.
    private void discardStaleView(long now) {
        if (store instanceof StoreAnswer.Seen && isViewStale(now)) {
            store = new StoreAnswer.Silent("the last response is older than ttl");
        }
    }

    boolean isViewStale(long now) {
        return now - lastViewNanos > settings.timings().ttl().toNanos();
    }

    /// Forces a new probe after an action on PostgreSQL.
    void postgresChanged() {
        postgresStale = true;
    }

    /// Updates the view after this member's own write was applied.
    void updateView(UnaryOperator<ClusterView> change) {
        if (store instanceof StoreAnswer.Seen(ClusterView view)) {
            acceptView(change.apply(view), lastViewNanos);
        }
    }

    /// Copies the parts of the policy's memory that other threads need.
    void remember(Memory memory) {
        leaseState = memory.lease();
        records = memory.cluster().stored();
        context.records().save(records);
        SteppingDown down = memory.steppingDown();
        isSteppingDownAfterFailure = down != null && down.why() == SteppingDown.Why.FAILED_POSTGRES;
        renewals.record(memory.cluster().heartbeat());
    }

    /// Returns this member's records of the cluster state. Thread-safe.
    StoredRecords records() {
        return records;
    }

    /// Whether this leader is stepping down after a failure. Thread-safe.
    boolean isSteppingDownAfterFailure() {
        return isSteppingDownAfterFailure;
    }

    /// Whether a change of a member key may be the leader's next renewal, whose time must be
    /// recorded.
    boolean expectsHeartbeat(long now) {
        return renewals.mayBeRenewal(now);
    }

    /// Returns this member's current right to accept writes, including the latest renewal.
    /// Thread-safe.
    WriteAuthority authority() {
        LeaseKeeper keeper = context.keeper();
        return WriteAuthority.of(keeper.current(), keeper.wasRefused(), leaseState);
    }

    /// Returns when the right to accept writes expires; null if this member has none.
    @Nullable Long expiryNanos() {
        WriteAuthority authority = authority();
        return authority.isNone() ? null : authority.untilNanos();
    }

    void useMemberSettings(MemberSettings value) {
        me = value;
    }

    void useSite(@Nullable String value) {
        site = value;
    }

    @Nullable String site() {
        return site;
    }

    /// Returns the member's settings, with the tags that the dynamic configuration gives it.
    MemberSettings me() {
        MemberSettings own = me;
        return own.withTags(MemberTags.effective(settings.document(), own.name(), own.tags()));
    }

    void requestShutdown() {
        shuttingDown = true;
    }

    boolean isShuttingDown() {
        return shuttingDown;
    }

    UpgradeObserver upgrades() {
        return upgrades;
    }

    ElectionRequests electionRequests() {
        return electionRequests;
    }

    Deadlines deadlines() {
        return deadlines;
    }

    ClusterSettings settings() {
        return settings;
    }

    StoreAnswer store() {
        return store;
    }

    LocalPostgres postgres() {
        return postgres;
    }

    @Nullable ClusterView lastView() {
        return lastView;
    }

    long lastViewNanos() {
        return lastViewNanos;
    }

    @Nullable Instant lastViewWall() {
        return lastViewWall;
    }

    /// Whether PostgreSQL accepts writes or a task is about to make it do so, according to the
    /// latest information, even during a cycle. Thread-safe.
    boolean mayAcceptWrites() {
        // Read the task first: once its end has been processed, the server has been probed again.
        PostgresTask task =
                switch (tasks.view()) {
                    case TaskView.Idle() -> null;
                    case TaskView.Running(PostgresTask running, _, _) -> running;
                    case TaskView.Ended(PostgresTask ended, _) -> ended;
                };
        return (task != null && TaskView.makesWritable(task)) || postgres.mayAcceptWrites();
    }
}
