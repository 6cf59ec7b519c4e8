package io.tamada.rest.http;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Ends transfers that take too long: a TLS handshake, a request that trickles in, an answer that
/// nobody reads. Each keeps buffers of some 50 kB, so that only so many may go on at once: when
/// there are more, the oldest makes room. Honest ones are over within milliseconds.
///
/// A transfer runs on a thread of its own; interrupting a thread that waits on a socket closes the
/// socket. Time that the answer takes to be found is not counted: a restart may take minutes.
public final class TransferGuard implements AutoCloseable {

    private static final Duration LOOK_EVERY = Duration.ofMillis(500);

    /// Half requests of some thousand clients would otherwise fill the agent's small heap.
    public static final int AT_ONCE_MAX = 256;

    /// No limit runs at the moment.
    private static final long IDLE = 0;

    /// The limit was passed, and the thread is being interrupted.
    private static final long FIRED = 1;

    private final Set<Transfer> running = ConcurrentHashMap.newKeySet();
    private final AtomicLong arrived = new AtomicLong();
    private final AtomicInteger underWay = new AtomicInteger();
    private final long limitLooks;
    private final Thread watcher;
    private volatile boolean closed;

    /// The watcher sleeps until a transfer runs.
    private volatile boolean asleep;

    /// How often the watcher has looked, starting above the special values: time in a measure that
    /// costs a request nothing to read.
    private volatile long looks = FIRED + 1;

    TransferGuard(Duration limit) {
        this.limitLooks = limit.dividedBy(LOOK_EVERY) + 1;
        this.watcher =
                Thread.ofPlatform().daemon().name("rest-transfer-guard").unstarted(this::watch);
        watcher.start();
    }

    /// Work on a connection.
    interface Work {
        /// @return whether the connection stays open
        boolean run() throws IOException;
    }

    /// Runs a body under guard, its first transfer already begun.
    ///
    /// @return whether the connection stays open: false also when a transfer took too long
    boolean guarded(Work body) throws IOException {
        Transfer transfer =
                new Transfer(Thread.currentThread(), arrived.incrementAndGet(), underWay);
        running.add(transfer);
        if (asleep) {
            LockSupport.unpark(watcher);
        }
        CURRENT.set(transfer);
        try {
            transfer.begin(looks + limitLooks);
            if (underWay.get() > AT_ONCE_MAX) {
                makeRoom();
            }
            return body.run() && transfer.end();
        } finally {
            transfer.end();
            CURRENT.remove();
            running.remove(transfer);
        }
    }

    /// Those whose answer is being looked for don't count: they hold no transfer up.
    private void makeRoom() {
        running.stream()
                .filter(Transfer::isUnderWay)
                .min(Comparator.comparingLong(transfer -> transfer.number))
                .ifPresent(Transfer::fire);
    }

    private static final ThreadLocal<Transfer> CURRENT = new ThreadLocal<>();

    /// The transfer on this thread is over.
    ///
    /// @return false when it was over time: the connection is lost
    boolean end() {
        Transfer transfer = CURRENT.get();
        return transfer == null || transfer.end();
    }

    /// Another transfer begins on this thread.
    void begin() {
        Transfer transfer = CURRENT.get();
        if (transfer != null) {
            transfer.begin(looks + limitLooks);
        }
    }

    private void watch() {
        while (!closed) {
            if (running.isEmpty()) {
                asleep = true;
                while (running.isEmpty() && !closed) {
                    LockSupport.park(this);
                }
                asleep = false;
            }
            LockSupport.parkNanos(this, LOOK_EVERY.toNanos());
            long now = looks + 1;
            looks = now;
            running.forEach(transfer -> transfer.fireIfLate(now));
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(watcher);
    }

    /// What one thread does, of which only some stretches are transfers.
    static final class Transfer {
        private final Thread thread;
        private final long number;
        private final AtomicInteger underWay;
        private final AtomicLong deadline = new AtomicLong(IDLE);

        /// @param number higher than that of all that came before
        /// @param underWay counts transfers that have begun and not ended
        Transfer(Thread thread, long number, AtomicInteger underWay) {
            this.thread = thread;
            this.number = number;
            this.underWay = underWay;
        }

        boolean isUnderWay() {
            long at = deadline.get();
            return at != IDLE && at != FIRED;
        }

        void begin(long until) {
            if (deadline.compareAndSet(IDLE, until)) {
                underWay.incrementAndGet();
            }
        }

        boolean end() {
            long at = deadline.get();
            return at == IDLE || (at != FIRED && ended(at, IDLE));
        }

        private boolean ended(long at, long how) {
            boolean first = deadline.compareAndSet(at, how);
            if (first) {
                underWay.decrementAndGet();
            }
            return first;
        }

        /// One look at the deadline alone decides: by the next one another transfer may have begun.
        void fireIfLate(long now) {
            long at = deadline.get();
            if (now > at) {
                fire(at);
            }
        }

        void fire() {
            fire(deadline.get());
        }

        private void fire(long at) {
            if (at != IDLE && at != FIRED && ended(at, FIRED)) {
                thread.interrupt();
            }
        }
    }
}
