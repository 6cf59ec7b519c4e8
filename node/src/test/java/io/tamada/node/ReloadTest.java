package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.ShelfProvider;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// Reloads the configuration of a running agent that has no DCS and no data.
class ReloadTest {

    private static final String GUARDED = "  authentication: {username: u, password: p}\n";
    private static final String UNUSABLE = "  pre_promote: sh -c 'never closed\n";

    @TempDir private Path directory;

    @Test
    @DisabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "a node refuses to run as root")
    void a_reload_applies_the_whole_configuration_or_nothing() throws Exception {
        DoctorFixture practice = withoutStore();
        URI command = URI.create(origin(practice) + "/sigterm");
        try (TamadaNode node = TamadaNode.fromConfig(practice.file).start()) {
            practice.edit("restapi:\n", "restapi:\n" + GUARDED);
            practice.edit("postgresql:\n  listen", "postgresql:\n" + UNUSABLE + "  listen");
            Files.writeString(practice.file, practice.yaml);
            assertThatThrownBy(node::reload).hasMessageContaining("postgresql.pre_promote");
            assertThat(answer(command)).isEqualTo(202);

            practice.edit(UNUSABLE, "");
            Files.writeString(practice.file, practice.yaml);
            node.reload();
            assertThat(answer(command)).isEqualTo(401);

            node.stop();
            assertThat(node.awaitTermination()).isZero();
        } finally {
            ShelfProvider.STOCK.remove(practice.home.toString());
        }
    }

    @Test
    @DisabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "a node refuses to run as root")
    void a_refusal_is_returned_and_is_an_alarm_until_a_reload_succeeds() throws Exception {
        DoctorFixture practice = withoutStore();
        Certificates.Signed signed =
                Certificates.authority(directory.resolve("tls")).sign("node", "127.0.0.2");
        practice.yaml +=
                "ctl: {certfile: %s, keyfile: %s}\n".formatted(signed.certificate(), signed.key());
        Files.writeString(practice.file, practice.yaml);
        URI reload = URI.create(origin(practice) + "/reload");
        URI awaited = URI.create(reload + "?wait=true");
        try (TamadaNode node = TamadaNode.fromConfig(practice.file).start()) {
            Files.writeString(
                    practice.file, practice.yaml + "tags:\n  nofailover: true\n nosync: true\n");
            assertThat(answer(reload)).as("what Patroni's clients expect").isEqualTo(202);
            awaitAlarm(node, true);
            assertThat(post(awaited).body()).contains("previous configuration stays", "node.yml");

            Files.writeString(practice.file, practice.yaml);
            assertThat(answer(awaited)).isEqualTo(200);
            awaitAlarm(node, false);

            Files.setPosixFilePermissions(signed.key(), Set.of());
            HttpResponse<String> refusal = post(awaited);
            assertThat(refusal.statusCode()).isEqualTo(400);
            assertThat(refusal.body()).contains(signed.key().toString());
            awaitAlarm(node, true);
            assertThat(node.status().alarm()).doesNotContain(signed.key().toString());
        } finally {
            ShelfProvider.STOCK.remove(practice.home.toString());
        }
    }

    private DoctorFixture withoutStore() throws IOException {
        DoctorFixture practice = new DoctorFixture(directory.resolve("node"));
        practice.yaml += "lease_guard: off\nwatchdog: {mode: off}\n";
        Files.writeString(practice.file, practice.yaml);
        ReadResult silence = new ReadResult.Unknown("no store");
        ShelfProvider.STOCK.put(practice.home.toString(), new ReadOnlyDcs(silence));
        return practice;
    }

    private String origin(DoctorFixture practice) {
        DcsProviders providers = DcsProviders.visibleTo(getClass().getClassLoader());
        LocalConfiguration configuration =
                new ConfigurationReader(practice.file, Map.of(), providers).read();
        return "http://" + configuration.document().at("restapi", "listen");
    }

    private static void awaitAlarm(TamadaNode node, boolean raised) {
        Eventually.await(
                "reload_refused is " + raised,
                () ->
                        node.status().details().alarms().stream()
                                        .anyMatch(alarm -> alarm.code().equals("reload_refused"))
                                == raised);
    }

    private static int answer(URI command) throws IOException, InterruptedException {
        return post(command).statusCode();
    }

    private static HttpResponse<String> post(URI command) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request =
                    HttpRequest.newBuilder(command)
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build();
            return client.send(request, BodyHandlers.ofString());
        }
    }

    @Test
    @DisabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "a node refuses to run as root")
    void a_value_from_code_overrides_the_file_and_outlasts_its_reload() throws Exception {
        DoctorFixture practice = withoutStore();
        URI command = URI.create(origin(practice) + "/sigterm");
        try (TamadaNode node =
                TamadaNode.fromConfig(practice.file).set("name", "from-code").start()) {
            assertThat(node.status().name()).isEqualTo("from-code");

            assertThatThrownBy(() -> node.reload("postgresql.pre_promote", "sh -c 'never closed"))
                    .isInstanceOf(NodeException.class);
            node.reload(
                    "restapi.authentication",
                    Map.of("username", "u", "password", "p".toCharArray()));
            node.reload();
            assertThat(answer(command)).isEqualTo(401);

            assertThatThrownBy(() -> node.awaitRunning(Duration.ZERO))
                    .hasMessageContaining("does not accept connections");
            node.stop();
            assertThatThrownBy(() -> node.awaitRunning(Duration.ofHours(1)))
                    .hasMessageContaining("has terminated");
        } finally {
            ShelfProvider.STOCK.remove(practice.home.toString());
        }
    }

    @Test
    void null_leaves_a_setting_unset_but_cannot_override_a_file() {
        assertThatThrownBy(() -> TamadaNode.builder().set("name", "a").set("scope", null).start())
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("scope");
        assertThatThrownBy(() -> TamadaNode.fromConfig(Path.of("node.yml")).set("scope", null))
                .isInstanceOf(NullPointerException.class);
    }
}
