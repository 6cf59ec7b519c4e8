package io.tamada.rest.http;

import io.tamada.ha.port.PlatformThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Aborts slow transfers: a TLS handshake, a slowly sent request, or a response that the client
/// does not read. Each transfer holds about 50 kB of buffers, so their number is limited, and the
/// oldest is aborted when the limit is exceeded. Normal transfers take milliseconds.
///
/// Each transfer has its own thread, and interrupting a thread that waits for a [ClientSocket]
/// closes it. The time spent handling the request is not counted: a restart can take minutes.
public final class TransferGuard implements AutoCloseable {

    private static final Duration TICK = Duration.ofMillis(500);

    /// Without a limit, incomplete requests from a few thousand clients would fill the agent's
    /// small heap.
    public static final int AT_ONCE_MAX = 256;

    /// No transfer is in progress.
    private static final long IDLE = 0;

    /// The timeout expired, and the thread is being interrupted.
    private static final long ABORTED = 1;

    private final Set<Transfer> running = ConcurrentHashMap.newKeySet();
    private final AtomicLong arrived = new AtomicLong();
    private final AtomicInteger underWay = new AtomicInteger();
    private final Supplier<Duration> limit;
    private final Thread watcher;
    private volatile boolean closed;

    /// The watcher sleeps until a transfer runs.
    private volatile boolean asleep;

    /// The number of watcher ticks, starting above the special values. Serves as a clock that is
    /// cheap to read.
    private volatile long ticks = ABORTED + 1;

    TransferGuard(Supplier<Duration> limit) {
        this.limit = limit;
        this.watcher = PlatformThreads.factory("rest-transfer-guard").newThread(this::watch);
        watcher.start();
    }

    /// Work on a connection.
    interface Work {
        /// @return whether the connection stays open
        boolean run() throws IOException;
    }

    /// Runs work under the guard and starts its first transfer.
    ///
    /// @return whether the connection stays open; false if a transfer timed out
    boolean guarded(Work body) throws IOException {
        Transfer transfer =
                new Transfer(Thread.currentThread(), arrived.incrementAndGet(), underWay);
        running.add(transfer);
        if (asleep) {
            LockSupport.unpark(watcher);
        }
        CURRENT.set(transfer);
        try {
            transfer.begin(deadline());
            if (underWay.get() > AT_ONCE_MAX) {
                abortOldest();
            }
            return body.run() && transfer.end();
        } finally {
            transfer.finish();
            CURRENT.remove();
            running.remove(transfer);
        }
    }

    /// Aborts the oldest transfer. Requests that are being handled are not transferring and are
    /// skipped.
    private void abortOldest() {
        running.stream()
                .filter(Transfer::isUnderWay)
                .min(Comparator.comparingLong(transfer -> transfer.number))
                .ifPresent(Transfer::abort);
    }

    private static final ThreadLocal<Transfer> CURRENT = new ThreadLocal<>();

    /// Ends the current thread's transfer.
    ///
    /// @return false if it timed out and the connection is lost
    boolean end() {
        Transfer transfer = CURRENT.get();
        return transfer == null || transfer.end();
    }

    /// Starts another transfer on the current thread.
    void begin() {
        Transfer transfer = CURRENT.get();
        if (transfer != null) {
            transfer.begin(deadline());
        }
    }

    private long deadline() {
        return ticks + limit.get().toMillis() / TICK.toMillis() + 1;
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
            LockSupport.parkNanos(this, TICK.toNanos());
            long now = ticks + 1;
            ticks = now;
            running.forEach(transfer -> transfer.abortIfOverdue(now));
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(watcher);
    }

    /// The transfer state of one thread, which alternates between transfers and other work.
    static final class Transfer {
        private final Thread thread;
        private final long number;
        private final AtomicInteger underWay;
        private final AtomicLong deadline = new AtomicLong(IDLE);

        /// @param number a sequence number, higher than all earlier ones
        /// @param underWay the counter of transfers in progress
        Transfer(Thread thread, long number, AtomicInteger underWay) {
            this.thread = thread;
            this.number = number;
            this.underWay = underWay;
        }

        boolean isUnderWay() {
            long at = deadline.get();
            return at != IDLE && at != ABORTED;
        }

        void begin(long until) {
            if (deadline.compareAndSet(IDLE, until)) {
                underWay.incrementAndGet();
            }
        }

        boolean end() {
            long at = deadline.get();
            return at == IDLE || (at != ABORTED && ended(at, IDLE));
        }

        /// Ends the last transfer. No interrupt follows, so the thread can serve another
        /// connection.
        synchronized void finish() {
            boolean _ = end();
        }

        private boolean ended(long at, long how) {
            boolean first = deadline.compareAndSet(at, how);
            if (first) {
                underWay.decrementAndGet();
            }
            return first;
        }

        /// Aborts the transfer if it is overdue. The deadline is read only once, because another
        /// transfer could start before a second read.
        void abortIfOverdue(long now) {
            long at = deadline.get();
            if (now > at) {
                abort(at);
            }
        }

        void abort() {
            abort(deadline.get());
        }

        private synchronized void abort(long at) {
            if (at != IDLE && at != ABORTED && ended(at, ABORTED)) {
                thread.interrupt();
            }
        }
    }
}
