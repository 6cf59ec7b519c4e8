package io.tamada.dcs.zookeeper;

import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.Op;

/// One connection of a session to one server. It never reconnects, so a request that could not be
/// sent over it is never sent.
final class SessionConnection {

    private final ZooKeeperHandle handle;

    /// The reference count: one per call in progress, plus one until the connection is retired.
    private final AtomicInteger users = new AtomicInteger(1);

    private final TimeSource time;
    private volatile long usedAt;
    private final AtomicBoolean retired = new AtomicBoolean();

    SessionConnection(ZooKeeperHandle handle, TimeSource time) {
        this.handle = handle;
        this.time = time;
        this.usedAt = time.nanos();
    }

    /// Returns how long the connection has been unused.
    Duration idle() {
        return users.get() > 1 ? Duration.ZERO : Duration.ofNanos(time.nanos() - usedAt);
    }

    long session() {
        return handle.getSessionId();
    }

    byte[] password() {
        return handle.getSessionPasswd();
    }

    int timeoutMillis() {
        return handle.getSessionTimeout();
    }

    boolean isUsable() {
        return !retired.get() && handle.getState().isConnected();
    }

    ZooKeeperReply multi(List<Op> operations, Deadline by) throws InterruptedException {
        users.incrementAndGet();
        try {
            return Calls.multi(handle, operations, by);
        } finally {
            leave();
        }
    }

    ZooKeeperReply read(String base, List<Op> reads, boolean inOneRequest, Deadline by)
            throws InterruptedException {
        users.incrementAndGet();
        try {
            return Calls.read(handle, base, reads, inOneRequest, by);
        } finally {
            leave();
        }
    }

    /// Closes the connection when its last call has finished. The session stays alive.
    void retire() {
        if (!retired.getAndSet(true)) {
            leave();
        }
    }

    private void leave() {
        usedAt = time.nanos();
        if (users.decrementAndGet() == 0) {
            handle.close();
        }
    }

    /// Closes the connection immediately. The session stays alive.
    void drop() {
        retired.set(true);
        handle.close();
    }

    /// Closes the connection and ends the session.
    void endSession() {
        retired.set(true);
        handle.endSession();
    }
}
