package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.port.PeerClient.Candidacy;
import io.tamada.ha.port.PeerClient.Consent;
import io.tamada.ha.port.PeerClient.FailsafePing;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Who gets the REST password from a member.
class PeerPasswordTest {

    private static final String OWN_URL = "http://x/patroni";
    private static final FailsafePing PING =
            new FailsafePing(Statuses.PG1, "postgres://x", OWN_URL, Map.of(), null, false);
    private static final ConfigDocument RESTAPI =
            ConfigDocument.of(
                    Map.of("listen", "127.0.0.1:0", "auth", "u:p", "authenticate_reads", true));

    private final OtherServer other = new OtherServer();
    private final Peer peer = at(other.port());
    private final HttpPeerClient client =
            new HttpPeerClient(PeerSettings.of(ConfigDocument.EMPTY, RESTAPI));

    PeerPasswordTest() throws IOException {
        client.expectCluster(
                "demo", ClusterView.builder().initialized(new SystemId("70000000001")).build());
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        other.close();
    }

    private static Peer at(int port) {
        return new Peer(Statuses.PG0, "http://127.0.0.1:" + port + "/patroni");
    }

    private static Deadline soon() {
        return Deadline.after(new SystemTime(), Duration.ofSeconds(30));
    }

    private static String status(String scope, String name, String id) {
        return "{\"database_system_identifier\": \"%s\", \"patroni\": {\"scope\": \"%s\", \"name\": \"%s\"}}"
                .formatted("7000000000" + id, scope, name);
    }

    @ParameterizedTest
    @CsvSource({
        "200,,,",
        "401,,,",
        "404,,,",
        "200,other,pg0,1",
        "200,demo,pg2,1",
        "200,demo,pg0,2"
    })
    void the_next_owner_of_an_address_gets_no_password_and_no_command(
            int code, String scope, String name, String id) throws Exception {
        other.serve(code, _ -> scope == null ? "Accepted" : status(scope, name, id));
        List<Peer> peers = List.of(peer);

        var _ = client.ask(peers, soon());
        var _ = client.isAlive(peer, soon());
        var _ = client.forward(peer, "GET", "/config", null, soon());
        assertThat(client.failsafe(PING, peers, soon()).get(peer.name()))
                .isInstanceOf(Consent.Denied.class);
        assertThat(
                        client.votes(
                                        new Candidacy(Statuses.PG1, Duration.ofSeconds(30)),
                                        peers,
                                        soon())
                                .get(peer.name()))
                .isInstanceOf(Consent.Denied.class);
        assertThat(client.forward(peer, "POST", "/pooler", "{}", soon()))
                .isInstanceOf(MemberRelay.Reply.NoMemberResponse.class);

        assertThat(other.requests).isNotEmpty().allMatch(request -> request.matches("GET \\S+"));
    }

    @Test
    void patroni_gets_the_password_only_with_a_command_after_its_status() throws Exception {
        other.serve(200, _ -> status("demo", "pg0", "1"));
        var _ = client.ask(List.of(peer), soon());
        var _ = client.forward(peer, "POST", "/reload", null, soon());
        assertThat(other.requests)
                .containsExactly("GET /patroni", "GET /patroni", "POST /reload with password");
    }

    @Test
    void patroni_consents_without_a_status_if_its_failsafe_list_has_both_members()
            throws Exception {
        String list = "{\"pg0\": \"%s\", \"pg1\": \"%s\"}".formatted(peer.apiUrl(), OWN_URL);
        other.serve(200, request -> request.equals("GET /failsafe") ? list : "Accepted");
        assertThat(client.failsafe(PING, List.of(peer), soon()).get(peer.name()))
                .isInstanceOf(Consent.Accepted.class);
        assertThat(other.requests).startsWith("GET /failsafe", "POST /failsafe with password");
    }

    @Test
    void a_member_that_protects_its_reads_is_still_reached() throws Exception {
        FakeNode node = new FakeNode();
        client.expectCluster(node.status().scope(), ClusterView.EMPTY);
        try (RestServer server = RestServer.start(RestSettings.of(RESTAPI), node, () -> {})) {
            Peer member = at(server.address().getPort());
            assertThat(client.ask(List.of(member), soon()).get(member.name()))
                    .isInstanceOf(PeerAnswer.Answered.class);
            assertThat(client.forward(member, "POST", "/reload", null, soon()))
                    .isInstanceOfSatisfying(
                            MemberRelay.Reply.Answered.class,
                            reply -> assertThat(reply.status()).isEqualTo(202));
        }
    }
}
