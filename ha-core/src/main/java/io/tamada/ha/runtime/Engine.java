package io.tamada.ha.runtime;

import io.tamada.ha.HaListener;
import io.tamada.ha.HaStatus;
import io.tamada.ha.JournalEntry;
import io.tamada.ha.OperatorRequest;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.journal.RecordedDecision;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.policy.questions.WriteAuthority;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PeerClient.Candidacy;
import io.tamada.ha.port.PeerClient.FailsafePing;
import io.tamada.ha.port.Threads;
import io.tamada.ha.time.Deadline;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the two threads of an agent: the HA loop and the lease renewer. Calls from other threads
/// queue their work and return.
public final class Engine {

    private static final System.Logger LOG = System.getLogger("io.tamada.ha");
    private static final long MEMBER_REFRESH_NANOS = Duration.ofSeconds(1).toNanos();

    /// After this many consecutive HA cycles with an internal error, the engine fences PostgreSQL
    /// and exits.
    private static final int ERRORS_MAX = 5;

    /// The exit code after internal errors. A restart may help, unlike after exit code 1, with
    /// which the policy rejects the state it found.
    private static final int FAILED = 4;

    /// The exit code of an aborted engine.
    private static final int ABORTED = 1;

    private static final Duration DELAY_AFTER_ERROR = Duration.ofSeconds(1);

    /// How long a cancelled task may take to clean up when the agent terminates.
    private static final Duration TASK_CLEANUP_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofMinutes(10);

    private final EngineContext context;
    private final Observer observer;
    private final TaskSlot tasks;
    private final FailsafeVoteState voteState;
    private final Requests requests = new Requests();
    private final Journal journal;
    private final StatusPublisher statusPublisher;
    private final HaLoop loop;
    private final CompletableFuture<Integer> ended = new CompletableFuture<>();
    private final AtomicLong memberRefreshAt;

    /// Whether the next change of a member key will be this leader's own publication of its lease
    /// renewal.
    private final AtomicBoolean ownHeartbeat = new AtomicBoolean();

    private volatile long lastCycleNanos;
    private volatile boolean shuttingDown;
    private volatile boolean terminating;

    /// When the DCS last reported a change that may not have started an HA cycle.
    private volatile @Nullable Long membersChangedNanos;

    private volatile @Nullable Thread loopOwner;
    private volatile Threads.@Nullable Running loopThread;
    private volatile Threads.@Nullable Running renewerThread;

    public Engine(EngineContext context, MemberSettings member, String software) {
        this.context = context;
        this.tasks =
                new TaskSlot(
                        context.postgres(),
                        context.watchdog(),
                        context.threads(),
                        context.time(),
                        context.mailbox());
        this.journal = new Journal(context.journal());
        this.voteState = new FailsafeVoteState(context.name(), context.time());
        this.observer = new Observer(context, member, tasks, requests, voteState);
        this.statusPublisher = new StatusPublisher(context, observer, tasks, journal, software);
        this.loop =
                new HaLoop(
                        context,
                        observer,
                        tasks,
                        requests,
                        voteState,
                        journal,
                        statusPublisher,
                        new DecisionLog());
        this.lastCycleNanos = context.time().nanos();
        this.memberRefreshAt = new AtomicLong(context.time().nanos());
    }

    public void start() {
        if (loopThread != null) {
            throw new IllegalStateException("the agent has already been started");
        }
        LeaseRenewer renewer =
                new LeaseRenewer(
                        context,
                        new LeaseRenewer.Loop() {
                            @Override
                            public long lastCycleNanos() {
                                return lastCycleNanos;
                            }

                            @Override
                            public boolean needsWriteAuthority() {
                                return !observer.settings().paused() && observer.mayAcceptWrites();
                            }

                            @Override
                            public WriteAuthority authority() {
                                return observer.authority();
                            }

                            @Override
                            public void renewed() {
                                if (context.store().capabilities().expiry()
                                        == DcsCapabilities.Expiry.STORE) {
                                    ownHeartbeat.set(true);
                                    context.mailbox().post(WakeReason.HEARTBEAT);
                                }
                            }

                            @Override
                            public void onExpiring() {
                                // A listener or a callback must not delay fencing.
                                var _ =
                                        context.threads()
                                                .start(
                                                        "tamada-role",
                                                        statusPublisher.roles()::onExpiring);
                            }

                            @Override
                            public void onFencing() {
                                if (!observer.settings().paused()) {
                                    statusPublisher.fenced();
                                }
                            }

                            @Override
                            public boolean isSteppingDownAfterFailure() {
                                return observer.isSteppingDownAfterFailure();
                            }

                            @Override
                            public Duration ttl() {
                                return observer.settings().timings().ttl();
                            }
                        });
        renewerThread = context.threads().start("tamada-lease", renewer::run);
        loopThread = context.threads().start("tamada-loop", this::run);
    }

    // ---- HA loop thread

    private void run() {
        loopOwner = Thread.currentThread();
        int code = FAILED;
        try (Subscription _ = context.store().watch(this::onDcsHint);
                Subscription _ = context.postgres().onChange(this::postgresChanged);
                Subscription _ =
                        context.postgres()
                                .onAction(action -> journal.note(context.time().wall(), action))) {
            code = InitialDcsWait.await(context, observer) ? runCycles() : 0;
        } catch (InterruptedException _) {
            code = ABORTED;
            // Aborted. This thread only has to close its resources.
        } catch (RuntimeException | Error e) {
            LOG.log(Level.ERROR, "The HA engine terminated because of an internal error", e);
        } finally {
            terminate(code);
        }
    }

    private void postgresChanged() {
        context.mailbox().post(WakeReason.POSTGRES_CHANGED);
    }

    private int runCycles() throws InterruptedException {
        int errors = 0;
        while (true) {
            try {
                Integer code = loop.runCycle();
                lastCycleNanos = context.time().nanos();
                errors = 0;
                if (code != null) {
                    return code;
                }
            } catch (RuntimeException | Error e) {
                errors++;
                String attempt = "attempt " + errors + " of " + ERRORS_MAX;
                LOG.log(Level.ERROR, "Internal error in the HA cycle, " + attempt, e);
                if (errors >= ERRORS_MAX) {
                    fenceAfterErrors();
                    return FAILED;
                }
                pause();
            }
        }
    }

    /// Wake-ups during the pause can be discarded, because the next cycle observes everything.
    private void pause() throws InterruptedException {
        long until = context.time().nanos() + DELAY_AFTER_ERROR.toNanos();
        while (until - context.time().nanos() > 0) {
            var _ = context.mailbox().await(until);
        }
    }

    /// An engine that cannot decide must not leave a writable server unsupervised.
    private void fenceAfterErrors() {
        if (observer.mayAcceptWrites() && !observer.settings().paused()) {
            tasks.cancel();
            var _ = context.postgres().fence(Deadline.after(context.time(), Duration.ofSeconds(5)));
        }
    }

    private void terminate(int code) {
        Threads.Running renewer = renewerThread;
        if (renewer != null) {
            renewer.interrupt();
        }
        tasks.cancel();
        tasks.cancelStep();
        requests.refuseAll();
        close(statusPublisher.roles()::agentEnds);
        awaitTask();
        close(context.watchdog()::close);
        // A control may still read the DCS while it closes.
        close(context.postgres()::close);
        terminating = true;
        close(context.peers()::close);
        close(context.store()::close);
        ended.complete(code);
    }

    /// A task's child processes must not outlive the agent, or the next agent would find them
    /// modifying its data.
    private void awaitTask() {
        try {
            var _ = tasks.awaitEnd(TASK_CLEANUP_TIMEOUT);
            var _ = tasks.awaitStep(TASK_CLEANUP_TIMEOUT);
        } catch (InterruptedException _) {
            // Interrupted again: terminate without waiting.
        }
    }

    /// A failure to close one component must not prevent closing the others or reporting
    /// termination.
    private static void close(Runnable part) {
        try {
            part.run();
        } catch (RuntimeException | Error e) {
            LOG.log(Level.WARNING, "Failed to close a component of the agent", e);
        }
    }

    /// Decides which DCS hints start an HA cycle. Routine member key updates do not, except on the
    /// leader, which must prepare for new members. The leader reads the DCS for these at most once
    /// per second, and otherwise uses the state from its watch.
    private void onDcsHint(Hint hint) {
        if (hint == Hint.MEMBERS || hint == Hint.STATUS) {
            membersChangedNanos = context.time().nanos();
        }
        if (hint == Hint.LEADER) {
            observer.electionRequests().leaderHint();
        }
        switch (hint) {
            case LEADER, CONFIG, FAILOVER, SYNC, CONNECTION, OTHER ->
                    context.mailbox().post(WakeReason.STORE_CHANGED);
            case MEMBERS -> {
                long now = context.time().nanos();
                long last = memberRefreshAt.get();
                boolean leads = context.keeper().current() != null;
                if (!leads && observer.expectsHeartbeat(now)) {
                    context.mailbox().post(WakeReason.HEARTBEAT);
                } else if (leads && !ownHeartbeat.getAndSet(false)) {
                    boolean due =
                            now - last > MEMBER_REFRESH_NANOS
                                    && memberRefreshAt.compareAndSet(last, now);
                    context.mailbox().post(due ? WakeReason.STORE_CHANGED : WakeReason.HEARTBEAT);
                }
            }
            case STATUS -> {
                // The next cycle reads the positions.
            }
        }
    }

    // ---- from other threads

    public void requestShutdown() {
        shuttingDown = true;
        requests.refuseNew();
        observer.requestShutdown();
        context.mailbox().post(WakeReason.SHUTDOWN);
    }

    public boolean isTerminating() {
        return terminating;
    }

    /// Aborts the engine, but first lets a requested shutdown finish.
    public void close() {
        if (shuttingDown && loopThread != null) {
            if (Thread.currentThread().equals(loopOwner)) {
                // Called from a listener. The shutdown can continue only after it returns.
                return;
            }
            if (endsWithin(SHUTDOWN_TIMEOUT)) {
                return;
            }
        }
        abort();
    }

    /// An interrupt does not end the wait, and stays set.
    private boolean endsWithin(Duration timeout) {
        Deadline by = Deadline.after(context.time(), timeout);
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    var _ = ended.get(by.remaining().toNanos(), TimeUnit.NANOSECONDS);
                    return true;
                } catch (InterruptedException _) {
                    interrupted = true;
                }
            }
        } catch (ExecutionException | TimeoutException _) {
            return false;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    public void abort() {
        Threads.Running thread = loopThread;
        if (thread == null) {
            terminate(ABORTED);
        } else {
            thread.interrupt();
        }
    }

    public CompletionStage<Integer> ended() {
        return ended.minimalCompletionStage();
    }

    public void reload(MemberSettings member) {
        observer.useMemberSettings(member);
        loop.reconfigure();
        context.mailbox().post(WakeReason.RELOAD);
    }

    public void useSite(@Nullable String site) {
        observer.useSite(site);
    }

    public @Nullable String site() {
        return observer.site();
    }

    public HaStatus status() {
        return statusPublisher.status();
    }

    /// See [io.tamada.ha.HaNode#freshStatus].
    public HaStatus freshStatus(Duration atMost) throws InterruptedException {
        return statusPublisher.refresh(atMost, () -> context.mailbox().post(WakeReason.REQUEST))
                ? status()
                : RecheckedStatus.of(status(), context);
    }

    /// Returns a snapshot with every change that the DCS has reported, or the last snapshot after
    /// `atMost`.
    public HaStatus clusterStatus(Duration atMost) throws InterruptedException {
        HaStatus last = status();
        Long changed = membersChangedNanos;
        if (changed != null && changed - last.viewAtNanos() >= 0 && last.storeReachable()) {
            var _ =
                    statusPublisher.refresh(
                            atMost, () -> context.mailbox().post(WakeReason.HEARTBEAT));
        }
        return status();
    }

    public CompletionStage<OperatorRequest.Outcome> request(
            OperatorRequest request, Consumer<OperatorRequest.Outcome> taskEnded) {
        CompletionStage<OperatorRequest.Outcome> answer = requests.add(request, taskEnded);
        context.mailbox().post(WakeReason.REQUEST);
        return answer;
    }

    /// Gives failsafe consent to a primary.
    ///
    /// @return null if consent is given; otherwise the reason for refusal
    public @Nullable String giveConsent(FailsafePing ping, Duration lasts) {
        return observer.upgrades().isTakeover()
                ? "all servers stop for a change of the major version"
                : voteState.giveConsent(ping, lasts);
    }

    /// Votes for a candidate.
    ///
    /// @return null if the vote is given; otherwise the reason for refusal
    public @Nullable String vote(Candidacy candidacy) {
        return voteState.vote(candidacy);
    }

    public List<JournalEntry> journal(int most) {
        return journal.newest(most);
    }

    public List<RecordedDecision> recorded(int most) {
        return journal.recorded(most);
    }

    public ClusterRecord clusterRecord() {
        return observer.records().own().withoutConfigDigests();
    }

    public Subscription listen(HaListener listener) {
        return statusPublisher.listen(listener);
    }
}
