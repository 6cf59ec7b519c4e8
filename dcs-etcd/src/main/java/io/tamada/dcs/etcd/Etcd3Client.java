package io.tamada.dcs.etcd;

import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tamada.dcs.call.AttemptOutcome;
import io.tamada.dcs.call.AttemptOutcome.Kind;
import io.tamada.dcs.call.ServerCalls;
import io.tamada.dcs.call.ServerCalls.Permit;
import io.tamada.dcs.call.ServerCalls.Result;
import io.tamada.dcs.call.ServerCalls.RetryPolicy;
import io.tamada.dcs.internal.ServerVersion;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.io.tls.TlsFailures;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends gRPC calls to any etcd server that responds, each with a deadline.
///
/// A request is sent only over an established connection, so one that cannot connect has certainly
/// had no effect.
final class Etcd3Client implements AutoCloseable {

    private static final Duration ID_CHECK_TIMEOUT = Duration.ofSeconds(1);

    private final EtcdServers servers;
    private final Channels channels;
    private final ServerVersion version;
    private final EtcdAuthentication authentication;
    private final Discovery discovery;
    private final TimeSource time;
    private final ServerCalls<Endpoint> calls;

    private final Set<OpenStream> watched = ConcurrentHashMap.newKeySet();

    /// Opens and replaces the streams of all watches. An open stream needs no thread.
    private final ScheduledExecutorService streams =
            Executors.newSingleThreadScheduledExecutor(PlatformThreads.factory("etcd-watch"));

    /// An open watch stream: its server, and the action that restarts it.
    private record OpenStream(Endpoint server, Runnable restart) {}

    /// Applies the addresses and credentials of the changed settings. Other values are ignored.
    void reload(EtcdSettings changed) {
        servers.reload(changed);
        authentication.use(changed.login());
    }

    Etcd3Client(EtcdSettings settings, TimeSource time) {
        this.servers = new EtcdServers(settings.endpoints(), settings.tls() != null, time);
        this.channels = new Channels(servers, settings.tls());
        this.authentication = new EtcdAuthentication(settings.login());
        this.discovery = new Discovery(servers, settings.discovers(), time);
        this.time = time;
        this.version =
                new ServerVersion(
                        "etcd",
                        "3.4",
                        3,
                        by -> inspectServers(new EtcdVersions(servers, settings.tls()), by));
        this.calls = EtcdCalls.to(servers, settings, time, this::reconnect);
    }

    ServerVersion version() {
        return version;
    }

    List<Finding> problems() {
        return Stream.concat(version.problems().stream(), servers.problems().stream()).toList();
    }

    /// Asks the servers for their versions. It also checks their cluster IDs, so that a server of
    /// another etcd cluster is reported before a call needs it.
    private List<String> inspectServers(EtcdVersions query, Deadline by)
            throws InterruptedException {
        List<String> versions = query.versions(by);
        for (Endpoint server : servers.unlisted()) {
            try {
                var _ = checkClusterId(server, channels.to(server), by.within(ID_CHECK_TIMEOUT));
                channels.retireUnlessPreferred(server);
            } catch (UncheckedIOException _) {
                // The name is unknown, or the client is closed.
            }
        }
        return versions;
    }

    /// Returns why no request may be sent to a server, or null if it may be used. A server whose
    /// cluster is unknown is first asked for its cluster ID.
    private @Nullable String checkClusterId(Endpoint server, ManagedChannel channel, Deadline by)
            throws InterruptedException {
        if (!servers.needsIdCheck(server)) {
            return null;
        }
        return switch (authentication.members(channel, by)) {
            case UnaryCall.Result.Success<MemberListResponse>(var list) ->
                    servers.checkClusterId(server, Responses.clusterId(list));
            case UnaryCall.Result.Failure<MemberListResponse>(Status status) ->
                    FailureKind.of(status) == FailureKind.UNKNOWN
                            ? server + ": " + UnaryCall.describe(status)
                            : servers.checkClusterId(server, 0);
        };
    }

    /// The result of a call.
    sealed interface Reply<A> {
        record Answered<A>(A answer) implements Reply<A> {}

        /// The server refused the call, and nothing was changed.
        record Denied<A>(Status status, String problem) implements Reply<A> {}

        /// No server responded, or the outcome is unknown.
        record NoResponse<A>(String problem) implements Reply<A> {}
    }

    private record Link(Endpoint server, ManagedChannel channel) {}

    private record Response<A>(Link from, Reply<A> reply) {}

    /// Sends a call to the servers in turn. Returns the first usable response, or the failure if
    /// there is none by the deadline.
    <Q, A> Reply<A> call(MethodDescriptor<Q, A> method, Q request, RetryPolicy repeat, Deadline by)
            throws InterruptedException {
        Result<Response<A>> result =
                calls.call(
                        repeat,
                        by,
                        (server, permit) ->
                                withConnection(
                                        server,
                                        by,
                                        link -> send(link, permit, method, request, by)));
        Response<A> response = result.response();
        if (response == null) {
            return new Reply.NoResponse<>(result.problem());
        }
        if (response.reply() instanceof Reply.Answered<A>) {
            Link from = response.from();
            restartStreams(server -> !server.equals(from.server()));
            discovery.recordResponse(
                    from.server(), within -> authentication.clientUrls(from.channel(), within), by);
        }
        return response.reply();
    }

    private interface LinkAction<R> {
        AttemptOutcome<R> use(Link link) throws InterruptedException;
    }

    /// Connects to a server, and uses the connection unless it belongs to another etcd cluster.
    private <R> AttemptOutcome<R> withConnection(Endpoint server, Deadline by, LinkAction<R> then)
            throws InterruptedException {
        ManagedChannel channel;
        try {
            channel = channels.to(server);
        } catch (UncheckedIOException e) {
            return AttemptOutcome.noResponse(Kind.REJECTED, server + ": " + Errors.text(e));
        }
        if (!isConnected(channel, by) || !channels.hold(channel)) {
            String problem = server + whyUnreachable(channel, by);
            if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                channels.discardFailed(server, channel);
            }
            return notSent(problem, by);
        }
        try {
            String problem = checkClusterId(server, channel, by);
            return problem == null ? then.use(new Link(server, channel)) : notSent(problem, by);
        } finally {
            channels.releaseHold(channel);
        }
    }

    private static <R> AttemptOutcome<R> notSent(String problem, Deadline by) {
        return AttemptOutcome.noResponse(by.hasPassed() ? Kind.TIMED_OUT : Kind.REJECTED, problem);
    }

    private <Q, A> AttemptOutcome<Response<A>> send(
            Link link, Permit permit, MethodDescriptor<Q, A> method, Q request, Deadline by)
            throws InterruptedException {
        if (!permit.take()) {
            return AttemptOutcome.noResponse(Kind.REJECTED, "not sent");
        }
        return switch (authentication.call(link.channel(), method, request, by)) {
            case UnaryCall.Result.Success<A>(A answer) -> {
                String rejection =
                        servers.checkClusterId(link.server(), Responses.clusterId(answer));
                yield rejection == null
                        ? AttemptOutcome.answered(
                                new Response<>(link, new Reply.Answered<>(answer)))
                        : AttemptOutcome.noResponse(Kind.FAILED, rejection);
            }
            case UnaryCall.Result.Failure<A>(Status status) -> failure(link, status);
        };
    }

    private static <A> AttemptOutcome<Response<A>> failure(Link link, Status status) {
        String problem = link.server() + ": " + UnaryCall.describe(status);
        return switch (FailureKind.of(status)) {
            case DENIED -> {
                Response<A> denial = new Response<>(link, new Reply.Denied<>(status, problem));
                // No call made here has a precondition that can fail this way, so the cause is the
                // server's state.
                yield status.getCode() == Status.Code.FAILED_PRECONDITION
                        ? AttemptOutcome.error(Kind.UNSUITABLE, denial, problem)
                        : AttemptOutcome.answered(denial);
            }
            case CANNOT_SERVE -> AttemptOutcome.noResponse(Kind.REJECTED, problem);
            case UNKNOWN ->
                    AttemptOutcome.noResponse(
                            status.getCode() == Status.Code.DEADLINE_EXCEEDED
                                    ? Kind.TIMED_OUT
                                    : Kind.FAILED,
                            problem);
        };
    }

    private void reconnect(Endpoint server) {
        channels.retire(server);
        restartStreams(server::equals);
    }

    private void restartStreams(Predicate<Endpoint> onServer) {
        for (OpenStream stream : watched) {
            if (onServer.test(stream.server())) {
                stream.restart().run();
            }
        }
    }

    /// Describes why a channel could not connect. gRPC reveals the cause only in the status of a
    /// call, so this makes one, which fails at once.
    private String whyUnreachable(ManagedChannel channel, Deadline by) throws InterruptedException {
        Throwable cause = null;
        if (servers.areEncrypted()
                && channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE
                && UnaryCall.call(
                                channel,
                                MaintenanceGrpc.getStatusMethod(),
                                StatusRequest.getDefaultInstance(),
                                by)
                        instanceof UnaryCall.Result.Failure<StatusResponse>(Status status)) {
            cause = status.getCause();
        }
        return TlsFailures.describe(cause).map(failure -> ": " + failure).orElse(" is unreachable");
    }

    /// Waits until the connection is established.
    private static boolean isConnected(ManagedChannel channel, Deadline by)
            throws InterruptedException {
        ConnectivityState state = channel.getState(true);
        while (state != ConnectivityState.READY) {
            if (state == ConnectivityState.SHUTDOWN
                    || state == ConnectivityState.TRANSIENT_FAILURE) {
                return false;
            }
            CountDownLatch changed = new CountDownLatch(1);
            channel.notifyWhenStateChanged(state, changed::countDown);
            if (!changed.await(by.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
                return false;
            }
            state = channel.getState(true);
        }
        return true;
    }

    /// Returns an established connection for a stream.
    ///
    /// @param moved called when calls have switched to another connection, so that the stream can
    ///   follow. A stream to a lost host would otherwise deliver nothing until its keepalive fails
    /// @return null if no server is reachable in time
    EtcdAuthentication.@Nullable AuthenticatedChannel stream(Deadline by, Runnable moved)
            throws InterruptedException {
        Link link =
                calls.<Link>call(
                                RetryPolicy.HARMLESS,
                                by,
                                (server, _) -> withConnection(server, by, AttemptOutcome::answered))
                        .response();
        if (link == null) {
            return null;
        }
        watched.add(new OpenStream(link.server(), moved));
        return authentication.authenticate(link.channel(), by);
    }

    /// Forgets a stream that has ended.
    ///
    /// @param moved as given to [#stream]
    void streamEnded(Runnable moved) {
        watched.removeIf(stream -> stream.restart().equals(moved));
    }

    /// Runs a step of a watch on the thread that all watches share, unless this is closed.
    void schedule(Runnable step, Duration delay) {
        try {
            var _ = streams.schedule(step, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            // The client was closed.
        }
    }

    TimeSource time() {
        return time;
    }

    @Override
    public void close() {
        streams.shutdownNow();
        calls.close();
        channels.close();
    }
}
