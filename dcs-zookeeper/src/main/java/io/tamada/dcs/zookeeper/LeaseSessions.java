package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The sessions that this process has opened and still holds.
final class LeaseSessions implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(LeaseSessions.class.getName());

    /// The delay after expiry before a session is ended, so that responses in transit arrive first.
    private static final Duration GRACE = Duration.ofMillis(20);

    private final ZooKeeperConnector connector;
    private final TimeSource time;
    private final Map<String, LeaseSession> open = new ConcurrentHashMap<>();
    private final ScheduledThreadPoolExecutor timer;
    private volatile @Nullable Duration loggedTtl;

    LeaseSessions(ZooKeeperConnector connector, TimeSource time) {
        this.connector = connector;
        this.time = time;
        this.timer =
                new ScheduledThreadPoolExecutor(1, PlatformThreads.factory("zookeeper-sessions"));
        timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    SessionResult open(Duration ttl, Deadline by) throws InterruptedException {
        long begun = time.nanos();
        int millis = (int) Math.min(Integer.MAX_VALUE, ttl.toMillis());
        return switch (connector.connect(0, new byte[0], millis, by)) {
            case ConnectResult.Failed(String problem) -> new SessionResult.Unknown(problem);
            case ConnectResult.Expired _ ->
                    new SessionResult.Unknown("cannot open a ZooKeeper session");
            case ConnectResult.Connected(SessionConnection connection) -> {
                LeaseSession session = new LeaseSession(connector, time, timer, connection, begun);
                open.put(session.toString(), session);
                if (timer.isShutdown()) {
                    session.end();
                    yield new SessionResult.Unknown(ZooKeeperStore.CLOSED);
                }
                scheduleExpiry(session);
                warnIfShortened(ttl, session.ttl());
                yield new SessionResult.Granted(toSession(session));
            }
        };
    }

    static Session toSession(LeaseSession session) {
        return new Session(session.toString(), session.ttl());
    }

    /// Returns null for a session that has ended or that this process did not open.
    @Nullable LeaseSession find(Session session) {
        LeaseSession found = open.get(session.id());
        if (found != null && found.isGone()) {
            open.remove(session.id(), found);
            return null;
        }
        return found;
    }

    private void scheduleExpiry(LeaseSession session) {
        if (session.isGone()) {
            open.remove(session.toString(), session);
            return;
        }
        Duration left = session.endIfExpired();
        if (left.isPositive()) {
            var _ =
                    timer.schedule(
                            () -> scheduleExpiry(session),
                            left.plus(GRACE).toNanos(),
                            TimeUnit.NANOSECONDS);
        } else {
            open.remove(session.toString(), session);
        }
    }

    private void warnIfShortened(Duration wanted, Duration granted) {
        if (granted.compareTo(wanted) < 0 && !granted.equals(loggedTtl)) {
            loggedTtl = granted;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "ttl is {0} s, but the maximum in ZooKeeper is {1} s (its maxSessionTimeout); using the maximum",
                    wanted.toMillis() / 1000.0,
                    granted.toMillis() / 1000.0);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        open.values().forEach(LeaseSession::abandon);
        open.clear();
    }
}
