package io.tamada.ha.runtime;

import io.tamada.ha.HaListener;
import io.tamada.ha.HaStatus;
import io.tamada.ha.JournalEntry;
import io.tamada.ha.OperatorRequest;
import io.tamada.ha.RecordedDecision;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PeerClient.Candidacy;
import io.tamada.ha.port.PeerClient.FailsafePing;
import io.tamada.ha.port.Threads;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The threads of an agent: one takes the turns, one renews the lease. Everything else hands over
/// and returns.
public final class Engine {

    private static final System.Logger LOG = System.getLogger("io.tamada.ha");
    private static final long NEWS_OF_MEMBERS_NANOS = Duration.ofSeconds(1).toNanos();

    /// After this many turns in a row that ended in a bug the engine gives up, which fences.
    private static final int BUGS_MAX = 5;

    /// The exit code after errors of our own. A new start may well go better, unlike after 1, with
    /// which the policy refuses what it found.
    private static final int FAILED = 4;

    /// The exit code of an engine that was cut off.
    private static final int ABORTED = 1;

    private static final Duration AFTER_BUG = Duration.ofSeconds(1);

    /// How long a task that was cancelled may take to clean up when the agent ends.
    private static final Duration TASK_ENDS = Duration.ofSeconds(5);

    private static final Duration HANDOVER_TIMEOUT = Duration.ofMinutes(10);

    private final World world;
    private final Observer observer;
    private final TaskSlot tasks;
    private final Pledges pledges;
    private final Requests requests = new Requests();
    private final Journal journal;
    private final StatusBoard board;
    private final HaLoop loop;
    private final CompletableFuture<Integer> ended = new CompletableFuture<>();
    private final AtomicLong newsOfMembersAt;

    /// The next change of a member key is this leader's own renewal.
    private final AtomicBoolean ownHeartbeat = new AtomicBoolean();

    private volatile long lastTurnNanos;
    private volatile boolean leaving;
    private volatile @Nullable Thread turning;
    private volatile Threads.@Nullable Running loopThread;
    private volatile Threads.@Nullable Running renewerThread;

    public Engine(World world, MemberSettings member, String software) {
        this.world = world;
        this.tasks = new TaskSlot(world.postgres(), world.threads(), world.time(), world.mailbox());
        this.journal = new Journal(world.journal());
        this.pledges = new Pledges(world.name(), world.time());
        this.observer = new Observer(world, member, tasks, requests, pledges);
        this.board = new StatusBoard(world, observer, tasks, journal, software);
        this.loop = new HaLoop(world, observer, tasks, requests, pledges, journal, board);
        this.lastTurnNanos = world.time().nanos();
        this.newsOfMembersAt = new AtomicLong(world.time().nanos());
    }

    public void start() {
        if (loopThread != null) {
            throw new IllegalStateException("started twice");
        }
        LeaseRenewer renewer =
                new LeaseRenewer(
                        world,
                        new LeaseRenewer.Loop() {
                            @Override
                            public long lastTurnNanos() {
                                return lastTurnNanos;
                            }

                            @Override
                            public boolean needsEntitlement() {
                                return !observer.settings().paused() && observer.mayAcceptWrites();
                            }

                            @Override
                            public long consentUntilNanos() {
                                return observer.consentUntilNanos();
                            }

                            @Override
                            public long graceUntilNanos() {
                                return observer.graceUntilNanos();
                            }

                            @Override
                            public void renewed() {
                                if (world.store().capabilities().expiry()
                                        == DcsCapabilities.Expiry.STORE) {
                                    ownHeartbeat.set(true);
                                    world.mailbox().post(WakeReason.HEARTBEAT);
                                }
                            }

                            @Override
                            public Duration ttl() {
                                return observer.settings().timings().ttl();
                            }
                        });
        renewerThread = world.threads().start("tamada-lease", renewer::run);
        loopThread = world.threads().start("tamada-loop", this::run);
    }

    // ---- the loop's thread

    private void run() {
        turning = Thread.currentThread();
        int code = FAILED;
        try (Subscription _ = world.store().watch(this::hint);
                Subscription _ = world.postgres().onChange(this::postgresChanged)) {
            code = FirstContact.isMade(world, observer) ? turns() : 0;
        } catch (InterruptedException _) {
            code = ABORTED;
            // Ended from outside. This thread has only to close what there is, in peace.
        } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.ERROR, "the engine has ended by an internal error", e);
        } finally {
            end(code);
        }
    }

    private void postgresChanged() {
        world.mailbox().post(WakeReason.POSTGRES_CHANGED);
    }

    private int turns() throws InterruptedException {
        int bugs = 0;
        while (true) {
            try {
                Integer code = loop.turn();
                lastTurnNanos = world.time().nanos();
                bugs = 0;
                if (code != null) {
                    return code;
                }
            } catch (RuntimeException | Error e) {
                bugs++;
                LOG.log(
                        System.Logger.Level.ERROR,
                        "internal error in turn " + bugs + " of " + BUGS_MAX,
                        e);
                if (bugs >= BUGS_MAX) {
                    fenceAfterBugs();
                    return FAILED;
                }
                pause();
            }
        }
    }

    /// Whatever arrives meanwhile is seen by the next turn, which looks at everything.
    private void pause() throws InterruptedException {
        long until = world.time().nanos() + AFTER_BUG.toNanos();
        while (until - world.time().nanos() > 0) {
            var _ = world.mailbox().await(until);
        }
    }

    /// An engine that can't decide must not leave a server writable that nobody watches.
    private void fenceAfterBugs() {
        if (observer.mayAcceptWrites() && !observer.settings().paused()) {
            tasks.cancel();
            var _ = world.postgres().fence(Deadline.after(world.time(), Duration.ofSeconds(5)));
        }
    }

    private void end(int code) {
        Threads.Running renewer = renewerThread;
        if (renewer != null) {
            renewer.interrupt();
        }
        tasks.cancel();
        requests.refuseAll("the agent is ending");
        awaitTask();
        close(world.peers()::close);
        close(world.store()::close);
        close(world.watchdog()::close);
        close(world.postgres()::close);
        ended.complete(code);
    }

    /// Programs that a task has started must not outlive the agent: the next one would find them at
    /// work on its data.
    private void awaitTask() {
        try {
            var _ = tasks.awaitEnd(TASK_ENDS);
        } catch (InterruptedException _) {
            // Twice told to end: then it has to do without.
        }
    }

    /// What can't be closed is no reason to leave the rest open, or the end untold.
    private static void close(Runnable part) {
        try {
            part.run();
        } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.WARNING, "a part of the agent could not be closed", e);
        }
    }

    /// Which hints of the store are worth a look. What members write about themselves in every turn
    /// is not, except to a leader, who has to make room for newcomers. It asks the store for that
    /// at most once a second, and else goes by what its watch has delivered.
    private void hint(Hint hint) {
        switch (hint) {
            case LEADER, CONFIG, FAILOVER, SYNC, CONNECTION, OTHER ->
                    world.mailbox().post(WakeReason.STORE_CHANGED);
            case MEMBERS -> {
                long now = world.time().nanos();
                long last = newsOfMembersAt.get();
                boolean leads = world.keeper().current() != null;
                if (!leads && observer.expectsHeartbeat(now)) {
                    world.mailbox().post(WakeReason.HEARTBEAT);
                } else if (leads && !ownHeartbeat.getAndSet(false)) {
                    boolean due =
                            now - last > NEWS_OF_MEMBERS_NANOS
                                    && newsOfMembersAt.compareAndSet(last, now);
                    world.mailbox().post(due ? WakeReason.STORE_CHANGED : WakeReason.HEARTBEAT);
                }
            }
            case STATUS -> {
                // Positions: the next turn reads them.
            }
        }
    }

    // ---- from other threads

    public void leave() {
        leaving = true;
        observer.leave();
        world.mailbox().post(WakeReason.SHUTDOWN);
    }

    /// Aborts, but lets a shutdown that was asked for finish first.
    public void close() {
        if (leaving && loopThread != null) {
            if (Thread.currentThread().equals(turning)) {
                // A listener: the shutdown can only go on when it returns.
                return;
            }
            boolean finished =
                    ended.thenApply(_ -> true)
                            .completeOnTimeout(
                                    false, HANDOVER_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .join();
            if (finished) {
                return;
            }
        }
        abort();
    }

    public void abort() {
        Threads.Running thread = loopThread;
        if (thread == null) {
            end(ABORTED);
        } else {
            thread.interrupt();
        }
    }

    public CompletionStage<Integer> ended() {
        return ended.minimalCompletionStage();
    }

    public void reload(MemberSettings member) {
        observer.use(member);
        loop.reconfigure();
        world.mailbox().post(WakeReason.RELOAD);
    }

    public HaStatus status() {
        return board.status();
    }

    /// The snapshot of a turn that began after this call, or the last one when that takes longer
    /// than `atMost`.
    public HaStatus freshStatus(Duration atMost) throws InterruptedException {
        return board.fresh(atMost, () -> world.mailbox().post(WakeReason.REQUEST));
    }

    public CompletionStage<OperatorRequest.Outcome> request(OperatorRequest request) {
        CompletionStage<OperatorRequest.Outcome> answer = requests.add(request);
        world.mailbox().post(WakeReason.REQUEST);
        return answer;
    }

    /// Lets a primary go on without the store.
    ///
    /// @return null when it may, else why not
    public @Nullable String promise(FailsafePing ping, Duration lasts) {
        return pledges.promise(ping, lasts);
    }

    /// Lets a candidate take over.
    ///
    /// @return null when it may, else why not
    public @Nullable String vote(Candidacy candidacy) {
        return pledges.vote(candidacy);
    }

    public List<JournalEntry> journal(int most) {
        return journal.newest(most);
    }

    public List<RecordedDecision> recorded(int most) {
        return journal.recorded(most);
    }

    public Subscription listen(HaListener listener) {
        return board.listen(listener);
    }
}
