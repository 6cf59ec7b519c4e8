package io.tamada.dcs;

import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.io.tls.TlsFailures;
import io.tamada.io.tls.TlsManagers;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/// An HTTP/1.1 client with deadlines, shared by the HTTP-based DCS backends, the REST peer client
/// and the cluster client.
///
/// It does not retry requests, follow redirects or use a proxy. The deadline covers the whole
/// response, including its body. When [#send] times out after at least one second, later requests
/// use new connections, because the existing ones may be dead. [#listen] and [#start] never replace
/// connections.
public final class HttpLine implements AutoCloseable {

    /// The problem reported for a request that timed out.
    public static final String TOO_LATE = "request timed out";

    /// A shorter timeout is no evidence that a connection is dead.
    private static final Duration RECONNECT_AFTER = Duration.ofSeconds(1);

    /// How long an unused thread is kept. An idle member queries its peers several times a minute,
    /// and should not need new threads for that.
    private static final Duration THREAD_IDLE = Duration.ofSeconds(90);

    private final ExecutorService threads = PlatformThreads.pool("http", THREAD_IDLE);
    private final HttpClient.Builder builder;
    private HttpClient client;
    private boolean closed;

    /// The result of a request.
    public sealed interface Reply {

        record Answered(HttpResponse<String> response) implements Reply {

            /// The value of a header; empty when it is missing or not a whole number.
            public OptionalLong numericHeader(String name) {
                try {
                    return response.headers().firstValueAsLong(name);
                } catch (NumberFormatException _) {
                    return OptionalLong.empty();
                }
            }
        }

        /// No response arrived before the deadline, or the connection failed.
        ///
        /// @param sent false if it is certain that no server received the request
        record Silent(String problem, boolean sent) implements Reply {}
    }

    /// Creates a client.
    ///
    /// @param tls the TLS context; null to use the Java runtime's trust store
    /// @param connecting the connection timeout
    public HttpLine(@Nullable SSLContext tls, Duration connecting) {
        // Empty parameters keep the context's defaults, without loading it now.
        this(tls, connecting, new SSLParameters());
    }

    /// Creates a client with TLS parameters, such as the name of a server that URLs give by
    /// address.
    public HttpLine(@Nullable SSLContext tls, Duration connecting, SSLParameters parameters) {
        this.builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .followRedirects(HttpClient.Redirect.NEVER)
                        .proxy(HttpClient.Builder.NO_PROXY)
                        .connectTimeout(connecting)
                        .executor(threads)
                        .sslContext(
                                tls != null ? tls : TlsManagers.deferred(HttpLine::runtimeContext))
                        .sslParameters(parameters);
        this.client = builder.build();
    }

    /// An application can replace the result of [SSLContext#getDefault], even with a context that
    /// trusts every server.
    private static SSLContext runtimeContext() throws NoSuchAlgorithmException {
        return SSLContext.getInstance("Default");
    }

    /// Sends a request and waits for the response until the deadline.
    public Reply send(HttpRequest.Builder request, Deadline by) throws InterruptedException {
        return send(request, text(Json.LENGTH_MAX), by);
    }

    /// Like the method above, with another body handler. The handler must limit the size of the
    /// body.
    public Reply send(HttpRequest.Builder request, BodyHandler<String> body, Deadline by)
            throws InterruptedException {
        HttpClient used = client();
        Duration timeout = by.remaining();
        Reply reply = awaitReply(used, request, body, by);
        if (reply instanceof Reply.Silent(String problem, _)
                && problem.equals(TOO_LATE)
                && timeout.compareTo(RECONNECT_AFTER) >= 0) {
            replaceClient(used);
        }
        return reply;
    }

    /// Sends a long-poll request. A timeout is expected and does not replace the connections.
    public Reply listen(HttpRequest.Builder request, Deadline by) throws InterruptedException {
        return awaitReply(client(), request, text(Json.LENGTH_MAX), by);
    }

    /// Starts a request without waiting. The caller must limit its wait and then cancel the result.
    public CompletableFuture<HttpResponse<String>> start(HttpRequest request, long bodyBytesMax) {
        return start(client(), request, text(bodyBytesMax));
    }

    private static BodyHandler<String> text(long bytesMax) {
        return HttpResponse.BodyHandlers.limiting(
                HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8), bytesMax);
    }

    /// Does not use [HttpClient#sendAsync], which delivers its result through the common pool.
    private CompletableFuture<HttpResponse<String>> start(
            HttpClient used, HttpRequest request, BodyHandler<String> body) {
        CompletableFuture<HttpResponse<String>> response = new CompletableFuture<>();
        try {
            Future<?> sending = threads.submit(() -> exchange(used, request, body, response));
            var _ =
                    response.whenComplete((_, _) -> {
                        if (response.isCancelled()) {
                            // The client aborts the exchange when its caller is interrupted.
                            sending.cancel(true);
                        }
                    });
        } catch (RejectedExecutionException _) {
            response.completeExceptionally(new IOException("closed"));
        }
        return response;
    }

    private static void exchange(
            HttpClient used,
            HttpRequest request,
            BodyHandler<String> body,
            CompletableFuture<HttpResponse<String>> response) {
        try {
            response.complete(used.send(request, body));
        } catch (InterruptedException _) {
            response.completeExceptionally(new IOException("closed"));
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException | Error e) {
            // The client wraps the failure in a new exception, to show the caller's stack.
            response.completeExceptionally(Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    private synchronized HttpClient client() {
        return client;
    }

    /// Makes later requests use new connections. Requests in progress may complete.
    public void reconnect() {
        replaceClient(client());
    }

    /// Replaces the client. Requests in progress on the old one may complete.
    private synchronized void replaceClient(HttpClient used) {
        if (client.equals(used) && !closed) {
            client = builder.build();
            used.shutdown();
        }
    }

    private Reply awaitReply(
            HttpClient used, HttpRequest.Builder request, BodyHandler<String> body, Deadline by)
            throws InterruptedException {
        Duration left = by.remaining();
        if (!left.isPositive()) {
            return new Reply.Silent("deadline expired before the request was sent", false);
        }
        CompletableFuture<HttpResponse<String>> response =
                start(used, request.timeout(left).build(), body);
        try {
            return new Reply.Answered(response.get(left.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException _) {
            return new Reply.Silent(TOO_LATE, true);
        } catch (ExecutionException e) {
            return noResponse(e.getCause());
        } finally {
            response.cancel(true);
        }
    }

    private static Reply.Silent noResponse(@Nullable Throwable cause) {
        return switch (cause) {
            case ConnectException _, HttpConnectTimeoutException _ ->
                    new Reply.Silent("connection failed", false);
            case HttpTimeoutException _ -> new Reply.Silent(TOO_LATE, true);
            case null -> new Reply.Silent("no response", true);
            default ->
                    new Reply.Silent(
                            TlsFailures.describe(cause)
                                    .orElse("no response: " + Errors.text(cause)),
                            true);
        };
    }

    @Override
    public synchronized void close() {
        closed = true;
        client.shutdownNow();
        threads.shutdownNow();
    }
}
