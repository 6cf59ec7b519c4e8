package io.tamada.testkit;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.HttpLine;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.testkit.internal.Mutations;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpLineTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private interface Response {
        void write(OutputStream out) throws IOException;
    }

    /// Sends a request to a server that answers it once and closes the connection.
    private static HttpLine.Reply send(HttpLine line, Response response) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> answer(server, response));
            URI uri = URI.create("http://127.0.0.1:" + server.getLocalPort());
            return line.send(
                    HttpRequest.newBuilder(uri).PUT(HttpRequest.BodyPublishers.noBody()),
                    Deadline.after(new SystemTime(), TIMEOUT));
        }
    }

    private static void answer(ServerSocket server, Response response) {
        try (Socket socket = server.accept()) {
            BufferedReader request =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            var _ = request.lines().filter(String::isEmpty).findFirst();
            response.write(socket.getOutputStream());
        } catch (IOException _) {
            // The client has given up, which the test sees there.
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 200 OK\r\nX-Index: 12\r\nContent-Length: 7\r\n\r\n{\"a\":1}",
                "HTTP/1.1 200 OK\r\nX-Index: 12\r\nTransfer-Encoding: chunked\r\n\r\n7\r\n{\"a\":1}\r\n0\r\n\r\n"
            })
    void a_damaged_response_is_an_answer_or_an_unknown_outcome(String sample) throws Exception {
        try (HttpLine line = new HttpLine(null, TIMEOUT)) {
            Mutations.check(
                    sample.getBytes(US_ASCII),
                    60,
                    // A reply is the only way to report bad input.
                    InterruptedException.class,
                    input -> {
                        switch (send(line, out -> out.write(input))) {
                            case HttpLine.Reply.Answered answered -> {
                                var _ = answered.numericHeader("X-Index");
                            }
                            case HttpLine.Reply.Silent(String problem, boolean sent) -> {
                                assertThat(sent).isTrue();
                                assertThat(problem).doesNotEndWith(": null");
                            }
                        }
                    });
        }
    }

    @Test
    void a_header_that_is_no_number_counts_as_absent() throws Exception {
        byte[] response = "HTTP/1.1 204 OK\r\nGood: 12\r\nBad: 1x\r\n\r\n".getBytes(US_ASCII);
        try (HttpLine line = new HttpLine(null, TIMEOUT)) {
            var answered = (HttpLine.Reply.Answered) send(line, out -> out.write(response));
            assertThat(answered.numericHeader("Good")).hasValue(12);
            assertThat(answered.numericHeader("Bad")).isEmpty();
        }
    }

    @Test
    void an_oversized_body_is_cut_off() throws Exception {
        Response oversized =
                out -> {
                    out.write("HTTP/1.1 200 OK\r\n\r\n".getBytes(US_ASCII));
                    byte[] megabyte = new byte[1 << 20];
                    for (int i = 0; i < 20; i++) {
                        out.write(megabyte);
                    }
                };
        try (HttpLine line = new HttpLine(null, TIMEOUT)) {
            assertThat(send(line, oversized))
                    .isInstanceOfSatisfying(
                            HttpLine.Reply.Silent.class,
                            silent -> assertThat(silent.problem()).contains("exceeds"));
        }
    }
}
