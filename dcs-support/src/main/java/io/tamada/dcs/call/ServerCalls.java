package io.tamada.dcs.call;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/// Sends each call to the servers of a DCS until one of them responds. Thread-safe.
///
/// Every attempt may use the call's whole timeout. Dividing the timeout among the servers would
/// fail a call whenever each of them is slower than its share. When an attempt is overdue, the next
/// server is tried in parallel, and the first response is used. A call that is not idempotent is
/// sent again only if it is certain that no server has applied it.
public final class ServerCalls<S> implements AutoCloseable {

    private final Servers<S> servers;
    private final ServerOrder<S> order;
    private final Duration pauseMax;
    private final ExecutorService threads = PlatformThreads.pool("dcs-call");
    private volatile boolean closed;

    /// A backend's servers.
    public interface Servers<S> {
        /// Returns the servers as sorted by the [ServerOrder].
        ///
        /// @param by how long a lookup may be waited for
        List<S> inOrder(Deadline by) throws InterruptedException;

        /// Makes later requests use a new connection. Requests in progress must go on.
        void reconnect(S server);

        /// Called when a call has tried all servers without success. One call may do this many
        /// times.
        default void exhausted() {}

        /// Returns the problem to report while there are no servers.
        default String noServerMessage() {
            return "no DCS server is known";
        }
    }

    /// Whether a call that may have been applied can be sent again.
    public enum RetryPolicy {
        HARMLESS,
        NEVER
    }

    /// Makes one attempt, on a thread of its own, and returns by the call's deadline.
    public interface Request<S, R> {
        AttemptOutcome<R> send(S server, Permit permit) throws InterruptedException;
    }

    /// Grants an attempt the permission to send its request. Any number of attempts may connect
    /// without it.
    public interface Permit {
        /// Must be called before the request is sent, and is best called once connected. If an
        /// attempt succeeds without calling this, its server does not become the preferred one.
        ///
        /// @return false if the request must not be sent; the attempt's outcome is then ignored
        boolean take();
    }

    /// The result of a call.
    ///
    /// @param response the answer, or else the last error response; null for neither
    /// @param problem why there is no answer; empty if there is one
    /// @param copies how many requests may have been applied
    public record Result<R>(@Nullable R response, String problem, int copies) {}

    /// @param pauseMax the limit for the growing pause between a call's requests to one server
    public ServerCalls(Servers<S> servers, ServerOrder<S> order, Duration pauseMax) {
        this.servers = servers;
        this.order = order;
        this.pauseMax = pauseMax;
    }

    /// Returns with the first answer, when no further attempt is allowed, or at the deadline.
    public <R> Result<R> call(RetryPolicy repeat, Deadline by, Request<S, R> request)
            throws InterruptedException {
        return new Call<>(servers, order, threads, pauseMax, repeat, by, request).run(() -> closed);
    }

    /// Ends all calls. The backend ends their attempts by closing its connections.
    @Override
    public void close() {
        closed = true;
    }
}
