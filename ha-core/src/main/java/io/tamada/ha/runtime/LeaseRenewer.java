package io.tamada.ha.runtime;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.LeaseKeeper;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Renews the lease on a thread of its own, so that whatever the loop waits for does not cost it.
///
/// It renews only while the loop has finished a turn recently: a hung engine has to lose the lease.
/// It is also the second line: when the time is about to end for which this member may accept
/// writes, by its lease or by the others' consent, and PostgreSQL may still accept them, it stops
/// it itself. A lease that the store refuses to renew leaves the loop a moment to see to it.
final class LeaseRenewer {

    private static final System.Logger LOG = System.getLogger("io.tamada.ha");
    private static final Duration IDLE = Duration.ofHours(1);
    private static final Duration FENCE = Duration.ofSeconds(2);

    /// A store under load may need it.
    private static final Duration SHORTEST_CALL = Duration.ofMillis(200);

    /// How long the loop has after a refusal. Another may lead already, so it is short; but where
    /// only the key was lost, that is enough to take it again and go on.
    private static final Duration AFTER_REFUSAL = Duration.ofSeconds(1);

    /// What the loop lets the renewer know.
    interface Loop {
        /// When the last turn ended.
        long lastTurnNanos();

        /// PostgreSQL may accept writes, and has to be entitled to.
        boolean needsEntitlement();

        /// The others let this member lead without the store until then; 0 for never.
        long consentUntilNanos();

        /// The others wait until then if the leader key vanishes; 0 for never.
        default long graceUntilNanos() {
            return 0;
        }

        /// The lease was renewed, which the others have to see.
        default void renewed() {}

        Duration ttl();
    }

    private final World world;
    private final LeaseKeeper keeper;
    private final TimeSource time;
    private final Loop loop;

    /// When nothing may be writable any more; null when nobody has to see to that.
    private @Nullable Long end;

    private long fencedEnd;

    LeaseRenewer(World world, Loop loop) {
        this.world = world;
        this.keeper = world.keeper();
        this.time = world.time();
        this.loop = loop;
    }

    /// Runs until interrupted.
    void run() {
        try {
            while (true) {
                long next = turnOrRetry();
                var _ = world.renewals().await(next);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Whatever breaks, this thread goes on: nobody else does its work.
    private long turnOrRetry() throws InterruptedException {
        try {
            return turn();
        } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.ERROR, "internal error while the lease was renewed", e);
            return time.nanos() + retry().toNanos();
        }
    }

    /// @return when to be called again
    private long turn() throws InterruptedException {
        HeldLease lease = keeper.current();
        long now = time.nanos();
        Long until = endAsOf(lease, now);
        end = until;
        if (until == null) {
            return now + IDLE.toNanos();
        }
        long fenceAt = until - LeaseMargins.GUARD.toNanos();
        if (fenceAt - now <= 0) {
            secondLine(until);
            if (until - now <= 0) {
                end = null;
            }
            return Math.max(until, now) + Duration.ofMillis(50).toNanos();
        }
        if (lease == null || lease.remainingAt(now).compareTo(LeaseMargins.GUARD) <= 0) {
            return fenceAt;
        }
        long guardAt = lease.edgeNanos() - LeaseMargins.GUARD.toNanos();
        if (now - keeper.renewalDueNanos() < 0) {
            return Math.min(keeper.renewalDueNanos(), guardAt);
        }
        if (now - loop.lastTurnNanos() > loop.ttl().toNanos()) {
            return Math.min(now + retry().toNanos(), guardAt);
        }
        return renew(guardAt);
    }

    /// The end moves on with every renewal and every consent. One that has passed still counts, for
    /// this thread may be late, too: the machine slept, or had no time for it. A lease that was
    /// given back before its end leaves nothing to watch.
    private @Nullable Long endAsOf(@Nullable HeldLease lease, long now) {
        if (lease != null) {
            return Observer.edgeNanos(lease, loop.consentUntilNanos());
        }
        boolean refused = keeper.wasRefused();
        long consent = loop.consentUntilNanos();
        boolean consented = !refused && consent != 0 && consent - now > 0;
        long grace = loop.graceUntilNanos();
        if (!consented && grace != 0 && grace - now > 0) {
            return grace;
        }
        Long before = end;
        boolean counts = before != null && (refused || before - now <= 0);
        return consented ? Long.valueOf(consent) : counts ? before : null;
    }

    private long renew(long guardAt) throws InterruptedException {
        long asked = time.nanos();
        HeldLease before = keeper.current();
        HeldLease shorter = keeper.shorten();
        if (shorter != null && !shorter.equals(before)) {
            // Should this process end before the answer comes, the guard goes by the new ttl.
            publish(shorter);
        }
        return switch (keeper.renew(patience(guardAt))) {
            case LeaseResult.Granted _ -> {
                HeldLease renewed = keeper.current();
                if (renewed != null) {
                    publish(renewed);
                    loop.renewed();
                }
                yield keeper.renewalDueNanos();
            }
            case LeaseResult.Refused _ -> {
                long last = time.nanos() + AFTER_REFUSAL.toNanos();
                if (keeper.wasRefused()) {
                    end = last + LeaseMargins.GUARD.toNanos();
                }
                world.mailbox().post(WakeReason.LEASE);
                yield last;
            }
            case LeaseResult.Unknown _ -> Math.min(asked + retry().toNanos(), guardAt);
        };
    }

    private void publish(HeldLease lease) {
        world.watchdog().keepAlive(Observer.edgeNanos(lease, loop.consentUntilNanos()));
    }

    /// An answer that was lost on its way never comes. So no call takes more than half of what is
    /// left, and a store that is back in time is asked again.
    private Deadline patience(long guardAt) {
        Duration left = Duration.ofNanos(guardAt - time.nanos());
        Duration most = loop.ttl().dividedBy(3);
        Duration half = left.dividedBy(2);
        Duration patience = half.compareTo(SHORTEST_CALL) < 0 ? left : half;
        return Deadline.after(time, patience.compareTo(most) < 0 ? patience : most);
    }

    private Duration retry() {
        Duration tenth = loop.ttl().dividedBy(10);
        return tenth.compareTo(Duration.ofSeconds(1)) < 0 ? tenth : Duration.ofSeconds(1);
    }

    private void secondLine(long until) {
        if (fencedEnd == until || !loop.needsEntitlement()) {
            return;
        }
        fencedEnd = until;
        LOG.log(
                System.Logger.Level.WARNING,
                keeper.wasRefused()
                        ? "the lease is lost and the engine has not acted: stopping PostgreSQL by force"
                        : "the lease ends and the engine has not acted: stopping PostgreSQL by force");
        boolean certain = world.postgres().fence(Deadline.after(time, FENCE));
        if (!certain) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "PostgreSQL could not be stopped before the lease ended");
        }
        world.mailbox().post(WakeReason.LEASE);
    }
}
