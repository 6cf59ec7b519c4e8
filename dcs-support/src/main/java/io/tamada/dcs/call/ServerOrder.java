package io.tamada.dcs.call;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Remembers which server answered last and which have failed. Thread-safe.
///
/// A timeout alone does not show that a server is lost: it may be slow, and the call may have had
/// little time left. Another server would first need a new connection, which takes several slow
/// round trips. A server is therefore moved to the end of the order only after calls have waited
/// for it twice as long as its last answer took.
///
/// Instants are nanoseconds of one monotonic clock.
public final class ServerOrder<S> {

    private static final long GRACE_MIN = Duration.ofMillis(250).toNanos();

    /// A shorter wait is no evidence that a connection is dead.
    static final long DEAD_AFTER = Duration.ofSeconds(1).toNanos();

    private static final class ServerState {
        /// Zero if the server has not failed since its last response; otherwise higher for a later
        /// failure.
        long failure;

        /// How many more nanoseconds calls may wait without a response before the server is
        /// considered failed.
        long grace = GRACE_MIN;

        /// When the server last answered, or its connection was replaced.
        @Nullable Long renewedAt;
    }

    private final Map<S, ServerState> states = new HashMap<>();
    private @Nullable S preferred;
    private long failures;

    /// Returns all servers in the order to try them: the one that answered last, those that have
    /// not failed, and then the others, starting with the oldest failure.
    public synchronized List<S> sort(List<S> all) {
        states.keySet().retainAll(all);
        return all.stream().sorted(Comparator.comparingLong(this::rank)).toList();
    }

    private long rank(S server) {
        return isPreferred(server) ? -1 : state(server).failure;
    }

    /// Whether this server gave the last answer, and has not failed since.
    public synchronized boolean isPreferred(S server) {
        return server.equals(preferred);
    }

    /// Whether this server has failed, and has not answered since.
    public synchronized boolean hasFailed(S server) {
        return state(server).failure != 0;
    }

    /// Tries this server last from now on.
    public synchronized void markFailed(S server) {
        state(server).failure = ++failures;
        if (isPreferred(server)) {
            preferred = null;
        }
    }

    synchronized void recordResponse(S server, long startedAt, long now) {
        ServerState state = state(server);
        state.failure = 0;
        state.grace = GRACE_MIN + 2 * (now - startedAt);
        state.renewedAt = now;
        preferred = server;
    }

    /// Returns the nanoseconds after which a request to this server is unusually late.
    synchronized long overdueAfter(S server) {
        return Math.max(DEAD_AFTER, state(server).grace);
    }

    /// Records a request that got no response by its deadline.
    ///
    /// @return whether the caller must replace the server's connection
    synchronized boolean recordTimeout(S server, long startedAt, long now) {
        ServerState state = state(server);
        if (isRenewedSince(state, startedAt)) {
            return false;
        }
        state.grace -= now - startedAt;
        if (state.grace > 0) {
            return false;
        }
        state.grace = GRACE_MIN;
        markFailed(server);
        return now - startedAt >= DEAD_AFTER && markConnectionDead(server, startedAt, now);
    }

    /// Marks the connection that a request has used as dead, unless the server has responded or the
    /// connection was replaced since the request started.
    ///
    /// @return whether the caller must replace the connection
    synchronized boolean markConnectionDead(S server, long startedAt, long now) {
        ServerState state = state(server);
        if (isRenewedSince(state, startedAt)) {
            return false;
        }
        state.renewedAt = now;
        return true;
    }

    private static boolean isRenewedSince(ServerState state, long instant) {
        return state.renewedAt != null && state.renewedAt - instant > 0;
    }

    private ServerState state(S server) {
        return states.computeIfAbsent(server, _ -> new ServerState());
    }
}
