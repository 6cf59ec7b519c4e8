package io.tamada.dcs.consul;

import com.google.common.net.HostAndPort;
import io.tamada.dcs.HostAddresses;
import io.tamada.dcs.UrlHost;
import io.tamada.dcs.tls.PemTls;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import okhttp3.ConnectionPool;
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
/// Each call runs on its own thread and is cancelled when the caller stops waiting. After a timeout
/// or a broken connection, later calls use new connections: the others may be dead too.
final class Transport implements AutoCloseable {

    static final String TOO_LATE = "request timed out";

    private static final Duration CONNECT_MAX = Duration.ofSeconds(3);

    /// A shorter timeout is no evidence that the connection is dead.
    private static final Duration DEAD_AFTER = Duration.ofSeconds(1);

    private record Route(Attempt<?> attempt, HttpUrl server, OkHttpClient http) {}

    private static final ScopedValue<Route> ROUTE = ScopedValue.newInstance();

    private final TimeSource time = new SystemTime();
    private final HostAddresses addresses = new HostAddresses(time);
    private final Executor calls = PlatformThreads.pool("consul-call");
    private volatile URI address;
    private final Consul consul;
    private volatile @Nullable String token;
    private OkHttpClient client;
    private volatile boolean closed;

    Transport(ConsulSettings settings) {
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
                        .dns(this::lookUp)
                        .connectTimeout(CONNECT_MAX)
                        .readTimeout(Duration.ZERO)
                        .writeTimeout(Duration.ZERO);
        PemTls tls = settings.tls();
        if (tls != null) {
            try {
                // The context's sockets check the host name.
                http.sslSocketFactory(tls.httpsContext().getSocketFactory(), tls.trustManager())
                        .hostnameVerifier((_, _) -> true);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        this.client = http.build();
    }

    /// OkHttp tries the next address when one has not accepted the connection within 250 ms.
    private List<InetAddress> lookUp(String host) throws UnknownHostException {
        try {
            List<InetAddress> found = addresses.of(host, Deadline.after(time, CONNECT_MAX));
            if (!found.isEmpty()) {
                return found;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        throw new UnknownHostException(host);
    }

    void use(@Nullable String changedToken) {
        token = changedToken;
    }

    /// @throws IllegalArgumentException if the protocol differs
    void moveTo(URI changed) {
        if (!changed.getScheme().equals(address.getScheme())) {
            throw new IllegalArgumentException(
                    "consul.url: a change of the protocol needs a restart of the agent");
        }
        address = changed;
    }

    <T> Answer<T> send(Call<T> call, Deadline by) throws InterruptedException {
        if (closed) {
            return new Answer.NoResponse<>("the DCS client is closed", false);
        }
        String name = "Consul at " + address;
        HttpUrl server;
        try {
            server = HttpUrl.get(UrlHost.askable(address, by.remaining()).toString());
        } catch (UnresolvedAddressException _) {
            return new Answer.NoResponse<>(name + ": cannot resolve the host name", false);
        }
        Duration timeout = by.remaining();
        if (!timeout.isPositive()) {
            return new Answer.NoResponse<>("deadline expired before the request was sent", false);
        }
        Attempt<T> attempt = new Attempt<>(call, name);
        OkHttpClient used = client();
        Answer<T> answer = await(used, attempt, server, timeout);
        if (answer instanceof Answer.NoResponse(String problem, _)) {
            if (!problem.equals(TOO_LATE)) {
                used.connectionPool().evictAll();
            } else if (timeout.compareTo(DEAD_AFTER) >= 0) {
                replace(used);
            }
        }
        return answer;
    }

    private <T> Answer<T> await(
            OkHttpClient used, Attempt<T> attempt, HttpUrl server, Duration timeout)
            throws InterruptedException {
        FutureTask<Answer<T>> task = new FutureTask<>(() -> run(used, attempt, server));
        calls.execute(task);
        boolean answered = false;
        try {
            Answer<T> answer = task.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            answered = true;
            return answer;
        } catch (TimeoutException _) {
            return new Answer.NoResponse<>(TOO_LATE, true);
        } catch (ExecutionException e) {
            throw new IllegalStateException("consul-client failed", e.getCause());
        } finally {
            if (!answered) {
                attempt.cancel();
            }
        }
    }

    private <T> Answer<T> run(OkHttpClient used, Attempt<T> attempt, HttpUrl server) {
        try {
            return ScopedValue.where(ROUTE, new Route(attempt, server, used))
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

    /// Closing the idle connections is not enough: over HTTP/2 the watch keeps the dead one busy.
    private synchronized void replace(OkHttpClient used) {
        if (client.equals(used) && !closed) {
            client = used.newBuilder().connectionPool(new ConnectionPool()).build();
        }
        used.connectionPool().evictAll();
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public synchronized void close() {
        closed = true;
        consul.destroy();
        client.connectionPool().evictAll();
    }

    /// The client accepts no other interceptor than this one, which chooses the server and sends
    /// the request.
    private final class Routing extends ConsulFailoverInterceptor {

        Routing() {
            // The strategy that this sets up is never used.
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
                // That exception quotes the token.
                throw new IOException(
                        "consul.token contains a character that is not valid in an HTTP header");
            }
        }
    }
}
