package io.tamada.node.upgrade;

import io.tamada.dcs.upgrade.UpgradeCodec;
import io.tamada.dcs.upgrade.UpgradeRecord;
import io.tamada.dcs.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.HaEvent;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Errors;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Problem;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.node.pooler.Poolers;
import io.tamada.pg.upgrade.LocalState;
import io.tamada.pg.upgrade.Stage;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Observes, asks [UpgradeRules] and acts, on one thread. Without an upgrade that thread only waits
/// for the engine to end.
final class UpgradeDriver {

    private static final System.Logger LOG = System.getLogger("io.tamada.upgrade");
    private static final Duration SOON = Duration.ofMillis(500);
    private static final Duration FOREVER = Duration.ofDays(1);
    private static final Duration ALARM_AFTER = Duration.ofMinutes(1);
    private static final Duration TASK_ENDS = Duration.ofSeconds(15);

    /// The pause before a task is repeated doubles from this value.
    private static final Duration RETRY_MIN = Duration.ofMillis(50);

    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    /// The exit codes of the engine.
    private static final int ABORTED = 1;

    private static final int FAILED = 4;

    private final MemberParts parts;
    private final TimeSource time;
    private final Semaphore wakeUps = new Semaphore(0);
    private final EngineSlot slot;
    private volatile boolean leaving;
    private volatile boolean aborted;
    private volatile boolean held;

    /// False until a record or a local stage has been seen.
    private boolean involved;

    private Recollection memory = Recollection.NONE;
    private @Nullable UpgradeFacts lastFacts;
    private @Nullable Running running;
    private String activity = "";
    private long activitySinceNanos;
    private boolean keepsWal = true;

    /// Whether this member may have paused the poolers.
    private boolean paused;

    private @Nullable Problem problem;
    private Duration retry = Duration.ZERO;

    private record Running(
            UpgradeTask task,
            String step,
            Thread thread,
            CompletableFuture<UpgradeTask.Result> result) {}

    UpgradeDriver(MemberParts parts) {
        this.parts = parts;
        time = parts.time();
        slot = new EngineSlot(parts, wakeUps::release);
    }

    EngineSlot slot() {
        return slot;
    }

    /// Starts the engine, unless an upgrade has left the data in a state that it must not see.
    void begin() throws InterruptedException {
        Stage stage;
        try {
            stage = parts.disk().stage();
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "Could not read the state of a major upgrade: {0}",
                    e.toString());
            stage = Stage.BUILDING;
        }
        involved = stage != Stage.NONE;
        if (stage.isSettled()) {
            slot.engine().start();
        } else {
            slot.suspend(this::hint);
        }
    }

    void leave() {
        leaving = true;
        slot.engine().stop();
        wakeUps.release();
    }

    /// Terminates without changing the server or the DCS, unless a shutdown is in progress.
    void abort() {
        aborted = true;
        wakeUps.release();
    }

    private void hint(WakeUps.Hint hint) {
        if (hint != WakeUps.Hint.STATUS && !(held && hint == WakeUps.Hint.MEMBERS)) {
            wakeUps.release();
        }
    }

    /// Runs until the member terminates.
    ///
    /// @return the exit code
    int run() {
        try {
            tidy();
            for (Duration wait = involved ? Duration.ZERO : FOREVER; ; wait = turnOrRetry()) {
                boolean _ = wakeUps.tryAcquire(wait.toNanos(), TimeUnit.NANOSECONDS);
                wakeUps.drainPermits();
                EngineSlot.Suspension suspension = slot.suspension();
                if (suspension == null
                        && (leaving || slot.engine().ended().toCompletableFuture().isDone())) {
                    slot.engine().stop();
                    return slot.awaitEnd();
                }
                if (suspension != null && leaving) {
                    return shutDown(suspension.lease());
                }
                if (aborted) {
                    return ABORTED;
                }
            }
        } catch (InterruptedException _) {
            return ABORTED;
        } finally {
            end();
        }
    }

    private void tidy() throws InterruptedException {
        try {
            parts.disk().tidy();
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not remove the files of an interrupted upgrade check: {0}",
                    e.toString());
        }
    }

    private int shutDown(UpgradeLease lease) throws InterruptedException {
        cancel();
        try {
            UpgradeFacts facts = lastFacts;
            if (facts != null && parts.disk().server() != LocalState.Server.STOPPED) {
                new UpgradeSteps(parts, facts, lease).stop(false);
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.ERROR, "Could not stop PostgreSQL: {0}", Errors.text(e));
            return FAILED;
        }
        if (parts.disk().server() == LocalState.Server.STOPPED) {
            lease.serverIs(LocalState.Server.STOPPED);
            boolean _ = lease.release(deadline());
        }
        return 0;
    }

    private void end() {
        try {
            slot.engine().close();
            cancel();
            int _ = slot.awaitEnd();
        } catch (InterruptedException _) {
            // Interrupted again: terminate without waiting.
        }
        slot.endSuspension();
    }

    private void cancel() throws InterruptedException {
        Running now = running;
        if (now != null) {
            now.thread().interrupt();
            boolean _ = now.thread().join(TASK_ENDS);
        }
    }

    private Deadline deadline() {
        HaTimings timings = parts.server().settings().timings();
        return Deadline.after(time, LeaseMargins.callTimeout(timings, timings.retryTimeout()));
    }

    private Duration turnOrRetry() throws InterruptedException {
        try {
            return turn();
        } catch (IOException | RuntimeException e) {
            if (!activity.equals(e.toString())) {
                LOG.log(System.Logger.Level.ERROR, "The major upgrade cannot continue", e);
            }
            waiting(e.toString());
            show(null);
            return RETRY_MAX;
        }
    }

    /// @return how long to wait for a wake-up
    private Duration turn() throws IOException, InterruptedException {
        EngineSlot.Suspension suspension = slot.suspension();
        if (suspension != null) {
            suspension.lease().turn(parts.server().settings().timings());
        }
        collect();
        if (!(parts.store().read(deadline()) instanceof ReadResult.Seen(ClusterView view))) {
            memory = memory.blind();
            supervise(memory.step(), null);
            waiting("the DCS is unreachable");
            show(null);
            return SOON;
        }
        if (view.config() != null) {
            parts.server().use(ClusterSettings.of(view.config().value()));
        }
        UpgradeRecord record = UpgradeCodec.decode(view);
        memory = memory.seeing(record, view, parts.name(), time.nanos());
        supervise(memory.step(), record);
        Duration wait = running != null ? SOON : act(observe(view, record));
        show(view);
        return resumePoolers(record)
                ? wait
                : Duration.ofNanos(Math.min(wait.toNanos(), RETRY_MIN.toNanos()));
    }

    /// Ends a pause that an abandoned upgrade has left, once the old primary serves again.
    ///
    /// @return false while it must be tried again
    private boolean resumePoolers(@Nullable UpgradeRecord record) throws InterruptedException {
        Poolers poolers = parts.poolers();
        if (!paused || poolers == null || (record != null && !record.phase().isFinal())) {
            return true;
        }
        if (poolers.wantsPause()
                && engine() != UpgradeFacts.Engine.LEADS
                && time.nanos() - memory.sinceNanos() < ALARM_AFTER.toNanos()) {
            return false;
        }
        paused = false;
        poolers.resumeAll();
        return true;
    }

    private UpgradeFacts.Engine engine() {
        HaStatus status = slot.status();
        return slot.suspension() != null
                ? UpgradeFacts.Engine.OFF
                : status.postgres() instanceof LocalPostgres.Primary
                                && status.isLeaderAt(time.nanos())
                        ? UpgradeFacts.Engine.LEADS
                        : UpgradeFacts.Engine.RUNS;
    }

    private UpgradeFacts observe(ClusterView view, @Nullable UpgradeRecord record)
            throws IOException, InterruptedException {
        EngineSlot.Suspension suspension = slot.suspension();
        UpgradeFacts facts =
                new UpgradeFacts(
                        parts.name(),
                        view,
                        parts.server().settings(),
                        record,
                        parts.disk().state(),
                        engine(),
                        suspension != null && suspension.lease().current() != null,
                        memory,
                        time.nanos());
        if (suspension != null) {
            suspension.lease().serverIs(facts.local().server());
            suspension.standIn().seen(facts);
        }
        lastFacts = facts;
        return facts;
    }

    private Duration act(UpgradeFacts facts) throws InterruptedException {
        UpgradeAction action = UpgradeRules.decide(facts);
        held = action instanceof UpgradeAction.Hold;
        switch (action) {
            case UpgradeAction.Idle() -> {
                return FOREVER;
            }
            case UpgradeAction.Wait(String reason) -> {
                waiting(reason);
                return SOON;
            }
            case UpgradeAction.Hold(boolean wantsWal) -> {
                doing("held on the old version");
                keepsWal &= wantsWal;
                problem =
                        UpgradeRecord.UNFINISHED.problem(
                                "this standby is stopped and keeps the old version, as the way back from a major upgrade",
                                "run tamadactl upgrade --finish, or --rollback");
                return facts.settings().timings().ttl().dividedBy(8);
            }
            case UpgradeAction.SuspendEngine() -> {
                doing("suspending the failover policy");
                keepsWal = true;
                slot.suspend(this::hint);
            }
            case UpgradeAction.ResumeEngine() -> {
                doing("resuming the failover policy");
                slot.resume();
            }
            case UpgradeAction.AcquireLease() -> {
                return lease().acquire(parts.name(), deadline()) ? Duration.ZERO : SOON;
            }
            case UpgradeAction.ReleaseLease() -> {
                return lease().release(deadline()) ? Duration.ZERO : SOON;
            }
            case UpgradeAction.Write(UpgradeRecord next) -> {
                return write(facts.view(), next);
            }
            case UpgradeAction.Run(UpgradeTask task) -> {
                start(task, facts);
                return SOON;
            }
        }
        return Duration.ZERO;
    }

    private UpgradeLease lease() {
        return Objects.requireNonNull(slot.suspension()).lease();
    }

    private Duration write(ClusterView view, UpgradeRecord next) throws InterruptedException {
        WriteResult result =
                parts.store()
                        .write(UpgradeCodec.encode(next), UpgradeCodec.unchanged(view), deadline());
        if (result.isApplied() && !Recollection.step(next).equals(memory.step())) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "Major upgrade {0}{1}",
                    Recollection.step(next),
                    next.note().isEmpty() ? "" : ": " + next.note());
        }
        // A competing write ends the pause, but a DCS that refuses everything is not flooded.
        return result.isApplied() ? Duration.ZERO : RETRY_MIN;
    }

    // ---- the task

    private void start(UpgradeTask task, UpgradeFacts facts) {
        EngineSlot.Suspension suspension = slot.suspension();
        UpgradeSteps steps =
                new UpgradeSteps(parts, facts, suspension == null ? null : suspension.lease());
        boolean repeated = memory.results().containsKey(task);
        retry =
                repeated
                        ? Duration.ofNanos(
                                Math.clamp(
                                        retry.toNanos() * 2,
                                        RETRY_MIN.toNanos(),
                                        RETRY_MAX.toNanos()))
                        : Duration.ZERO;
        Duration pause = retry;
        if (!repeated) {
            doing(task.title());
        }
        paused |= task == UpgradeTask.PARK && suspension != null && facts.leased();
        CompletableFuture<UpgradeTask.Result> result = new CompletableFuture<>();
        Thread thread =
                Thread.ofVirtual()
                        .name("upgrade-task")
                        .start(() -> {
                            try {
                                Thread.sleep(pause);
                                result.complete(steps.run(task));
                            } catch (InterruptedException _) {
                                // Cancelled before it began.
                            } finally {
                                result.complete(
                                        new UpgradeTask.Result(
                                                UpgradeTask.Result.Kind.AGAIN, "cancelled"));
                                wakeUps.release();
                            }
                        });
        running = new Running(task, memory.step(), thread, result);
    }

    /// Takes the result of a task before the DCS and the files are read, so that both show its
    /// effects.
    private void collect() {
        Running now = running;
        if (now != null && now.result().isDone()) {
            UpgradeTask.Result result = now.result().join();
            running = null;
            memory = memory.ended(now.step(), now.task(), result);
            if (result.kind() != UpgradeTask.Result.Kind.DONE) {
                waiting(result.text());
            }
        }
    }

    /// Cancels a task that a rollback has overtaken, or that has lost the lease.
    private void supervise(String step, @Nullable UpgradeRecord record) {
        Running now = running;
        if (now == null) {
            return;
        }
        boolean overtaken =
                !now.step().equals(step)
                        && (record == null
                                || record.phase() == Phase.REVERTING
                                || record.phase() == Phase.ROLLED_BACK);
        if (overtaken || (now.task().needsLease() && lease().current() == null)) {
            now.thread().interrupt();
        }
    }

    // ---- what others see

    private void doing(String what) {
        if (!what.equals(activity)) {
            LOG.log(System.Logger.Level.INFO, "Major upgrade: {0}", what);
            activity = what;
            activitySinceNanos = time.nanos();
            problem = null;
        }
    }

    private void waiting(String reason) {
        doing(reason);
        if (time.nanos() - activitySinceNanos >= ALARM_AFTER.toNanos()) {
            problem =
                    StandIn.STALLED.problem(
                            "the major upgrade has stalled: " + reason,
                            "see tamadactl upgrade --status");
        }
    }

    private void show(@Nullable ClusterView view) throws InterruptedException {
        EngineSlot.Suspension suspension = slot.suspension();
        if (suspension == null) {
            return;
        }
        HaStatus before = slot.status();
        suspension
                .standIn()
                .show(
                        view,
                        slot.member(),
                        suspension.lease().expiryNanos(),
                        activity,
                        problem,
                        keepsWal);
        if (slot.status().state() != before.state()) {
            slot.emit(new HaEvent.StateChanged(time.wall(), before.state(), slot.status().state()));
        }
        if (view != null) {
            suspension.standIn().publish(view, suspension.lease().current() != null, deadline());
        }
    }
}
