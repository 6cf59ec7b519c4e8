package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.internal.AccessDenial;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Connections;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Authentication and TLS with the v2 API, on real servers.
@Tag("integration")
@Tag("full")
class Etcd2AccessTest {

    private static final KeyPaths PATHS = KeyPaths.of("/service", "access", null);

    @TempDir @Nullable Path folder;

    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable one : opened.reversed()) {
            one.close();
        }
    }

    private EtcdServer server(String... more) throws Exception {
        EtcdServer server = EtcdServer.single(Objects.requireNonNull(folder), more);
        opened.add(server);
        return server.start().serving();
    }

    private DistributedConfigStore store(EtcdServer server, Map<String, Object> more) {
        Map<String, Object> section = new HashMap<>(more);
        section.put("host", "127.0.0.1:" + server.port());
        DistributedConfigStore store =
                Stores.version2(
                        PATHS,
                        ConfigDocument.of(section),
                        MemberName.of("a"),
                        Duration.ofSeconds(20));
        opened.add(store);
        return store;
    }

    private static ReadResult read(DistributedConfigStore store) throws InterruptedException {
        return store.read(Deadline.after(Stores.TIME, Eventually.scaled(Duration.ofSeconds(20))));
    }

    private static ReadResult readShortly(DistributedConfigStore store)
            throws InterruptedException {
        return store.read(Deadline.after(Stores.TIME, Duration.ofSeconds(1)));
    }

    private static WriteResult write(DistributedConfigStore store) throws InterruptedException {
        return store.write(
                new DcsEntry.Initialize(null),
                Precondition.whatever(),
                Deadline.after(Stores.TIME, Eventually.scaled(Duration.ofSeconds(20))));
    }

    /// Changes the servers' users, as the administrator.
    private static void administer(EtcdServer server, String path, String body) throws Exception {
        String proof =
                Base64.getEncoder()
                        .encodeToString("root:admin-secret".getBytes(StandardCharsets.US_ASCII));
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> answer =
                    http.send(
                            HttpRequest.newBuilder(
                                            URI.create(
                                                    "http://127.0.0.1:"
                                                            + server.port()
                                                            + "/v2/auth/"
                                                            + path))
                                    .header("Authorization", "Basic " + proof)
                                    .header("Content-Type", "application/json")
                                    .PUT(HttpRequest.BodyPublishers.ofString(body))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 201);
        }
    }

    @Test
    void a_user_logs_in_and_a_wrong_password_is_reported_without_being_shown() throws Exception {
        EtcdServer server = server();
        administer(server, "users/root", "{\"user\":\"root\",\"password\":\"admin-secret\"}");
        administer(
                server,
                "roles/members",
                "{\"role\":\"members\",\"permissions\":{\"kv\":{\"read\":[\"/service/access*\"],\"write\":[\"/service/access*\"]}}}");
        administer(
                server,
                "users/tamada",
                "{\"user\":\"tamada\",\"password\":\"open-sesame\",\"roles\":[\"members\"]}");
        administer(server, "enable", "");
        administer(
                server,
                "roles/guest",
                "{\"role\":\"guest\",\"revoke\":{\"kv\":{\"read\":[\"/*\"],\"write\":[\"/*\"]}}}");

        DistributedConfigStore store =
                store(server, Map.of("username", "tamada", "password", "open-sesame"));
        assertThat(write(store)).isInstanceOf(WriteResult.Applied.class);
        assertThat(read(store)).isInstanceOf(ReadResult.Seen.class);

        Map<String, Object> section =
                Map.of(
                        "host",
                        "127.0.0.1:" + server.port(),
                        "username",
                        "tamada",
                        "password",
                        "open-sesame");
        assertThat(Connections.list(new Etcd2Provider(), section))
                .isInstanceOf(DcsConnection.Listing.Denied.class);

        DistributedConfigStore wrong =
                store(server, Map.of("username", "tamada", "password", "close-sesame"));
        assertThat(write(wrong)).isInstanceOf(WriteResult.Unknown.class);
        ReadResult refused = read(wrong);
        assertThat(refused).isInstanceOf(ReadResult.Unknown.class);
        assertThat(((ReadResult.Unknown) refused).problem())
                .contains("401")
                .doesNotContain("close-sesame");
        assertThat(wrong.problems()).extracting(Finding::code).containsExactly(AccessDenial.CODE);
        assertThat(store.problems()).isEmpty();

        wrong.reload(
                ConfigDocument.of(
                        Map.of("host", "x", "username", "tamada", "password", "open-sesame")));
        assertThat(read(wrong)).isInstanceOf(ReadResult.Seen.class);
    }

    @Test
    void tls_verifies_both_server_and_client_certificates() throws Exception {
        EtcdCertificates tls = EtcdCertificates.in(Objects.requireNonNull(folder));
        EtcdServer server = server(tls.server());
        assertThat(readShortly(store(server, tls.nobody()))).isInstanceOf(ReadResult.Unknown.class);
        assertThat(write(store(server, tls.trusting(tls.authority().ca()))))
                .isInstanceOf(WriteResult.Applied.class);
        assertThat(readShortly(store(server, tls.trusting(tls.strangers().ca()))))
                .isInstanceOf(ReadResult.Unknown.class);
    }

    @Test
    void a_server_without_the_v2_api_is_reported_with_the_fix() throws Exception {
        EtcdServer server = server("--enable-v2=false");
        assertThat(((ReadResult.Unknown) read(store(server, Map.of()))).problem())
                .contains("--enable-v2")
                .contains("etcd3");
    }
}
