package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.rest.RawHttp.Answer;
import io.tamada.rest.endpoint.Routes;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the rules that apply to every route, including routes that are added later.
class EveryRouteTest {

    private static final String BODY = "{\"leader\": \"pg0\", \"candidate\": \"pg1\"}";

    private final FakeNode node = new FakeNode();
    private final Routes routes = new Routes(node, () -> {});

    @AfterEach
    void close() {
        routes.close();
    }

    @Test
    void every_route_that_changes_state_requires_the_password() throws Exception {
        node.look();
        var before = node.keys.entries();
        try (RestServer server = server(Map.of("username", "u", "password", "p"))) {
            for (Routes.Described route : routes.described()) {
                if (route.method().equals("GET")) {
                    continue;
                }
                String name = route.method() + " " + route.path();
                for (String credentials :
                        List.of("", "Authorization: Basic dTp4\r\n", "Authorization: p\r\n")) {
                    Answer answer = send(server, route, credentials);
                    assertThat(answer.status()).as(name).isEqualTo(401);
                    assertThat(answer.header("WWW-Authenticate"))
                            .as(name)
                            .isEqualTo("Basic realm=\"Patroni\"");
                }
            }
        }
        assertThat(node.keys.entries()).isEqualTo(before);
        assertThat(node.requests).isEmpty();
        assertThat(node.relayed).isEmpty();
    }

    @Test
    void no_route_shows_the_result_of_a_command_without_credentials() throws Exception {
        node.look();
        node.documents.put("pg1/restart", "private result");
        node.status =
                Statuses.of(node.status)
                        .view(
                                ClusterView.builder()
                                        .member(
                                                MemberStatus.builder(MemberName.of("pg1"))
                                                        .apiUrl("http://127.0.0.2:8008/patroni")
                                                        .build())
                                        .build())
                        .build();
        String operator = "Authorization: Basic dTpw\r\n";
        try (RestServer server = server(Map.of("username", "u", "password", "p"))) {
            String result =
                    RawHttp.send(
                                    server.address(),
                                    "POST",
                                    "/members/pg1/restart?async=true",
                                    operator,
                                    "{}")
                            .header("Location");
            Eventually.await(
                    "the result",
                    () ->
                            RawHttp.send(server.address(), "GET", result, operator, "")
                                    .body()
                                    .contains("private result"));

            for (Routes.Described route : routes.described()) {
                if (!route.path().equals("/events")) {
                    assertThat(send(server, route, "").body())
                            .as(route.path())
                            .doesNotContain("private result");
                }
            }
            assertThat(RawHttp.get(server.address(), result).status()).isEqualTo(401);
        }
    }

    @Test
    void probes_have_the_status_of_a_get_and_no_body() throws Exception {
        node.look();
        try (RestServer server = server(Map.of())) {
            for (Routes.Described route : routes.described()) {
                if (!route.method().equals("GET") || route.path().equals("/events")) {
                    continue;
                }
                String path = path(route);
                Answer get = RawHttp.get(server.address(), path);
                for (String method : List.of("HEAD", "OPTIONS")) {
                    Answer probe = RawHttp.send(server.address(), method, path, "");
                    assertThat(probe.status()).as(method + " " + path).isEqualTo(get.status());
                    assertThat(probe.body()).as(method + " " + path).isEmpty();
                }
            }
        }
    }

    @Test
    void reads_work_while_the_dcs_is_unreachable() throws Exception {
        node.look();
        try (RestServer server = server(Map.of())) {
            for (Routes.Described route : routes.described()) {
                if (!route.method().equals("GET") || route.path().equals("/events")) {
                    continue;
                }
                node.faults.unreachable(false);
                int status = RawHttp.get(server.address(), path(route)).status();
                node.faults.unreachable(true);
                assertThat(RawHttp.get(server.address(), path(route)).status())
                        .as(route.path())
                        .isEqualTo(status);
            }
        }
    }

    private RestServer server(Map<String, Object> authentication) throws IOException {
        RestSettings plain = RestSettings.on(new HostPort("127.0.0.1", 0));
        return RestServer.start(
                authentication.isEmpty()
                        ? plain
                        : RestSettings.of(
                                ConfigDocument.of(
                                        Map.of(
                                                "listen",
                                                "127.0.0.1:0",
                                                "authentication",
                                                authentication))),
                node,
                () -> {});
    }

    private static Answer send(RestServer server, Routes.Described route, String headers)
            throws IOException {
        return RawHttp.send(server.address(), route.method(), path(route), headers, BODY);
    }

    private static String path(Routes.Described route) {
        return route.path().replace("{name}", "pg0").replace("{id}", "1");
    }
}
