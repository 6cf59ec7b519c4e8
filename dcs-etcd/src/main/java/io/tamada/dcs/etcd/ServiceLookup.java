package io.tamada.dcs.etcd;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// Discovers servers from DNS before the first call, and again while none of them responds. The
/// lookup runs in the background. Calls wait for it only if no server is known.
final class ServiceLookup {

    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final ServiceRecords records;
    private final EtcdServers servers;
    private final TimeSource time;
    private final Executor threads = PlatformThreads.pool("etcd-dns");
    private final AtomicReference<CountDownLatch> currentLookup =
            new AtomicReference<>(new CountDownLatch(0));
    private volatile long askedAtNanos;

    ServiceLookup(ServiceRecords records, EtcdServers servers, TimeSource time) {
        this.records = records;
        this.servers = servers;
        this.time = time;
        this.askedAtNanos = time.nanos() - PAUSE.toNanos();
    }

    /// Waits for the lookup if no server is known. Called before each request.
    void require(Deadline by) throws InterruptedException {
        if (servers.names().isEmpty()) {
            CountDownLatch answered = startLookup();
            var _ = answered.await(by.remaining().toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /// Starts a lookup because no server responded.
    void noServerResponded() {
        var _ = startLookup();
    }

    private CountDownLatch startLookup() {
        CountDownLatch before = currentLookup.get();
        boolean due = time.nanos() - askedAtNanos >= PAUSE.toNanos();
        CountDownLatch now = new CountDownLatch(1);
        if (before.getCount() > 0 || !due || !currentLookup.compareAndSet(before, now)) {
            return currentLookup.get();
        }
        askedAtNanos = time.nanos();
        threads.execute(() -> {
            try {
                ServiceRecords.Found found = records.find();
                if (found != null) {
                    servers.configure(found.servers(), found.encrypted());
                }
            } finally {
                now.countDown();
            }
        });
        return now;
    }
}
