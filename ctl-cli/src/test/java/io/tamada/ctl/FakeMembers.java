package io.tamada.ctl;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The REST APIs of several members on one port. The first part of a path is the member's name; a
/// request without one is for the member that the address belongs to.
public final class FakeMembers implements AutoCloseable {

    /// @param code that of a Tamada member; empty for none
    record Answer(int status, String code, String body) {}

    private final HttpServer server;
    private volatile boolean confirms;
    private final Map<String, Answer> answers = new LinkedHashMap<>();
    private final Map<String, Runnable> effects = new LinkedHashMap<>();
    private final List<String> requests = new ArrayList<>();

    FakeMembers() {
        try {
            server =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://" + address() + "/patroni";
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    /// Confirms from now on that it is the recipient of a request, as a Tamada member does.
    FakeMembers confirming() {
        confirms = true;
        return this;
    }

    /// @param request as in `POST /restart`
    FakeMembers answer(String request, int status, String body) {
        return answer(request, status, "", body);
    }

    synchronized FakeMembers answer(String request, int status, String code, String body) {
        answers.put(request, new Answer(status, code, body));
        return this;
    }

    /// Does something when a request comes, before it is answered.
    synchronized FakeMembers effect(String request, Runnable effect) {
        effects.put(request, effect);
        return this;
    }

    /// All requests so far: method, path, body, and who asked.
    public synchronized List<String> requests() {
        return List.copyOf(requests);
    }

    /// The requests that change something.
    List<String> commands() {
        return requests().stream().filter(request -> !request.startsWith("GET ")).toList();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
        String authorization = exchange.getRequestHeaders().getFirst("Authorization");
        Answer answer;
        Runnable effect;
        synchronized (this) {
            requests.add(
                    (request + " " + body).strip()
                            + (authorization == null ? "" : " as " + authorization));
            answer = answers.getOrDefault(request, new Answer(503, "", "{}"));
            effect = effects.getOrDefault(request, () -> {});
        }
        effect.run();
        if (confirms) {
            exchange.getResponseHeaders().add("Tamada-Recipient", "checked");
        }
        if (!answer.code().isEmpty()) {
            exchange.getResponseHeaders().add("Tamada-Error", answer.code());
        }
        byte[] bytes = answer.body().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(answer.status(), bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
