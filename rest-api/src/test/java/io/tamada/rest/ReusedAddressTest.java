package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.port.PeerClient.Consent;
import io.tamada.ha.port.PeerClient.FailsafePing;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests what happens when another server has the address in a member key.
class ReusedAddressTest {

    private static final FailsafePing PING =
            new FailsafePing(
                    MemberName.of("pg1"),
                    "postgres://x",
                    "http://x/patroni",
                    Map.of(),
                    null,
                    false);

    private final FakeNode node = new FakeNode();
    private final AtomicInteger reloads = new AtomicInteger();
    private final RestServer server;
    private final HttpPeerClient client;

    ReusedAddressTest() throws IOException {
        server =
                RestServer.start(
                        RestSettings.of(ConfigDocument.of(Map.of("listen", "127.0.0.1:0"))),
                        node,
                        reloads::incrementAndGet);
        client = new HttpPeerClient(PeerSettings.of(ConfigDocument.EMPTY, ConfigDocument.EMPTY));
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    private static Deadline soon() {
        return Deadline.after(new SystemTime(), Duration.ofSeconds(30));
    }

    private static Peer peer(String name, int port) {
        return new Peer(MemberName.of(name), "http://127.0.0.1:" + port + "/patroni");
    }

    private ClusterView store(DcsEntry entry) throws Exception {
        assertThat(
                        node.store
                                .write(
                                        entry,
                                        Precondition.whatever(),
                                        Deadline.after(node.time(), Duration.ofSeconds(5)))
                                .isApplied())
                .isTrue();
        node.look();
        return Objects.requireNonNull(node.status().view());
    }

    private ClusterView cluster(String id) throws Exception {
        return store(new DcsEntry.Initialize(new SystemId(id)));
    }

    @ParameterizedTest
    @CsvSource({
        "'',pg0,7000000000000000001,true",
        "-other,pg0,7000000000000000001,false",
        "'',pg2,7000000000000000001,false",
        "'',pg0,7000000000000000002,false"
    })
    void a_request_for_another_member_has_no_effect(
            String suffix, String name, String id, boolean right) throws Exception {
        client.expectCluster(node.status().scope() + suffix, cluster(id));
        var _ = cluster("7000000000000000001");
        Peer peer = peer(name, server.address().getPort());
        assertThat(client.isAlive(peer, soon())).isEqualTo(right);
        assertThat(client.forward(peer, "POST", "/reload", null, soon()))
                .isInstanceOf(
                        right
                                ? MemberRelay.Reply.Answered.class
                                : MemberRelay.Reply.NoMemberResponse.class);
        assertThat(reloads).hasValue(right ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({
        "demo,pg0,7000000000000000001,true",
        "other,pg0,7000000000000000001,false",
        "demo,pg2,7000000000000000001,false",
        "demo,pg0,7000000000000000002,false"
    })
    void the_position_and_consent_of_a_patroni_in_another_cluster_are_ignored(
            String scope, String name, String id, boolean right) throws Exception {
        client.expectCluster("demo", cluster("7000000000000000001"));
        String status =
                """
                {"xlog": {"location": 9}, "database_system_identifier": "%s", "patroni": {"scope": "%s", "name": "%s"}}
                """
                        .formatted(id, scope, name);
        try (OtherServer patroni = new OtherServer()) {
            patroni.serve(200, request -> request.equals("GET /patroni") ? status : "Accepted");
            Peer peer = peer("pg0", patroni.port());
            assertThat(client.ask(List.of(peer), soon()).get(peer.name()))
                    .isInstanceOf(right ? PeerAnswer.Answered.class : PeerAnswer.Silent.class);
            assertThat(client.failsafe(PING, List.of(peer), soon()).get(peer.name()))
                    .isInstanceOf(right ? Consent.Accepted.class : Consent.Denied.class);
            assertThat(client.isAlive(peer, soon())).isEqualTo(right);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "pg1,http://x/patroni,false",
        "pg1,http://y/patroni,true",
        "pg2,http://x/patroni,true"
    })
    void a_ping_that_names_no_recipient_must_come_from_a_member(
            String name, String url, boolean refused) throws Exception {
        var _ = store(new DcsEntry.Failsafe(FailsafeList.ofAll(Map.of(MemberName.of(name), url))));
        Peer peer = peer("pg0", server.address().getPort());
        assertThat(client.failsafe(PING, List.of(peer), soon()).toString().contains("421"))
                .isEqualTo(refused);
    }

    @ParameterizedTest
    @CsvSource({"'',pg0,true", "-other,pg0,false", "'',pg2,false"})
    void another_citus_group_is_identified_without_the_system_identifier(
            String suffix, String name, boolean right) throws Exception {
        client.expectCluster(node.status().scope() + suffix, cluster("7000000000000000002"));
        var _ = cluster("7000000000000000001");
        Peer peer = peer(name, server.address().getPort());
        String question = "/own-address?address=127.0.0.1";

        assertThat(client.toOtherGroup().forward(peer, "GET", question, null, soon()))
                .isInstanceOf(
                        right
                                ? MemberRelay.Reply.Answered.class
                                : MemberRelay.Reply.NoMemberResponse.class);
        assertThat(client.forward(peer, "GET", question, null, soon()))
                .isInstanceOf(MemberRelay.Reply.NoMemberResponse.class);
    }
}
