package io.tamada.ctl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tamada.client.ClusterClient;
import io.tamada.client.Outcome;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.io.tls.PemTls;
import io.tamada.testkit.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Changes of the dynamic configuration that must not be stored.
class RefusedEditTest {
    @TempDir private Path home;
    private CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair();
    }

    @AfterEach
    void end() {
        bench.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "# nothing",
                "{}",
                "null",
                "---",
                "ttl:",
                "postgresql: {parameters: {}}"
            })
    void an_empty_replacement_is_refused(String text) throws IOException {
        String stored = bench.valueOf("config");
        Path file = Files.writeString(home.resolve("new.yml"), text);
        bench.environment.put("EDITOR", "cp " + file);

        assertThat(bench.run("edit-config --force --replace -", text).code()).isEqualTo(1);
        assertThat(bench.run("edit-config --force -s ttl=40 --replace " + file).code())
                .isEqualTo(1);
        assertThat(bench.run("edit-config --force").code()).isEqualTo(1);
        assertThat(bench.asPatronictl().run("edit-config --force --replace " + file).code())
                .isEqualTo(1);
        assertThat(bench.valueOf("config")).isEqualTo(stored);
    }

    @Test
    void input_that_is_garbled_or_beyond_a_limit_is_refused() throws IOException {
        String stored = bench.valueOf("config");
        Path latin = Files.writeString(home.resolve("latin.yml"), "a: zürich", ISO_8859_1);
        Path large = Files.write(home.resolve("dump.sql"), new byte[Input.BYTES_MAX + 1]);
        String edit = "edit-config --force ";

        assertThat(bench.run(edit + "--apply " + latin).err()).contains("not valid UTF-8");
        assertThat(bench.run(edit + "--apply " + large).err()).contains("the limit is");
        assertThat(bench.run(edit + "-s a=z" + (char) 0xFFFD).err()).contains("not valid UTF-8");
        assertThat(bench.run(edit + "-s a" + ".a".repeat(50_000) + "=1").err())
                .contains("the limit is 50 levels");
        assertThat(bench.valueOf("config")).isEqualTo(stored);
    }

    @Test
    void a_change_that_is_too_large_is_refused_without_being_shown() {
        var result =
                bench.run("edit-config --force --apply -", "own: [" + "a,".repeat(90_000) + "]");

        assertThat(result.err()).contains("would exceed");
        assertThat(result.out()).isEmpty();
    }

    @Test
    void a_replacement_turns_off_synchronous_mode_only_if_it_says_so() {
        bench.key("config", "{\"synchronous_mode\": true}");
        String replace = "edit-config --force --replace -";

        assertThat(bench.run(replace, "ttl: 40").out()).contains("Keeping synchronous_mode");
        assertThat(bench.run(replace, "{ttl: 45, maximum_lag_on_failover: 1048576}").code())
                .isZero();
        assertThat(bench.valueOf("config"))
                .contains("45")
                .containsPattern("synchronous_mode\": ?true");

        assertThat(bench.run(replace, "{ttl: 40, synchronous_mode: false}").code()).isZero();
        assertThat(bench.run(replace, "ttl: 50").code()).isZero();
        assertThat(bench.valueOf("config")).doesNotContain("synchronous_mode");
    }

    @Test
    void a_program_cannot_empty_the_configuration() {
        try (ClusterClient client = bench.client()) {
            assertThat(client.checkConfig(_ -> ConfigDocument.EMPTY).isAcceptable()).isFalse();
            assertThat(client.editConfig(_ -> ConfigDocument.EMPTY).isSuccess()).isFalse();
            assertThat(client.forceConfig(_ -> ConfigDocument.EMPTY).isSuccess()).isFalse();
        }
        assertThat(bench.valueOf("config")).contains("max_connections");
    }

    @ParameterizedTest
    @CsvSource({"401", "403", "429"})
    void a_change_is_refused_if_a_member_denies_its_trial(int status) {
        bench.members.answer("POST /config-check", status, "denied");
        member(bench.members.url());
        assertRefused();
    }

    @Test
    void a_denial_is_only_a_warning_if_another_member_has_tried_the_change() {
        bench.members.answer("POST /config-check", 403, "denied");
        member(bench.members.url());
        FakeMembers other =
                bench.api("pg1").answer("POST /config-check", 200, "{\"rejected\": []}");
        bench.key(
                "members/pg1",
                bench.valueOf("members/pg0").replace(bench.members.url(), other.url()));

        assertStoredUnchecked();
    }

    @Test
    void a_member_that_the_client_distrusts_is_not_checked() throws Exception {
        Path pem = Certificates.authority(home.resolve("tls")).sign("member", "127.0.0.1").both();
        HttpsServer server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(new PemTls("test", null, pem, pem, false).context()));
        server.start();
        try {
            String url = "https://127.0.0.1:" + server.getAddress().getPort() + "/patroni";
            member(url);
            bench.key("members/pg1", bench.valueOf("members/pg0"));

            assertStoredUnchecked();
            assertThat(bench.run("list").out()).contains("Health: not checked on 2 of 2 members");
            assertThat(bench.run("doctor").out())
                    .contains("does not trust")
                    .doesNotContain("unreachable", "no standby");
        } finally {
            server.stop(0);
        }
    }

    private void assertStoredUnchecked() {
        CtlFixture.CommandRun ran = bench.run("edit-config -p work_mem=8MB", "y");
        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.out() + ran.err()).contains("not checked");
        assertThat(bench.valueOf("config")).contains("8MB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void the_configuration_can_be_repaired_while_no_member_runs(String scheme) {
        member(bench.members.url().replace("http", scheme));
        bench.members.close();
        assertThat(bench.run("edit-config -p work_mem=8MB", "y").code()).isZero();
        assertThat(bench.valueOf("config")).contains("8MB");
    }

    private void member(String url) {
        bench.key(
                "members/pg0",
                "{\"api_url\":\"%s\",\"state\":\"running\",\"software\":\"tamada 1.0\"}"
                        .formatted(url));
    }

    private void assertRefused() {
        Map<String, String> change = Map.of("postgresql.parameters.work_mem", "8MB");
        try (ClusterClient client = bench.client()) {
            assertThat(client.checkConfig(now -> now).isAcceptable()).isFalse();
            assertThat(client.editConfig(change).outcome()).isEqualTo(Outcome.REFUSED);
        }
        CtlFixture.CommandRun ran = bench.run("edit-config -p work_mem=8MB", "y");
        assertThat(ran.err()).contains("pg0", "ctl.authentication");
        assertThat(ran.code()).isEqualTo(3);
        assertThat(bench.valueOf("config")).doesNotContain("8MB");

        assertThat(bench.run("edit-config -p work_mem=8MB --force").code()).isZero();
    }
}
