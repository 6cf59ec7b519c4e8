package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The copies that an agent keeps of the dynamic configuration, on disk and in its heap.
@Tag("integration")
@Tag("full")
class StoredConfigurationTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void no_file_keeps_a_replaced_password() throws Exception {
        Member member = clusters.in(folder).members(1).start().awaitPrimary();
        set(member, "archive_command", "true --password hunter");
        Eventually.await(
                "the copies have the password",
                () ->
                        filesWith("hunter", member)
                                .containsAll(
                                        List.of("patroni.dynamic.json", "postgresql.conf.backup")));
        Files.copy(
                member.data().resolve("patroni.dynamic.json"),
                member.data().resolve("patroni.dynamic.json.restored"));

        set(member, "archive_command", "true --password falcon");

        Eventually.await("no file has it", () -> filesWith("hunter", member).isEmpty());
        Object current = Json.parseObject(member.rest().read("/config"));
        Map<String, Object> undo = Map.of("config", current, "masked", true);
        assertThat(member.rest().post("/config-previous", undo).body())
                .contains("true --password ******");
    }

    private static void set(Member member, String parameter, String value) throws IOException {
        Map<String, Object> parameters = Map.of("parameters", Map.of(parameter, value));
        member.rest().configure(Map.of("postgresql", parameters));
    }

    private static List<String> filesWith(String text, Member member) throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.list(member.data())) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    names.add(String.valueOf(file.getFileName()));
                }
            }
        }
        return names;
    }

    @Test
    void the_largest_readable_configuration_can_be_changed() throws Exception {
        EtcdServer etcd =
                clusters.closing(EtcdServer.single(folder, "--max-request-bytes", "8000000"))
                        .start()
                        .serving();
        Cluster cluster = clusters.in(folder).members(1).dcs(Dcs.etcd(etcd.port())).start();
        Member member = cluster.awaitPrimary();
        ProcessHandle agent = member.agent().orElseThrow();
        List<String> rules =
                IntStream.range(0, 59_000)
                        .mapToObj(
                                "host tenant_%1$05d app_%1$05d 10.10.10.0/24 scram-sha-256"
                                        ::formatted)
                        .toList();
        store(
                etcd,
                ConfigDocument.of(Json.parseObject(member.rest().read("/config")))
                        .with("postgresql.pg_hba", rules)
                        .with("postgresql.parameters.work_mem", "10MB"));

        for (String value : List.of("11MB", "12MB", "13MB")) {
            set(member, "work_mem", value);
            Eventually.await("it is applied", () -> member.query("SHOW work_mem").equals(value));
        }

        assertThat(member.rest().read("/config-history")).contains("12MB -> 13MB");
        assertThat(agent.isAlive()).isTrue();
    }

    /// Tamada itself does not let a configuration grow this far.
    private static void store(EtcdServer etcd, ConfigDocument config) throws Exception {
        String body =
                Json.compact(
                        Map.of(
                                "key",
                                base64("/service/" + Cluster.SCOPE + "/config"),
                                "value",
                                base64(Json.compact(config.root()))));
        HttpRequest put =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + etcd.port() + "/v3/kv/put"))
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build();
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            assertThat(client.send(put, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
