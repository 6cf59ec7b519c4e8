package io.tamada.dist.cluster.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// A proxy as an operator would put it in front of a member: it has another port and a path prefix,
/// replaces the `Host` header, and has an error page of its own.
final class ReverseProxy implements AutoCloseable {

    private static final String PREFIX = "/databases/demo";
    private static final Set<String> HOP_BY_HOP =
            Set.of(
                    "host",
                    "connection",
                    "content-length",
                    "transfer-encoding",
                    "upgrade",
                    "expect");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private final URI member;

    ReverseProxy(URI member) throws IOException {
        this.member = member;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(PREFIX, this::handle);
        server.setExecutor(threads);
        server.start();
    }

    URI uri(String path) {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + PREFIX + path);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            HttpResponse<InputStream> response;
            try {
                response =
                        client.send(request(exchange), HttpResponse.BodyHandlers.ofInputStream());
            } catch (IOException _) {
                exchange.sendResponseHeaders(502, 0);
                exchange.getResponseBody()
                        .write("<h1>Bad Gateway</h1>".getBytes(StandardCharsets.UTF_8));
                return;
            }
            response.headers()
                    .map()
                    .forEach((name, values) -> {
                        if (isForwarded(name)) {
                            exchange.getResponseHeaders().put(name, values);
                        }
                    });
            exchange.sendResponseHeaders(response.statusCode(), 0);
            try (InputStream in = response.body()) {
                OutputStream out = exchange.getResponseBody();
                byte[] buffer = new byte[8192];
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    out.write(buffer, 0, count);
                    out.flush();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private HttpRequest request(HttpExchange exchange) throws IOException {
        String target = exchange.getRequestURI().toString().substring(PREFIX.length());
        HttpRequest.Builder request =
                HttpRequest.newBuilder(member.resolve(target))
                        .method(
                                exchange.getRequestMethod(),
                                HttpRequest.BodyPublishers.ofByteArray(
                                        exchange.getRequestBody().readAllBytes()));
        exchange.getRequestHeaders()
                .forEach((name, values) -> {
                    if (isForwarded(name)) {
                        values.forEach(value -> request.header(name, value));
                    }
                });
        return request.build();
    }

    private static boolean isForwarded(String header) {
        return !HOP_BY_HOP.contains(header.toLowerCase(Locale.ROOT));
    }

    @Override
    public void close() {
        server.stop(0);
        client.shutdownNow();
        threads.shutdownNow();
    }
}
