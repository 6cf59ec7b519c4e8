package io.tamada.dcs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dcs.internal.JsonExcerpt;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/// Tests that the key listing of a DCS is read as a stream.
class DcsListingTest {

    private static String own(String listing) throws IOException {
        byte[] bytes = listing.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return JsonExcerpt.ownKeys(new ByteArrayInputStream(bytes), "key", "/a/")
                .replace('"', '\'');
    }

    @Test
    void only_the_clusters_keys_count_towards_the_limit() throws IOException {
        String large = "x".repeat(Json.LENGTH_MAX + 1);
        String leader = "{'key':'/a/leader','value':'b','ttl':3,'dir':false,'session':null}";
        String many = "{'key':'/a/other','value':''},".repeat(200_000);

        assertThat(own("[" + many + leader + ",{'key':'/a/dump','value':'" + large + "'}]"))
                .isEqualTo("[" + leader + "]");
        assertThatThrownBy(() -> own("[{'key':'/a/config','value':'" + large + "'}]"))
                .hasMessageContaining("larger than");
        assertThatThrownBy(() -> own("[" + leader)).isInstanceOf(IOException.class);
    }

    @Test
    void a_stalled_listing_holds_no_thread_past_its_deadline() throws Exception {
        CompletableFuture<IOException> ended = new CompletableFuture<>();
        BodyHandler<String> listing =
                _ ->
                        BodySubscribers.mapping(
                                BodySubscribers.ofInputStream(),
                                body -> {
                                    try (body) {
                                        return JsonExcerpt.ownKeys(body, "key", "/a/");
                                    } catch (IOException e) {
                                        ended.complete(e);
                                        return "";
                                    }
                                });
        Duration timeout = Duration.ofSeconds(3);
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                HttpLine line = new HttpLine(null, timeout)) {
            URI address = URI.create("http://127.0.0.1:" + server.getLocalPort());
            FutureTask<HttpLine.Reply> reply =
                    new FutureTask<>(() ->
                            line.send(
                                    HttpRequest.newBuilder(address),
                                    listing,
                                    Deadline.after(new SystemTime(), timeout)));
            new Thread(reply).start();
            try (Socket socket = server.accept()) {
                socket.getOutputStream()
                        .write(
                                "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n["
                                        .getBytes(StandardCharsets.US_ASCII));

                assertThat(reply.get()).isInstanceOf(HttpLine.Reply.Silent.class);
                assertThat(ended).succeedsWithin(Duration.ofMinutes(1));
            }
        }
    }
}
