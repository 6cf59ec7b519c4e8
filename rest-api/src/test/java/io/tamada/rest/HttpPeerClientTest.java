package io.tamada.rest;

import static io.tamada.rest.Statuses.PG0;
import static io.tamada.rest.Statuses.PG1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaNode;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.port.PeerClient.Candidacy;
import io.tamada.ha.port.PeerClient.Consent;
import io.tamada.ha.port.PeerClient.FailsafePing;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HttpPeerClientTest {

    private static final MemberName PG2 = MemberName.of("pg2");
    private static final FailsafePing PING =
            new FailsafePing(
                    PG0,
                    "postgres://x",
                    "http://x/patroni",
                    Map.of("pg1", Lsn.of(7)),
                    Duration.ofSeconds(30),
                    true);

    private final SystemTime time = new SystemTime();
    private final FakeNode node = new FakeNode();
    private final RestServer server;
    private final HttpPeerClient client;

    HttpPeerClientTest() throws IOException {
        Map<String, Object> restapi = Map.of("listen", "127.0.0.1:0", "auth", "u:p");
        server = RestServer.start(RestSettings.of(ConfigDocument.of(restapi)), node, () -> {});
        client =
                new HttpPeerClient(
                        PeerSettings.of(ConfigDocument.EMPTY, ConfigDocument.of(restapi)));
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    private Deadline in(Duration duration) {
        return Deadline.after(time, duration);
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port + "/patroni";
    }

    /// A peer that sends these bytes to everybody and then does nothing.
    private static ServerSocket peer(String... answers) throws IOException {
        ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        AtomicInteger turn = new AtomicInteger();
        Thread.ofVirtual()
                .start(() -> {
                    while (!listener.isClosed()) {
                        try {
                            Socket socket = listener.accept();
                            socket.getInputStream().read();
                            int number = Math.min(turn.getAndIncrement(), answers.length - 1);
                            socket.getOutputStream()
                                    .write(answers[number].getBytes(StandardCharsets.US_ASCII));
                            if (answers[number].isEmpty()) {
                                socket.close();
                            }
                        } catch (IOException e) {
                            return;
                        }
                    }
                });
        return listener;
    }

    /// Who compares himself with an old position of another may take the lead from somebody who has
    /// more.
    @Test
    void peers_report_their_current_position() throws Exception {
        node.status = Statuses.replica().postgres(Statuses.standby(100, 100, null, null)).build();
        node.unseen = Statuses.replica().postgres(Statuses.standby(200, 100, null, null)).build();
        Peer peer = new Peer(PG1, url(server.address().getPort()));
        assertThat(client.ask(List.of(peer), in(Duration.ofSeconds(5))).get(PG1))
                .isInstanceOfSatisfying(
                        PeerAnswer.Answered.class,
                        answer -> assertThat(answer.position()).isEqualTo(Lsn.of(200)));
    }

    @Test
    @Tag("slow")
    void an_unresponsive_peer_does_not_delay_the_others() throws Exception {
        try (ServerSocket mute = peer("HTTP/1.1 200 OK\r\n");
                ServerSocket trickling = peer("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{")) {
            List<Peer> peers =
                    List.of(
                            new Peer(PG0, url(server.address().getPort())),
                            new Peer(PG1, url(mute.getLocalPort())),
                            new Peer(PG2, url(trickling.getLocalPort())),
                            new Peer(MemberName.of("pg3"), "not an address"),
                            new Peer(MemberName.of("pg4"), url(1)));
            Map<MemberName, PeerAnswer> answers = client.ask(peers, in(Duration.ofSeconds(5)));
            assertThat(answers).hasSize(5);
            assertThat(answers.get(PG0)).isInstanceOf(PeerAnswer.Answered.class);
            answers.remove(PG0);
            assertThat(answers.values()).allMatch(answer -> answer instanceof PeerAnswer.Silent);
        }
    }

    @Test
    void a_status_document_is_read_whatever_its_status_code() throws Exception {
        node.status = Statuses.replica().at(node.time).neverSeen().build();
        Peer peer = new Peer(PG0, "http://127.0.0.1:" + server.address().getPort() + "/primary");
        assertThat(client.ask(List.of(peer), in(Duration.ofSeconds(20))).get(PG0))
                .isInstanceOf(PeerAnswer.Answered.class);
    }

    @Test
    void a_failsafe_request_with_the_password_gets_consent() throws Exception {
        List<Peer> peers = List.of(new Peer(PG0, url(server.address().getPort())));
        assertThat(client.failsafe(PING, peers, in(Duration.ofSeconds(20))).get(PG0))
                .isInstanceOf(Consent.Denied.class);
        node.failsafeReply = new HaNode.FailsafeReply.Accepted(Lsn.of(42));
        assertThat(client.failsafe(PING, peers, in(Duration.ofSeconds(20))).get(PG0))
                .isEqualTo(new Consent.Accepted(Lsn.of(42)));
        node.failsafeReply = new HaNode.FailsafeReply.Accepted(null);
        assertThat(client.failsafe(PING, peers, in(Duration.ofSeconds(20))).get(PG0))
                .isEqualTo(new Consent.Accepted(null));
        assertThat(node.pings).hasSize(3).containsOnly(PING);
    }

    @Test
    void a_vote_request_differs_from_a_consent_request() throws Exception {
        List<Peer> peers = List.of(new Peer(PG0, url(server.address().getPort())));
        Candidacy candidacy = new Candidacy(PG1, Duration.ofSeconds(30));
        node.failsafeReply = new HaNode.FailsafeReply.Bound("it lets pg2 go on");
        assertThat(client.votes(candidacy, peers, in(Duration.ofSeconds(20))).get(PG0))
                .isEqualTo(new Consent.Denied("responded with 409 it lets pg2 go on"));
        node.failsafeReply = new HaNode.FailsafeReply.Accepted(null);
        assertThat(client.votes(candidacy, peers, in(Duration.ofSeconds(20))).get(PG0))
                .isEqualTo(new Consent.Accepted(null));
        assertThat(node.candidacies).hasSize(2).containsOnly(candidacy);
        assertThat(node.pings).isEmpty();
    }

    @Test
    void consent_is_asked_for_once_more_over_a_new_connection() throws Exception {
        try (HttpPeerClient anonymous = new HttpPeerClient(PeerSettings.NONE);
                ServerSocket shaky =
                        peer("", "HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\nAccepted")) {
            List<Peer> peers = List.of(new Peer(PG1, url(shaky.getLocalPort())));
            assertThat(anonymous.failsafe(PING, peers, in(Duration.ofSeconds(20))).get(PG1))
                    .isEqualTo(new Consent.Accepted(null));
        }
        try (ServerSocket lost = peer("")) {
            List<Peer> peers = List.of(new Peer(PG1, url(lost.getLocalPort())));
            assertThat(client.failsafe(PING, peers, in(Duration.ofSeconds(20))).get(PG1))
                    .isInstanceOf(Consent.Denied.class);
        }
    }

    @Test
    void only_the_exact_body_accepted_is_consent() throws Exception {
        try (ServerSocket chatty = peer("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nAccepted\n");
                ServerSocket redirecting =
                        peer(
                                "HTTP/1.1 302 Found\r\nLocation: "
                                        + url(server.address().getPort())
                                        + "\r\nContent-Length: 8\r\n\r\nAccepted")) {
            node.failsafeReply = new HaNode.FailsafeReply.Accepted(null);
            List<Peer> peers =
                    List.of(
                            new Peer(PG1, url(chatty.getLocalPort())),
                            new Peer(PG2, url(redirecting.getLocalPort())));
            assertThat(client.failsafe(PING, peers, in(Duration.ofSeconds(20))).values())
                    .hasSize(2)
                    .allMatch(consent -> consent instanceof Consent.Denied);
        }
    }

    @Test
    void an_endless_response_is_aborted() throws Exception {
        String endless =
                "HTTP/1.1 200 OK\r\nContent-Length: 3000000\r\n\r\n" + " ".repeat(2_000_000);
        try (ServerSocket chatty = peer(endless)) {
            List<Peer> peers = List.of(new Peer(PG1, url(chatty.getLocalPort())));
            assertThat(client.ask(peers, in(Duration.ofSeconds(20))).get(PG1))
                    .isInstanceOf(PeerAnswer.Silent.class);
        }
    }

    @Test
    void connections_to_peers_are_opened_in_advance() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            listener.setSoTimeout(20_000);
            client.keepWarm(List.of(new Peer(PG1, url(listener.getLocalPort()))));

            try (java.net.Socket connection = listener.accept()) {
                assertThat(
                                new String(
                                        connection.getInputStream().readNBytes(13),
                                        StandardCharsets.UTF_8))
                        .isEqualTo("GET /liveness");
            }
        }
    }

    @Test
    void a_wakeup_starts_a_cycle_of_the_peer() {
        client.wake(List.of(new Peer(PG0, url(server.address().getPort()))));

        Eventually.await("the peer is woken", () -> !node.wakes.isEmpty());
    }

    @Test
    void any_response_shows_that_a_peer_is_alive() throws Exception {
        assertThat(
                        client.isAlive(
                                new Peer(PG0, url(server.address().getPort())),
                                in(Duration.ofSeconds(20))))
                .isTrue();
        assertThat(client.isAlive(new Peer(PG0, url(1)), in(Duration.ofSeconds(20)))).isFalse();
        try (ServerSocket wrong = peer("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n")) {
            assertThat(
                            client.isAlive(
                                    new Peer(PG0, url(wrong.getLocalPort())),
                                    in(Duration.ofSeconds(20))))
                    .isTrue();
        }
    }
}
