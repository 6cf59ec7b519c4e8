package io.tamada.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.rest.HttpPeerClient;
import io.tamada.rest.PeerSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Containers often have names with an underscore.
class UnderscoreTest {

    /// Which names there are is settled when a JVM starts, so that another one asks.
    @Test
    void a_member_with_an_underscore_in_its_host_name_is_reachable(@TempDir Path folder)
            throws Exception {
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 pg_node1\n");
        Process asking =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-Djdk.net.hosts.file=" + hosts,
                                "-cp",
                                System.getProperty("java.class.path"),
                                Asking.class.getName())
                        .redirectErrorStream(true)
                        .start();
        String said =
                new String(asking.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(said).isEqualTo("/liveness: true, unknown host: false");
    }

    static final class Asking {

        private Asking() {}

        @SuppressWarnings("SystemExitOutsideMain")
        public static void main(String[] arguments) throws Exception {
            HttpServer member =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            member.createContext(
                    "/",
                    exchange -> {
                        System.out.print(exchange.getRequestURI() + ": ");
                        exchange.sendResponseHeaders(200, -1);
                        exchange.close();
                    });
            member.start();
            int port = member.getAddress().getPort();
            try (HttpPeerClient client = new HttpPeerClient(PeerSettings.NONE)) {
                System.out.print(isAlive(client, "http://pg_node1:" + port + "/patroni"));
                System.out.print(", unknown host: ");
                System.out.println(isAlive(client, "http://pg_node2:" + port + "/patroni"));
            }
            System.exit(0);
        }

        private static boolean isAlive(HttpPeerClient client, String url) throws Exception {
            return client.isAlive(
                    new Peer(MemberName.of("a"), url),
                    Deadline.after(new SystemTime(), Duration.ofSeconds(20)));
        }
    }
}
