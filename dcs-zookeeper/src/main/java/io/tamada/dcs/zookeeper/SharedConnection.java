package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.curator.ensemble.EnsembleProvider;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.utils.ZookeeperCompatibility;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/// The connection for reads, watches and persistent keys. Curator keeps it connected and replaces
/// it when its session expires. That session owns no keys.
final class SharedConnection implements AutoCloseable {

    private interface Call {
        ZooKeeperReply over(ZooKeeper connection) throws InterruptedException;
    }

    private final ZooKeeperConnector connector;
    private final CuratorFramework curator;

    /// The watched clusters, by their base path. They stay watched until this is closed.
    private final Map<String, ChangeHints> hints = new ConcurrentHashMap<>();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /// Only this handle's events are processed. A replaced handle may still report connection
    /// events.
    private volatile @Nullable ZooKeeperHandle newest;

    /// The newest handle while it is connected; otherwise null.
    private @Nullable ZooKeeper connection;

    private volatile long answers;
    private volatile boolean closed;

    /// Returns the session timeout. The library sends a heartbeat after one third of it, and drops
    /// a connection after two thirds without data. Calls that time out detect a dead connection
    /// sooner.
    static Duration timeout(HaTimings timings) {
        return timings.retryTimeout().multipliedBy(3);
    }

    /// @param timeout the session timeout
    SharedConnection(ZooKeeperConnector connector, EnsembleProvider servers, Duration timeout) {
        this.connector = connector;

        int millis = (int) timeout.toMillis();
        this.curator =
                CuratorFrameworkFactory.builder()
                        .ensembleProvider(servers)
                        .sessionTimeoutMs(millis)
                        .connectionTimeoutMs(millis)
                        .retryPolicy(new RetryOneTime(1))
                        // The caches then use the one-time watches that every server has.
                        .zookeeperCompatibility(
                                ZookeeperCompatibility.builder()
                                        .hasPersistentWatchers(false)
                                        .build())
                        .zookeeperFactory((_, wanted, watcher, _) -> openHandle(wanted, watcher))
                        .build();
        curator.start();
    }

    private ZooKeeper openHandle(int timeoutMillis, Watcher watcher) throws java.io.IOException {
        ZooKeeperHandle[] self = new ZooKeeperHandle[1];
        lock.lock();
        try {
            // The lock delays events until the handle has been assigned.
            self[0] =
                    connector.openReconnectingHandle(
                            timeoutMillis,
                            event -> {
                                boolean connected =
                                        event.getType() == EventType.None
                                                && recordState(event.getState(), self);
                                watcher.process(event);
                                // Restart the caches after Curator has processed the event: a cache
                                // sets its watches only if Curator knows that it is connected.
                                if (connected && !closed) {
                                    hints.values().forEach(ChangeHints::restart);
                                }
                            });
            newest = self[0];
            connection = null;
            return self[0];
        } finally {
            lock.unlock();
        }
    }

    /// Records a change of a handle's connection state.
    ///
    /// @return whether the newest handle has connected
    private boolean recordState(KeeperState state, ZooKeeperHandle[] self) {
        boolean connected = state == KeeperState.SyncConnected;
        lock.lock();
        try {
            boolean lost = connection != null && state != KeeperState.SaslAuthenticated;
            if (!self[0].equals(newest) || !(connected || lost)) {
                return false;
            }
            connection = connected ? self[0] : null;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        if (!connected) {
            hints.values().forEach(ChangeHints::connectionChanged);
        }
        return connected;
    }

    /// Sends hints about one cluster's keys.
    Subscription watch(KeyPaths paths, WakeUps wakeUps) {
        return closed
                ? () -> {}
                : hints.computeIfAbsent(paths.base(), _ -> new ChangeHints(curator, paths))
                        .add(wakeUps);
    }

    ZooKeeperConnector connector() {
        return connector;
    }

    List<Finding> problems() {
        return connector.version().problems();
    }

    /// Waits for the current connection.
    private @Nullable ZooKeeper connected(Deadline by) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (connection == null || !connection.getState().isConnected()) {
                long left = Math.min(by.remaining().toNanos(), TimeUnit.MILLISECONDS.toNanos(50));
                if (by.hasPassed() || closed) {
                    return null;
                }
                changed.awaitNanos(left);
            }
            return connection;
        } finally {
            lock.unlock();
        }
    }

    private boolean isRejected() {
        ZooKeeper last = newest;
        return last != null && last.getState() == ZooKeeper.States.AUTH_FAILED;
    }

    /// Executes the operations atomically.
    ZooKeeperReply multi(List<Op> operations, Deadline by) throws InterruptedException {
        return execute(connection -> Calls.multi(connection, operations, by), by);
    }

    AclReply acl(String path, Deadline by) throws InterruptedException {
        CompletableFuture<AclReply> read = new CompletableFuture<>();
        ZooKeeperReply answer =
                execute(connection -> Calls.acl(connection, path, read::complete, by), by);
        return read.getNow(new AclReply(answer, List.of(), 0));
    }

    /// @param version the version that the present ACL must have
    ZooKeeperReply setAcl(String path, List<ACL> acl, int version, Deadline by)
            throws InterruptedException {
        return execute(connection -> Calls.setAcl(connection, path, acl, version, by), by);
    }

    /// Reads a state that includes all earlier writes. Retries if the connection is lost.
    ZooKeeperReply read(String base, List<Op> reads, Deadline by) throws InterruptedException {
        while (true) {
            ZooKeeperReply answer =
                    execute(
                            connection ->
                                    Calls.read(
                                            connection,
                                            base,
                                            reads,
                                            connector.readsInOneRequest(),
                                            by),
                            by);
            connector.version().record(answer.results() != null, by.source());
            if (answer.code() != Code.CONNECTIONLOSS || by.hasPassed() || closed) {
                return answer;
            }
        }
    }

    /// Sends a call as soon as there is a connection.
    private ZooKeeperReply execute(Call call, Deadline by) throws InterruptedException {
        while (true) {
            ZooKeeper now = connected(by);
            if (now == null) {
                return isRejected()
                        ? ZooKeeperReply.rejected()
                        : ZooKeeperReply.unsent(connector.explain(ZooKeeperReply.NO_SERVER));
            }
            long before = answers;
            ZooKeeperReply answer = call.over(now).withoutSession();
            if (answer.code() == Code.OPERATIONTIMEOUT) {
                if (answers == before) {
                    replace(now);
                }
                return answer;
            }
            if (answer.sent()) {
                answers = before + 1;
                return answer;
            }
        }
    }

    /// Switches to another server, because this one answered no request during the whole timeout of
    /// a call.
    private void replace(ZooKeeper unresponsive) {
        lock.lock();
        try {
            if (closed || !unresponsive.equals(connection)) {
                return;
            }
            connection = null;
        } finally {
            lock.unlock();
        }
        resetConnection();
    }

    /// Reconnects using the current server list.
    void reconnect() {
        if (!closed) {
            resetConnection();
        }
    }

    private void resetConnection() {
        hints.values().forEach(ChangeHints::connectionChanged);
        try {
            curator.getZookeeperClient().reset();
        } catch (Exception e) {
            System.getLogger(SharedConnection.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "failed to replace the ZooKeeper connection",
                            e);
        }
    }

    @Override
    public void close() {
        closed = true;
        curator.close();
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
