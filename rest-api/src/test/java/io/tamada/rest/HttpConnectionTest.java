package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The forms in which clients send a request.
class HttpConnectionTest {

    private static final String LAST = "GET /replica HTTP/1.0\r\n\r\n";

    private final FakeNode node = new FakeNode();
    private final RestServer server =
            RestServer.start(RestSettings.on(new HostPort("127.0.0.1", 0)), node, () -> {});

    HttpConnectionTest() throws IOException {}

    @AfterEach
    void close() {
        server.close();
    }

    private String talk(String bytes) throws IOException {
        return RawHttp.talk(server.address(), bytes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /primary HTTP/1.0\n\n",
                "GET /primary HTTP/1.1\nHost: x\r\nConnection: close\n\n",
                "\r\nGET  /primary  HTTP/1.0 \r\n\r\n",
                "GET http://x/primary HTTP/1.0\r\n\r\n",
                "GET //primary HTTP/1.0\r\n\r\n"
            })
    void requests_with_lax_syntax_are_accepted(String request) throws IOException {
        assertThat(talk(request)).startsWith("HTTP/1.1 200 OK\r\n");
    }

    @ParameterizedTest
    @CsvSource({"GET /primary, HTTP/1.1 200", "POST /restart, ''"})
    void the_end_of_the_input_completes_only_a_request_that_changes_nothing(
            String request, String answer) throws IOException {
        try (Socket socket = RawHttp.connect(server.address())) {
            send(socket, request + " HTTP/1.0\n");
            socket.shutdownOutput();
            assertThat(read(socket, 12)).isEqualTo(answer);
        }
        assertThat(node.requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "/healthz, 200",
        "/health/live, 200",
        "/api/is_leader, 200",
        "/standby-leader/x, 503",
        "/replicas, 503",
        "/read-only-sync/x, 404"
    })
    void a_path_that_names_a_health_check_runs_it(String path, int status) throws IOException {
        assertThat(RawHttp.get(server.address(), path).status()).isEqualTo(status);
    }

    @Test
    void an_overlong_uri_and_a_repeated_host_are_refused() throws IOException {
        assertThat(talk("GET /" + "x".repeat(20_000) + " HTTP/1.0\r\n\r\n"))
                .startsWith("HTTP/1.1 414 URI Too Long");
        assertThat(talk("GET /?" + "a&".repeat(100) + " HTTP/1.0\r\n\r\n"))
                .startsWith("HTTP/1.1 414");
        assertThat(talk("GET / HTTP/1.0\r\nx: " + "x".repeat(20_000) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 400");
        assertThat(talk("GET / HTTP/1.0\r\nHost: a\r\nhost: a\r\n\r\n")).startsWith("HTTP/1.1 400");
    }

    @Test
    void large_bodies_share_one_limit() throws IOException {
        String large =
                "PUT /config HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1000000\r\n\r\n";
        String medium = " ".repeat(100_000) + "{\"a\":1}";
        try (Socket stalled = RawHttp.connect(server.address())) {
            send(stalled, large);
            assertThat(read(stalled, 12)).isEqualTo("HTTP/1.1 100");

            assertThat(talk(large)).startsWith("HTTP/1.1 503").contains("Retry-After: 1");
            assertThat(talk("PUT /config HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nfffff\r\n"))
                    .startsWith("HTTP/1.1 503");
            assertThat(RawHttp.send(server.address(), "PUT", "/config", "{\"a\":1}").status())
                    .isEqualTo(200);
        }
        Eventually.await(
                "the memory is free again",
                () -> RawHttp.send(server.address(), "PUT", "/config", medium).status() == 200);
    }

    @Test
    void the_configuration_cannot_grow_without_limit() throws IOException {
        for (String value :
                List.of("\"" + ",".repeat(300_000) + "\"", "[" + "0,".repeat(6_000) + "0]")) {
            assertThat(
                            RawHttp.send(
                                            server.address(),
                                            "PUT",
                                            "/config",
                                            "{\"a\":" + value + "}")
                                    .status())
                    .isEqualTo(200);
            assertThat(
                            RawHttp.send(
                                            server.address(),
                                            "PATCH",
                                            "/config",
                                            "{\"b\":" + value + "}")
                                    .status())
                    .isEqualTo(413);
        }
    }

    @Test
    void a_body_may_come_in_chunks() throws IOException {
        assertThat(
                        talk(
                                "PUT /config HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"
                                        + "5;x=y\r\n{\"a\":\r\n3\n17}\n0\r\nTrailer: z\r\n\r\n"
                                        + LAST))
                .containsSubsequence("HTTP/1.1 200", "{\"a\": 17}", "HTTP/1.1 503");
    }

    @Test
    void a_body_that_nobody_reads_is_never_taken_for_a_request() throws IOException {
        assertThat(
                        talk(
                                "POST /nothing HTTP/1.1\r\nContent-Length: "
                                        + LAST.length()
                                        + "\r\n\r\n"
                                        + LAST))
                .startsWith("HTTP/1.1 404")
                .contains("Connection: close")
                .doesNotContain("HTTP/1.1 503");
    }

    @Test
    void an_old_client_may_keep_its_connection() throws IOException {
        assertThat(talk("HEAD / HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n" + LAST))
                .containsSubsequence("HTTP/1.1 200", "Connection: keep-alive", "HTTP/1.1 503");
    }

    @Test
    void a_client_that_expects_100_continue_gets_it() throws IOException {
        String proceed = "HTTP/1.1 100 Continue\r\n\r\n";
        try (Socket socket = RawHttp.connect(server.address())) {
            send(
                    socket,
                    "PUT /config HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 7\r\n\r\n");
            assertThat(read(socket, proceed.length())).isEqualTo(proceed);
            send(socket, "{\"a\":1}");
            assertThat(read(socket, 12)).isEqualTo("HTTP/1.1 200");
        }
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String read(Socket socket, int bytes) throws IOException {
        return new String(socket.getInputStream().readNBytes(bytes), StandardCharsets.US_ASCII);
    }
}
