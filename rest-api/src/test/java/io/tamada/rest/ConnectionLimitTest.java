package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaEvent;
import io.tamada.rest.http.HttpTransport;
import io.tamada.testkit.internal.Eventually;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that closed connections do not count towards the connection limit.
class ConnectionLimitTest {

    private static final int MOST = 20;

    private static final List<String> HALF =
            List.of(
                    "OPTIONS /primary",
                    "HEAD /patroni",
                    "GET /liveness",
                    "GET /patroni",
                    "PATCH /config",
                    "POST /restart");

    /// In a process of its own: the limit is a system property.
    @Test
    @Tag("slow")
    void closed_connections_do_not_count_towards_the_limit() throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-D" + HttpTransport.CONNECTIONS_PROPERTY + "=" + MOST,
                                "-cp",
                                String.join(
                                        File.pathSeparator,
                                        System.getProperty("java.class.path"),
                                        System.getProperty("jdk.module.path", ""),
                                        "target/test-classes"),
                                ConnectionLimitTest.class.getName())
                        .redirectErrorStream(true)
                        .start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
    }

    public static void main(String[] args) throws IOException {
        FakeNode node = new FakeNode();
        try (RestServer server =
                RestServer.start(RestSettings.on(new HostPort("127.0.0.1", 0)), node, () -> {})) {
            for (String request : HALF) {
                for (String body : List.of("Content-Length: 100\r\n\r\n{", CHUNKED)) {
                    breakOff(server, request + " HTTP/1.1\r\nHost: x\r\n" + body);
                    expectAnswer(server, request);
                }
            }
            breakOff(server, "GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n".repeat(20));
            expectAnswer(server, "answers that nobody reads");
            sayNothing(server);
            readNoEvents(server, node);
            expectAnswer(server, "events that nobody reads");
        }
        System.exit(0);
    }

    private static final String CHUNKED = "Transfer-Encoding: chunked\r\n\r\n64\r\n{";

    /// As many as there may be connections; the last ones may still be under way.
    private static void expectAnswer(RestServer server, String after) {
        Eventually.await(
                "an answer after " + after,
                () -> RawHttp.get(server.address(), "/primary").status() == 200);
    }

    private static void breakOff(RestServer server, String bytes) throws IOException {
        for (int i = 0; i < MOST; i++) {
            try (Socket socket = RawHttp.connect(server.address())) {
                socket.getOutputStream().write(bytes.getBytes(StandardCharsets.US_ASCII));
                socket.shutdownOutput();
                int _ = socket.getInputStream().read();
            }
        }
    }

    /// The connection that has been idle for longest makes room.
    private static void sayNothing(RestServer server) throws IOException {
        List<Socket> idle = new ArrayList<>();
        for (int i = 0; i < MOST; i++) {
            idle.add(RawHttp.connect(server.address()));
        }
        assertThat(RawHttp.get(server.address(), "/primary").status()).isEqualTo(200);
        assertThat(idle.getFirst().getInputStream().read()).isEqualTo(-1);
        for (Socket socket : idle) {
            socket.close();
        }
    }

    private static void readNoEvents(RestServer server, FakeNode node) throws IOException {
        List<Socket> readers = new ArrayList<>();
        // A reader may be turned away while an earlier connection is still being closed.
        Eventually.await(
                "all listen",
                () -> {
                    Socket reader = RawHttp.connect(server.address());
                    readers.add(reader);
                    reader.getOutputStream()
                            .write(
                                    "GET /events HTTP/1.1\r\nHost: x\r\n\r\n"
                                            .getBytes(StandardCharsets.US_ASCII));
                    return node.streams() == MOST;
                });
        HaEvent event = new HaEvent.LeaseLost(Instant.EPOCH, "x".repeat(100_000));
        Eventually.await(
                "all are cut off",
                Duration.ofSeconds(60),
                () -> {
                    node.publishEvent(event);
                    return node.streams() == 0;
                });
        for (Socket reader : readers) {
            reader.close();
        }
    }
}
