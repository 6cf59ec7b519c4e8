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

/// A session that owns keys.
///
/// The library keeps a session alive for as long as it is connected. Here that is no renewal: what
/// a follower of the ensemble hears from its clients reaches the ensemble's leader later, or never.
/// A renewal connects anew, by which the leader itself begins to count from zero, and over that
/// connection it has a transaction committed by a majority, which shows that it still leads. A
/// session that is not renewed within its time is ended.
///
/// So a connection that nobody uses is of no use, and closed before the library gives a sign of
/// life over it.
final class LeaseSession {

    /// What came of a renewal or a write.
    sealed interface Outcome {
        record Done(Answer answer) implements Outcome {}

        record Gone() implements Outcome {}
    }

    private interface Call {
        Answer over(Line line) throws InterruptedException;
    }

    private final Dialer dialer;
    private final TimeSource time;
    private final ScheduledExecutorService timer;
    private final long id;
    private final byte[] password;
    private final int timeoutMillis;
    private final ReentrantLock connecting = new ReentrantLock();
    private volatile Line line;
    private volatile long renewedAt;
    private volatile boolean gone;

    /// @param openedAt the clock just before it was opened
    LeaseSession(
            Dialer dialer,
            TimeSource time,
            ScheduledExecutorService timer,
            Line line,
            long openedAt) {
        this.dialer = dialer;
        this.time = time;
        this.timer = timer;
        this.line = line;
        this.id = line.session();
        this.password = line.password();
        this.timeoutMillis = line.timeoutMillis();
        this.renewedAt = openedAt;
        closeWhenIdle(line);
    }

    private void closeWhenIdle(Line open) {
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

    /// As granted by the server that was connected to last: another may grant less.
    Duration ttl() {
        return Duration.ofMillis(line.timeoutMillis());
    }

    boolean isGone() {
        return gone;
    }

    /// What is left until it has to be ended, from its last renewal.
    Duration left() {
        return ttl().minusNanos(time.nanos() - renewedAt);
    }

    /// Begins to count from zero again, no earlier than from when the call began.
    ///
    /// @param check any path: whatever the answer about it, a majority has agreed on it
    /// @param reads answered after that; none to leave it at the answer about the path
    Outcome renew(String check, List<Op> reads, Deadline by) throws InterruptedException {
        while (true) {
            long begun = time.nanos();
            switch (connected(true, by)) {
                case Dial.Expired _ -> {
                    return new Outcome.Gone();
                }
                case Dial.Failed(String problem) -> {
                    return new Outcome.Done(Answer.unsent(problem));
                }
                case Dial.Connected(Line fresh) -> {
                    Answer agreed = fresh.multi(List.of(Op.check(check, -1)), by);
                    Answer answer =
                            isSettled(agreed) && !reads.isEmpty()
                                    ? fresh.read(check, reads, by)
                                    : agreed;
                    if (!isOver(answer) || by.hasPassed()) {
                        if (isSettled(agreed) && !answer.isUnknown()) {
                            renewed(begun);
                        }
                        return gone ? new Outcome.Gone() : new Outcome.Done(answer);
                    }
                }
            }
        }
    }

    /// Keeps it alive over the connection that there is, which is enough for keys that no lease
    /// rests on: the ensemble's leader hears of it a little later. A connection over which no
    /// answer comes is left for another.
    ///
    /// @param check as in [#renew]
    Outcome keep(String check, Deadline by) throws InterruptedException {
        long begun = time.nanos();
        Deadline half = by.within(by.remaining().dividedBy(2));
        Outcome outcome = asked(open -> open.multi(List.of(Op.check(check, -1)), half), true, half);
        if (!(outcome instanceof Outcome.Done(Answer answer))) {
            return outcome;
        }
        if (!isSettled(answer)) {
            return renew(check, List.of(), by);
        }
        renewed(begun);
        return outcome;
    }

    private synchronized void renewed(long at) {
        if (at - renewedAt > 0) {
            renewedAt = at;
        }
    }

    /// Answers of the ensemble, not of a connection.
    static boolean isSettled(Answer answer) {
        return switch (answer.code()) {
            case OK, NONODE, NOAUTH, BADVERSION -> true;
            default -> false;
        };
    }

    /// The connection is of no more use, whatever became of the session.
    private static boolean isOver(Answer answer) {
        return answer.code() == Code.SESSIONMOVED || answer.code() == Code.CONNECTIONLOSS;
    }

    /// Writes over a connection of the session.
    Outcome multi(List<Op> operations, Deadline by) throws InterruptedException {
        return asked(open -> open.multi(operations, by), false, by);
    }

    /// Reads what was written before the call.
    Outcome read(String base, List<Op> reads, Deadline by) throws InterruptedException {
        return asked(open -> open.read(base, reads, by), true, by);
    }

    private Outcome asked(Call call, boolean repeatable, Deadline by) throws InterruptedException {
        while (true) {
            switch (connected(false, by)) {
                case Dial.Expired _ -> {
                    return new Outcome.Gone();
                }
                case Dial.Failed(String problem) -> {
                    return new Outcome.Done(Answer.unsent(problem));
                }
                case Dial.Connected(Line open) -> {
                    Answer answer = call.over(open);
                    if (gone) {
                        return new Outcome.Gone();
                    }
                    if (!isOver(answer)) {
                        return new Outcome.Done(answer);
                    }
                    open.retire();
                    // Moved: a connection that was given up reached its server after all, and
                    // nothing was done over this one.
                    boolean undone = !answer.sent() || answer.code() == Code.SESSIONMOVED;
                    if (!(undone || repeatable) || by.hasPassed()) {
                        return new Outcome.Done(answer);
                    }
                }
            }
        }
    }

    /// The present connection, or a new one.
    private Dial connected(boolean anew, Deadline by) throws InterruptedException {
        if (!connecting.tryLock(by.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
            return new Dial.Failed("another call is still connecting");
        }
        try {
            if (gone) {
                return new Dial.Expired();
            }
            if (!anew && line.isUsable()) {
                return new Dial.Connected(line);
            }
            Dial dial = dialer.dial(id, password, timeoutMillis, by);
            switch (dial) {
                case Dial.Connected(Line fresh) -> adopt(fresh);
                case Dial.Expired _ -> abandon();
                case Dial.Failed _ -> {}
            }
            return gone ? new Dial.Expired() : dial;
        } finally {
            connecting.unlock();
        }
    }

    private synchronized void adopt(Line fresh) {
        if (gone) {
            fresh.drop();
        } else {
            line.retire();
            line = fresh;
            closeWhenIdle(fresh);
        }
    }

    /// Ends it, so that its keys vanish now.
    synchronized void end() {
        if (!gone) {
            gone = true;
            line.endSession();
        }
    }

    /// Lets go of it; its keys stay until it runs out.
    synchronized void abandon() {
        gone = true;
        line.drop();
    }

    @Override
    public String toString() {
        return Node.token(id);
    }

    /// Whether the token names this session.
    boolean isNamed(@Nullable String token) {
        return Node.token(id).equals(token);
    }
}
