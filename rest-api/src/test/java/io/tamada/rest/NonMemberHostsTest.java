package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.HaNode;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.time.Deadline;
import io.tamada.rest.endpoint.Routes;
import io.tamada.rest.http.BrowserHeaders;
import io.tamada.rest.http.Request;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Requests from other hosts, which are passed to the server without a socket.
class NonMemberHostsTest {

    private static final String OUTSIDER = "203.0.113.9";
    private static final String API = "http://198.51.100.1:8008/patroni";
    private static final String SERVER = "postgres://198.51.100.2:5432/postgres";
    private static final String WORKER = "198.51.100.7";
    private static final MemberStatus OTHER =
            MemberStatus.builder(Statuses.PG1).apiUrl(API).connUrl(SERVER).build();

    private final FakeNode node = new FakeNode();
    private final HostProgram coordinator =
            new HostProgram() {
                @Override
                public void reload() {}

                @Override
                public Optional<ClusterView> group(int number) {
                    MemberStatus worker =
                            MemberStatus.builder(MemberName.of("worker"))
                                    .apiUrl("http://" + WORKER + ":8008/patroni")
                                    .build();
                    return Optional.of(ClusterView.builder().member(worker).build())
                            .filter(_ -> number == 1);
                }
            };
    private final RestServer server;

    NonMemberHostsTest() throws IOException {
        server = RestServer.start(RestSettings.of(section(Map.of())), node, coordinator);
        node.failsafeReply = new HaNode.FailsafeReply.Accepted(null);
        see(ClusterView.builder().member(OTHER));
    }

    @AfterEach
    void close() {
        server.close();
    }

    private static ConfigDocument section(Map<String, Object> more) {
        Map<String, Object> section = new HashMap<>(more);
        section.put("listen", "127.0.0.1:0");
        return ConfigDocument.of(section);
    }

    private void configure(Map<String, Object> more) throws IOException {
        server.reload(RestSettings.of(section(more)), RestTransition.of(section(more)));
    }

    private void see(ClusterView.Builder view) {
        node.status = Statuses.replica().at(node.time).view(view.build()).build();
    }

    private int status(String from, String method, String target, String body) {
        URI uri = URI.create(target);
        return server.handle(
                        new Request(
                                method,
                                uri.getPath(),
                                Request.query(uri.getRawQuery()),
                                Set.of(),
                                InetAddress.ofLiteral(from),
                                null,
                                "//",
                                false,
                                new BrowserHeaders(null, null, null),
                                (_, _) -> new Request.Read.Complete(body)))
                .status();
    }

    private int reload(String from) {
        return status(from, "POST", "/reload", "");
    }

    private int ping(String from, String name, String api, String server, long ttl) {
        Map<String, Object> body =
                Map.of(
                        "name",
                        name,
                        "api_url",
                        api,
                        "conn_url",
                        server,
                        "ttl",
                        ttl,
                        "slots",
                        Map.of("s", 9));
        return status(from, "POST", "/failsafe", Json.compact(body));
    }

    private void otherReports(String status) {
        node.documents.put("pg1/patroni?cached=true", status);
    }

    @Test
    void an_outsider_changes_nothing_and_reads_no_configuration() {
        String body = "{\"name\": \"x\", \"ttl\": 5, \"group\": 1}";
        try (Routes routes = new Routes(node, coordinator)) {
            assertThat(routes.described())
                    .filteredOn(route -> !route.method().equals("GET"))
                    .isNotEmpty()
                    .allSatisfy(route ->
                            assertThat(
                                            status(
                                                    OUTSIDER,
                                                    route.method(),
                                                    route.path().replace("{name}", "pg1"),
                                                    body))
                                    .isEqualTo(403));
        }
        for (String path :
                List.of(
                        "/config",
                        "/journal?observations=true",
                        "/members/pg1/journal?observations=true")) {
            assertThat(status(OUTSIDER, "GET", path, "")).as(path).isEqualTo(403);
        }
        assertThat(status(OUTSIDER, "GET", "/cluster", "")).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1", "::1", "198.51.100.1", "198.51.100.2"})
    void the_own_host_and_the_published_addresses_are_admitted(String from) {
        assertThat(reload(from)).isEqualTo(202);
        assertThat(node.relayed).isEmpty();
    }

    @Test
    void a_member_vouches_for_another_address_of_its_host() {
        String question = "pg1/own-address?address=" + OUTSIDER;
        node.documents.put(question, "{\"role\": \"primary\"}");
        assertThat(reload(OUTSIDER)).as("Patroni's answer to any path").isEqualTo(403);
        node.documents.put(question, "{\"own\": true}");
        assertThat(reload(OUTSIDER)).isEqualTo(202);
    }

    @Test
    void a_member_says_which_addresses_are_its_own() throws IOException {
        assertThat(RawHttp.get(server.address(), "/own-address?address=127.0.0.1").body())
                .isEqualTo("{\"own\": true}");
        assertThat(RawHttp.get(server.address(), "/own-address?address=" + OUTSIDER).body())
                .isEqualTo("{\"own\": false}");
    }

    @Test
    void a_member_whose_key_has_expired_may_only_ask_for_consent() throws Exception {
        assertThat(reload("198.51.100.1")).isEqualTo(202);
        var _ =
                node.store.write(
                        new DcsEntry.Failsafe(FailsafeList.ofAll(Map.of(Statuses.PG1, API))),
                        Precondition.whatever(),
                        Deadline.after(node.time(), Duration.ofSeconds(5)));
        node.look();

        assertThat(reload("198.51.100.1")).isEqualTo(403);
        assertThat(ping("198.51.100.1", "pg1", API, SERVER, 30)).isEqualTo(200);
        assertThat(node.pings.getLast().slots()).containsKey("s");
    }

    @ParameterizedTest
    @CsvSource({"primary", "master", "standby_leader"})
    void a_running_leader_gets_consent_from_any_address_but_moves_no_slot(String role) {
        otherReports("{\"role\": \"" + role + "\"}");
        assertThat(ping(OUTSIDER, "pg1", API, SERVER, 30)).isEqualTo(200);
        assertThat(node.pings.getLast().slots()).isEmpty();
    }

    @Test
    void a_consent_request_that_does_not_match_the_named_member_is_refused() {
        assertThat(ping(OUTSIDER, "pg1", API, SERVER, 30)).as("it is down").isEqualTo(403);
        otherReports("{\"role\": \"replica\"}");
        assertThat(ping(OUTSIDER, "pg1", API, SERVER, 30)).as("it does not lead").isEqualTo(403);
        otherReports("{\"role\": \"primary\"}");
        assertThat(ping(OUTSIDER, "pg9", API, SERVER, 30)).isEqualTo(403);
        assertThat(ping(OUTSIDER, "pg1", "http://x/patroni", SERVER, 30)).isEqualTo(403);
        assertThat(ping(OUTSIDER, "pg1", API, "postgres://x/postgres", 30)).isEqualTo(403);
        assertThat(ping(OUTSIDER, "pg1", API, SERVER, 86_400)).isEqualTo(403);
        assertThat(node.pings).isEmpty();
    }

    @Test
    void a_candidate_gets_a_vote_from_any_address_only_without_a_leader() {
        String candidacy = "{\"name\": \"pg1\", \"ttl\": 30}";
        see(ClusterView.builder().member(OTHER).leader(MemberName.of("pg2")));
        otherReports("{\"role\": \"replica\"}");
        assertThat(status(OUTSIDER, "PUT", "/failsafe", candidacy)).isEqualTo(403);
        otherReports("{\"role\": \"replica\", \"cluster_unlocked\": true}");
        assertThat(status(OUTSIDER, "PUT", "/failsafe", candidacy)).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"POST", "PUT"})
    void a_rehearsal_passes_from_any_address_as_the_real_request_does(String method) {
        assertThat(status(OUTSIDER, method, "/failsafe", "{}")).isEqualTo(400);
        assertThat(node.pings).isEmpty();
    }

    @Test
    void a_member_that_started_without_the_dcs_still_consents() {
        node.status = Statuses.replica().at(node.time).neverSeen().build();
        assertThat(ping("198.51.100.1", "pg1", API, SERVER, 30)).isEqualTo(200);
        assertThat(reload("198.51.100.1")).isEqualTo(403);
    }

    @Test
    void a_citus_worker_vouches_for_another_address_of_its_host() {
        assertThat(status(OUTSIDER, "POST", "/citus", "{\"group\": 1}")).isEqualTo(403);
        node.documents.put(
                "worker in another group /own-address?address=" + OUTSIDER, "{\"own\": true}");
        assertThat(status(OUTSIDER, "POST", "/citus", "{\"group\": 1}")).isEqualTo(200);
        assertThat(reload(OUTSIDER)).isEqualTo(403);
    }

    @Test
    void a_citus_worker_may_only_send_the_events_of_its_group() {
        assertThat(status(WORKER, "POST", "/citus", "{\"group\": 1}")).isEqualTo(200);
        assertThat(status(WORKER, "POST", "/citus", "{\"group\": 2}")).isEqualTo(403);
        assertThat(reload(WORKER)).isEqualTo(403);
    }

    @Test
    void an_allowlist_replaces_the_default() throws IOException {
        configure(Map.of("allowlist", List.of("0.0.0.0/0")));
        assertThat(reload(OUTSIDER)).isEqualTo(202);
    }

    @Test
    void an_allowlist_of_only_the_members_does_not_open_failsafe_requests() throws IOException {
        configure(Map.of("allowlist_include_members", true));
        assertThat(ping(OUTSIDER, "pg1", API, SERVER, 30)).isEqualTo(403);
        assertThat(ping("198.51.100.1", "pg1", API, SERVER, 30)).isEqualTo(200);
        otherReports("{\"role\": \"primary\"}");
        assertThat(ping(OUTSIDER, "pg1", API, SERVER, 30)).as("behind NAT").isEqualTo(200);
    }

    @Test
    void the_configuration_needs_the_password_unless_it_is_public() throws IOException {
        see(
                ClusterView.builder()
                        .config(
                                new Versioned<>(
                                        ConfigDocument.of(Map.of("ttl", 30)), new Revision("1"))));
        configure(Map.of("auth", "u:p"));
        assertThat(status("127.0.0.1", "GET", "/config", "")).isEqualTo(401);
        configure(Map.of("auth", "u:p", "public_config", true));
        assertThat(status(OUTSIDER, "GET", "/config", "")).isEqualTo(200);
        assertThat(status(OUTSIDER, "GET", "/journal?observations=true", "")).isEqualTo(401);
        configure(Map.of("auth", "u:p", "public_config", true, "authenticate_reads", true));
        assertThat(status(OUTSIDER, "GET", "/config", "")).isEqualTo(401);
    }
}
