package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.testkit.BusyJvm;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The server and the peer client need no thread of the application, and few of their own.
class BusyApplicationTest {

    private final RestServer server;

    BusyApplicationTest() throws IOException {
        server =
                RestServer.start(
                        RestSettings.on(new HostPort("127.0.0.1", 0)), new FakeNode(), () -> {});
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void health_checks_and_peers_are_answered() throws Exception {
        Peer peer =
                new Peer(
                        MemberName.of("pg0"),
                        "http://127.0.0.1:" + server.address().getPort() + "/patroni");
        try (BusyJvm _ = BusyJvm.start();
                HttpPeerClient client =
                        new HttpPeerClient(
                                PeerSettings.of(ConfigDocument.EMPTY, ConfigDocument.EMPTY))) {
            assertThat(RawHttp.get(server.address(), "/primary").status()).isEqualTo(200);
            assertThat(client.isAlive(peer, Deadline.after(new SystemTime(), Eventually.LIMIT)))
                    .isTrue();
        }
    }

    @Test
    void an_idle_connection_has_no_thread() throws IOException {
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) {
                idle.add(RawHttp.connect(server.address()));
            }
            // Connections are accepted in order.
            assertThat(RawHttp.get(server.address(), "/primary").status()).isEqualTo(200);
            Eventually.await(
                    "no thread serves a connection",
                    () ->
                            Thread.getAllStackTraces().values().stream()
                                    .flatMap(Arrays::stream)
                                    .noneMatch(frame ->
                                            frame.getClassName()
                                                    .equals("io.tamada.rest.http.HttpConnection")));
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }
}
