package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.Member;
import io.tamada.io.tls.TlsManagers;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Requests within the documented limits never end an agent that has the launcher's heap, however
/// many there are. The agent also runs the embedded DCS.
@Tag("integration")
class RequestLimitsTest {

    private static final int TIMEOUT_MILLIS = 60_000;

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private final Queue<Socket> held = new ConcurrentLinkedQueue<>();
    private SocketFactory sockets = SocketFactory.getDefault();
    private Member member;
    private String credentials;
    private ProcessHandle agent;

    @BeforeEach
    void start() throws IOException {
        member = clusters.in(folder).members(1).start().awaitPrimary();
        ConfigDocument account = member.settings().section("restapi", "authentication");
        String login = account.at("username") + ":" + account.at("password");
        credentials = Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
        agent = member.agent().orElseThrow();
    }

    @AfterEach
    void release() throws IOException {
        for (Socket socket = held.poll(); socket != null; socket = held.poll()) {
            socket.close();
        }
    }

    @Test
    void the_agent_survives_large_request_bodies() throws Exception {
        String list = "{\"x\":[" + "{},".repeat(330_000) + "{}]}";
        assertThat(atOnce(8, request("PATCH /config", list))).isSubsetOf(413, 503).contains(413);

        String upload = request("PATCH /config", " ".repeat(1_000_000));
        hold(100, upload.substring(0, upload.length() - 10_000));
        assertServing();
    }

    @Test
    @Tag("full")
    @Timeout(600)
    void the_agent_survives_every_kind_of_load() throws Exception {
        loadRestApi();
        String raft = String.valueOf(member.settings().at("raft", "self_addr"));
        for (int i = 0; i < 1_000; i++) {
            Socket socket =
                    new Socket(
                            InetAddress.getLoopbackAddress(),
                            Integer.parseInt(raft.split(":", -1)[1]));
            held.add(socket);
            socket.getOutputStream().write("TRF".getBytes(StandardCharsets.US_ASCII));
        }
        assertServing();
        assertThat(status(request("PATCH /config", "{\"x\":null}"))).isEqualTo(200);
    }

    @Test
    @Tag("full")
    @Timeout(600)
    void the_agent_survives_every_kind_of_load_over_tls() throws Exception {
        Certificates authority = Certificates.authority(folder);
        Certificates.Signed own = authority.sign("member", "127.0.0.1");
        member.edit(
                "restapi: {certfile: '%s', keyfile: '%s'}".formatted(own.certificate(), own.key()));
        assertThat(status(request("POST /reload", ""))).isEqualTo(202);
        sockets =
                TlsManagers.context(null, TlsManagers.trustManager(authority.ca()))
                        .getSocketFactory();
        Eventually.await("TLS is on", () -> status(request("GET /primary", "")) == 200);

        loadRestApi();
    }

    @Test
    @Tag("full")
    @Timeout(600)
    void the_agent_survives_many_versions_of_a_large_configuration() throws Exception {
        for (int version = 0; version < 60; version++) {
            storeLargeConfiguration(version);
        }
        assertThat(status(request("GET /journal?observations&limit=1000", ""))).isEqualTo(200);
        assertServing();
    }

    /// The connections of one kind stay open during the next.
    private void loadRestApi() throws Exception {
        String text = "\"%s\":\"" + "\u20ac".repeat(330_000) + "\"";
        assertThat(atOnce(16, request("PATCH /config", "{" + text.formatted("x") + "}")))
                .isSubsetOf(413, 503);
        assertThat(atOnce(64, request("PATCH /config?dry_run", largeConfiguration(0))))
                .isSubsetOf(200, 503);
        storeLargeConfiguration(0);
        for (int i = 0; i < 120; i++) {
            assertThat(status(request("PATCH /config?async&dry_run", "{\"z\":1}"))).isIn(202, 503);
        }
        assertThat(atOnce(32, request("GET /journal?observations&limit=1000", "")))
                .isSubsetOf(200, 503);
        assertServing();

        String headers = "GET /primary HTTP/1.1\r\nx: " + "y".repeat(16_000);
        String failsafe = request("POST /failsafe", " ".repeat(16_000));
        hold(1_000, "");
        hold(120, request("GET /events", ""));
        hold(60, request("GET /config", "").repeat(50));
        hold(150, headers);
        hold(120, headers + "\r\n".repeat(2));
        hold(150, failsafe.substring(0, failsafe.length() - 1));
        String upload = request("PATCH /config", " ".repeat(1_000_000));
        hold(20, upload.substring(0, 100_000));
        assertThat(atOnce(300, request("GET /patroni?fresh", ""))).isSubsetOf(200);
        assertServing();
        release();
    }

    /// Close to the limits on both the size and the number of values.
    private static String largeConfiguration(int version) {
        return "{\"x\":[%s%d],\"y\":\"%s\"}"
                .formatted("{\"a\":[0]},".repeat(3_000), version, "y".repeat(200_000));
    }

    private void storeLargeConfiguration(int version) throws IOException {
        assertThat(status(request("PATCH /config", largeConfiguration(version)))).isEqualTo(200);
    }

    private void assertServing() throws IOException {
        assertThat(member.log()).doesNotContain("OutOfMemoryError");
        assertThat(agent.isAlive()).isTrue();
        assertThat(status(request("GET /primary", ""))).isEqualTo(200);
        assertThat(status(request("GET /patroni", ""))).isEqualTo(200);
        assertThat(status(request("PUT /failsafe", "{\"name\":\"other\",\"ttl\":1}")))
                .as("a vote request reaches the engine, which leads or has no failsafe mode")
                .isIn(500, 502);
    }

    private String request(String line, String body) {
        return "%s HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Basic %s\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(line, credentials, body.getBytes(StandardCharsets.UTF_8).length, body);
    }

    private Socket send(String bytes) throws IOException {
        Socket socket = sockets.createSocket(InetAddress.getLoopbackAddress(), member.restPort());
        held.add(socket);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private int status(String request) throws IOException {
        try (Socket socket = send(request)) {
            String start =
                    new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
            return start.length() < 12 ? 0 : Integer.parseInt(start.substring(9));
        }
    }

    /// Opens connections that send this and read nothing.
    private void hold(int count, String bytes) {
        for (int i = 0; i < count; i++) {
            try {
                Socket _ = send(bytes);
            } catch (IOException _) {
                // The agent may close any of them.
            }
        }
    }

    /// Returns the status codes of the requests that were answered.
    private List<Integer> atOnce(int count, String request) throws InterruptedException {
        Callable<Integer> ask = () -> status(request);
        List<Integer> codes = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Integer> answer : threads.invokeAll(Collections.nCopies(count, ask))) {
                if (answer.state() == Future.State.SUCCESS && answer.resultNow() > 0) {
                    codes.add(answer.resultNow());
                }
            }
        }
        return codes;
    }
}
