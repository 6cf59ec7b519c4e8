package io.tamada.dcs.etcd;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// A fake etcd v2 server with one key. It creates, renews and deletes the key as etcd does, and a
/// test can inject failures.
final class FakeLeaderKey implements AutoCloseable {

    private static final String COMPARE_FAILED =
            "{\"errorCode\":101,\"message\":\"Compare failed\"}";
    private static final String NOT_FOUND = "{\"errorCode\":100,\"message\":\"Key not found\"}";
    private static final String TROUBLE = "{\"errorCode\":300,\"message\":\"Raft Internal Error\"}";

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer server;
    private final String path;
    private long index = 7;
    private long created;
    private long modified;
    private volatile boolean losesAnswer;
    private volatile boolean canBeRead = true;
    private volatile Runnable beforeAnswer = () -> {};

    FakeLeaderKey(String path) throws IOException {
        this.path = path;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/v2/keys", this::handle);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    /// The next change is made, and its answer lost.
    void losesAnswer() {
        losesAnswer = true;
    }

    void canBeRead(boolean value) {
        canBeRead = value;
    }

    /// What happens between each change and its answer.
    void beforeAnswer(Runnable action) {
        beforeAnswer = action;
    }

    private void handle(HttpExchange exchange) throws IOException {
        String query = String.valueOf(exchange.getRequestURI().getQuery());
        try (exchange) {
            if (exchange.getRequestMethod().equals("GET")) {
                answer(exchange, canBeRead ? state() : TROUBLE);
                return;
            }
            exchange.getRequestBody().readAllBytes();
            String answer = changed(exchange.getRequestMethod(), query);
            beforeAnswer.run();
            if (losesAnswer) {
                losesAnswer = false;
                return;
            }
            answer(exchange, answer);
        }
    }

    private synchronized String changed(String method, String query) {
        boolean creates = query.contains("prevExist=false");
        if (!creates && modified == 0) {
            return NOT_FOUND;
        }
        if (creates ? modified > 0 : !(query + "&").contains("prevIndex=" + modified + "&")) {
            return COMPARE_FAILED;
        }
        index++;
        created = creates ? index : created;
        modified = method.equals("DELETE") ? 0 : index;
        return method.equals("DELETE") ? node(index) : state();
    }

    private synchronized String state() {
        return modified == 0 ? NOT_FOUND : node(modified);
    }

    private String node(long at) {
        return "{\"node\":{\"key\":\"%s\",\"value\":\"a\",\"modifiedIndex\":%d,\"createdIndex\":%d,\"expiration\":\"2027-01-01T00:00:20Z\",\"ttl\":20}}"
                .formatted(path, at, created);
    }

    private static void answer(HttpExchange exchange, String text) throws IOException {
        int status =
                switch (text) {
                    case COMPARE_FAILED -> 412;
                    case NOT_FOUND -> 404;
                    case TROUBLE -> 500;
                    default -> 200;
                };
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
