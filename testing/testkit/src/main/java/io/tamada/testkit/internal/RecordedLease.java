package io.tamada.testkit.internal;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.internal.LeaseKeeper;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;

/// Recreates a lease from a journal. No DCS backs it, so it grants nothing.
final class RecordedLease {

    private RecordedLease() {}

    /// Only a [LeaseKeeper] can create a lease, and it counts from the time of the request. The
    /// clock is therefore set so that the lease has the recorded expiry.
    static HeldLease of(LeaseGrant grant, long edgeNanos) {
        Clock clock = new Clock();
        LeaseKeeper keeper = new LeaseKeeper(granting(grant), clock, grant.ttl());
        clock.nanos = edgeNanos - acquired(keeper, grant, clock).expiryNanos();
        return acquired(keeper, grant, clock);
    }

    private static HeldLease acquired(LeaseKeeper keeper, LeaseGrant grant, TimeSource clock) {
        try {
            keeper.acquire(
                    new LeaseRequest(grant.holder(), grant.ttl(), LeaseRequest.Mode.IF_FREE),
                    Deadline.after(clock, Duration.ofSeconds(1)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        HeldLease lease = keeper.current();
        if (lease == null) {
            throw new IllegalArgumentException("the lease TTL is too short: " + grant.ttl());
        }
        return lease;
    }

    private static DistributedConfigStore granting(LeaseGrant grant) {
        return (DistributedConfigStore)
                Proxy.newProxyInstance(
                        RecordedLease.class.getClassLoader(),
                        new Class<?>[] {DistributedConfigStore.class},
                        (_, _, _) -> new LeaseResult.Granted(grant));
    }

    private static final class Clock implements TimeSource {
        private long nanos;

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public Instant wall() {
            return Instant.EPOCH;
        }
    }
}
