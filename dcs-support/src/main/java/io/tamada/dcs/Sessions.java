package io.tamada.dcs;

import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/// Manages the single DCS session of a process. It is opened on first use, and reopened after it is
/// lost or outdated, or when the requested TTL changes. A lock prevents concurrent callers from
/// opening two sessions; renewals never wait for it.
final class Sessions {

    /// @param wanted the requested TTL, which may be less than the granted one
    private record Open(Session session, Duration wanted) {}

    private final KeyValueStore store;
    private final Lock opening;
    private final AtomicReference<@Nullable Open> open = new AtomicReference<>();
    private volatile Duration ttl;

    Sessions(KeyValueStore store, Lock opening, Duration ttl) {
        this.store = store;
        this.opening = opening;
        this.ttl = ttl;
    }

    /// Returns the session, or null if none is open or it was reported lost.
    @Nullable Session current() {
        Open now = open.get();
        return now == null ? null : now.session();
    }

    /// Returns the last requested TTL.
    Duration ttl() {
        return ttl;
    }

    /// True if there is a session, it was opened for this TTL, and no reload has outdated it.
    boolean isOpenFor(Duration wanted) {
        Open now = open.get();
        return now != null && now.wanted().equals(wanted) && !store.isOutdated(now.session());
    }

    /// Records that the DCS reported this session as lost.
    void forget(Session lost) {
        Open now = open.get();
        if (now != null && now.session().equals(lost)) {
            open.compareAndSet(now, null);
        }
    }

    /// Abandons the session and lets it expire. The next call opens a new one.
    void abandon() {
        open.set(null);
    }

    /// Returns the current session without renewing it, or opens one.
    SessionResult currentOrOpen(Deadline by) throws InterruptedException {
        Session now = current();
        return now == null ? openUnderLock(ttl, by) : new SessionResult.Granted(now);
    }

    /// Returns a session whose TTL starts with this call: the current one renewed, or a new one.
    SessionResult renewOrOpen(Duration wanted, Deadline by) throws InterruptedException {
        ttl = wanted;
        Session now = current();
        if (now == null || !isOpenFor(wanted)) {
            return openUnderLock(wanted, by);
        }
        SessionResult renewed = store.renewSession(now, null, by);
        if (renewed instanceof SessionResult.Lost) {
            forget(now);
            return openUnderLock(wanted, by);
        }
        return renewed;
    }

    /// Opens a session. If a concurrent call has opened one, renews that instead.
    private SessionResult openUnderLock(Duration wanted, Deadline by) throws InterruptedException {
        if (!opening.tryLock(by.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
            return new SessionResult.Unknown("another call is still opening the DCS session");
        }
        try {
            Session now = current();
            if (now != null && isOpenFor(wanted)) {
                return store.renewSession(now, null, by);
            }
            SessionResult result = store.openSession(wanted, by);
            if (result instanceof SessionResult.Granted(Session session)) {
                open.set(new Open(session, wanted));
                ttl = wanted;
            }
            return result;
        } finally {
            opening.unlock();
        }
    }
}
