package io.tamada.node.pooler;

import io.tamada.ha.HaEvent;
import io.tamada.ha.HaNode;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.port.internal.ServerListener;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.rest.MemberRelay;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Derives the wanted state of this member's PgBouncer instances from the DCS and from the leader's
/// requests, and keeps the include file up to date.
///
/// A pause ends when another member serves as the leader, when the member that requested it no
/// longer confirms it, or after its timeout.
public final class Poolers implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Poolers.class.getName());
    private static final Duration POLL = Duration.ofSeconds(10);
    private static final Duration POLL_IN_TRANSITION = Duration.ofSeconds(1);
    private static final Duration POLL_WHILE_PAUSED = Duration.ofMillis(200);
    private static final Duration DCS_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CONFIRM_EVERY = Duration.ofSeconds(1);
    private static final Duration UNCONFIRMED_MAX = Duration.ofSeconds(4);

    /// How long a terminating agent waits for another member to acquire the lease.
    private static final Duration ELECTION_MAX = Duration.ofSeconds(10);

    private static final Duration LAST_PASS = Duration.ofSeconds(5);

    private final PoolerSettings settings;
    private final PauseProtocol protocol;
    private final PoolerPause clusterPause;
    private final TimeSource time;
    private final PoolerAlarms alarms;
    private final @Nullable IncludeFile file;
    private final List<PoolerInstance> instances;
    private final AtomicReference<WantedPoolerState> wanted =
            new AtomicReference<>(WantedPoolerState.UNKNOWN);
    private final Semaphore wakeUps = new Semaphore(0);

    /// Has a permit after the wanted state has changed.
    private final Semaphore changes = new Semaphore(0);

    private final List<Thread> threads = new CopyOnWriteArrayList<>();

    private volatile @Nullable HaNode node;
    private volatile ClusterView view = ClusterView.EMPTY;

    /// When the pause was requested or last confirmed.
    private volatile long confirmedNanos;

    /// Creates the controllers of the instances, without starting them.
    ///
    /// @param psql returns the path of `psql`
    public Poolers(
            PoolerSettings settings, Supplier<String> psql, MemberRelay relay, TimeSource time) {
        this.settings = settings;
        this.time = time;
        protocol = new PauseProtocol(relay);
        alarms = new PoolerAlarms(time);
        Path path = settings.includeFile();
        file = path == null ? null : new IncludeFile(path, settings.databases());
        instances =
                settings.instances().stream()
                        .map(address -> new AdminConsole(psql, address, settings, time))
                        .map(console -> new PoolerInstance(console, file, wanted::get, alarms))
                        .toList();
        clusterPause = new PoolerPause(this, settings, protocol, time);
    }

    /// Returns a listener that pauses PgBouncer during a planned stop of the server.
    public ServerListener listener() {
        return new PauseListener(this, clusterPause, settings);
    }

    /// Starts to control the instances. It must be called before the member starts.
    public void join(HaNode member) {
        node = member;
        if (!instances.isEmpty()) {
            threads.add(PlatformThreads.start("pgbouncer", this::run));
        }
    }

    HaNode node() {
        return Objects.requireNonNull(node);
    }

    /// Returns an alarm for each persistent difference from the wanted state.
    public List<Finding> problems() {
        return alarms.problems();
    }

    // ---- on the leader

    /// Whether this member has requested a pause and still wants it.
    public boolean wantsPause() {
        return clusterPause.current() != null;
    }

    /// Delays the agent's exit until the instances connect to the next leader. Nothing would
    /// repoint them afterwards.
    void awaitSuccessor() {
        Deadline election = Deadline.after(time, ELECTION_MAX);
        try {
            for (WantedPoolerState.RequestedPause hold = wanted.get().hold();
                    hold != null;
                    hold = wanted.get().hold()) {
                if (hold.until().hasPassed() || (election.hasPassed() && !hasSuccessor(hold))) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "No other member has become the primary. This member's PgBouncer will not follow the next one until the agent is started again");
                    resume();
                }
                boolean _ = changes.tryAcquire(POLL_WHILE_PAUSED.toMillis(), TimeUnit.MILLISECONDS);
            }
            awaitPass(LAST_PASS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    // ---- on every member

    /// Pauses this member's instances. One that cannot be controlled is skipped.
    ///
    /// @param leader the member that is about to stop its server
    /// @param expected how long the pause must be able to last, if that exceeds `resume_timeout`
    /// @return false if transactions are still running; the instances stay paused
    public boolean pause(String leader, Duration expected) throws InterruptedException {
        if (instances.isEmpty()) {
            return true;
        }
        WantedPoolerState.RequestedPause hold =
                new WantedPoolerState.RequestedPause(
                        new MemberName(leader),
                        Deadline.after(time, settings.longestPause(expected)));
        confirmedNanos = time.nanos();
        wanted.updateAndGet(before -> before.with(hold));
        awaitPass(settings.pauseTimeout());
        wakeUps.release();
        return instances.stream().noneMatch(PoolerInstance::isDraining);
    }

    /// Ends the pause of this member's instances. Returns immediately.
    public void resume() {
        wanted.updateAndGet(before -> before.with(null));
        instances.forEach(PoolerInstance::wake);
    }

    private void awaitPass(Duration atMost) throws InterruptedException {
        Deadline by = Deadline.after(time, atMost);
        for (CountDownLatch pass : instances.stream().map(PoolerInstance::wake).toList()) {
            boolean _ = pass.await(by.remaining().toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void run() {
        try (Subscription _ = node().store().watch(this::onDcsChange);
                Subscription _ = node().listen(this::onEvent)) {
            // An instance that an earlier agent left paused is repointed before it is resumed.
            updateWantedState();
            instances.forEach(instance ->
                    threads.add(PlatformThreads.start("pgbouncer-instance", instance::run)));
            while (true) {
                Duration wait =
                        wanted.get().hold() != null
                                ? POLL_WHILE_PAUSED
                                : isInTransition() ? POLL_IN_TRANSITION : POLL;
                boolean _ = wakeUps.tryAcquire(wait.toMillis(), TimeUnit.MILLISECONDS);
                wakeUps.drainPermits();
                updateWantedState();
            }
        } catch (InterruptedException _) {
            // The agent terminates.
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }

    /// Whether a leader, or the promotion or demotion of this site, is expected.
    private boolean isInTransition() {
        MemberStatus leader = view.leaderMember();
        return wanted.get().hold() != null
                || leader == null
                || !WantedPoolerState.acceptsClients(leader)
                || leader.isPrimary() == node().status().settings().isStandbyCluster();
    }

    /// Wakes the thread for a relevant change in the DCS. Member keys change all the time, and
    /// matter only during a transition. The same applies to the system identifier, whose change is
    /// reported as `OTHER`.
    private void onDcsChange(WakeUps.Hint hint) {
        if (hint == WakeUps.Hint.LEADER
                || ((hint == WakeUps.Hint.MEMBERS || hint == WakeUps.Hint.OTHER)
                        && isInTransition())) {
            wakeUps.release();
        }
    }

    private void onEvent(HaEvent event) {
        if (event instanceof HaEvent.LeaderChanged
                || event instanceof HaEvent.MemberChanged
                || event instanceof HaEvent.ConfigChanged) {
            wakeUps.release();
        }
    }

    private void updateWantedState() throws InterruptedException {
        WantedPoolerState before = wanted.get();
        WantedPoolerState next = before;
        Deadline by = Deadline.after(time, DCS_TIMEOUT);
        // A cached view could still show the predecessor of the member that requested the pause.
        if ((before.hold() == null ? node().store().readRecent(by) : node().store().read(by))
                instanceof ReadResult.Seen(ClusterView seen)) {
            view = seen;
            next = before.after(seen);
        }
        WantedPoolerState.RequestedPause hold = next.hold();
        if (hold != null && !isPauseStillWanted(hold)) {
            next = next.with(null);
        }
        PoolerTarget target = next.target();
        if (file != null && target != null) {
            write(file, target);
        }
        if (!wanted.compareAndSet(before, next)) {
            wakeUps.release();
        } else if (!next.equals(before)) {
            instances.forEach(PoolerInstance::wake);
            changes.drainPermits();
            changes.release();
        }
    }

    private boolean hasSuccessor(WantedPoolerState.RequestedPause hold) {
        MemberName leader = view.leaderName();
        return leader != null && !leader.equals(hold.leader());
    }

    private boolean isPauseStillWanted(WantedPoolerState.RequestedPause hold)
            throws InterruptedException {
        if (hold.until().hasPassed()) {
            return false;
        }
        if (hasSuccessor(hold) || isConfirmedWithin(CONFIRM_EVERY)) {
            return true;
        }
        if (hold.leader().equals(node().status().member().name())) {
            return wantsPause();
        }
        return switch (protocol.confirm(
                view.member(hold.leader()), Deadline.after(time, CONFIRM_EVERY))) {
            case WANTED -> {
                confirmedNanos = time.nanos();
                yield true;
            }
            case NOT_WANTED -> false;
            case NONE -> isConfirmedWithin(UNCONFIRMED_MAX);
        };
    }

    private boolean isConfirmedWithin(Duration limit) {
        return time.nanos() - confirmedNanos < limit.toNanos();
    }

    private void write(IncludeFile included, PoolerTarget target) throws InterruptedException {
        boolean _ =
                alarms.target()
                        .reconcile(
                                included.path().toString(),
                                () ->
                                        included.pointsTo(target)
                                                ? null
                                                : "PgBouncer's include file does not name "
                                                        + target.address(),
                                () -> {
                                    try {
                                        included.write(target);
                                        return null;
                                    } catch (IOException e) {
                                        return "could not write " + included.path() + ": " + e;
                                    }
                                });
    }

    /// Paused instances are resumed by their timers.
    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
