package io.tamada.node.upgrade;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.LeaseKeeper;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.upgrade.LocalState;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Holds the leader lease while no engine does, and fences a primary that has none. It has its own
/// thread, so a slow step cannot delay either.
final class UpgradeLease implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(UpgradeLease.class.getName());
    private static final Duration POLL = Duration.ofMillis(100);

    private final LeaseKeeper keeper;
    private final Watchdog watchdog;
    private final TimeSource time;
    private final Runnable fence;
    private final Thread thread;

    /// When a lease that the engine or an earlier agent held expires.
    private volatile long inheritedNanos;

    private volatile long lastTurnNanos;
    private volatile HaTimings timings;
    private volatile boolean writable;

    /// @param inheritedNanos when the lease that is already held expires; null for none
    UpgradeLease(
            DistributedConfigStore store,
            Watchdog watchdog,
            TimeSource time,
            HaTimings timings,
            @Nullable Long inheritedNanos,
            Runnable fence) {
        this.keeper = new LeaseKeeper(store, time, timings.ttl());
        this.watchdog = watchdog;
        this.time = time;
        this.timings = timings;
        this.fence = fence;
        this.lastTurnNanos = time.nanos();
        this.inheritedNanos = Objects.requireNonNullElse(inheritedNanos, lastTurnNanos);
        thread = Thread.ofVirtual().name("upgrade-lease").unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    @Nullable HeldLease current() {
        return keeper.current();
    }

    /// Returns when this member's leadership ends; null if it has none.
    @Nullable Long expiryNanos() {
        HeldLease lease = keeper.current();
        long until = lease != null ? lease.edgeNanos() : inheritedNanos;
        return until - time.nanos() > 0 ? Long.valueOf(until) : null;
    }

    /// Shows that the caller is alive. A hung upgrade must lose the lease.
    void turn(HaTimings now) {
        timings = now;
        keeper.useTtl(now.ttl());
        lastTurnNanos = time.nanos();
    }

    void serverIs(LocalState.Server server) {
        writable = server == LocalState.Server.PRIMARY;
        if (server == LocalState.Server.STOPPED) {
            watchdog.disable();
        }
    }

    /// Arms the lease guard and the watchdog for a server that is about to accept writes.
    ///
    /// @return null if it must not start
    @Nullable HeldLease arm() {
        HeldLease lease = keeper.current();
        if (lease == null
                || lease.remainingAt(time.nanos()).compareTo(LeaseMargins.stop(timings.ttl()))
                        < 0) {
            return null;
        }
        writable = true;
        watchdog.keepAlive(lease.edgeNanos());
        return watchdog.activate(timings.ttl(), timings.loopWait()) ? lease : null;
    }

    boolean acquire(MemberName me, Deadline by) throws InterruptedException {
        return noted(
                keeper.acquire(new LeaseRequest(me, timings.ttl(), LeaseRequest.Mode.IF_FREE), by));
    }

    boolean release(Deadline by) throws InterruptedException {
        inheritedNanos = time.nanos();
        return keeper.release(by).isApplied();
    }

    private boolean noted(LeaseResult result) {
        HeldLease lease = keeper.current();
        if (!(result instanceof LeaseResult.Unknown)) {
            inheritedNanos = time.nanos();
        }
        if (lease != null) {
            watchdog.keepAlive(lease.edgeNanos());
        }
        return lease != null;
    }

    private void run() {
        try {
            while (true) {
                try {
                    step();
                } catch (RuntimeException e) {
                    LOG.log(
                            System.Logger.Level.ERROR,
                            "Internal error while renewing the leader lease",
                            e);
                }
                Thread.sleep(POLL);
            }
        } catch (InterruptedException _) {
            // An engine takes over, or the agent terminates.
        }
    }

    private void step() throws InterruptedException {
        Long until = expiryNanos();
        long now = time.nanos();
        Duration left =
                until == null
                        ? Duration.ZERO
                        : Duration.ofNanos(until - now).minus(LeaseMargins.GUARD);
        if (writable) {
            watchdog.engineTurns();
            if (!left.isPositive()) {
                fence.run();
            }
        }
        if (left.isPositive()
                && keeper.current() != null
                && now - keeper.renewalDueNanos() >= 0
                && now - lastTurnNanos < timings.ttl().toNanos()) {
            HeldLease shorter = keeper.shorten();
            if (shorter != null) {
                watchdog.keepAlive(shorter.edgeNanos());
            }
            boolean _ =
                    noted(
                            keeper.renew(
                                    Deadline.after(time, left.dividedBy(2))
                                            .within(timings.ttl().dividedBy(3))));
        }
    }

    /// Stops renewing. The key stays, for the engine to take over.
    @Override
    public void close() {
        thread.interrupt();
        boolean interrupted = Thread.interrupted();
        try {
            boolean _ = thread.join(timings.ttl());
        } catch (InterruptedException _) {
            interrupted = true;
        }
        keeper.abandon();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
