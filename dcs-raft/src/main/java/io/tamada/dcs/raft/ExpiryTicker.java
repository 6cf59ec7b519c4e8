package io.tamada.dcs.raft;

import io.tamada.dcs.raft.machine.Command;
import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.machine.LogClock;
import io.tamada.ha.port.PlatformThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Advances the log's time when a session is due to expire and no other command is proposed.
///
/// It wakes at the earliest session expiry, and proposes one command unless that session was
/// renewed. It writes nothing while all sessions are kept alive.
final class ExpiryTicker {

    /// A command that changes nothing but the log's time.
    static final byte[] TICK = CommandCodec.bytes(new Command.Tick());

    private static final int PROPOSAL_MILLIS = 2_000;

    private final RaftMachine machine;
    private final RaftRequestHandler handler;
    private final ScheduledExecutorService timer;
    private final Executor threads = PlatformThreads.pool("raft-tick");
    private @Nullable Future<?> next;
    private long nextExpiry = Long.MAX_VALUE;
    private boolean proposing;
    private boolean stopped;

    ExpiryTicker(RaftMachine machine, RaftRequestHandler handler, ScheduledExecutorService timer) {
        this.machine = machine;
        this.handler = handler;
        this.timer = timer;
    }

    /// Reschedules the timer after the sessions or the leader have changed.
    synchronized void reschedule() {
        LogClock.Leadership leadership = machine.clock().leadership();
        long expiry = leadership == null ? Long.MAX_VALUE : machine.nextExpiry();
        // A renewed session is checked again at its previous expiry time.
        if (leadership == null
                || expiry == Long.MAX_VALUE
                || proposing
                || stopped
                || expiry >= nextExpiry) {
            return;
        }
        if (next != null) {
            next.cancel(false);
        }
        nextExpiry = expiry;
        long wait = Math.max(0, expiry - leadership.stamp()) + TimeUnit.MILLISECONDS.toNanos(1);
        try {
            next = timer.schedule(this::due, wait, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            stopped = true;
        }
    }

    private void due() {
        synchronized (this) {
            next = null;
            nextExpiry = Long.MAX_VALUE;
            LogClock.Leadership leadership = machine.clock().leadership();
            if (leadership == null || stopped) {
                return;
            }
            proposing = machine.nextExpiry() <= leadership.stamp();
        }
        if (proposing) {
            threads.execute(this::propose);
        } else {
            reschedule();
        }
    }

    private void propose() {
        try {
            RaftReply reply = handler.answer(new RaftRequest.Propose(TICK, true), PROPOSAL_MILLIS);
            if (!(reply instanceof RaftReply.Decided)) {
                Thread.sleep(100);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            synchronized (this) {
                proposing = false;
            }
            reschedule();
        }
    }

    synchronized void stop() {
        stopped = true;
        if (next != null) {
            next.cancel(false);
        }
    }
}
