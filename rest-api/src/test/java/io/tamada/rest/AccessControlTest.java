package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.rest.RawHttp.Answer;
import io.tamada.rest.auth.Allowlist;
import io.tamada.rest.auth.HostAddressCache;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests which clients may change state, and which may read.
class AccessControlTest {

    private static final String RIGHT = "Authorization: Basic dTpw\r\n";
    private static final String WRONG = "Authorization: Basic dTp4\r\n";
    private static final Map<String, Object> PASSWORD = Map.of("username", "u", "password", "p");

    private final FakeNode node = new FakeNode();
    private final AtomicInteger reloads = new AtomicInteger();

    private static RestSettings settings(Map<String, Object> more) {
        Map<String, Object> section = new HashMap<>(more);
        section.put("listen", "127.0.0.1:0");
        return RestSettings.of(ConfigDocument.of(section));
    }

    private static Answer reload(RestServer server, String headers) throws IOException {
        return RawHttp.send(server.address(), "POST", "/reload", headers, "");
    }

    @BeforeEach
    void fillStore() {
        MemberStatus self =
                MemberStatus.builder(Statuses.PG0).apiUrl("http://127.0.0.1:8008/patroni").build();
        node.status =
                Statuses.primary()
                        .at(node.time)
                        .view(ClusterView.builder().leader(Statuses.PG0).member(self).build())
                        .build();
    }

    @Test
    void a_change_requires_the_password() throws IOException {
        Map<String, Object> auth =
                Map.of("authentication", Map.of("username", "u", "password", "p"));
        try (RestServer guarded =
                RestServer.start(settings(auth), node, reloads::incrementAndGet)) {
            for (String path :
                    List.of(
                            "/reload",
                            "/restart",
                            "/reinitialize",
                            "/switchover",
                            "/failover",
                            "/failsafe",
                            "/citus",
                            "/mpp",
                            "/sigterm")) {
                Answer none = RawHttp.send(guarded.address(), "POST", path, "{\"a\": 1}");
                assertThat(none.status()).as(path).isEqualTo(401);
                assertThat(none.body()).isEqualTo("no auth header received");
                assertThat(none.header("WWW-Authenticate")).isEqualTo("Basic realm=\"Patroni\"");
                Answer wrong =
                        RawHttp.send(
                                guarded.address(),
                                "POST",
                                path,
                                "Authorization: Basic dTp4\r\n",
                                "{\"a\": 1}");
                assertThat(wrong.body()).isEqualTo("not authenticated");
            }
            assertThat(RawHttp.send(guarded.address(), "PATCH", "/config", "{\"a\": 1}").status())
                    .isEqualTo(401);
            assertThat(RawHttp.get(guarded.address(), "/cluster").status()).isEqualTo(200);
            assertThat(
                            RawHttp.send(
                                            guarded.address(),
                                            "POST",
                                            "/reload",
                                            "Authorization: Basic dTpw\r\n",
                                            "")
                                    .status())
                    .isEqualTo(202);
        }
        assertThat(reloads).hasValue(1);
    }

    @Test
    void the_allowlist_admits_only_listed_hosts() throws IOException {
        try (RestServer closed =
                        RestServer.start(
                                settings(Map.of("allowlist", List.of("10.0.0.0/8"))),
                                node,
                                () -> {});
                RestServer open =
                        RestServer.start(
                                settings(
                                        Map.of("allowlist", List.of("10.0.0.0/8", "127.0.0.0/30"))),
                                node,
                                () -> {});
                RestServer members =
                        RestServer.start(
                                settings(
                                        Map.of(
                                                "allowlist",
                                                List.of("10.0.0.1"),
                                                "allowlist_include_members",
                                                true)),
                                node,
                                () -> {})) {
            Answer denied = RawHttp.send(closed.address(), "POST", "/reload", "");
            assertThat(denied.status()).isEqualTo(403);
            assertThat(denied.body()).isEqualTo("Access is denied");
            assertThat(RawHttp.send(open.address(), "POST", "/reload", "").status()).isEqualTo(202);
            assertThat(RawHttp.send(members.address(), "POST", "/reload", "").status())
                    .isEqualTo(202);
            assertThat(RawHttp.send(members.address(), "POST", "/failsafe", "{\"a\": 1}").status())
                    .isEqualTo(400);
        }
    }

    @Test
    void names_of_the_allowlist_are_looked_up_again() throws Exception {
        AtomicInteger lookUps = new AtomicInteger();
        HostAddressCache names =
                new HostAddressCache(
                        node.time,
                        task -> {
                            lookUps.incrementAndGet();
                            task.run();
                        });
        Allowlist allowlist = new Allowlist(List.of("localhost", "10.0.0.0/33"), names);
        assertThat(allowlist.problems())
                .singleElement()
                .asString()
                .startsWith("restapi.allowlist: '10.0.0.0/33' is not a network");
        InetAddress here = InetAddress.ofLiteral("127.0.0.1");
        assertThat(allowlist.contains(here)).isTrue();
        assertThat(allowlist.contains(here)).isTrue();
        assertThat(lookUps).hasValue(1);
        node.time.advance(Duration.ofMinutes(2));
        assertThat(allowlist.contains(here)).isTrue();
        assertThat(lookUps).hasValue(2);
    }

    /// Members vote by name while the network has faults.
    @Test
    void hosts_keep_their_addresses_while_no_name_server_answers() throws Exception {
        AtomicBoolean silent = new AtomicBoolean();
        HostAddressCache names =
                new HostAddressCache(
                        node.time,
                        task -> {
                            if (!silent.get()) {
                                task.run();
                            }
                        });
        List<InetAddress> known = names.of("localhost");
        assertThat(known).contains(InetAddress.ofLiteral("127.0.0.1"));
        silent.set(true);
        node.time.advance(Duration.ofMinutes(2));
        assertThat(names.of("localhost")).isEqualTo(known);
        node.time.advance(Duration.ofDays(2));
        assertThat(names.of("localhost")).as("nobody has said so for long").isEmpty();
    }

    @Test
    void reads_require_authentication_if_configured() throws IOException {
        Map<String, Object> section =
                Map.of("authentication", PASSWORD, "authenticate_reads", true);
        try (RestServer server = RestServer.start(settings(section), node, () -> {})) {
            for (String path : List.of("/patroni", "/cluster", "/metrics", "/events", "/config")) {
                assertThat(RawHttp.get(server.address(), path).status()).as(path).isEqualTo(401);
            }
            assertThat(RawHttp.send(server.address(), "GET", "/cluster", RIGHT, "").status())
                    .isEqualTo(200);
            Answer check = RawHttp.get(server.address(), "/primary");
            assertThat(check.status()).isEqualTo(200);
            assertThat(check.body()).isEmpty();
            assertThat(RawHttp.send(server.address(), "GET", "/primary", RIGHT, "").body())
                    .contains("\"role\": \"primary\"");
            assertThat(RawHttp.get(server.address(), "/liveness").status()).isEqualTo(200);
            assertThat(RawHttp.get(server.address(), "/console/").status()).isEqualTo(200);
        }
        assertThatThrownBy(() -> settings(Map.of("authenticate_reads", true)))
                .hasMessageStartingWith("restapi.authenticate_reads: requires ");
    }

    @Test
    void failed_logins_are_rate_limited() throws IOException {
        try (RestServer server =
                RestServer.start(settings(Map.of("authentication", PASSWORD)), node, () -> {})) {
            int tries = 0;
            while (reload(server, WRONG).status() == 401) {
                assertThat(++tries).isLessThan(200);
            }
            Answer late = reload(server, RIGHT);
            assertThat(late.status()).isEqualTo(429);
            assertThat(late.header("Retry-After")).isEqualTo("1");
            assertThat(
                            RawHttp.send(server.address(), "POST", "/failsafe", RIGHT, "{\"a\": 1}")
                                    .status())
                    .as("members still hear each other")
                    .isEqualTo(400);
            node.time.advance(Duration.ofSeconds(1));
            assertThat(reload(server, RIGHT).status()).isEqualTo(202);
        }
    }
}
