package io.tamada.dcs.call;

import io.tamada.dcs.call.AttemptOutcome.Kind;
import io.tamada.dcs.call.ServerCalls.Result;
import io.tamada.dcs.call.ServerCalls.RetryPolicy;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.io.tls.TlsFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One call of [ServerCalls]. The caller's thread starts the attempts and evaluates their outcomes.
///
/// At most two attempts wait for one server at a time. An attempt is not cancelled when another one
/// succeeds first, so that its connection is ready, or known to be dead, when it is next needed.
final class Call<S, R> {

    /// Attempts wait on real sockets, so they use the system clock even if the deadline uses
    /// another.
    private static final TimeSource TIME = new SystemTime.WithoutSuspendTime();

    private static final String NOT_SENT = "deadline expired before the request was sent";

    private static final long PAUSE_MIN = Duration.ofMillis(100).toNanos();
    private static final long HEAD_START_MIN = Duration.ofMillis(300).toNanos();

    /// How often a waiting call checks for new server addresses, and whether its client was closed.
    private static final long POLL_INTERVAL = Duration.ofMillis(250).toNanos();

    private final ServerCalls.Servers<S> servers;
    private final ServerOrder<S> order;
    private final Executor threads;
    private final long pauseMax;
    private final RetryPolicy repeat;
    private final Deadline by;
    private final ServerCalls.Request<S, R> request;
    private final long startedAt = TIME.nanos();
    private final long end;

    private final List<Attempt> running = new ArrayList<>();
    private final BlockingQueue<Attempt> finished = new LinkedBlockingQueue<>();
    private final Map<S, ServerBackoff> histories = new HashMap<>();

    /// When the next attempt may start. Until then, the latest attempt runs alone.
    private long nextAt = startedAt;

    private @Nullable R error;
    private String problem = "";

    // The attempts' threads also use these two fields, under this object's lock.
    private int copies;
    private boolean over;

    /// The number of this call's attempts on one server, and the backoff before the next.
    private static final class ServerBackoff {
        int attempts;
        long pause = PAUSE_MIN;
        long notBefore;

        ServerBackoff(long notBefore) {
            this.notBefore = notBefore;
        }
    }

    Call(
            ServerCalls.Servers<S> servers,
            ServerOrder<S> order,
            Executor threads,
            Duration pauseMax,
            RetryPolicy repeat,
            Deadline by,
            ServerCalls.Request<S, R> request) {
        this.servers = servers;
        this.order = order;
        this.threads = threads;
        this.pauseMax = pauseMax.toNanos();
        this.repeat = repeat;
        this.by = by;
        this.request = request;
        this.end = startedAt + by.remaining().toNanos();
    }

    Result<R> run(BooleanSupplier closed) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            while (!closed.getAsBoolean() && hasTime()) {
                if (nextAt - TIME.nanos() <= 0 && maySend() && !startNext()) {
                    break;
                }
                long now = TIME.nanos();
                long wait = maySend() ? Math.min(nextAt - now, POLL_INTERVAL) : POLL_INTERVAL;
                Attempt attempt = finished.poll(Math.min(wait, end - now), TimeUnit.NANOSECONDS);
                Result<R> result = attempt == null ? null : evaluate(attempt);
                if (result != null) {
                    return result;
                }
            }
            return closed.getAsBoolean() ? result(null, "the DCS client is closed") : giveUp();
        } catch (InterruptedException e) {
            finish();
            running.forEach(attempt -> attempt.task.cancel(true));
            throw e;
        } finally {
            finish();
        }
    }

    private boolean hasTime() {
        return end - TIME.nanos() > 0 && !by.hasPassed();
    }

    /// Starts an attempt if a server is ready for one, and schedules the next.
    ///
    /// @return false if nothing can happen before the deadline
    private boolean startNext() throws InterruptedException {
        List<S> all = servers.inOrder(running.isEmpty() ? by : by.within(Duration.ZERO));
        long untried = all.stream().filter(server -> history(server).attempts == 0).count();
        if (all.isEmpty()) {
            problem = servers.noServerMessage();
        }
        if (untried == 0) {
            servers.exhausted();
        }
        long now = TIME.nanos();
        S next =
                all.stream()
                        .filter(server -> readyAt(server) - now <= 0)
                        .min(Comparator.comparingInt(server -> history(server).attempts))
                        .orElse(null);
        if (next == null) {
            long wait = all.stream().mapToLong(server -> readyAt(server) - now).min().orElse(0);
            nextAt = now + (all.isEmpty() ? POLL_INTERVAL : Math.min(wait, POLL_INTERVAL));
            return !running.isEmpty() || wait < end - now;
        }
        if (hasTime()) {
            long share = Math.max(HEAD_START_MIN, (end - now) / Math.max(2, untried));
            nextAt = now + Math.min(share, order.overdueAfter(next));
            start(next);
        }
        return true;
    }

    /// Returns the earliest time for another request to a server. While a request is pending, a
    /// second is sent only if the first may have gone into a dead connection.
    private long readyAt(S server) {
        List<Attempt> waiting = waitingFor(server);
        long notBefore = history(server).notBefore;
        if (waiting.isEmpty()) {
            return notBefore;
        }
        Attempt first = waiting.getFirst();
        if (waiting.size() > 1 || !first.sent) {
            return end;
        }
        long late =
                first.startedAt + Math.max((end - first.startedAt) / 2, order.overdueAfter(server));
        return late - notBefore > 0 ? late : notBefore;
    }

    private void start(S server) {
        for (Attempt earlier : waitingFor(server)) {
            if (order.markConnectionDead(server, earlier.startedAt, TIME.nanos())) {
                servers.reconnect(server);
            }
        }
        history(server).attempts++;
        Attempt attempt = new Attempt(server);
        running.add(attempt);
        threads.execute(() -> {
            attempt.task.run();
            finished.add(attempt);
        });
    }

    /// Evaluates a finished attempt.
    ///
    /// @return the result of the call; null if the call continues
    private @Nullable Result<R> evaluate(Attempt attempt) throws InterruptedException {
        running.remove(attempt);
        AttemptOutcome<R> outcome = attempt.outcome();
        if (attempt.denied) {
            return null;
        }
        if (outcome.kind() == Kind.ANSWERED) {
            if (attempt.sent) {
                order.recordResponse(attempt.server, attempt.startedAt, TIME.nanos());
            }
            return result(outcome.response(), "");
        }

        nextAt = TIME.nanos();
        pause(history(attempt.server), outcome);
        boolean mayBeApplied = attempt.sent && outcome.kind() != Kind.REJECTED;
        if (attempt.sent && !mayBeApplied) {
            notApplied();
        }
        // An earlier error is more informative than a timeout.
        if (outcome.kind() != Kind.TIMED_OUT || problem.isEmpty()) {
            problem = TlsFailures.moreInformative(problem, outcome.problem());
        }
        error = outcome.response();
        return mayBeApplied && repeat == RetryPolicy.NEVER ? result(error, problem) : null;
    }

    private void pause(ServerBackoff history, AttemptOutcome<R> outcome) {
        long now = TIME.nanos();
        if (outcome.kind() == Kind.UNSUITABLE || outcome.kind() == Kind.TIMED_OUT) {
            history.notBefore = end;
        } else if (outcome.pause().isPositive()) {
            history.notBefore = now + outcome.pause().toNanos();
        } else if (history.attempts > 1 || outcome.response() != null) {
            // A first attempt that got no response is repeated at once, because its connection may
            // merely have been closed. Every other failure is followed by a pause.
            history.notBefore = now + history.pause;
            history.pause = Math.min(2 * history.pause, pauseMax);
        }
    }

    private Result<R> giveUp() {
        finish();
        // Record the timeouts now, because the next call may start before the attempts' own threads
        // notice the deadline.
        running.forEach(Attempt::timedOut);
        if (running.isEmpty()) {
            return result(error, problem.isEmpty() ? NOT_SENT : problem);
        }
        // An error response would hide that a later request may have been applied.
        return result(
                repeat == RetryPolicy.HARMLESS ? error : null,
                problem.isEmpty() ? running.getFirst().server + ": request timed out" : problem);
    }

    private List<Attempt> waitingFor(S server) {
        return running.stream().filter(attempt -> attempt.server.equals(server)).toList();
    }

    private ServerBackoff history(S server) {
        return histories.computeIfAbsent(server, _ -> new ServerBackoff(startedAt));
    }

    private synchronized Result<R> result(@Nullable R response, String why) {
        over = true;
        return new Result<>(response, why, copies);
    }

    private synchronized void finish() {
        over = true;
    }

    private synchronized boolean maySend() {
        return !over && (repeat == RetryPolicy.HARMLESS || copies == 0);
    }

    private synchronized void notApplied() {
        copies--;
    }

    private final class Attempt implements ServerCalls.Permit {
        final S server;
        final long startedAt = TIME.nanos();
        final FutureTask<AttemptOutcome<R>> task = new FutureTask<>(this::send);
        volatile boolean sent;
        volatile boolean denied;
        private final AtomicBoolean recorded = new AtomicBoolean();

        Attempt(S server) {
            this.server = server;
        }

        @Override
        public boolean take() {
            synchronized (Call.this) {
                if (!sent && !denied && maySend()) {
                    copies++;
                    sent = true;
                }
                denied = !sent;
                return sent;
            }
        }

        private AttemptOutcome<R> send() throws InterruptedException {
            AttemptOutcome<R> outcome = request.send(server, this);
            if (outcome.kind() == Kind.TIMED_OUT) {
                timedOut();
            } else if (!recorded.getAndSet(true) && !denied && outcome.kind() != Kind.ANSWERED) {
                order.markFailed(server);
            }
            return outcome;
        }

        synchronized void timedOut() {
            if (!recorded.getAndSet(true)
                    && !denied
                    && order.recordTimeout(server, startedAt, TIME.nanos())) {
                servers.reconnect(server);
            }
        }

        AttemptOutcome<R> outcome() throws InterruptedException {
            try {
                return task.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Error fatal) {
                    throw fatal;
                }
                throw new IllegalStateException("the request to " + server + " failed", e);
            }
        }
    }
}
