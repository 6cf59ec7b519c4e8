package io.tamada.ha.runtime;

import io.tamada.ha.HaEvent;
import io.tamada.ha.HaListener;
import io.tamada.ha.HaStatus;
import io.tamada.ha.TurnTimes;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.DuplicateName;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.election.Obstacles;
import io.tamada.ha.policy.questions.recovery.Problems;
import io.tamada.ha.policy.questions.standby.ReadFitness;
import io.tamada.ha.policy.state.BootstrapState;
import io.tamada.ha.policy.state.Heartbeat;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.upgrade.UpgradeRecord;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Publishes the results of the HA loop: the status snapshot, the member key and events.
final class StatusPublisher {

    private static final System.Logger LOG = System.getLogger("io.tamada.ha");

    /// The Patroni version published to a mixed cluster. Patroni members use it to select
    /// compatibility behavior.
    static final String COMPATIBLE_VERSION = "4.1.4";

    private final EngineContext context;
    private final Observer observer;
    private final TaskSlot tasks;
    private final Journal journal;
    private final MemberPublisher publisher;
    private final FailedActions failures;
    private final String software;
    private final Events events = new Events();
    private final RoleAnnouncer roles;

    private final Queue<Mailbox> waiting = new ConcurrentLinkedQueue<>();
    private final RefreshRateLimiter refreshLimiter;

    // Written only by the HA loop.
    private final AtomicLong cyclesStarted = new AtomicLong();
    private volatile long cyclePublished;
    private volatile long fencedInCycle = -1;
    private volatile HaStatus status;
    private HaStatus lastEmitted;
    private @Nullable HeldLease lastLease;
    private final Alarms alarms;

    StatusPublisher(
            EngineContext context,
            Observer observer,
            TaskSlot tasks,
            Journal journal,
            String software) {
        this.context = context;
        this.alarms = new Alarms(System.getLogger("io.tamada.ha"), context.scope());
        this.observer = observer;
        this.tasks = tasks;
        this.journal = journal;
        this.software = software;
        this.roles = new RoleAnnouncer(context, observer, events);
        this.publisher = new MemberPublisher(context.store(), context.time());
        this.failures = new FailedActions(context.time());
        this.refreshLimiter = new RefreshRateLimiter(context.time().nanos());
        this.status = before();
        this.lastEmitted = status;
    }

    private HaStatus before() {
        long now = context.time().nanos();
        return HaStatus.builder(context.scope(), observer.me(), observer.settings())
                .viewAtNanos(now)
                .turnAtNanos(now)
                .nextTurnNanos(now)
                .build();
    }

    HaStatus status() {
        boolean fenced = cyclePublished <= fencedInCycle;
        HaStatus last = status;
        return fenced && last.postgres() instanceof LocalPostgres.Primary
                ? last.toBuilder()
                        .postgres(new LocalPostgres.Stopping(null, true))
                        .state(PostgresState.STOPPING)
                        .build()
                : last;
    }

    /// Notes that the server is being stopped without the HA loop, which may be blocked for good.
    /// The other members elect nobody while this one reports a primary.
    void fenced() {
        fencedInCycle = cyclesStarted.get();
    }

    /// Waits for the snapshot of an HA cycle that has not started yet.
    ///
    /// Does not wait during a leader race, whose cycles wait for the other members in turn. Callers
    /// that exceed the [rate limit][RefreshRateLimiter] wait slightly longer.
    ///
    /// @return whether [#status] is now that snapshot or a later one
    boolean refresh(Duration atMost, Runnable wake) throws InterruptedException {
        if (status.generation() != null) {
            return false;
        }
        Mailbox signal = context.mailboxes().get();
        waiting.add(signal);
        try {
            long wanted = cyclesStarted.get() + 1;
            long until = context.time().nanos() + atMost.toNanos();
            long next = refreshLimiter.nextNanos();
            awaitCycle(wanted, signal, next - until < 0 ? next : until);
            if (cyclesStarted.get() < wanted && next - context.time().nanos() <= 0) {
                wake.run();
            }
            awaitCycle(wanted, signal, until);
            return cyclePublished >= wanted;
        } finally {
            waiting.remove(signal);
        }
    }

    private void awaitCycle(long wanted, Mailbox signal, long until) throws InterruptedException {
        while (cyclePublished < wanted
                && status.generation() == null
                && until - context.time().nanos() > 0) {
            var _ = signal.await(until);
        }
    }

    /// Marks the start of a cycle, whose snapshot will be newer than this call.
    void cycleStarted() {
        refreshLimiter.recordCycle(context.time().nanos());
        cyclesStarted.incrementAndGet();
    }

    private void show(HaStatus now) {
        status = now;
        cyclePublished = cyclesStarted.get();
        waiting.forEach(signal -> signal.post(WakeReason.REQUEST));
    }

    Subscription listen(HaListener listener) {
        return events.listen(listener);
    }

    RoleAnnouncer roles() {
        return roles;
    }

    // ---- end of a cycle

    void publish(Observation seen, Step step, long nextCycleNanos, TurnTimes times)
            throws InterruptedException {
        failures.cycleEnded(
                seen.evidence().outcomes(), seen.view() != null ? publisher.error() : null);
        String generation = step.memory().election().generation();
        var end = new CycleEnd(context.time().nanos(), nextCycleNanos, times, generation);
        HaStatus now = snapshot(seen, step, end);
        show(now);
        roles.cycleEnded(now.role(), now.decision());
        publishKey(now, seen, step);
        emit(lastEmitted, now);
        lastEmitted = now;
    }

    private void publishKey(HaStatus now, Observation seen, Step step) throws InterruptedException {
        if (seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                && !DuplicateName.isTaken(seen)) {
            var timings = seen.settings().timings();
            publisher.publish(
                    DuplicateName.isForeign(seen) || hasUnpublishedUpgrade(seen)
                            ? view.toBuilder().withoutMember(context.name()).build()
                            : view,
                    member(now, seen, step.memory()),
                    seen.lease() != null,
                    timings.ttl(),
                    timings.loopWait(),
                    () -> observer.deadlines().store(seen.settings()));
            context.peers()
                    .keepWarm(List.copyOf(Candidates.members(context.name(), view).values()));
        }
    }

    /// Called before a cycle waits for other members. Several timeouts in a row could outlast a
    /// standby's key, and the leader would then take it for lost and commit without it.
    void beforeWait(Observation seen) throws InterruptedException {
        if (seen.store() instanceof StoreAnswer.Seen
                && seen.lease() == null
                && seen.postgres() instanceof LocalPostgres.Standby) {
            publisher.keepSession(
                    seen.settings().timings().ttl(), observer.deadlines().store(seen.settings()));
        }
    }

    /// Positions are published once per `loop_wait`, but an upgrade waits for the one that shows
    /// its first commit.
    private static boolean hasUnpublishedUpgrade(Observation seen) {
        UpgradeRecord record = seen.upgrade().record();
        MemberStatus key = seen.viewOrEmpty().member(seen.me().name());
        return record != null
                && record.phase() == UpgradeRecord.Phase.UPGRADED
                && key != null
                && seen.upgrade().hasNewVersion()
                && seen.postgres() instanceof LocalPostgres.Standby standby
                && record.isReplayedAt(standby.replayed())
                && !record.isReplayedAt(key.replayed());
    }

    /// Updates the snapshot during a cycle, so that client routing changes immediately. A new
    /// primary, or one that has released its lease, has much to do before the cycle ends. Poolers
    /// and Kubernetes Services follow the member key, so a promotion is published there too.
    ///
    /// Callers that wait for the end of a cycle keep waiting, and no position is reported as final.
    void showChange(Observation seen, Step step) throws InterruptedException {
        HaStatus before = status;
        boolean leads = expiryNanos(step) != null;
        if (leads != (before.leaseEdgeNanos() != null)
                || !shown(seen).getClass().equals(before.postgres().getClass())) {
            var end =
                    new CycleEnd(
                            before.turnAtNanos(), before.nextTurnNanos(), before.turnTimes(), null);
            status = snapshot(seen, step, end);
            if (seen.lease() != null
                    && seen.task() instanceof TaskView.Ended(PostgresTask.Promote _, var result)
                    && result.succeeded()) {
                publishKey(status, seen, step);
            }
        }
    }

    /// Health checks fail before the lease is released.
    private @Nullable Long expiryNanos(Step step) {
        return RoleAnnouncer.releases(step.decision()) ? null : observer.expiryNanos();
    }

    /// The state at the end of the last cycle.
    ///
    /// @param generation null unless the position was final
    private record CycleEnd(
            long atNanos, long nextNanos, TurnTimes times, @Nullable String generation) {}

    private LocalPostgres shown(Observation seen) {
        return seen.upgrade().suspendsFailover()
                ? SuspendedStatus.postgres(seen)
                : observer.postgres();
    }

    private HaStatus snapshot(Observation seen, Step step, CycleEnd last) {
        Memory memory = step.memory();
        boolean suspended = seen.upgrade().suspendsFailover();
        LocalPostgres postgres = shown(seen);
        // In maintenance mode the agent does not demote a primary that an operator has stopped.
        boolean crashed = postgres instanceof LocalPostgres.Stopped stopped && stopped.crashed();
        boolean keepsRole = seen.lease() != null || (seen.settings().paused() && crashed);
        LocalPostgres.Server server = postgres.running();
        Tags inForce =
                suspended
                        ? SuspendedStatus.tags(seen.me().tags(), memory.upgrade())
                        : memory.standby().stream().inForce(seen.me().tags());
        if (seen.facts().refusesQueries() || (!suspended && ReadFitness.isUnfit(seen, memory))) {
            Map<String, Object> withoutReads = new LinkedHashMap<>(inForce.all());
            withoutReads.put("noloadbalance", true);
            inForce = new Tags(withoutReads);
        }
        Tags tags =
                memory.requests().syncDutyReleasedAtNanos() == null
                        ? inForce
                        : inForce.withoutSyncDuty();
        Set<PromotionObstacle> obstacles = suspended ? Set.of() : Obstacles.of(seen, memory);
        TaskView task = tasks.view();
        if (task instanceof TaskView.Running(PostgresTask.Reinitialize _, _, _)) {
            alarms.copyBegins();
        }
        List<Problem> reported = new ArrayList<>(context.postgres().currentProblems());
        reported.addAll(memory.upgrade().problems(seen.now()));
        reported.addAll(OldAgents.problems(observer.lastView(), seen.me().name()));
        reported.addAll(failures.problems());
        reported.addAll(context.store().problems());
        reported.addAll(context.problems().get());
        List<Alarm> current = alarms.of(seen, step, postgres, reported);
        return HaStatus.builder(context.scope(), seen.me(), seen.settings())
                .tags(tags)
                .view(observer.lastView())
                .viewAtNanos(observer.lastViewNanos())
                .storeSeenAt(observer.lastViewWall())
                .storeReachable(seen.view() != null)
                .postgres(postgres)
                .state(MemberStates.state(postgres, task, tasks.state(), seen.settings().paused()))
                .role(MemberStates.role(postgres, keepsRole, seen.settings().isStandbyCluster()))
                .systemId(postgres.systemId())
                .pendingRestart(server == null ? PendingRestart.NONE : server.pendingRestart())
                .scheduledRestart(memory.requests().scheduledRestart())
                .leaseEdgeNanos(expiryNanos(step))
                .failsafeActive(
                        memory.lease().consentUntilNanos() != 0
                                || (seen.view() == null && seen.bindingPromise() != null))
                .watchdogFailed(suspended || Obstacles.exclude(obstacles))
                .alarm(Alarms.text(current))
                .generation(suspended ? null : last.generation())
                .task(
                        suspended
                                ? "major upgrade"
                                : task instanceof TaskView.Running(var running, _, _)
                                        ? running.title()
                                        : null)
                .taskDetail(suspended ? memory.upgrade().activity().text() : tasks.detail())
                .rule(step.decision().rule().label())
                .decision(step.says())
                .turnAtNanos(last.atNanos())
                .nextTurnNanos(last.nextNanos())
                .decisionsByRule(journal.counts())
                .turnTimes(last.times())
                .lineage(
                        suspended && !postgres.isUp()
                                ? Lineage.UNKNOWN
                                : seen.data().lineage().recent())
                .obstacles(obstacles)
                .alarms(current)
                .build();
    }

    // ---- member key

    private MemberStatus member(HaStatus now, Observation seen, Memory memory) {
        MemberStatus.Builder b =
                MemberStatus.builder(seen.me().name())
                        .connUrl(seen.me().connUrl())
                        .proxyUrl(seen.me().proxyUrl())
                        .apiUrl(seen.me().apiUrl())
                        .state(now.state())
                        .role(now.role())
                        .version(COMPATIBLE_VERSION)
                        .tags(now.tags().published())
                        .pendingRestart(now.pendingRestart())
                        .scheduledRestart(now.scheduledRestart())
                        .paused(seen.settings().paused())
                        .extra(own(now, seen, memory));
        switch (now.postgres()) {
            case LocalPostgres.Primary p ->
                    b.position(p.position())
                            .timeline(p.server().timeline())
                            .checkpointAfterPromote(p.checkpointed() ? null : Boolean.FALSE);
            case LocalPostgres.Standby s ->
                    b.position(s.position())
                            .received(known(s.received()))
                            .replayed(known(s.replayed()))
                            .replicationState(s.replicationState())
                            .timeline(s.server().timeline());
            case LocalPostgres.NoData _,
                    LocalPostgres.Stopped _,
                    LocalPostgres.Starting _,
                    LocalPostgres.Stopping _,
                    LocalPostgres.Unresponsive _ -> {
                // No positions are known.
            }
        }
        return b.build();
    }

    /// Returns the fields that Patroni does not publish.
    private MemberExtras own(HaStatus now, Observation seen, Memory memory) {
        boolean aboutToRun =
                now.postgres().running() == null
                        && Problems.of(seen, memory).isEmpty()
                        && !now.watchdogFailed();
        // The others wait for this member until it has data again, even if a copy fails.
        boolean replacesData =
                memory.standby().clonedForWalNanos() != null
                        && (now.postgres() instanceof LocalPostgres.NoData
                                || tasks.view()
                                        instanceof
                                        TaskView.Running(PostgresTask.Reinitialize _, _, _));
        MemberExtras.Builder own =
                MemberExtras.builder()
                        .software(software)
                        .site(seen.site())
                        .alarm(now.alarm())
                        .alarms(now.alarms())
                        .location(seen.data().location())
                        .obstacles(
                                now.obstacles().stream()
                                        .sorted()
                                        .map(PromotionObstacle::code)
                                        .toList())
                        .lineage(now.lineage())
                        .dataTimeline(aboutToRun ? now.postgres().timeline() : null)
                        .claimsRestart(memory.requests().restartTurn() != null)
                        .restores(BootstrapState.publishesRestore(seen))
                        .waitsForLease(Heartbeat.isPublished(seen))
                        .lacksWal(seen.missingWal() != null || replacesData);
        HeldLease lease = Heartbeat.isPublished(seen) ? leaseActedOn(seen, memory) : null;
        if (lease != null) {
            own.leaseRenewal(Long.toHexString(lease.edgeNanos())).leaseTtl(lease.grant().ttl());
        }
        if (now.taskDetail() != null) {
            own.progress(
                    (seen.upgrade().suspendsFailover() ? "major upgrade: " : "")
                            + now.taskDetail());
        }
        return own.build();
    }

    /// A lost lease is published until the server has stopped. A released lease is not.
    private @Nullable HeldLease leaseActedOn(Observation seen, Memory memory) {
        SteppingDown down = memory.steppingDown();
        boolean over =
                !seen.postgres().mayAcceptWrites()
                        || (down != null && down.releasedAtNanos() != null);
        lastLease = seen.lease() != null || over ? seen.lease() : lastLease;
        return lastLease;
    }

    private static @Nullable Lsn known(Lsn position) {
        return position.isZero() ? null : position;
    }

    // ---- events

    void taskEnded(TaskView.Ended ended) {
        alarms.taskEnded(ended, context.time().nanos());
        emit(
                new HaEvent.TaskEnded(
                        context.time().wall(),
                        ended.task().title(),
                        String.valueOf(ended.result())));
    }

    private void emit(HaStatus before, HaStatus now) {
        Instant at = context.time().wall();

        if (before.state() != now.state()) {
            emit(new HaEvent.StateChanged(at, before.state(), now.state()));
        }
        if (!Objects.equals(leader(before), leader(now))) {
            emit(new HaEvent.LeaderChanged(at, leader(now)));
        }
        emitMemberEvents(at, before.view(), now.view());
        if (before.storeReachable() && !now.storeReachable()) {
            emit(new HaEvent.StoreSilent(at, now.decision()));
        }
        if (!before.storeReachable() && now.storeReachable()) {
            emit(new HaEvent.StoreBack(at));
        }
        ClusterSettings settings = now.settings();
        if (!before.settings().equals(settings)) {
            settings.problems().forEach(p -> LOG.log(Level.WARNING, "configuration: " + p));
            emit(new HaEvent.ConfigChanged(at, settings));
        }
        if (!before.rule().equals(now.rule())) {
            emit(new HaEvent.Decided(at, now.rule(), now.decision()));
        }
    }

    @SuppressWarnings("ReferenceEquality") // a fast path; distinct views are compared below
    private void emitMemberEvents(
            Instant at, @Nullable ClusterView before, @Nullable ClusterView now) {
        if (now == null || now == before) {
            return;
        }
        Map<MemberName, MemberStatus> known = before == null ? Map.of() : before.members();
        now.members()
                .forEach((name, member) -> {
                    MemberStatus last = known.get(name);
                    String state = stateWord(member);
                    if (last == null
                            || !last.role().equals(member.role())
                            || !stateWord(last).equals(state)) {
                        emit(new HaEvent.MemberChanged(at, name, member.role(), state));
                    }
                });
        known.keySet().stream()
                .filter(name -> !now.members().containsKey(name))
                .forEach(name -> emit(new HaEvent.MemberChanged(at, name, null, null)));
    }

    private static String stateWord(MemberStatus member) {
        String streaming = member.replicationState();
        return streaming == null || streaming.isEmpty() ? member.state() : streaming;
    }

    private static @Nullable MemberName leader(HaStatus s) {
        return s.view() == null ? null : s.view().leaderName();
    }

    private void emit(HaEvent event) {
        events.add(event);
        events.deliver();
    }
}
