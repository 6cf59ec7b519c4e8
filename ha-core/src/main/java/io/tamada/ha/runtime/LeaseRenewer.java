package io.tamada.ha.runtime;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.internal.LeaseKeeper;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.questions.WriteAuthority;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.lang.System.Logger.Level;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Renews the lease on a separate thread, so that a blocked HA loop does not lose it.
///
/// It renews only if the loop has completed a cycle recently, because a hung engine must lose the
/// lease. It is also the second line of defense: if the lease or failsafe consent is about to
/// expire and PostgreSQL may still accept writes, it fences PostgreSQL. After a refused renewal it
/// gives the loop a short time to act first.
final class LeaseRenewer {

    private static final System.Logger LOG = System.getLogger("io.tamada.ha");
    private static final Duration IDLE = Duration.ofHours(1);
    private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(2);

    /// The shortest useful timeout of a renewal. A DCS under load may need this long.
    private static final Duration SHORTEST_CALL = Duration.ofMillis(200);

    /// How long the loop has to act after a refusal. This is short because another member may
    /// already be the leader. If only the key was lost, it is enough to reacquire the key.
    private static final Duration AFTER_REFUSAL = Duration.ofSeconds(1);

    /// The state that the HA loop shares with the renewer.
    interface Loop {
        /// Returns when the last cycle ended.
        long lastCycleNanos();

        /// Whether PostgreSQL may accept writes and needs a lease or consent for that.
        boolean needsWriteAuthority();

        WriteAuthority authority();

        /// Called after a renewal, which must be published to the other members.
        default void renewed() {}

        /// Called once when the lease or failsafe consent is about to expire. Returns immediately.
        default void onExpiring() {}

        /// Called before and after fencing. Returns immediately.
        default void onFencing() {}

        /// Whether the leader is giving up its lease because its server or its storage has failed.
        default boolean isSteppingDownAfterFailure() {
            return false;
        }

        Duration ttl();
    }

    private final EngineContext context;
    private final LeaseKeeper keeper;
    private final TimeSource time;
    private final Loop loop;

    /// When PostgreSQL must no longer accept writes; null if there is no such deadline.
    private @Nullable Long writeDeadline;

    /// The expiry of the lease at the last step, which reveals a lease that began and ended between
    /// two steps.
    private @Nullable Long lastLeaseExpiry;

    private long fencedDeadline;
    private long announcedDeadline;

    LeaseRenewer(EngineContext context, Loop loop) {
        this.context = context;
        this.keeper = context.keeper();
        this.time = context.time();
        this.loop = loop;
    }

    /// Runs until interrupted.
    void run() {
        try {
            while (true) {
                long next = stepOrRetry();
                var _ = context.renewals().await(next);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// This thread must survive any error, because no other thread does its work.
    private long stepOrRetry() throws InterruptedException {
        try {
            return step();
        } catch (RuntimeException | Error e) {
            LOG.log(Level.ERROR, "Internal error while renewing the leader lease", e);
            return time.nanos() + retryDelay().toNanos();
        }
    }

    /// @return when to run again
    private long step() throws InterruptedException {
        HeldLease lease = keeper.current();
        long now = time.nanos();
        Long until = writeDeadlineAt(now);
        writeDeadline = until;
        if (until == null) {
            return now + IDLE.toNanos();
        }
        long fenceAt = until - LeaseMargins.GUARD.toNanos();
        if (fenceAt - now <= 0) {
            fenceBeforeExpiry(until);
            if (until - now <= 0) {
                writeDeadline = null;
            }
            return Math.max(until, now) + Duration.ofMillis(50).toNanos();
        }
        if (lease == null || lease.remainingAt(now).compareTo(LeaseMargins.GUARD) <= 0) {
            return fenceAt;
        }
        long guardAt = lease.expiryNanos() - LeaseMargins.GUARD.toNanos();
        if (now - keeper.renewalDueNanos() < 0) {
            return Math.min(keeper.renewalDueNanos(), guardAt);
        }
        // A leader that is stepping down after a failure stops renewing sooner. Its loop may be
        // blocked on a failed disk and unable to release the lease, and nothing is gained by
        // keeping it.
        if (now - loop.lastCycleNanos()
                > loop.ttl().toNanos() / (loop.isSteppingDownAfterFailure() ? 3 : 1)) {
            return Math.min(now + retryDelay().toNanos(), guardAt);
        }
        return renew(guardAt);
    }

    /// Returns when PostgreSQL must stop accepting writes. The deadline advances with every renewal
    /// and consent. A past deadline still applies, because this thread may be late after a host
    /// suspend or CPU starvation. A lease that was released before its expiry leaves no deadline.
    private @Nullable Long writeDeadlineAt(long now) {
        Long leaseExpiry = keeper.expiryNanos();
        Long before =
                leaseExpiry == null || leaseExpiry.equals(lastLeaseExpiry)
                        ? writeDeadline
                        : leaseExpiry;
        lastLeaseExpiry = leaseExpiry;
        WriteAuthority authority = loop.authority();
        if (authority.remainingAt(now).isPositive()) {
            return authority.untilNanos();
        }
        return before != null && (keeper.wasRefused() || before - now <= 0) ? before : null;
    }

    private long renew(long guardAt) throws InterruptedException {
        long asked = time.nanos();
        HeldLease before = keeper.current();
        HeldLease shorter = keeper.shorten();
        if (shorter != null && !shorter.equals(before)) {
            // If this process exits before the response arrives, the lease guard must use the new
            // ttl.
            extendWatchdog();
        }
        return switch (keeper.renew(timeout(guardAt))) {
            case LeaseResult.Granted _ -> {
                if (keeper.current() != null) {
                    extendWatchdog();
                    loop.renewed();
                }
                yield keeper.renewalDueNanos();
            }
            case LeaseResult.Refused _ -> {
                long last = time.nanos() + AFTER_REFUSAL.toNanos();
                if (keeper.wasRefused()) {
                    writeDeadline = last + LeaseMargins.GUARD.toNanos();
                }
                context.mailbox().post(WakeReason.LEASE);
                yield last;
            }
            case LeaseResult.Unknown _ -> Math.min(asked + retryDelay().toNanos(), guardAt);
        };
    }

    private void extendWatchdog() {
        WatchdogController.extend(context.watchdog(), loop.authority());
    }

    /// A response may be lost. Each call therefore uses at most half of the remaining time, which
    /// allows a retry if the DCS recovers in time.
    private Deadline timeout(long guardAt) {
        Duration left = Duration.ofNanos(guardAt - time.nanos());
        Duration most = loop.ttl().dividedBy(3);
        Duration half = left.dividedBy(2);
        Duration timeout = half.compareTo(SHORTEST_CALL) < 0 ? left : half;
        return Deadline.after(time, timeout.compareTo(most) < 0 ? timeout : most);
    }

    private Duration retryDelay() {
        Duration tenth = loop.ttl().dividedBy(10);
        return tenth.compareTo(Duration.ofSeconds(1)) < 0 ? tenth : Duration.ofSeconds(1);
    }

    private void fenceBeforeExpiry(long until) {
        if (announcedDeadline != until) {
            announcedDeadline = until;
            loop.onFencing();
            loop.onExpiring();
        }
        if (fencedDeadline == until || !loop.needsWriteAuthority()) {
            return;
        }
        fencedDeadline = until;
        LOG.log(
                Level.WARNING,
                keeper.wasRefused()
                        ? "The leader lease was lost and the HA loop has not reacted: stopping PostgreSQL by force"
                        : "The leader lease is about to expire and the HA loop has not reacted: stopping PostgreSQL by force");
        boolean certain = context.postgres().fence(Deadline.after(time, FENCE_TIMEOUT));
        loop.onFencing();
        if (!certain) {
            LOG.log(
                    Level.ERROR,
                    "Failed to stop PostgreSQL before the leader lease expired; stop it manually to prevent split-brain");
        }
        context.mailbox().post(WakeReason.LEASE);
    }
}
