package io.tamada.dcs.kubernetes;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.tls.TlsFailures;
import io.tamada.ha.time.Deadline;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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

/// Requests to the API server, each waited for no longer than its deadline.
final class Api implements AutoCloseable {

    private static final Duration CONNECT_MAX = Duration.ofSeconds(3);

    /// The longest silence of a watch: the server sends a sign of life every minute.
    private static final Duration WATCH_SILENCE_MAX = Duration.ofSeconds(90);

    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
    private static final String TOO_LATE = "the API server did not answer in time";
    private static final int REQUESTS_MAX = 32;
    private static final MediaType JSON = MediaType.get("application/json");
    private static final MediaType MERGE_PATCH = MediaType.get("application/merge-patch+json");

    private final KubernetesSettings settings;
    private final Credentials credentials;
    private final Servers servers;
    private final Complaints complaints = new Complaints();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final OkHttpClient client;
    private volatile boolean closed;

    Api(KubernetesSettings settings, Credentials credentials) {
        this.settings = settings;
        this.credentials = credentials;
        this.servers = new Servers(credentials.server());
        Dispatcher dispatcher = new Dispatcher(threads);
        dispatcher.setMaxRequests(REQUESTS_MAX);
        dispatcher.setMaxRequestsPerHost(REQUESTS_MAX);
        // A connection of its own for each request that is under way: one that hangs is closed with
        // its request, and holds up no other.
        OkHttpClient.Builder builder =
                credentials
                        .client()
                        .newBuilder()
                        .dispatcher(dispatcher)
                        .protocols(java.util.List.of(Protocol.HTTP_1_1))
                        .pingInterval(Duration.ZERO)
                        .connectTimeout(CONNECT_MAX)
                        .readTimeout(WATCH_SILENCE_MAX)
                        .retryOnConnectionFailure(false)
                        .followRedirects(false)
                        .socketFactory(new KeepAliveSockets())
                        .hostnameVerifier(
                                servers.verifier(credentials.client().hostnameVerifier()));
        builder.interceptors().addFirst(Api::withoutSurprises);
        this.client = builder.build();
    }

    /// What a part of the client throws that is no matter of the network, for instance for a
    /// token's file that is gone, is an outcome like others.
    private static Response withoutSurprises(okhttp3.Interceptor.Chain chain) throws IOException {
        try {
            return chain.proceed(chain.request());
        } catch (RuntimeException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new UnsentException(String.valueOf(cause.getMessage()), e);
        }
    }

    private static final class UnsentException extends IOException {
        private static final long serialVersionUID = 1;

        UnsentException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /// Asks, again and again while the server is busy and that does no harm: reads always, writes
    /// only when it is certain that nothing was done.
    Answer ask(ApiRequest request, Deadline by) throws InterruptedException {
        Duration pause = PAUSE;
        String problem = "";
        boolean renewed = false;
        while (true) {
            Answer answer = askedOnce(request, by);
            if (answer instanceof Answer.Answered a && a.status() == 401 && !renewed) {
                renewCredentials();
                renewed = true;
                continue;
            }
            Duration wait = waitBefore(answer, pause);
            if (!mayRepeat(request, answer) || by.remaining().compareTo(wait) <= 0) {
                return explained(answer, problem);
            }
            problem = problem(answer, problem);
            TimeUnit.NANOSECONDS.sleep(wait.toNanos());
            pause = pause.multipliedBy(2).compareTo(PAUSE_MAX) < 0 ? pause.multipliedBy(2) : pause;
        }
    }

    /// The server checks the client certificate with every request, and an open connection keeps
    /// presenting the one that it began with.
    private void renewCredentials() {
        credentials.renew();
        client.connectionPool().evictAll();
    }

    private static Duration waitBefore(Answer answer, Duration standard) {
        return answer instanceof Answer.Answered a && a.pause() != null ? a.pause() : standard;
    }

    private boolean mayRepeat(ApiRequest request, Answer answer) {
        return switch (answer) {
            case Answer.Silent(_, boolean sent) -> !closed && (!sent || request.verb().isRead());
            case Answer.Answered answered ->
                    answered.status() == 429 || (isBusy(answered) && request.verb().isRead());
        };
    }

    /// What is told to people.
    Complaints complaints() {
        return complaints;
    }

    /// True for an answer that says nothing about whether the request was carried out.
    boolean isBusy(Answer.Answered answered) {
        return settings.busyCodes().contains(answered.status()) || answered.pause() != null;
    }

    /// What was wrong says more than that in the end there was no time.
    private static Answer explained(Answer last, String problem) {
        return last instanceof Answer.Silent(String said, boolean sent)
                        && said.equals(TOO_LATE)
                        && !problem.isEmpty()
                ? new Answer.Silent(problem, sent)
                : last;
    }

    private static String problem(Answer answer, String before) {
        return switch (answer) {
            case Answer.Silent(String said, _) ->
                    said.equals(TOO_LATE) ? before : TlsFailures.prevailing(before, said);
            case Answer.Answered answered -> answered.problem();
        };
    }

    private Answer askedOnce(ApiRequest request, Deadline by) throws InterruptedException {
        if (closed) {
            return new Answer.Silent("this store is closed", false);
        }
        Duration share = servers.share(by.remaining());
        if (!share.isPositive()) {
            return new Answer.Silent("no time was left", false);
        }
        HttpUrl server = servers.current();
        Call call = client.newCall(http(request, server));
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        call.enqueue(new Receiver(answer, server));
        try {
            return judged(request, answer.get(share.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException _) {
            servers.failed(server);
            // Where one connection leads nowhere any more, so may those that were made with it.
            client.connectionPool().evictAll();
            return new Answer.Silent(TOO_LATE, true);
        } catch (ExecutionException e) {
            return new Answer.Silent("no answer: " + e.getCause(), true);
        } finally {
            call.cancel();
        }
    }

    /// 403 is told once, with what would help.
    private Answer judged(ApiRequest request, Answer answer) {
        if (!(answer instanceof Answer.Answered answered)) {
            return answer;
        }
        if (answered.status() == 403) {
            return told(answered, complaints.denied(request));
        }
        if (answered.status() == 401) {
            return told(
                    answered,
                    "the API server doesn't accept "
                            + credentials.source()
                            + ": it has expired, or belongs to another cluster");
        }
        complaints.granted(request);
        return answered;
    }

    private static Answer told(Answer.Answered answered, String message) {
        return new Answer.Answered(answered.status(), Map.of("message", message), answered.pause());
    }

    /// Opens a watch, whose events are read from the response until the call is cancelled.
    ///
    /// @throws IOException when nobody answers
    Watching watch(ApiRequest request) throws IOException {
        HttpUrl server = servers.current();
        Call call = client.newCall(http(request, server));
        try {
            Response response = call.execute();
            switch (response.code()) {
                case 200 -> complaints.granted(request);
                case 401 -> {
                    call.cancel();
                    renewCredentials();
                }
                case 403 -> complaints.denied(request);
                default -> {
                    // The caller looks at it.
                }
            }
            return new Watching(call, response);
        } catch (IOException e) {
            servers.failed(server);
            throw e;
        }
    }

    /// An open watch, closed by whoever reads from it; cancelling its call makes that one fail.
    record Watching(Call call, Response response) implements AutoCloseable {
        @Override
        public void close() {
            call.cancel();
            response.close();
        }
    }

    private Request http(ApiRequest request, HttpUrl server) {
        HttpUrl.Builder url = server.newBuilder().addPathSegments(request.path());
        request.query().forEach(url::addQueryParameter);
        String text = request.body();
        RequestBody body =
                text == null
                        ? null
                        : RequestBody.create(
                                text, request.verb() == ApiRequest.Verb.PATCH ? MERGE_PATCH : JSON);
        return new Request.Builder()
                .url(url.build())
                .headers(credentials.headers())
                .header("User-Agent", "tamada")
                .header("Accept", "application/json")
                // Events are to be told at once, not when a block is full.
                .header("Accept-Encoding", "identity")
                .method(request.verb().method(), body)
                .build();
    }

    /// Turns what comes back into an [Answer].
    private final class Receiver implements Callback {
        private final CompletableFuture<Answer> answer;
        private final HttpUrl server;

        Receiver(CompletableFuture<Answer> answer, HttpUrl server) {
            this.answer = answer;
            this.server = server;
        }

        @Override
        public void onResponse(Call call, Response response) {
            try (response) {
                answer.complete(answered(response.code(), response.body().string(), response));
            } catch (IOException e) {
                answer.complete(silent(e));
            }
        }

        @Override
        public void onFailure(Call call, IOException e) {
            servers.failed(server);
            answer.complete(silent(e));
        }

        private Answer silent(IOException e) {
            String what = "the API server at " + server.host() + ":" + server.port();
            return switch (e) {
                case ConnectException _, NoRouteToHostException _, UnknownHostException _ ->
                        new Answer.Silent(what + " can't be connected to", false);
                case UnsentException _ ->
                        new Answer.Silent("nothing can be sent: " + e.getMessage(), false);
                case SSLHandshakeException _, SSLPeerUnverifiedException _ ->
                        new Answer.Silent(
                                what + ": " + TlsFailures.describe(e).orElseThrow(), false);
                default ->
                        new Answer.Silent(
                                TlsFailures.describe(e)
                                        .map(tls -> what + ": " + tls)
                                        .orElse("no answer from " + what + ": " + e.getMessage()),
                                true);
            };
        }
    }

    private static Answer answered(int status, String text, Response response) {
        Map<String, @Nullable Object> body;
        try {
            body = Json.parseObject(text);
        } catch (JsonException _) {
            String start = text.length() > 200 ? text.substring(0, 200) + "…" : text;
            body = Map.of("message", start);
        }
        String pause = response.header("Retry-After");
        return new Answer.Answered(
                status,
                body,
                pause != null && pause.matches("\\d{1,6}")
                        ? Duration.ofSeconds(Long.parseLong(pause))
                        : null);
    }

    /// Looks for the API server's own addresses where that is wanted, to do without the service in
    /// front of them.
    void findServers(Deadline by) throws InterruptedException {
        if (settings.bypassService() && servers.isUnknown()) {
            ApiRequest request = ApiRequest.get("default", "endpoints", "kubernetes");
            switch (ask(request, by)) {
                case Answer.Answered answered when answered.isOk() ->
                        servers.use(KubeObject.of(answered.body()).subsets());
                case Answer.Answered answered when answered.status() == 403 -> servers.giveUp();
                default -> {
                    // Asked again with the next read.
                }
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        client.dispatcher().cancelAll();
        threads.shutdownNow();
        client.connectionPool().evictAll();
    }
}
