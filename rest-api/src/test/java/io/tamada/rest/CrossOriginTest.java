package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.rest.RawHttp.Answer;
import io.tamada.rest.endpoint.Routes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which pages in an operator's browser may send commands to a member.
class CrossOriginTest {

    private static final Map<String, Object> PASSWORD =
            Map.of("authentication", Map.of("username", "u", "password", "p"));

    private final FakeNode node = new FakeNode();
    private final AtomicInteger reloads = new AtomicInteger();

    private RestServer server(Map<String, Object> more) throws IOException {
        Map<String, Object> section = new HashMap<>(more);
        section.put("listen", "127.0.0.1:0");
        section.put("connect_address", "db1.example.com:8008");
        section.put("trusted_origins", List.of("https://tools.example.com"));
        return RestServer.start(
                RestSettings.of(ConfigDocument.of(section)), node, reloads::incrementAndGet);
    }

    /// @param headers with semicolons between them
    private static Answer send(RestServer server, String request, String headers)
            throws IOException {
        return RawHttp.parse(
                RawHttp.talk(
                        server.address(),
                        request
                                + " HTTP/1.1\r\nConnection: close\r\nAuthorization: Basic dTpw\r\n"
                                + headers.replaceAll("\\s*;\\s*", "\r\n")
                                + "\r\n\r\n"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "no browser                           | 202 | 202 | Host: db1.example.com:8008",
                "the console                          | 202 | 202 | Host: db1.example.com:8008; Origin: http://db1.example.com:8008",
                "the console, by address              | 202 | 202 | Host: 10.0.0.1:8008; Origin: http://10.0.0.1:8008",
                "the console, by address              | 202 | 202 | Host: [fd00::1]:8008; Origin: http://[fd00::1]:8008",
                "the console, by a short name         | 202 | 202 | Host: db1:8008; Origin: http://db1:8008",
                "the console, by a container's name   | 202 | 202 | Host: pg_node1:8008; Origin: http://pg_node1:8008",
                "the console, through a proxy         | 202 | 202 | Host: 10.0.0.1:8008; Origin: https://www.example.com; Sec-Fetch-Site: same-origin",
                "a page that is trusted               | 202 | 202 | Host: 10.0.0.1:8008; Origin: https://tools.example.com; Sec-Fetch-Site: same-site",
                "another site                         | 403 | 403 | Host: 10.0.0.1:8008; Origin: http://evil.example",
                "another site, seen by the browser    | 403 | 403 | Host: 10.0.0.1:8008; Origin: https://evil.example; Sec-Fetch-Site: cross-site",
                "another program on the same host     | 403 | 403 | Host: localhost:8008; Origin: http://localhost:3000; Sec-Fetch-Site: same-site",
                "another port of the same host        | 403 | 403 | Host: 10.0.0.1:8008; Origin: http://10.0.0.1",
                "a page without an origin             | 403 | 403 | Host: 10.0.0.1:8008; Origin: null",
                "a broken origin                      | 403 | 403 | Host: 10.0.0.1:8008; Origin: http://[",
                "a foreign name that leads here       | 403 | 202 | Host: evil.example:8008; Origin: http://evil.example:8008",
            })
    void only_the_console_may_send_commands_from_a_browser(
            String who, int open, int guarded, String headers) throws IOException {
        try (RestServer withoutPassword = server(Map.of());
                RestServer withPassword = server(PASSWORD)) {
            assertThat(send(withoutPassword, "POST /reload", headers).status())
                    .as(who)
                    .isEqualTo(open);
            assertThat(send(withPassword, "POST /reload", headers).status())
                    .as(who)
                    .isEqualTo(guarded);
        }
        assertThat(reloads).hasValue((open == 202 ? 1 : 0) + (guarded == 202 ? 1 : 0));
    }

    @Test
    void the_console_gets_no_challenge_that_the_browser_would_answer() throws IOException {
        try (RestServer server = server(PASSWORD)) {
            Answer answer =
                    RawHttp.send(
                            server.address(),
                            "POST",
                            "/reload",
                            "Sec-Fetch-Site: same-origin\r\n",
                            "");
            assertThat(answer.status()).isEqualTo(401);
            assertThat(answer.header("WWW-Authenticate")).startsWith("Console ");
        }
    }

    @Test
    void every_change_is_guarded_and_no_read_is() throws IOException {
        String foreign = "Host: 10.0.0.1:8008; Origin: http://evil.example";
        try (RestServer server = server(Map.of());
                Routes routes = new Routes(node, () -> {})) {
            for (Routes.Described route : routes.described()) {
                if (!route.method().equals("GET")) {
                    String path = route.path().replace("{name}", "pg0");
                    Answer answer = send(server, route.method() + " " + path, foreign);
                    assertThat(answer.status()).as(route.method() + " " + path).isEqualTo(403);
                    assertThat(answer.body())
                            .isEqualTo(
                                    "Cross-origin request from http://evil.example rejected; to allow it, add the origin to restapi.trusted_origins");
                }
            }
            assertThat(send(server, "GET /patroni", foreign).status()).isEqualTo(200);
            assertThat(
                            send(server, "OPTIONS /config", foreign)
                                    .header("Access-Control-Allow-Origin"))
                    .isEmpty();
        }
        assertThat(reloads).hasValue(0);
    }
}
