package io.tamada.dcs.kubernetes;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import okhttp3.Headers;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/// A fake API server with scripted responses, for those that a real server rarely gives.
final class ScriptedApi implements AutoCloseable {

    /// @param retryAfter in seconds; 0 for none
    record Reply(int status, String body, int retryAfter) {

        static Reply of(String body) {
            return new Reply(200, body, 0);
        }

        static Reply failure(int status) {
            return new Reply(status, "{\"kind\":\"Status\",\"message\":\"no\"}", 0);
        }

        Reply pausing(int seconds) {
            return new Reply(status, body, seconds);
        }
    }

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final List<String> watches = new CopyOnWriteArrayList<>();
    private volatile Function<String, Reply> script = _ -> Reply.failure(404);
    private volatile @Nullable Reply watchRefusal;

    ScriptedApi() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    /// A client of it, or of what stands between.
    static KubernetesApi client(int port) {
        return client(port, false);
    }

    /// A client that has looked up these servers behind this one.
    KubernetesApi bypassedFor(ScriptedApi... servers) throws InterruptedException {
        String ports =
                Stream.of(servers)
                        .map(each -> "{\"name\":\"https\",\"port\":" + each.port() + "}")
                        .collect(Collectors.joining(","));
        says(_ ->
                Reply.of(
                        """
                        {"metadata":{"name":"kubernetes","resourceVersion":"1"},
                         "subsets":[{"addresses":[{"ip":"127.0.0.1"}],"ports":[%s]}]}
                        """
                                .formatted(ports)));
        KubernetesApi api = client(port(), true);
        api.findServers(Deadline.after(new SystemTime(), Eventually.LIMIT));
        says(_ -> Reply.failure(404));
        return api;
    }

    private static KubernetesApi client(int port, boolean bypasses) {
        return new KubernetesApi(
                KubernetesSettings.of(
                        ConfigDocument.of(
                                Map.of(
                                        "labels",
                                        Map.of("application", "tamada"),
                                        "bypass_api_service",
                                        bypasses))),
                new Credentials(
                        new OkHttpClient(),
                        HttpUrl.get("http://127.0.0.1:" + port + "/"),
                        Headers.of(),
                        "nothing",
                        null));
    }

    /// From now on requests are answered so.
    ///
    /// @param answers to a method and the last part of the path, for instance `GET configmaps`
    void says(Function<String, Reply> answers) {
        script = answers;
    }

    /// From now on watches are answered so.
    void refusesWatches(Reply reply) {
        watchRefusal = reply;
    }

    /// Tells who watches.
    void tell(String type, String object) {
        events.add("{\"type\":\"" + type + "\",\"object\":" + object + "}\n");
    }

    /// What each watch asked for.
    List<String> watches() {
        return List.copyOf(watches);
    }

    static String object(String name, long version, String value) {
        return """
        {"metadata":{"name":"%s","resourceVersion":"%d","labels":{"application":"tamada"},"annotations":{"value":"%s"}}}\
        """
                .formatted(name, version, value);
    }

    static String list(long version, String... objects) {
        return """
        {"metadata":{"resourceVersion":"%d"},"items":[%s]}\
        """
                .formatted(version, String.join(",", objects));
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            String query = exchange.getRequestURI().getQuery();
            if (query != null && query.contains("watch=true")) {
                watches.add(query);
                Reply refusal = watchRefusal;
                if (refusal != null) {
                    send(exchange, refusal);
                    return;
                }
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().flush();
                while (true) {
                    exchange.getResponseBody()
                            .write(events.take().getBytes(StandardCharsets.UTF_8));
                    exchange.getResponseBody().flush();
                }
            }
            String path = exchange.getRequestURI().getPath();
            Reply reply =
                    script.apply(
                            exchange.getRequestMethod()
                                    + " "
                                    + path.substring(path.lastIndexOf('/') + 1));
            send(exchange, reply);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void send(HttpExchange exchange, Reply reply) throws IOException {
        if (reply.retryAfter() > 0) {
            exchange.getResponseHeaders().add("Retry-After", Integer.toString(reply.retryAfter()));
        }
        byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(reply.status(), body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
