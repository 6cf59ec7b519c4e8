package io.tamada.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.tamada.client.ClientException;
import io.tamada.client.InputNames;
import io.tamada.client.ProgressListener;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.time.SystemTime;
import io.tamada.io.tls.PemTls;
import io.tamada.testkit.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpMemberApiTest {

    private static final RestAccess PLAIN = new RestAccess(null, false, null, null, null, null);
    private static final Duration LONG = Duration.ofSeconds(30);

    private static Certificates authority;

    @BeforeAll
    static void foundAuthority(@TempDir Path folder) throws IOException, InterruptedException {
        authority = Certificates.authority(folder);
    }

    private static MemberStatus member(@Nullable String url) {
        return MemberStatus.builder(MemberName.of("pg0")).apiUrl(url).build();
    }

    private static RestReply call(RestAccess access, @Nullable String url, Duration timeout) {
        return call("POST", access, url, timeout);
    }

    private static RestReply call(
            String method, RestAccess access, @Nullable String url, Duration timeout) {
        try (MemberHttpClients lines = new MemberHttpClients(access, LONG);
                HttpMemberApi api =
                        new HttpMemberApi(
                                lines,
                                null,
                                InputNames.API,
                                ProgressListener.NONE,
                                new SystemTime())) {
            return api.call(member(url), method, "restart", Map.of("a", 1), timeout);
        }
    }

    /// Answers connections with these bytes, or holds them open without a word.
    private static final class RawServer implements AutoCloseable {
        private final ServerSocket socket;
        private final List<Socket> open = new CopyOnWriteArrayList<>();

        /// @param answers to one connection after the other; the last one also to all that follow
        RawServer(String... answers) throws IOException {
            socket = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
            Thread.ofVirtual().start(() -> serve(answers));
        }

        private void serve(String... answers) {
            try {
                for (int i = 0; ; i++) {
                    String answer = answers[Math.min(i, answers.length - 1)];
                    Socket client = socket.accept();
                    open.add(client);
                    if (!answer.equals("silence")) {
                        readRequest(client);
                        client.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
                        client.close();
                    }
                }
            } catch (IOException e) {
                // Closed: the test is over.
            }
        }

        /// To its end, which is that of a JSON object: whoever closes with bytes unread breaks his
        /// answer off.
        private static void readRequest(Socket client) throws IOException {
            int last = client.getInputStream().read();
            while (last >= 0 && last != '}') {
                last = client.getInputStream().read();
            }
        }

        String url() {
            return "http://127.0.0.1:" + socket.getLocalPort() + "/patroni";
        }

        @Override
        public void close() throws IOException {
            for (Socket s : open) {
                s.close();
            }
            socket.close();
        }
    }

    @Test
    void a_response_may_end_by_closing_the_connection() throws IOException {
        try (RawServer server =
                new RawServer(
                        "HTTP/1.0 503 Service Unavailable\r\nServer: Patroni\r\n\r\npostgres is still starting")) {
            assertThat(call(PLAIN, server.url(), LONG))
                    .isEqualTo(new RestReply.Answered(503, "postgres is still starting", null));
        }
    }

    @Test
    void a_connection_that_ends_without_an_answer_leaves_the_result_unknown() throws IOException {
        try (RawServer server = new RawServer("")) {
            assertThat(call(PLAIN, server.url(), LONG)).isInstanceOf(RestReply.NoResponse.class);
        }
    }

    @Test
    void a_read_is_retried_after_a_lost_connection() throws IOException {
        String well = "HTTP/1.0 200 OK\r\n\r\nwell";
        try (RawServer server = new RawServer("", well)) {
            assertThat(call("GET", PLAIN, server.url(), LONG))
                    .isEqualTo(new RestReply.Answered(200, "well", null));
        }
        try (RawServer server = new RawServer("", well)) {
            assertThat(call(PLAIN, server.url(), LONG)).isInstanceOf(RestReply.NoResponse.class);
        }
    }

    @Test
    void a_request_without_a_response_times_out() throws IOException {
        try (RawServer server = new RawServer("silence")) {
            assertThat(call(PLAIN, server.url(), Duration.ofSeconds(3)))
                    .isInstanceOfSatisfying(
                            RestReply.NoResponse.class,
                            s -> assertThat(s.problem()).contains("pg0 did not respond within"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://127.0.0.1:1/patroni",
                "http://no-such-host.invalid:8008/patroni",
                "nonsense",
                "http://a b"
            })
    void a_member_with_an_unusable_address_is_unreachable(String url) {
        assertThat(call(PLAIN, url, LONG)).isInstanceOf(RestReply.Unreachable.class);
    }

    @Test
    void a_member_without_an_address_is_unreachable() {
        assertThat(call(PLAIN, null, LONG))
                .isEqualTo(new RestReply.Unreachable("pg0 has not published a REST API address"));
    }

    private static HttpsServer secure(SSLContext context, boolean clientsNeedCertificates)
            throws IOException {
        HttpsServer server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(context) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters ssl = getSSLContext().getDefaultSSLParameters();
                        ssl.setNeedClientAuth(clientsNeedCertificates);
                        parameters.setSSLParameters(ssl);
                    }
                });
        server.createContext(
                "/",
                exchange -> {
                    exchange.getResponseHeaders().add("Tamada-Recipient", "checked");
                    exchange.sendResponseHeaders(200, 2);
                    exchange.getResponseBody().write(new byte[] {'o', 'k'});
                    exchange.close();
                });
        server.start();
        return server;
    }

    private static String url(HttpsServer server) {
        return "https://127.0.0.1:" + server.getAddress().getPort() + "/patroni";
    }

    private static void assertRefused(RestReply reply) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        RestReply.Unreachable.class,
                        u -> assertThat(u.problem()).contains("TLS failed"));
    }

    /// What a server shows with a certificate of this authority, which its clients need as well.
    private static SSLContext shown(Certificates.Signed own) {
        return new PemTls("test", authority.ca(), own.certificate(), own.key(), true).context();
    }

    private static RestAccess trusting(@Nullable Path ca) {
        return new RestAccess(null, false, ca == null ? null : ca.toString(), null, null, null);
    }

    @Test
    void the_certificate_of_the_local_member_need_not_name_its_listen_address()
            throws IOException, InterruptedException {
        HttpsServer server = secure(shown(authority.sign("published", "127.0.0.9")), false);
        try {
            // The server does not listen at this address.
            String url = url(server).replace("127.0.0.1", "127.0.0.9");
            LocalMember local =
                    new LocalMember(
                            "0.0.0.0:" + server.getAddress().getPort(),
                            URI.create(url).getAuthority());
            assertThat(restart(trusting(authority.ca()), local, url).statusOrZero()).isEqualTo(200);
            assertThat(restart(PLAIN, local, url)).isInstanceOf(RestReply.Unreachable.class);
        } finally {
            server.stop(0);
        }
    }

    private static RestReply restart(RestAccess access, LocalMember local, String url) {
        try (MemberHttpClients lines = new MemberHttpClients(access, LONG);
                HttpMemberApi api =
                        new HttpMemberApi(
                                lines,
                                local,
                                InputNames.API,
                                ProgressListener.NONE,
                                new SystemTime())) {
            return api.call(member(url), "POST", "restart", null, LONG);
        }
    }

    @Test
    void certificates_are_verified_by_default() throws IOException, InterruptedException {
        HttpsServer server = secure(shown(authority.sign("right", "127.0.0.1")), false);
        try {
            RestReply ok = new RestReply.Answered(200, "ok", null);
            assertRefused(call(PLAIN, url(server), LONG));
            assertThat(call(trusting(authority.ca()), url(server), LONG)).isEqualTo(ok);
            assertThat(call(new RestAccess(null, true, null, null, null, null), url(server), LONG))
                    .isEqualTo(ok);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void the_host_name_is_compared_unless_insecure() throws IOException, InterruptedException {
        Certificates.Signed other = authority.sign("other", "127.0.0.2");
        HttpsServer server = secure(shown(other), false);
        String own = other.both().toString();
        try {
            assertRefused(call(trusting(authority.ca()), url(server), LONG));
            RestAccess chainOnly =
                    new RestAccess(null, true, authority.ca().toString(), own, null, null);
            assertThat(call(chainOnly, url(server), LONG))
                    .isEqualTo(new RestReply.Answered(200, "ok", null));
            RestAccess wrongChain = new RestAccess(null, true, null, own, null, null);
            assertRefused(call(wrongChain, url(server), LONG));
        } finally {
            server.stop(0);
        }
    }

    @Test
    @Tag("slow")
    void the_client_certificate_works_with_every_key_format()
            throws IOException, InterruptedException {
        Certificates.Signed client = authority.signRsa("client", "127.0.0.2");
        HttpsServer server = secure(shown(authority.sign("host", "127.0.0.1")), true);
        try {
            for (Path key :
                    List.of(
                            client.key(),
                            authority.oldRsaKey("client"),
                            authority.encryptedKey("client", "geheim"))) {
                RestAccess access =
                        new RestAccess(
                                null,
                                false,
                                authority.ca().toString(),
                                client.certificate().toString(),
                                key.toString(),
                                "geheim");
                assertThat(call(access, url(server), LONG))
                        .as(key.toString())
                        .isEqualTo(new RestReply.Answered(200, "ok", null));
            }
            assertThat(call(trusting(authority.ca()), url(server), LONG))
                    .isNotInstanceOf(RestReply.Answered.class);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void the_error_names_an_unusable_certificate_file() throws IOException, InterruptedException {
        Certificates.Signed client = authority.sign("locked", "127.0.0.2");
        String locked = authority.encryptedKey("locked", "geheim").toString();
        assertThatThrownBy(() -> call(showing("/none", null), "https://127.0.0.1:1", LONG))
                .isInstanceOf(ClientException.class)
                .hasMessageContaining("/none");
        assertThatThrownBy(() ->
                        call(
                                showing(client.certificate().toString(), locked),
                                "https://127.0.0.1:1",
                                LONG))
                .isInstanceOf(ClientException.class)
                .hasMessageContainingAll(locked, "encrypted", "ctl.keyfile_password");
    }

    private static RestAccess showing(String certfile, @Nullable String keyfile) {
        return new RestAccess(null, false, null, certfile, keyfile, null);
    }

    @Test
    void the_member_is_reached_although_another_server_has_its_listen_address()
            throws IOException, InterruptedException {
        HttpsServer member = secure(shown(authority.sign("member", "127.0.0.1")), false);
        HttpsServer stranger = secure(shown(authority.sign("stranger", "127.0.0.1")), false);
        stranger.createContext("/liveness", HttpExchange::close);
        try {
            LocalMember local =
                    new LocalMember(
                            "127.0.0.1:" + stranger.getAddress().getPort(),
                            URI.create(url(member)).getAuthority());
            assertThat(restart(trusting(authority.ca()), local, url(member)).statusOrZero())
                    .isEqualTo(200);
        } finally {
            member.stop(0);
            stranger.stop(0);
        }
    }
}
