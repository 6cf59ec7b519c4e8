package io.tamada.dcs.kubernetes;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tamada.testkit.internal.KubernetesServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A proxy in front of a real API server, which forwards requests or answers some of them itself.
final class ApiDouble implements AutoCloseable {

    record Request(String method, String path, String query) {

        boolean isWatch() {
            return query.contains("watch=true");
        }

        /// Asks for all objects of this kind, and not for changes.
        boolean isList(String resource) {
            return method.equals("GET") && !isWatch() && path.endsWith("/" + resource);
        }
    }

    /// @param carriedOut the server does what was asked all the same
    /// @param pause in seconds, which the answer asks for; null for none
    record Reply(int status, String body, boolean carriedOut, @Nullable Integer pause) {

        static Reply of(int status, String body) {
            return new Reply(status, body, false, null);
        }

        static Reply busy(int status) {
            return of(status, "{\"kind\":\"Status\",\"message\":\"busy\"}");
        }

        Reply afterAll() {
            return new Reply(status, body, true, pause);
        }

        Reply pausing(int seconds) {
            return new Reply(status, body, carriedOut, seconds);
        }
    }

    private final HttpsServer front;
    private final HttpClient client;
    private final URI server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Request> seen = new CopyOnWriteArrayList<>();
    private final Map<InputStream, Request> passing = new ConcurrentHashMap<>();
    private volatile Function<Request, @Nullable Reply> faults = _ -> null;

    /// @param host a loopback address to listen on; the certificate names 127.0.0.1 alone
    ApiDouble(KubernetesServer server, String host) throws IOException {
        SSLContext tls = server.tls().context();
        this.server = URI.create("https://127.0.0.1:" + server.port());
        this.client =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(tls)
                        .build();
        this.front = HttpsServer.create(new InetSocketAddress(host, 0), 0);
        front.setHttpsConfigurator(new HttpsConfigurator(tls));
        front.setExecutor(threads);
        front.createContext("/", this::answer);
        front.start();
    }

    int port() {
        return front.getAddress().getPort();
    }

    /// What a process in a pod sees that is sent here.
    Map<String, String> environment() {
        return Map.of(
                "KUBERNETES_SERVICE_HOST",
                front.getAddress().getHostString(),
                "KUBERNETES_SERVICE_PORT",
                Integer.toString(port()));
    }

    /// From now on these requests are answered in the server's place; null leaves one to it.
    void answers(Function<Request, @Nullable Reply> instead) {
        seen.clear();
        faults = instead;
    }

    /// Requests since [#answers].
    List<Request> seen() {
        return List.copyOf(seen);
    }

    /// How many watches are being answered.
    long watches() {
        return passing.values().stream().filter(Request::isWatch).count();
    }

    /// Breaks off all answers that have not ended, like those to watches.
    void cut() throws IOException {
        for (InputStream answer : passing.keySet()) {
            answer.close();
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            URI asked = exchange.getRequestURI();
            byte[] body = exchange.getRequestBody().readAllBytes();
            String query = asked.getQuery() == null ? "" : asked.getQuery();
            Request request = new Request(exchange.getRequestMethod(), asked.getPath(), query);
            seen.add(request);
            Reply reply = faults.apply(request);
            if (reply == null) {
                pass(exchange, request, forwarded(exchange, body));
                return;
            }
            if (reply.carriedOut()) {
                forwarded(exchange, body).body().close();
            }
            if (reply.pause() != null) {
                exchange.getResponseHeaders().add("Retry-After", Integer.toString(reply.pause()));
            }
            byte[] said = reply.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(reply.status(), said.length);
            exchange.getResponseBody().write(said);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private HttpResponse<InputStream> forwarded(HttpExchange exchange, byte[] body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(server.resolve(exchange.getRequestURI().toString()))
                        .method(
                                exchange.getRequestMethod(),
                                HttpRequest.BodyPublishers.ofByteArray(body));
        for (String header : List.of("Authorization", "Content-Type", "Accept")) {
            String value = exchange.getRequestHeaders().getFirst(header);
            if (value != null) {
                request.header(header, value);
            }
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
    }

    /// Each part as soon as it comes.
    private void pass(HttpExchange exchange, Request request, HttpResponse<InputStream> answer)
            throws IOException {
        try (InputStream in = answer.body()) {
            passing.put(in, request);
            exchange.sendResponseHeaders(answer.statusCode(), 0);
            byte[] buffer = new byte[8192];
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                exchange.getResponseBody().write(buffer, 0, n);
                exchange.getResponseBody().flush();
            }
        } finally {
            passing.remove(answer.body());
        }
    }

    @Override
    public void close() {
        front.stop(0);
        client.shutdownNow();
        threads.shutdownNow();
    }
}
