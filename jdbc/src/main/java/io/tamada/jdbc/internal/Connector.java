package io.tamada.jdbc.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Handles one request for a connection: it tries the watcher's candidates until one accepts or the
/// login timeout expires. A slow attempt continues while the next candidate is tried in parallel.
final class Connector {

    private static final long STAGGER = Duration.ofMillis(500).toNanos();

    /// The delay before a retry doubles from `RETRY_FIRST` to `RETRY_LONGEST`. It starts short,
    /// because the outage is usually a promotion that is about to finish.
    private static final long RETRY_FIRST = Duration.ofMillis(25).toNanos();

    private static final long RETRY_LONGEST = Duration.ofMillis(200).toNanos();
    private static final long RETRY_REFUSED = Duration.ofSeconds(5).toNanos();

    /// How long to wait for the first answers of the REST APIs, at most.
    private static final long FIRST_RESPONSES_TIMEOUT = Duration.ofSeconds(2).toNanos();

    private static final long RECHECK_MILLIS = 20;

    private final ClusterWatcher watcher;
    private final ConnectionSettings settings;
    private final Duration timeout;
    private final long begun = System.nanoTime();
    private final int turn = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
    private final Semaphore finished = new Semaphore(0);
    private final Map<Candidate, ConnectAttempt> running = new LinkedHashMap<>();
    private final Map<Candidate, Failure> failures = new LinkedHashMap<>();
    private volatile boolean stuck;

    private record Failure(SQLException cause, long at, long pause) {}

    Connector(ClusterWatcher watcher, ConnectionSettings settings, Duration timeout) {
        this.watcher = watcher;
        this.settings = settings;
        this.timeout = timeout;
    }

    Target target() {
        return settings.target();
    }

    int turn() {
        return target().balanced() ? turn : 0;
    }

    boolean isAwaitingFirstResponses() {
        return System.nanoTime() - begun < Math.min(FIRST_RESPONSES_TIMEOUT, timeout.toNanos() / 2);
    }

    /// Whether there is no candidate, or an attempt has failed. The members are then polled more
    /// often.
    boolean isStuck() {
        return stuck;
    }

    Connection connect() throws SQLException {
        try {
            while (true) {
                Session session = collect();
                if (session != null) {
                    return JdbcProxy.of(session, () -> isRetired(session));
                }
                List<Candidate> candidates = watcher.candidates(this);
                stuck = candidates.isEmpty() || !failures.isEmpty();
                failIfRejected(candidates);
                if (System.nanoTime() - begun >= timeout.toNanos()) {
                    throw timedOut();
                }
                startNextAttempt(candidates);
                boolean unused = finished.tryAcquire(RECHECK_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException(
                    "Interrupted while waiting for a connection", Failures.CANNOT_CONNECT, e);
        } finally {
            running.values().forEach(ConnectAttempt::cancel);
            watcher.leave(this);
        }
    }

    private boolean isRetired(Session session) {
        return session.server().standby()
                && watcher.refusesReads(session.login(), target().maxLag());
    }

    /// Takes the results of the attempts that have finished.
    private @Nullable Session collect() {
        for (Candidate candidate : List.copyOf(running.keySet())) {
            ConnectAttempt attempt = running.get(candidate);
            if (attempt != null && attempt.isDone()) {
                running.remove(candidate);
                try {
                    Session session = attempt.session();
                    if (watcher.admit(session)) {
                        return session;
                    }
                    attempt.cancel();
                    throw new SQLException(
                            "The server is a former primary", Failures.CANNOT_CONNECT_NOW);
                } catch (SQLException e) {
                    failures.put(
                            candidate, new Failure(e, System.nanoTime(), retryDelay(candidate, e)));
                }
            }
        }
        return null;
    }

    /// Throws an error that is not an outage, but only after every candidate has been tried,
    /// because another server may accept the login. An error from a server that may belong to
    /// another cluster is ignored.
    private void failIfRejected(List<Candidate> candidates) throws SQLException {
        if (failures.keySet().containsAll(candidates)) {
            for (Candidate candidate : candidates) {
                Failure failure = failures.get(candidate);
                if (failure != null
                        && !Failures.isOutage(failure.cause())
                        && !watcher.mayBeForeign(candidate)) {
                    throw failure.cause();
                }
            }
        }
    }

    private void startNextAttempt(List<Candidate> candidates) {
        long now = System.nanoTime();
        running.entrySet()
                .removeIf(entry -> {
                    boolean obsolete = candidates.stream().noneMatch(entry.getKey()::isSameServer);
                    if (obsolete) {
                        entry.getValue().cancel();
                    }
                    return obsolete;
                });
        if (running.values().stream().allMatch(attempt -> now - attempt.begun() >= STAGGER)) {
            candidates.stream()
                    .filter(each -> running.keySet().stream().noneMatch(each::isSameServer))
                    .filter(each -> isDue(each, now))
                    .min(Comparator.comparingLong(each -> -sinceFailure(each, now)))
                    .ifPresent(next ->
                            running.put(
                                    next,
                                    ConnectAttempt.start(
                                            next, settings, watcher, finished::release)));
        }
    }

    private boolean isDue(Candidate candidate, long now) {
        Failure failure = failures.get(candidate);
        return failure == null || now - failure.at() >= failure.pause();
    }

    private long retryDelay(Candidate candidate, SQLException cause) {
        Failure before = failures.get(candidate);
        if (!Failures.isOutage(cause)) {
            return RETRY_REFUSED;
        }
        return before == null ? RETRY_FIRST : Math.min(2 * before.pause(), RETRY_LONGEST);
    }

    private long sinceFailure(Candidate candidate, long now) {
        Failure failure = failures.get(candidate);
        return failure == null ? Long.MAX_VALUE : now - failure.at();
    }

    private SQLException timedOut() {
        List<String> problems = new ArrayList<>();
        SQLException cause = null;
        for (Map.Entry<Candidate, Failure> entry : failures.entrySet()) {
            cause = entry.getValue().cause();
            problems.add(entry.getKey().address() + ": " + cause.getMessage());
        }
        running.keySet().stream()
                .filter(candidate -> !failures.containsKey(candidate))
                .forEach(candidate -> problems.add(candidate.address() + ": no response"));
        problems.addAll(watcher.problems());
        return new SQLTimeoutException(
                "No %s accepted a connection within %d ms%s"
                        .formatted(
                                target(),
                                timeout.toMillis(),
                                problems.isEmpty() ? "" : ": " + String.join("; ", problems)),
                Failures.CANNOT_CONNECT,
                cause);
    }
}
