package io.tamada.ha.dcs.internal;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Holds the leader lease and computes its expiry.
///
/// Let `c` be the clock reading just before an acquire or renew request is sent, and `T` the
/// granted duration. The DCS cannot expire the lease before `c + T`. The local *lease expiry* is `c
/// + T` minus 0.1% of `T`, to allow for clock drift, and minus the safety margin of a watchdog.
///
/// Thread-safe: the HA loop acquires and releases the lease, and a separate thread renews it.
public final class LeaseKeeper {

    /// The clock rates of two hosts may differ by one part in this many.
    private static final int RATE_BOUND = 1000;

    /// Renewals per ttl, chosen so that the lease survives one lost renewal.
    private static final int RENEWALS_PER_TTL = 3;

    private final DistributedConfigStore store;
    private final TimeSource time;
    private final UnaryOperator<Duration> safetyMargin;
    private final ReentrantLock calls = new ReentrantLock();

    private final AtomicReference<@Nullable HeldLease> held = new AtomicReference<>();

    /// Numbers the uninterrupted periods in which the lease was held. The session cannot identify
    /// such a period: a renewal can move the key to another session, and a session can outlast its
    /// key.
    private final AtomicLong tenure = new AtomicLong();

    private volatile long renewedAt;
    private volatile boolean refused;
    private volatile Duration ttl;

    public LeaseKeeper(DistributedConfigStore store, TimeSource time, Duration ttl) {
        this(store, time, ttl, _ -> Duration.ZERO);
    }

    /// @param safetyMargin returns how much earlier a lease of a given duration expires locally
    public LeaseKeeper(
            DistributedConfigStore store,
            TimeSource time,
            Duration ttl,
            UnaryOperator<Duration> safetyMargin) {
        this.safetyMargin = safetyMargin;
        this.store = store;
        this.time = time;
        this.ttl = ttl;
    }

    /// Returns the lease if it is held and has not expired; otherwise null.
    public @Nullable HeldLease current() {
        HeldLease lease = held.get();
        return lease != null && lease.expiryNanos() - time.nanos() > 0 ? lease : null;
    }

    /// Returns when the lease expires or has expired; null if it was released or refused.
    public @Nullable Long expiryNanos() {
        HeldLease lease = held.get();
        return lease == null ? null : lease.expiryNanos();
    }

    /// Whether the lease is still held in the given period, that is, without an interruption.
    public boolean holds(long since) {
        return current() != null && tenure.get() == since;
    }

    /// Whether the DCS has refused the lease since the last grant.
    public boolean wasRefused() {
        return refused;
    }

    /// Sets the ttl for later renewals.
    public void useTtl(Duration value) {
        ttl = value;
    }

    /// Returns when the next renewal is due. Valid only while a lease is held.
    public long renewalDueNanos() {
        HeldLease lease = held.get();
        // A lease that was granted with a shorter ttl than the current one must be renewed sooner.
        Duration granted = lease == null ? ttl : lease.grant().ttl();
        Duration shorter = granted.compareTo(ttl) < 0 ? granted : ttl;
        return renewedAt + shorter.dividedBy(RENEWALS_PER_TTL).toNanos();
    }

    /// Tries to acquire the leader key.
    public LeaseResult acquire(LeaseRequest request, Deadline by) throws InterruptedException {
        if (!time.tryLock(calls, by.remaining())) {
            return new LeaseResult.Unknown("a lease renewal is still in progress");
        }
        try {
            long sent = time.nanos();
            HeldLease before = held.get();
            LeaseResult result = store.acquireLeader(request, by);
            if (result instanceof LeaseResult.Granted(LeaseGrant grant)
                    && (before == null || !before.grant().session().equals(grant.session()))) {
                tenure.incrementAndGet();
            }
            return applyResult(result, sent, before);
        } finally {
            calls.unlock();
        }
    }

    /// Makes the lease expire earlier before a shorter ttl is requested. The DCS may apply the new
    /// ttl even if its response is lost.
    ///
    /// @return the current lease; null if none is held
    public @Nullable HeldLease shorten() {
        return shortenTo(ttl);
    }

    private @Nullable HeldLease shortenTo(Duration wanted) {
        HeldLease lease = held.get();
        if (lease == null || wanted.compareTo(lease.grant().ttl()) >= 0) {
            return lease;
        }
        HeldLease shorter =
                new HeldLease(this, lease.grant(), expiry(time.nanos(), wanted), tenure.get());
        return shorter.expiryNanos() - lease.expiryNanos() < 0 && held.compareAndSet(lease, shorter)
                ? shorter
                : held.get();
    }

    /// Renews the lease. The result is *refused* if no lease is held.
    public LeaseResult renew(Deadline by) throws InterruptedException {
        calls.lockInterruptibly();
        try {
            Duration wanted = ttl;
            HeldLease lease = shortenTo(wanted);
            if (lease == null) {
                return new LeaseResult.Refused("no lease is held");
            }
            long sent = time.nanos();
            LeaseRenewal renewal = new LeaseRenewal(lease.grant(), wanted);
            return applyResult(store.renewLeader(renewal, by), sent, lease);
        } finally {
            calls.unlock();
        }
    }

    /// Updates the local lease from the response of the DCS.
    ///
    /// @param before the lease that was held when the request was sent; if it has been abandoned
    ///   since, it is not restored
    private LeaseResult applyResult(
            LeaseResult result, long sentNanos, @Nullable HeldLease before) {
        switch (result) {
            case LeaseResult.Granted(LeaseGrant grant) -> {
                HeldLease now =
                        new HeldLease(this, grant, expiry(sentNanos, grant.ttl()), tenure.get());
                if (held.compareAndSet(before, now)) {
                    renewedAt = sentNanos;
                    refused = false;
                }
            }
            case LeaseResult.Refused _ -> {
                // Ignore the refusal if the lease was released in the meantime.
                if (held.compareAndSet(before, null)) {
                    refused = true;
                }
            }
            case LeaseResult.Unknown _ -> {
                // Keep the current lease until it expires, without extending it.
            }
        }
        return result;
    }

    private long expiry(long sentNanos, Duration granted) {
        return sentNanos
                + granted.minus(granted.dividedBy(RATE_BOUND))
                        .minus(safetyMargin.apply(granted))
                        .toNanos();
    }

    /// Releases the lease. The lease is no longer held from the start of this call, whatever the
    /// result. Waits for a renewal in progress for up to half of the remaining time, so that the
    /// release can still reach the DCS before the deadline.
    public WriteResult release(Deadline by) throws InterruptedException {
        HeldLease lease = held.getAndSet(null);
        if (lease == null) {
            return new WriteResult.Refused("no lease is held");
        }
        boolean locked = time.tryLock(calls, by.remaining().dividedBy(2));
        try {
            return store.releaseLeader(lease.grant(), by);
        } finally {
            if (locked) {
                calls.unlock();
            }
        }
    }

    /// Drops the lease locally and lets it expire in the DCS.
    public void abandon() {
        held.set(null);
    }
}
