package io.tamada.dcs.zookeeper;

import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.jspecify.annotations.Nullable;

/// A ZooKeeper session that owns keys.
///
/// The library keeps a session alive while it is connected, but that is not a safe renewal: a
/// follower forwards client heartbeats to the ensemble leader late or never. A renewal therefore
/// reconnects, which makes the leader itself reset the session timer. It then commits a transaction
/// over that connection, which proves that the leader still has a majority. A session that is not
/// renewed within its TTL is ended.
///
/// Because heartbeats do not count as renewals, an idle connection is closed before the library
/// sends one over it.
final class LeaseSession {

    /// The result of a renewal or a write.
    sealed interface Outcome {
        record Done(ZooKeeperReply answer) implements Outcome {}

        record Gone() implements Outcome {}
    }

    private interface Call {
        ZooKeeperReply over(SessionConnection connection) throws InterruptedException;
    }

    private final ZooKeeperConnector connector;
    private final TimeSource time;
    private final ScheduledExecutorService timer;
    private final long id;
    private final byte[] password;
    private final int timeoutMillis;
    private final ReentrantLock connecting = new ReentrantLock();
    private volatile SessionConnection connection;
    private volatile long renewedAt;
    private volatile boolean gone;

    /// @param openedAt the monotonic time just before the session was opened
    LeaseSession(
            ZooKeeperConnector connector,
            TimeSource time,
            ScheduledExecutorService timer,
            SessionConnection connection,
            long openedAt) {
        this.connector = connector;
        this.time = time;
        this.timer = timer;
        this.connection = connection;
        this.id = connection.session();
        this.password = connection.password();
        this.timeoutMillis = connection.timeoutMillis();
        this.renewedAt = openedAt;
        closeWhenIdle(connection);
    }

    private void closeWhenIdle(SessionConnection open) {
        Duration left = ttl().dividedBy(4).minus(open.idle());
        if (left.isPositive()) {
            var _ = timer.schedule(() -> closeWhenIdle(open), left.toNanos(), TimeUnit.NANOSECONDS);
        } else {
            open.retire();
        }
    }

    long id() {
        return id;
    }

    /// Returns the TTL granted by the most recently used server. Another server may grant less.
    Duration ttl() {
        return Duration.ofMillis(connection.timeoutMillis());
    }

    boolean isGone() {
        return gone;
    }

    /// Returns the time left until the session must be ended, measured from its last renewal.
    private Duration left() {
        return ttl().minusNanos(time.nanos() - renewedAt);
    }

    /// Resets the session timer, no earlier than the start of the call.
    ///
    /// @param check the path for a check transaction. It can be any path, because a majority must
    ///   agree on the result even if the node is missing
    /// @param reads executed after the check; if empty, the result of the check is returned
    Outcome renew(String check, List<Op> reads, Deadline by) throws InterruptedException {
        while (true) {
            long begun = time.nanos();
            switch (connected(true, by)) {
                case ConnectResult.Expired _ -> {
                    return new Outcome.Gone();
                }
                case ConnectResult.Failed(String problem) -> {
                    return new Outcome.Done(ZooKeeperReply.unsent(problem));
                }
                case ConnectResult.Connected(SessionConnection fresh) -> {
                    ZooKeeperReply agreed = fresh.multi(List.of(Op.check(check, -1)), by);
                    ZooKeeperReply answer =
                            isFromEnsemble(agreed) && !reads.isEmpty()
                                    ? fresh.read(check, reads, false, by)
                                    : agreed;
                    if (!isConnectionUnusable(answer) || by.hasPassed()) {
                        if (isFromEnsemble(agreed) && !answer.isUnknown()) {
                            recordRenewal(begun);
                        }
                        return gone ? new Outcome.Gone() : new Outcome.Done(answer);
                    }
                }
            }
        }
    }

    /// Keeps the session alive over the existing connection. The ensemble leader learns of it
    /// slightly later, which is sufficient for keys other than the leader key. A connection that
    /// does not respond is replaced.
    ///
    /// @param check as in [#renew]
    Outcome keep(String check, Deadline by) throws InterruptedException {
        long begun = time.nanos();
        Deadline half = by.within(by.remaining().dividedBy(2));
        Outcome outcome =
                execute(open -> open.multi(List.of(Op.check(check, -1)), half), true, half);
        if (!(outcome instanceof Outcome.Done(ZooKeeperReply answer))) {
            return outcome;
        }
        if (!isFromEnsemble(answer)) {
            return renew(check, List.of(), by);
        }
        recordRenewal(begun);
        return outcome;
    }

    private synchronized void recordRenewal(long at) {
        if (at - renewedAt > 0) {
            renewedAt = at;
        }
    }

    /// True for a result from the ensemble, as opposed to a connection error.
    static boolean isFromEnsemble(ZooKeeperReply answer) {
        return switch (answer.code()) {
            case OK, NONODE, NOAUTH, BADVERSION -> true;
            default -> false;
        };
    }

    /// True if the connection is no longer usable, regardless of the session's state.
    private static boolean isConnectionUnusable(ZooKeeperReply answer) {
        return answer.code() == Code.SESSIONMOVED || answer.code() == Code.CONNECTIONLOSS;
    }

    /// Writes over a connection of the session.
    Outcome multi(List<Op> operations, Deadline by) throws InterruptedException {
        return execute(open -> open.multi(operations, by), false, by);
    }

    /// Reads a state that includes all earlier writes.
    Outcome read(String base, List<Op> reads, Deadline by) throws InterruptedException {
        return execute(open -> open.read(base, reads, connector.readsInOneRequest(), by), true, by);
    }

    private Outcome execute(Call call, boolean repeatable, Deadline by)
            throws InterruptedException {
        while (true) {
            switch (connected(false, by)) {
                case ConnectResult.Expired _ -> {
                    return new Outcome.Gone();
                }
                case ConnectResult.Failed(String problem) -> {
                    return new Outcome.Done(ZooKeeperReply.unsent(problem));
                }
                case ConnectResult.Connected(SessionConnection open) -> {
                    ZooKeeperReply answer = call.over(open);
                    if (gone) {
                        return new Outcome.Gone();
                    }
                    if (!isConnectionUnusable(answer)) {
                        return new Outcome.Done(answer);
                    }
                    open.retire();
                    // SESSIONMOVED: an abandoned connection attempt reached its server after all,
                    // and nothing was executed over this connection.
                    boolean undone = !answer.sent() || answer.code() == Code.SESSIONMOVED;
                    if (!(undone || repeatable) || by.hasPassed()) {
                        return new Outcome.Done(answer);
                    }
                }
            }
        }
    }

    /// Returns the current connection or opens a new one.
    private ConnectResult connected(boolean reconnect, Deadline by) throws InterruptedException {
        if (!connecting.tryLock(by.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
            return new ConnectResult.Failed("another call is still connecting");
        }
        try {
            if (gone) {
                return new ConnectResult.Expired();
            }
            if (!reconnect && connection.isUsable()) {
                return new ConnectResult.Connected(connection);
            }
            ConnectResult result = connector.connect(id, password, timeoutMillis, by);
            switch (result) {
                case ConnectResult.Connected(SessionConnection fresh) -> adopt(fresh);
                case ConnectResult.Expired _ -> abandon();
                case ConnectResult.Failed _ -> {}
            }
            return gone ? new ConnectResult.Expired() : result;
        } finally {
            connecting.unlock();
        }
    }

    private synchronized void adopt(SessionConnection fresh) {
        if (gone) {
            fresh.drop();
        } else {
            connection.retire();
            connection = fresh;
            closeWhenIdle(fresh);
        }
    }

    /// Ends the session, which deletes its keys immediately.
    synchronized void end() {
        if (!gone) {
            gone = true;
            connection.endSession();
        }
    }

    /// Ends the session unless it was renewed in time. A concurrent renewal either is recorded
    /// before this, or finds the session ended.
    ///
    /// @return the time that was left
    synchronized Duration endIfExpired() {
        Duration left = left();
        if (!left.isPositive()) {
            end();
        }
        return left;
    }

    /// Disconnects. The keys remain until the session expires.
    synchronized void abandon() {
        gone = true;
        connection.drop();
    }

    @Override
    public String toString() {
        return Node.token(id);
    }

    /// Whether the token names this session.
    boolean hasId(@Nullable String token) {
        return Node.token(id).equals(token);
    }
}
