package io.tamada.dcs.consul;

import com.google.common.net.HostAndPort;
import io.tamada.dcs.call.AttemptOutcome;
import io.tamada.dcs.call.AttemptOutcome.Kind;
import io.tamada.dcs.call.ServerCalls;
import io.tamada.dcs.call.ServerCalls.Permit;
import io.tamada.dcs.call.ServerCalls.Result;
import io.tamada.dcs.call.ServerCalls.RetryPolicy;
import io.tamada.dcs.call.ServerOrder;
import io.tamada.dcs.internal.HostAddresses;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.io.tls.PemTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import okhttp3.ConnectionPool;
import okhttp3.Dns;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.ConsulException;
import org.kiwiproject.consul.util.failover.ConsulFailoverInterceptor;

/// Owns the consul-client instance, and gives its blocking calls a deadline.
///
/// Each address of the configured host is a server. A request runs on its own thread, and is
/// cancelled at its deadline. After a broken connection, later requests use new ones: the others
/// may be dead too.
final class ConsulTransport implements AutoCloseable {

    private static final String TIMEOUT_MESSAGE = "request timed out";

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration PAUSE_MAX = Duration.ofMillis(200);

    private record Server(URI url, InetAddress address) implements Dns {

        /// Resolves the host to this server's address. The record is itself the resolver, because
        /// OkHttp shares connections only between clients with equal resolvers.
        @Override
        public List<InetAddress> lookup(String host) {
            return List.of(address);
        }

        /// Returns the URL for requests. A host name with an underscore is replaced by the IP
        /// address, because TLS does not accept it. [URI] reports no host for such a name.
        HttpUrl httpUrl() {
            HttpUrl named = HttpUrl.get(url.toString());
            return url.getHost() != null
                    ? named
                    : named.newBuilder().host(address.getHostAddress()).build();
        }

        @Override
        public String toString() {
            return "Consul at " + url;
        }
    }

    private record Route(CallAttempt<?> attempt, HttpUrl server, OkHttpClient http) {}

    private static final ScopedValue<Route> ROUTE = ScopedValue.newInstance();

    private final TimeSource time = new SystemTime.WithoutSuspendTime();
    private final HostAddresses addresses = new HostAddresses(time);
    private final Executor threads = PlatformThreads.pool("consul-call");
    private final ServerOrder<Server> order = new ServerOrder<>();
    private final Servers servers = new Servers();
    private final ServerCalls<Server> calls = new ServerCalls<>(servers, order, PAUSE_MAX);
    private volatile URI address;
    private final Consul consul;
    private volatile @Nullable String token;
    private OkHttpClient client;
    private volatile boolean closed;

    ConsulTransport(ConsulSettings settings) {
        this.address = settings.address();
        this.token = settings.token();
        this.consul =
                Consul.builder()
                        .withPing(false)
                        .withConsulFailoverInterceptor(new Routing())
                        .build();
        // consul-client's own HTTP client follows redirects, and sends the token to their target.
        OkHttpClient.Builder http =
                new OkHttpClient.Builder()
                        .followRedirects(false)
                        .proxy(Proxy.NO_PROXY)
                        .socketFactory(new DirectSockets())
                        .connectTimeout(CONNECT_TIMEOUT)
                        .readTimeout(Duration.ZERO)
                        .writeTimeout(Duration.ZERO);
        PemTls tls = settings.tls();
        if (tls != null) {
            try {
                // The sockets of the TLS context verify the host name, so OkHttp need not.
                http.sslSocketFactory(tls.httpsContext().getSocketFactory(), tls.trustManager())
                        .hostnameVerifier((_, _) -> true);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        this.client = http.build();
    }

    private final class Servers implements ServerCalls.Servers<Server> {
        @Override
        public List<Server> inOrder(Deadline by) throws InterruptedException {
            URI url = address;
            List<InetAddress> found = addresses.of(HttpUrl.get(url.toString()).host(), by);
            return order.sort(found.stream().map(each -> new Server(url, each)).toList());
        }

        @Override
        public void reconnect(Server server) {
            replaceConnectionPool(client());
        }

        @Override
        public String noServerMessage() {
            return "Consul at " + address + ": cannot resolve the host name";
        }
    }

    void useToken(@Nullable String changedToken) {
        token = changedToken;
    }

    URI address() {
        return address;
    }

    /// Sends later requests to another Consul agent.
    ///
    /// @throws IllegalArgumentException if the protocol differs
    void moveTo(URI changed) {
        if (!changed.getScheme().equals(address.getScheme())) {
            throw new IllegalArgumentException(
                    "consul.url: a change of the protocol needs a restart of the agent");
        }
        address = changed;
    }

    /// Sends a call to the servers in turn. Returns the first usable response, or the failure if
    /// there is none by the deadline.
    <T> ConsulReply<T> send(ConsulCall<T> call, RetryPolicy repeat, Deadline by)
            throws InterruptedException {
        Result<ConsulReply.Answered<T>> result =
                calls.call(repeat, by, (server, permit) -> attempt(server, permit, call, by));
        ConsulReply.Answered<T> response = result.response();
        return response != null
                ? response
                : new ConsulReply.NoResponse<>(result.problem(), result.copies() > 0);
    }

    private <T> AttemptOutcome<ConsulReply.Answered<T>> attempt(
            Server server, Permit permit, ConsulCall<T> call, Deadline by)
            throws InterruptedException {
        if (!permit.take()) {
            return AttemptOutcome.noResponse(Kind.REJECTED, "not sent");
        }
        return switch (exchange(client(), server, call, by)) {
            case ConsulReply.NoResponse(String problem, _) when problem.equals(TIMEOUT_MESSAGE) ->
                    AttemptOutcome.noResponse(Kind.TIMED_OUT, server + ": " + problem);
            case ConsulReply.NoResponse(String problem, boolean sent) ->
                    AttemptOutcome.noResponse(sent ? Kind.FAILED : Kind.REJECTED, problem);
            case ConsulReply.Answered<T> response
                    when response.isAgentNotReady() && !response.resent() ->
                    AttemptOutcome.error(Kind.REJECTED, response, response.problem());
            case ConsulReply.Answered<T> response when response.isServerError() ->
                    AttemptOutcome.error(Kind.FAILED, response, response.problem());
            case ConsulReply.Answered<T> answer -> AttemptOutcome.answered(answer);
        };
    }

    /// Makes one request to the server that other calls try first.
    <T> ConsulReply<T> sendOnce(ConsulCall<T> call, Deadline by) throws InterruptedException {
        List<Server> all = servers.inOrder(by);
        if (all.isEmpty()) {
            return new ConsulReply.NoResponse<>(servers.noServerMessage(), false);
        }
        OkHttpClient used = client();
        ConsulReply<T> answer = exchange(used, all.getFirst(), call, by);
        if (answer instanceof ConsulReply.NoResponse(String problem, _)
                && problem.equals(TIMEOUT_MESSAGE)) {
            replaceConnectionPool(used);
        }
        return answer;
    }

    private <T> ConsulReply<T> exchange(
            OkHttpClient used, Server server, ConsulCall<T> call, Deadline by)
            throws InterruptedException {
        if (closed) {
            return new ConsulReply.NoResponse<>("the DCS client is closed", false);
        }
        Duration timeout = by.remaining();
        if (!timeout.isPositive()) {
            return new ConsulReply.NoResponse<>(
                    "deadline expired before the request was sent", false);
        }
        ConsulReply<T> answer =
                await(used, new CallAttempt<>(call, server.toString()), server, timeout);
        if (answer instanceof ConsulReply.NoResponse(String problem, _)
                && !problem.equals(TIMEOUT_MESSAGE)) {
            used.connectionPool().evictAll();
        }
        return answer;
    }

    private <T> ConsulReply<T> await(
            OkHttpClient used, CallAttempt<T> attempt, Server server, Duration timeout)
            throws InterruptedException {
        FutureTask<ConsulReply<T>> task = new FutureTask<>(() -> run(used, attempt, server));
        threads.execute(task);
        boolean answered = false;
        try {
            ConsulReply<T> answer = task.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            answered = true;
            return answer;
        } catch (TimeoutException _) {
            return new ConsulReply.NoResponse<>(TIMEOUT_MESSAGE, true);
        } catch (ExecutionException e) {
            throw new IllegalStateException("consul-client failed", e.getCause());
        } finally {
            if (!answered) {
                attempt.cancel();
            }
        }
    }

    private <T> ConsulReply<T> run(OkHttpClient used, CallAttempt<T> attempt, Server server) {
        OkHttpClient http = used.newBuilder().dns(server).build();
        try {
            return ScopedValue.where(ROUTE, new Route(attempt, server.httpUrl(), http))
                    .call(() -> attempt.run(consul));
        } finally {
            if (closed || !used.equals(client())) {
                used.connectionPool().evictAll();
            }
        }
    }

    private synchronized OkHttpClient client() {
        return client;
    }

    /// Gives later requests a new connection pool. Closing the idle connections is not enough: over
    /// HTTP/2, the watch keeps a dead connection in use.
    private synchronized void replaceConnectionPool(OkHttpClient used) {
        if (client.equals(used) && !closed) {
            client = used.newBuilder().connectionPool(new ConnectionPool()).build();
        }
        used.connectionPool().evictAll();
    }

    @Override
    public synchronized void close() {
        closed = true;
        calls.close();
        consul.destroy();
        client.connectionPool().evictAll();
    }

    /// Chooses the server and sends the request. It extends the failover interceptor because
    /// consul-client accepts no other kind.
    private final class Routing extends ConsulFailoverInterceptor {

        Routing() {
            // The superclass requires a failover strategy, which is never used.
            super(List.of(HostAndPort.fromHost(Consul.DEFAULT_HTTP_HOST)), 1);
        }

        @Override
        public Response intercept(Chain chain) {
            Route route = ROUTE.get();
            HttpUrl url =
                    chain.request()
                            .url()
                            .newBuilder()
                            .scheme(route.server().scheme())
                            .host(route.server().host())
                            .port(route.server().port())
                            .build();
            try {
                Request request = withToken(chain.request().newBuilder().url(url)).build();
                return route.attempt().proceed(route.http(), request);
            } catch (IOException e) {
                throw new ConsulException(e);
            }
        }

        private Request.Builder withToken(Request.Builder request) throws IOException {
            String current = token;
            try {
                return current == null ? request : request.header("X-Consul-Token", current);
            } catch (IllegalArgumentException _) {
                // The original exception is dropped, because its message contains the token.
                throw new IOException(
                        "consul.token contains a character that is not valid in an HTTP header");
            }
        }
    }
}
