package io.tamada.ha.runtime;

import io.tamada.ha.HaListener;
import io.tamada.ha.HaStatus;
import io.tamada.ha.TurnTimes;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.DuplicateName;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.upgrade.UpgradeRecord;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/// Publishes the results of the HA loop: the status snapshot, the member key and events.
final class StatusPublisher {

    private final EngineContext context;
    private final Observer observer;

    private final StatusSnapshots snapshots;
    private final MemberKey memberKey;
    private final StatusEvents changes;
    private final MemberPublisher publisher;
    private final FailedActions failures;

    private final Events events = new Events();
    private final RoleAnnouncer roles;

    private final Queue<Mailbox> waiting = new ConcurrentLinkedQueue<>();
    private final RefreshRateLimiter refreshLimiter;

    // Written only by the HA loop.
    private final AtomicLong cyclesStarted = new AtomicLong();
    private volatile long cyclePublished;
    private volatile long fencedInCycle = -1;
    private volatile HaStatus status;

    StatusPublisher(
            EngineContext context,
            Observer observer,
            TaskSlot tasks,
            Journal journal,
            String software) {
        this.context = context;

        this.observer = observer;
        this.memberKey = new MemberKey(tasks, software);
        this.roles = new RoleAnnouncer(context, observer, events);
        this.publisher = new MemberPublisher(context.store(), context.time());
        this.failures = new FailedActions(context.time());
        this.refreshLimiter = new RefreshRateLimiter(context.time().nanos());
        this.snapshots = new StatusSnapshots(context, observer, tasks, journal, failures);
        this.status = snapshots.first();
        this.changes = new StatusEvents(context.time(), events, status);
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

    /// Records that the server is being stopped without the HA loop, which may be blocked
    /// permanently. The status must show the stop, because the other members elect no leader while
    /// this one reports a primary.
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

    private void publishSnapshot(HaStatus now) {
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
        var end =
                new StatusSnapshots.CycleEnd(
                        context.time().nanos(), nextCycleNanos, times, generation);
        HaStatus now = snapshots.of(seen, step, end);
        publishSnapshot(now);
        roles.cycleEnded(now.role(), now.decision());
        publishKey(now, seen, step);
        changes.cycleEnded(now);
    }

    private void publishKey(HaStatus now, Observation seen, Step step) throws InterruptedException {
        if (seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                && !DuplicateName.isTaken(seen)) {
            var timings = seen.settings().timings();
            publisher.publish(
                    DuplicateName.isForeign(seen) || hasUnpublishedUpgrade(seen)
                            ? view.toBuilder().withoutMember(context.name()).build()
                            : view,
                    memberKey.of(now, seen, step.memory()),
                    seen.lease() != null,
                    timings.ttl(),
                    timings.loopWait(),
                    () -> observer.deadlines().store(seen.settings()));
            context.peers()
                    .keepWarm(List.copyOf(Candidates.members(context.name(), view).values()));
        }
    }

    /// Renews the DCS session before a cycle waits for other members. A standby's key could expire
    /// during several timeouts in a row, and the leader would then consider the standby lost and
    /// commit without it.
    void beforeWait(Observation seen) throws InterruptedException {
        if (seen.store() instanceof StoreAnswer.Seen
                && seen.lease() == null
                && seen.postgres() instanceof LocalPostgres.Standby) {
            publisher.keepSession(
                    seen.settings().timings().ttl(), observer.deadlines().store(seen.settings()));
        }
    }

    /// Whether this standby has replayed the first commit after a major upgrade, and its member key
    /// does not show that yet. Positions are normally published once per `loop_wait`, but the
    /// upgrade waits for this one.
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
    void publishRoleChange(Observation seen, Step step) throws InterruptedException {
        HaStatus before = status;
        boolean leads = snapshots.expiryNanos(step) != null;
        if (leads != (before.leaseExpiryNanos() != null)
                || !snapshots
                        .reportedPostgres(seen)
                        .getClass()
                        .equals(before.postgres().getClass())) {
            var end =
                    new StatusSnapshots.CycleEnd(
                            before.cycleEndNanos(),
                            before.nextCycleNanos(),
                            before.turnTimes(),
                            null);
            status = snapshots.of(seen, step, end);
            if (seen.lease() != null
                    && seen.task() instanceof TaskView.Ended(PostgresTask.Promote _, var result)
                    && result.succeeded()) {
                publishKey(status, seen, step);
            }
        }
    }

    void taskEnded(TaskView.Ended ended) {
        snapshots.taskEnded(ended);
        changes.taskEnded(ended);
    }
}
