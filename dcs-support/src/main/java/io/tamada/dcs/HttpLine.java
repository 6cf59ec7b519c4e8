package io.tamada.dcs;

import io.tamada.dcs.tls.TlsFailures;
import io.tamada.ha.time.Deadline;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Requests to stores that speak HTTP. Each is made once, and waited for no longer than its
/// deadline, the whole answer included.
///
/// Where an answer fails to come, all connections that stand are left for new ones: they may carry
/// nothing any more.
public final class HttpLine implements AutoCloseable {

    /// What is said of a request that nobody answered in time.
    public static final String TOO_LATE = "no answer in time";

    /// Who waited less has not seen that a connection is of no use.
    private static final Duration DROPPED_AFTER = Duration.ofSeconds(1);

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpClient.Builder builder;
    private HttpClient client;
    private boolean closed;

    /// What came of a request.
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

        /// Nobody answered, or not in time.
        ///
        /// @param sent false when it is certain that no server has seen the request
        record Silent(String problem, boolean sent) implements Reply {}
    }

    /// @param tls null for what the Java runtime trusts
    /// @param connecting how long a server may take to accept a connection
    public HttpLine(@Nullable SSLContext tls, Duration connecting) {
        this.builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .followRedirects(HttpClient.Redirect.NEVER)
                        .proxy(HttpClient.Builder.NO_PROXY)
                        .connectTimeout(connecting)
                        .executor(threads);
        if (tls != null) {
            builder.sslContext(tls);
        }
        this.client = builder.build();
    }

    /// Makes a request.
    public Reply send(HttpRequest.Builder request, Deadline by) throws InterruptedException {
        HttpClient used = client();
        Duration patience = by.remaining();
        Reply reply = answered(used, request, by);
        if (reply instanceof Reply.Silent(String problem, _)
                && problem.equals(TOO_LATE)
                && patience.compareTo(DROPPED_AFTER) >= 0) {
            leave(used);
        }
        return reply;
    }

    /// Makes a request that is answered when there is something to tell: no answer means nothing.
    public Reply listen(HttpRequest.Builder request, Deadline by) throws InterruptedException {
        return answered(client(), request, by);
    }

    /// Starts a request without waiting. The caller must limit its wait and then cancel the result.
    public CompletableFuture<HttpResponse<String>> start(HttpRequest request, long bodyBytesMax) {
        return start(client(), request, bodyBytesMax);
    }

    private static CompletableFuture<HttpResponse<String>> start(
            HttpClient client, HttpRequest request, long bodyBytesMax) {
        return client.sendAsync(
                request,
                HttpResponse.BodyHandlers.limiting(
                        HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8), bodyBytesMax));
    }

    private synchronized HttpClient client() {
        return client;
    }

    /// What is under way on its connections may go on.
    private synchronized void leave(HttpClient used) {
        if (client.equals(used) && !closed) {
            client = builder.build();
            used.shutdown();
        }
    }

    private static Reply answered(HttpClient client, HttpRequest.Builder request, Deadline by)
            throws InterruptedException {
        Duration left = by.remaining();
        if (!left.isPositive()) {
            return new Reply.Silent("no time was left", false);
        }
        CompletableFuture<HttpResponse<String>> response =
                start(client, request.timeout(left).build(), Json.LENGTH_MAX);
        try {
            return new Reply.Answered(response.get(left.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException _) {
            return new Reply.Silent(TOO_LATE, true);
        } catch (ExecutionException e) {
            return silent(e.getCause());
        } finally {
            response.cancel(true);
        }
    }

    private static Reply.Silent silent(@Nullable Throwable cause) {
        return switch (cause) {
            case ConnectException _, HttpConnectTimeoutException _ ->
                    new Reply.Silent("can't be connected to", false);
            case HttpTimeoutException _ -> new Reply.Silent(TOO_LATE, true);
            case null -> new Reply.Silent("no answer", true);
            default ->
                    new Reply.Silent(
                            TlsFailures.describe(cause).orElse("no answer: " + cause.getMessage()),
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
