package io.tamada.ha.runtime;

import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Evidence;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.Mailbox.WakeReason;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs HA cycles. A cycle observes, decides and acts until nothing is left to do, and the loop
/// then waits.
final class HaLoop {

    /// A cycle with more decisions than this is not making progress.
    private static final int ROUNDS_MAX = 40;

    private static final Duration AFTER_NO_PROGRESS = Duration.ofMillis(200);

    private static final System.Logger LOG = System.getLogger("io.tamada.ha");

    private final EngineContext context;
    private final Observer observer;
    private final DecisionExecutor executor;
    private final TaskSlot tasks;
    private final Requests requests;
    private final Journal journal;
    private final StatusPublisher statusPublisher;
    private final WatchdogController watchdogController;
    private final Stopwatch stopwatch;
    private final DecisionLog log;
    private final ElectionWarmUp warmUp = new ElectionWarmUp();

    private Memory memory;
    private long nextCycleNanos;
    private volatile boolean reconfigure;

    HaLoop(
            EngineContext context,
            Observer observer,
            TaskSlot tasks,
            Requests requests,
            FailsafeVoteState voteState,
            Journal journal,
            StatusPublisher statusPublisher,
            DecisionLog log) {
        this.log = log;
        this.context = context;
        this.observer = observer;
        this.memory = Memory.starting(observer.records());
        this.executor = new DecisionExecutor(context, observer, tasks, requests, voteState);
        this.tasks = tasks;
        this.requests = requests;
        this.journal = journal;
        this.statusPublisher = statusPublisher;
        this.watchdogController = new WatchdogController(context.watchdog());
        this.nextCycleNanos = context.time().nanos();
        this.stopwatch = new Stopwatch(context.time());
    }

    /// Causes the PostgreSQL configuration to be rewritten after a local configuration change.
    void reconfigure() {
        reconfigure = true;
    }

    /// Waits for a wake-up or the next scheduled time, and runs one cycle.
    ///
    /// @return null to continue, or the exit code
    @Nullable Integer runCycle() throws InterruptedException {
        Set<WakeReason> why = context.mailbox().await(nextCycleNanos);
        LOG.log(Level.DEBUG, () -> "woken by " + (why.isEmpty() ? "time" : why));
        if (reconfigure) {
            reconfigure = false;
            memory = memory.withoutConfiguration();
        }
        // If this cycle fails, the next one is due immediately.
        nextCycleNanos = context.time().nanos();
        statusPublisher.cycleStarted();
        observer.beginCycle(why);
        stopwatch.cycleStarted();
        Evidence evidence = Evidence.NONE;
        for (int round = 0; ; round++) {
            Observation seen = observer.observe(memory, evidence);
            stopwatch.observed();
            watchdogController.update(seen);
            if (round == ROUNDS_MAX) {
                Rule rule = Rule.NO_PROGRESS;
                LOG.log(Level.WARNING, rule.sentence());
                Decision hold = new Decision.Hold(rule, AFTER_NO_PROGRESS);
                hold(seen, new Step(hold, memory, rule.sentence(), List.of()), AFTER_NO_PROGRESS);
                return null;
            }
            Step step = context.policy().apply(seen);
            if (!step.decision().allowsCachedView() && observer.rereadIfCached()) {
                continue;
            }
            memory = step.memory();
            stopwatch.decided();
            observer.remember(memory);
            watchdogController.consented(memory, observer.authority());
            requests.observe(seen.task(), tasks.hasActed());
            if (seen.task() instanceof TaskView.Ended ended) {
                tasks.forget(ended);
                requests.ended(ended.task(), ended.result());
                statusPublisher.taskEnded(ended);
                context.peers()
                        .wake(PatroniWakeup.after(ended, seen.viewOrEmpty(), context.name()));
            }
            tasks.forgetStep(seen.upgrade().step());
            log.decided(seen, step);
            statusPublisher.roles().decided(seen, step);
            switch (step.decision()) {
                case Decision.Hold(_, Duration atMost) -> {
                    hold(seen, step, atMost);
                    return null;
                }
                case Decision.Exit(_, int code) -> {
                    watchdogController.beforeExit(seen);
                    journal.note(seen, step, "");
                    publish(seen, step, context.time().nanos());
                    return code;
                }
                case Decision.AskPeers _,
                        Decision.AskConsent _,
                        Decision.AskVotes _,
                        Decision.AskRecords _,
                        Decision.AskUpstream _,
                        Decision.ReadWalEnd _,
                        Decision.AskPartners _,
                        Decision.AskSlots _,
                        Decision.Compare _,
                        Decision.Coordinate _,
                        Decision.Operate _,
                        Decision.Begin _,
                        Decision.Cancel _,
                        Decision.BeginStep _,
                        Decision.CancelStep _,
                        Decision.Fence _,
                        Decision.Guard _,
                        Decision.Answer _ ->
                        evidence = runDecision(seen, step);
            }
        }
    }

    private void hold(Observation seen, Step step, Duration atMost) throws InterruptedException {
        journal.note(seen, step, "");
        nextCycleNanos = context.time().nanos() + atMost.toNanos();
        publish(seen, step, nextCycleNanos);
        warmUp.afterCycle(seen);
    }

    private Evidence runDecision(Observation seen, Step step) throws InterruptedException {
        statusPublisher.publishRoleChange(seen, step);
        if (step.decision() instanceof Decision.AskPeers
                || step.decision() instanceof Decision.AskVotes
                || step.decision() instanceof Decision.AskRecords
                || step.decision() instanceof Decision.AskUpstream
                || step.decision() instanceof Decision.AskSlots
                || step.decision() instanceof Decision.Compare) {
            statusPublisher.beforeWait(seen);
        }
        boolean fenced = context.watchdog().isFencing();
        Evidence after = executor.execute(step.decision(), seen);
        Outcome result = after.outcomes().get(step.decision().rule());
        journal.note(seen, step, JournalText.outcome(result));
        log.executed(seen, step, result, fenced || context.watchdog().isFencing());
        stopwatch.acted();
        return after;
    }

    private void publish(Observation seen, Step step, long next) throws InterruptedException {
        statusPublisher.publish(seen, step, next, stopwatch.times());
        stopwatch.published();
    }
}
