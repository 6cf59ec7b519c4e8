package io.tamada.dcs.kubernetes;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.call.AttemptOutcome;
import io.tamada.dcs.call.AttemptOutcome.Kind;
import io.tamada.dcs.call.ServerCalls;
import io.tamada.dcs.call.ServerCalls.Permit;
import io.tamada.dcs.call.ServerCalls.Result;
import io.tamada.dcs.call.ServerCalls.RetryPolicy;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.io.tls.TlsFailures;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Dispatcher;
import okhttp3.HttpUrl;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// Sends requests to the Kubernetes API server, and waits for each until its deadline.
final class KubernetesApi implements AutoCloseable {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /// The read timeout of a watch. The server sends a bookmark every minute.
    private static final Duration WATCH_READ_TIMEOUT = Duration.ofSeconds(90);

    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
    private static final int REQUESTS_MAX = 32;

    /// The maximum number of JSON values in a response. A list has all pods of a cluster, and a pod
    /// has about a thousand values.
    private static final int VALUES_MAX = 200_000;

    private static final MediaType JSON = MediaType.get("application/json");
    private static final MediaType MERGE_PATCH = MediaType.get("application/merge-patch+json");

    private final KubernetesSettings settings;
    private final Credentials credentials;
    private final ApiServers servers;
    private final AtomicReference<@Nullable String> denial = new AtomicReference<>();
    private final DeduplicatingErrorLog errorLog = new DeduplicatingErrorLog();
    private final ExecutorService threads = PlatformThreads.pool("kubernetes-call");
    private final OkHttpClient client;
    private final ServerCalls<HttpUrl> calls;

    KubernetesApi(KubernetesSettings settings, Credentials credentials) {
        this.settings = settings;
        this.credentials = credentials;
        this.servers = new ApiServers(credentials.server());
        Dispatcher dispatcher = new Dispatcher(threads);
        dispatcher.setMaxRequests(REQUESTS_MAX);
        dispatcher.setMaxRequestsPerHost(REQUESTS_MAX);
        // Each request in progress has its own connection, so a hung connection is closed with its
        // request and blocks no other.
        OkHttpClient.Builder builder =
                credentials
                        .client()
                        .newBuilder()
                        .dispatcher(dispatcher)
                        .protocols(List.of(Protocol.HTTP_1_1))
                        .pingInterval(Duration.ZERO)
                        .connectTimeout(CONNECT_TIMEOUT)
                        .readTimeout(WATCH_READ_TIMEOUT)
                        .retryOnConnectionFailure(false)
                        .followRedirects(false)
                        .proxy(Proxy.NO_PROXY)
                        .socketFactory(new KeepAliveSockets())
                        .hostnameVerifier(
                                servers.verifier(credentials.client().hostnameVerifier()));
        builder.interceptors().addFirst(KubernetesApi::catchingRuntimeErrors);
        this.client = builder.addNetworkInterceptor(KubernetesApi::checkPermit).build();
        this.calls = new ServerCalls<>(new Connections(), servers.order(), PAUSE_MAX);
    }

    private final class Connections implements ServerCalls.Servers<HttpUrl> {
        @Override
        public List<HttpUrl> inOrder(Deadline by) {
            return servers.inOrder();
        }

        @Override
        public void reconnect(HttpUrl server) {
            client.connectionPool().evictAll();
        }
    }

    /// Sends the request only if its permit allows it. This interceptor runs after the connection
    /// is established and before anything is sent.
    private static Response checkPermit(okhttp3.Interceptor.Chain chain) throws IOException {
        Permit permit = chain.request().tag(Permit.class);
        if (permit != null && !permit.take()) {
            throw new IOException("not sent");
        }
        return chain.proceed(chain.request());
    }

    /// Converts a client exception that is not a network error, such as a missing token file, into
    /// an ordinary request failure.
    private static Response catchingRuntimeErrors(okhttp3.Interceptor.Chain chain)
            throws IOException {
        try {
            return chain.proceed(chain.request());
        } catch (RuntimeException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new UnsentException(Errors.text(cause), e);
        }
    }

    private static final class UnsentException extends IOException {
        private static final long serialVersionUID = 1;

        UnsentException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /// Sends a request, and retries while the server is busy and a retry is harmless: reads always,
    /// writes only if they certainly had no effect.
    ApiReply sendRequest(ApiRequest request, Deadline by) throws InterruptedException {
        return explainDenial(request, callRenewingCredentials(request, by));
    }

    /// Sends the second of two equivalent requests if the Role does not allow the first. A
    /// permission is missing only if it allows neither.
    ApiReply sendWithFallback(ApiRequest first, ApiRequest second, Deadline by)
            throws InterruptedException {
        ApiReply answer = callRenewingCredentials(first, by);
        return answer instanceof ApiReply.Answered answered && answered.lacksPermission()
                ? sendRequest(second, by)
                : explainDenial(first, answer);
    }

    private ApiReply callRenewingCredentials(ApiRequest request, Deadline by)
            throws InterruptedException {
        ApiReply answer = callServers(request, by);
        if (answer instanceof ApiReply.Answered answered && answered.status() == 401) {
            renewCredentials();
            return callServers(request, by);
        }
        return answer;
    }

    private ApiReply callServers(ApiRequest request, Deadline by) throws InterruptedException {
        Set<HttpUrl> rejecting = ConcurrentHashMap.newKeySet();
        Result<ApiReply.Answered> result =
                calls.call(
                        request.verb().isRead() ? RetryPolicy.HARMLESS : RetryPolicy.NEVER,
                        by,
                        (server, permit) -> {
                            AttemptOutcome<ApiReply.Answered> outcome =
                                    send(request, server, permit, by);
                            ApiReply.Answered answered = outcome.response();
                            if (answered != null && answered.status() == 401) {
                                rejecting.add(server);
                            }
                            return outcome;
                        });
        // Prefer another server next time: only this one may reject the credentials, for example
        // because of a wrong clock or signing key.
        rejecting.forEach(servers.order()::markFailed);
        ApiReply.Answered response = result.response();
        if (response != null) {
            return response;
        }
        // If one connection is dead, the others in the pool may be dead too.
        client.connectionPool().evictAll();
        return new ApiReply.NoResponse(result.problem(), result.copies() > 0);
    }

    /// Reloads the credentials and closes the idle connections. The server checks the client
    /// certificate with every request, and an open connection keeps presenting the old one.
    private void renewCredentials() {
        credentials.renew();
        client.connectionPool().evictAll();
    }

    /// Returns the log for errors that an operator must fix.
    DeduplicatingErrorLog errorLog() {
        return errorLog;
    }

    /// True for a temporary error: a retriable status code, or a `Retry-After` header. Such a
    /// response does not show whether the request was applied.
    boolean isBusy(ApiReply.Answered answered) {
        return settings.busyCodes().contains(answered.status()) || answered.retryAfter() != null;
    }

    private AttemptOutcome<ApiReply.Answered> send(
            ApiRequest request, HttpUrl server, Permit permit, Deadline by)
            throws InterruptedException {
        Call call = client.newCall(http(request, server).tag(Permit.class, permit).build());
        CompletableFuture<ApiReply> answer = new CompletableFuture<>();
        call.enqueue(new Receiver(answer, server));
        try {
            return switch (answer.get(by.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
                case ApiReply.NoResponse(String problem, boolean sent) ->
                        AttemptOutcome.noResponse(sent ? Kind.FAILED : Kind.REJECTED, problem);
                case ApiReply.Answered response -> outcome(response);
            };
        } catch (TimeoutException _) {
            return AttemptOutcome.noResponse(Kind.TIMED_OUT, server + ": request timed out");
        } catch (ExecutionException e) {
            return AttemptOutcome.noResponse(Kind.FAILED, "no response: " + e.getCause());
        } finally {
            call.cancel();
        }
    }

    private AttemptOutcome<ApiReply.Answered> outcome(ApiReply.Answered response) {
        if (isBusy(response)) {
            return new AttemptOutcome<>(
                    response.status() == 429 ? Kind.REJECTED : Kind.FAILED,
                    response,
                    response.problem(),
                    response.retryAfterOr(Duration.ZERO));
        }
        return response.isServerError()
                ? AttemptOutcome.error(Kind.UNSUITABLE, response, response.problem())
                : AttemptOutcome.answered(response);
    }

    /// Adds advice to authentication and permission errors. A missing rule is logged once.
    private ApiReply explainDenial(ApiRequest request, ApiReply answer) {
        if (!(answer instanceof ApiReply.Answered answered)) {
            return answer;
        }
        if (answered.lacksPermission()) {
            return recordDenial(answered, errorLog.denied(request));
        }
        if (answered.status() == 403) {
            denial.set(answered.problem());
            return answered;
        }
        if (answered.status() == 401) {
            return recordDenial(
                    answered,
                    "the API server rejected "
                            + credentials.source()
                            + ": the credentials have expired or belong to another cluster");
        }
        errorLog.granted(request);
        return answered;
    }

    /// Returns the last authentication or permission error since the previous call; null for none.
    @Nullable String takeDenial() {
        return denial.getAndSet(null);
    }

    private ApiReply recordDenial(ApiReply.Answered answered, String message) {
        denial.set(message);
        return new ApiReply.Answered(
                answered.status(),
                Map.of("message", message),
                answered.retryAfter(),
                answered.lacksPermission());
    }

    /// Opens a watch. Its events are read from the response until the call is cancelled.
    ///
    /// @throws IOException if the server does not respond
    OpenWatch watch(ApiRequest request) throws IOException {
        HttpUrl server = servers.current();
        Call call = client.newCall(http(request, server).build());
        try {
            Response response = call.execute();
            switch (response.code()) {
                case 200 -> errorLog.granted(request);
                case 401 -> {
                    call.cancel();
                    renewCredentials();
                }
                case 403 -> {
                    try (response) {
                        ApiReply.Answered refusal = answered(403, text(response), response);
                        var _ =
                                refusal.lacksPermission()
                                        ? errorLog.denied(request)
                                        : errorLog.logOnce(refusal.problem());
                    }
                }
                default -> {
                    if (response.code() == 429 || response.code() >= 500) {
                        servers.order().markFailed(server);
                    }
                }
            }
            return new OpenWatch(call, response);
        } catch (IOException e) {
            servers.order().markFailed(server);
            throw e;
        }
    }

    /// An open watch, closed by its reader. Cancelling the call makes the reader fail.
    record OpenWatch(Call call, Response response) implements AutoCloseable {
        @Override
        public void close() {
            call.cancel();
            response.close();
        }
    }

    private Request.Builder http(ApiRequest request, HttpUrl server) {
        HttpUrl.Builder url = server.newBuilder().addPathSegments(request.path());
        request.query().forEach(url::addQueryParameter);
        String text = request.body();
        RequestBody body =
                text == null
                        ? null
                        : new OneShotBody(
                                text, request.verb() == ApiRequest.Verb.PATCH ? MERGE_PATCH : JSON);
        return new Request.Builder()
                .url(url.build())
                .headers(credentials.headers())
                .header("User-Agent", "tamada")
                .header("Accept", "application/json")
                // Compression would delay events until a block is full.
                .header("Accept-Encoding", "identity")
                .method(request.verb().method(), body);
    }

    /// Converts a response or failure to an [ApiReply].
    private static final class Receiver implements Callback {
        private final CompletableFuture<ApiReply> answer;
        private final HttpUrl server;

        Receiver(CompletableFuture<ApiReply> answer, HttpUrl server) {
            this.answer = answer;
            this.server = server;
        }

        @Override
        public void onResponse(Call call, Response response) {
            try (response) {
                answer.complete(answered(response.code(), text(response), response));
            } catch (IOException e) {
                answer.complete(noResponse(e));
            }
        }

        @Override
        public void onFailure(Call call, IOException e) {
            answer.complete(noResponse(e));
        }

        private ApiReply noResponse(IOException e) {
            String what = "the API server at " + server.host() + ":" + server.port();
            return switch (e) {
                case ConnectException _, NoRouteToHostException _, UnknownHostException _ ->
                        new ApiReply.NoResponse(what + ": connection failed", false);
                case UnsentException _ ->
                        new ApiReply.NoResponse(
                                "cannot send the request: " + Errors.text(e), false);
                case SSLHandshakeException _, SSLPeerUnverifiedException _ ->
                        new ApiReply.NoResponse(
                                what + ": " + TlsFailures.describe(e).orElseThrow(), false);
                default ->
                        new ApiReply.NoResponse(
                                TlsFailures.describe(e)
                                        .map(tls -> what + ": " + tls)
                                        .orElse("no response from " + what + ": " + Errors.text(e)),
                                true);
            };
        }
    }

    private static String text(Response response) throws IOException {
        if (response.body().source().request(Json.LENGTH_MAX + 1L)) {
            throw new IOException("the response is larger than " + Json.LENGTH_MAX + " bytes");
        }
        return response.body().string();
    }

    private static ApiReply.Answered answered(int status, String text, Response response)
            throws IOException {
        Map<String, @Nullable Object> body;
        try {
            body = Json.parseObject(text, VALUES_MAX);
        } catch (JsonException e) {
            if (response.isSuccessful()) {
                // A malformed success response must fail. It would otherwise look like an object
                // without keys, or an empty list.
                throw new IOException(Errors.text(e), e);
            }
            String start = text.length() > 200 ? text.substring(0, 200) + "…" : text;
            body = Map.of("message", start);
        }
        return new ApiReply.Answered(status, body, retryAfter(response));
    }

    /// Returns the `Retry-After` delay, which the API server gives in seconds, or null if there is
    /// none.
    static @Nullable Duration retryAfter(Response response) {
        String pause = response.header("Retry-After");
        return pause != null && pause.matches("\\d{1,6}")
                ? Duration.ofSeconds(Long.parseLong(pause))
                : null;
    }

    /// Looks up the addresses of the API servers if `bypass_api_service` is set.
    void findServers(Deadline by) throws InterruptedException {
        if (settings.bypassService() && servers.needsLookup()) {
            ApiRequest request = ApiRequest.get("default", "endpoints", "kubernetes");
            switch (sendRequest(request, by)) {
                case ApiReply.Answered answered when answered.isOk() ->
                        servers.use(KubeObject.of(answered.body()).subsets());
                case ApiReply.Answered answered when answered.status() == 403 ->
                        servers.disableLookup();
                default -> {
                    // The next read retries.
                }
            }
        }
    }

    @Override
    public void close() {
        calls.close();
        client.dispatcher().cancelAll();
        threads.shutdownNow();
        client.connectionPool().evictAll();
    }
}
