package io.tamada.dcs.etcd;

import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tamada.dcs.ServerVersion;
import io.tamada.dcs.tls.TlsFailures;
import io.tamada.ha.model.Errors;
import io.tamada.ha.model.Problem;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends gRPC calls to any etcd server that responds, each with a deadline.
///
/// A request is sent only over an established connection, and never waits for one beyond its
/// deadline. A request that may have been applied is retried only if a duplicate is harmless.
final class Etcd3Wire implements AutoCloseable {

    private static final Duration ROUND_PAUSE = Duration.ofMillis(200);
    private static final Duration SHORTEST_TRY = Duration.ofMillis(300);

    /// A connection without a response for this long is closed.
    private static final Duration DROPPED_AFTER = Duration.ofSeconds(1);

    private final Servers servers;
    private final Channels channels;
    private final ServerVersion version;
    private final EtcdAuthentication authentication;
    private final Discovery discovery;
    private final TimeSource time;
    private final @Nullable ServiceLookup lookup;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Consumer<Endpoint> onResponse = _ -> {};

    /// Applies the addresses and credentials of the changed settings. Other values are ignored.
    void reload(EtcdSettings changed) {
        servers.reload(changed);
        authentication.use(changed.login());
    }

    Etcd3Wire(EtcdSettings settings, TimeSource time) {
        this.servers = new Servers(settings.endpoints(), settings.tls() != null, time);
        this.channels = new Channels(servers, settings.tls());
        this.authentication = new EtcdAuthentication(settings.login());
        this.discovery = new Discovery(servers, settings.discovers(), time);
        this.time = time;
        this.version =
                new ServerVersion(
                        "etcd",
                        "3.4",
                        3,
                        by -> survey(new EtcdVersions(servers, settings.tls()), by));
        this.lookup =
                settings.records() == null
                        ? null
                        : new ServiceLookup(settings.records(), servers, time);
    }

    ServerVersion version() {
        return version;
    }

    List<Problem> problems() {
        return Stream.concat(version.problems().stream(), servers.problems().stream()).toList();
    }

    /// Asks the servers for their versions, and finds those of another cluster before they are
    /// needed.
    private List<String> survey(EtcdVersions query, Deadline by) throws InterruptedException {
        List<String> versions = query.versions(by);
        for (Endpoint server : servers.unlisted()) {
            try {
                var _ = objection(server, channels.to(server), by.within(DROPPED_AFTER));
                channels.release(server);
            } catch (UncheckedIOException | IllegalStateException _) {
                // The name is unknown, or the client is closed.
            }
        }
        return versions;
    }

    /// Returns why a server must get no request; null if nothing is known against it.
    private @Nullable String objection(Endpoint server, ManagedChannel channel, Deadline by)
            throws InterruptedException {
        if (!servers.isDoubted(server)) {
            return null;
        }
        return switch (authentication.members(channel, by)) {
            case Unary.Result.Answer<MemberListResponse>(var list) ->
                    servers.objection(server, Responses.clusterId(list));
            case Unary.Result.Failure<MemberListResponse>(Status status) ->
                    FailureKind.of(status) == FailureKind.UNKNOWN
                            ? server + ": " + Unary.words(status)
                            : servers.objection(server, 0);
        };
    }

    /// Whether a call that may have been applied can be retried.
    enum Repeat {
        HARMLESS,
        NEVER
    }

    /// The result of a call.
    sealed interface Reply<A> {
        record Answered<A>(A answer) implements Reply<A> {}

        /// The server refused the call, and nothing was changed.
        record Denied<A>(Status status, String problem) implements Reply<A> {}

        /// No server responded, or the outcome is unknown.
        record NoResponse<A>(String problem) implements Reply<A> {}
    }

    /// Retries the call until there is a response or the deadline passes.
    <Q, A> Reply<A> call(MethodDescriptor<Q, A> method, Q request, Repeat repeat, Deadline by)
            throws InterruptedException {
        Reply<A> reply = new Reply.NoResponse<>("deadline expired before the request was sent");
        boolean mayGoOn = true;
        while (mayGoOn && !by.hasPassed()) {
            List<Endpoint> order = servers(by);
            if (order.isEmpty()) {
                reply = new Reply.NoResponse<>("no etcd servers found in DNS SRV records");
            }
            int tries = order.isEmpty() ? 0 : Math.max(2, order.size());
            for (int i = 0; i < tries && mayGoOn && !by.hasPassed(); i++) {
                Attempt<A> attempt =
                        attempt(
                                order.get(i % order.size()),
                                method,
                                request,
                                repeat,
                                by,
                                tries - i);
                reply = prevailing(reply, attempt.reply());
                mayGoOn = attempt.mayGoOn();
            }
            if (mayGoOn && lookup != null) {
                lookup.noServerResponded();
            }
            mayGoOn = mayGoOn && !pauseBeforeNextRound(by);
        }
        return closed.getCount() > 0 ? reply : new Reply.NoResponse<>("the DCS client is closed");
    }

    private static <A> Reply<A> prevailing(Reply<A> earlier, Reply<A> later) {
        return earlier instanceof Reply.NoResponse<A> before
                        && later instanceof Reply.NoResponse<A> now
                ? new Reply.NoResponse<>(TlsFailures.prevailing(before.problem(), now.problem()))
                : later;
    }

    private List<Endpoint> servers(Deadline by) throws InterruptedException {
        if (lookup != null) {
            lookup.require(by);
        }
        return servers.resolved(by);
    }

    /// @return whether the client was closed in the meantime
    private boolean pauseBeforeNextRound(Deadline by) throws InterruptedException {
        long millis = Math.min(by.remaining().toMillis(), ROUND_PAUSE.toMillis());
        return closed.await(millis, TimeUnit.MILLISECONDS);
    }

    /// @param mayGoOn whether the call can be retried, on this or another server
    private record Attempt<A>(Reply<A> reply, boolean mayGoOn) {}

    private <Q, A> Attempt<A> attempt(
            Endpoint endpoint,
            MethodDescriptor<Q, A> method,
            Q request,
            Repeat repeat,
            Deadline by,
            int triesLeft)
            throws InterruptedException {
        if (closed.getCount() == 0) {
            return new Attempt<>(new Reply.NoResponse<>("the DCS client is closed"), false);
        }
        Deadline share = share(by, triesLeft);
        ManagedChannel channel;
        try {
            channel = channels.to(endpoint);
        } catch (UncheckedIOException e) {
            servers.leave(endpoint);
            return new Attempt<>(new Reply.NoResponse<>(endpoint + ": " + Errors.text(e)), true);
        }
        if (!isConnected(channel, share)) {
            String problem = endpoint + whyUnreachable(channel, share);
            channels.unreachable(endpoint);
            return new Attempt<>(new Reply.NoResponse<>(problem), true);
        }
        String objection = objection(endpoint, channel, share);
        if (objection != null) {
            servers.leave(endpoint);
            return new Attempt<>(new Reply.NoResponse<>(objection), true);
        }
        Deadline own = repeat == Repeat.HARMLESS ? share : by;
        Duration timeout = own.remaining();
        Unary.Result<A> result = authentication.call(channel, method, request, own);
        if (result instanceof Unary.Result.Answer<A>(A answer)) {
            objection = servers.objection(endpoint, Responses.clusterId(answer));
            if (objection != null) {
                return new Attempt<>(new Reply.NoResponse<>(objection), true);
            }
            servers.prefer(endpoint);
            onResponse.accept(endpoint);
            discovery.answered(endpoint, within -> authentication.clientUrls(channel, within), by);
            return new Attempt<>(new Reply.Answered<>(answer), false);
        }
        Status status = ((Unary.Result.Failure<A>) result).status();
        String problem = endpoint + ": " + Unary.words(status);
        return switch (FailureKind.of(status)) {
            case DENIED -> {
                // No call made here has a precondition that can fail this way, so the cause is the
                // server's state.
                if (status.getCode() == Status.Code.FAILED_PRECONDITION) {
                    servers.leave(endpoint);
                }
                yield new Attempt<>(new Reply.Denied<>(status, problem), false);
            }
            case CANNOT_SERVE -> {
                servers.leave(endpoint);
                yield new Attempt<>(new Reply.NoResponse<>(problem), true);
            }
            case UNKNOWN -> {
                if (status.getCode() != Status.Code.DEADLINE_EXCEEDED) {
                    servers.leave(endpoint);
                } else if (timeout.compareTo(DROPPED_AFTER) >= 0) {
                    channels.drop(endpoint);
                }
                yield new Attempt<>(new Reply.NoResponse<>(problem), repeat == Repeat.HARMLESS);
            }
        };
    }

    private Deadline share(Deadline by, int triesLeft) {
        Duration left = by.remaining();
        Duration part = left.dividedBy(triesLeft);
        return by.within(part.compareTo(SHORTEST_TRY) < 0 ? SHORTEST_TRY : part);
    }

    /// gRPC reveals why a channel has failed only in the status of a call, which fails at once.
    private String whyUnreachable(ManagedChannel channel, Deadline by) throws InterruptedException {
        Throwable cause = null;
        if (servers.areEncrypted()
                && channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE
                && Unary.call(
                                channel,
                                MaintenanceGrpc.getStatusMethod(),
                                StatusRequest.getDefaultInstance(),
                                by)
                        instanceof Unary.Result.Failure<StatusResponse>(Status status)) {
            cause = status.getCause();
        }
        return TlsFailures.describe(cause).map(failure -> ": " + failure).orElse(" is unreachable");
    }

    /// Waits until the connection is established.
    private static boolean isConnected(ManagedChannel channel, Deadline by)
            throws InterruptedException {
        ConnectivityState state = channel.getState(true);
        if (state == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        boolean wasRefusedBefore = state == ConnectivityState.TRANSIENT_FAILURE;
        while (state != ConnectivityState.READY) {
            if (state == ConnectivityState.SHUTDOWN
                    || (state == ConnectivityState.TRANSIENT_FAILURE && !wasRefusedBefore)) {
                return false;
            }
            CountDownLatch changed = new CountDownLatch(1);
            channel.notifyWhenStateChanged(state, changed::countDown);
            if (!changed.await(by.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
                return false;
            }
            wasRefusedBefore = false;
            state = channel.getState(true);
        }
        return true;
    }

    /// Returns an established connection for a stream.
    ///
    /// @param moved called when calls have moved to another server. A stream to a lost host would
    ///   stay silent until its keepalive fails
    /// @return null if no server is reachable in time
    EtcdAuthentication.@Nullable Signed stream(Deadline by, Runnable moved)
            throws InterruptedException {
        List<Endpoint> order = servers(by);
        for (int i = 0; i < order.size() && closed.getCount() > 0; i++) {
            try {
                ManagedChannel channel = channels.to(order.get(i));
                Deadline share = share(by, order.size() - i);
                if (isConnected(channel, share)
                        && objection(order.get(i), channel, share) == null) {
                    Endpoint streamed = order.get(i);
                    onResponse =
                            server -> {
                                if (!server.equals(streamed)) {
                                    moved.run();
                                }
                            };
                    return authentication.signed(channel, by);
                }
            } catch (UncheckedIOException e) {
                // Ordinary calls report this error.
            }
        }
        return null;
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    TimeSource time() {
        return time;
    }

    @Override
    public void close() {
        closed.countDown();
        channels.close();
    }
}
