package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.port.PeerClient.Consent;
import io.tamada.ha.port.PeerClient.FailsafePing;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.rest.HttpPeerClient;
import io.tamada.rest.PeerSettings;
import io.tamada.testkit.internal.Eventually;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class SwappablePeersTest {

    private static final MemberName OTHER = MemberName.of("other");

    /// Else a reload could cost a primary without a store the consent that keeps it.
    @Test
    void a_request_in_flight_completes_after_the_client_is_replaced() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch swapped = new CountDownLatch(1);
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/failsafe",
                exchange -> {
                    asked.countDown();
                    try (exchange) {
                        swapped.await();
                        byte[] yes = "Accepted".getBytes(StandardCharsets.US_ASCII);
                        exchange.sendResponseHeaders(200, yes.length);
                        exchange.getResponseBody().write(yes);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
        server.start();
        String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/patroni";
        FailsafePing ping = new FailsafePing(MemberName.of("own"), "", "", Map.of(), null, false);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                SwappablePeers peers = new SwappablePeers(new HttpPeerClient(PeerSettings.NONE))) {
            Future<Map<MemberName, Consent>> consents =
                    threads.submit(() ->
                            peers.failsafe(
                                    ping,
                                    List.of(new Peer(OTHER, url)),
                                    Deadline.after(new SystemTime(), Eventually.LIMIT)));
            asked.await();
            peers.use(new HttpPeerClient(PeerSettings.NONE));
            swapped.countDown();
            assertThat(consents.get()).containsEntry(OTHER, new Consent.Accepted(null));
        } finally {
            server.stop(0);
        }
    }
}
