package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.model.ConfigDocument;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftSettingsTest {

    @TempDir @Nullable Path folder;

    private static RaftSettings settings(Object... keysAndValues) {
        Map<String, Object> section = new HashMap<>();
        section.put("self_addr", "10.0.0.1:2222");
        for (int i = 0; i < keysAndValues.length; i += 2) {
            section.put(String.valueOf(keysAndValues[i]), keysAndValues[i + 1]);
        }
        return RaftSettings.of(ConfigDocument.of(section));
    }

    private static void refused(String key, Object... keysAndValues) {
        assertThatThrownBy(() -> settings(keysAndValues))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(key);
    }

    @Test
    void a_password_or_tls_authenticates_peers() {
        assertThat(settings().authenticatesPeers()).isFalse();
        assertThat(settings("password", "secret").authenticatesPeers()).isTrue();
        assertThat(settings("cafile", "ca.crt", "certfile", "node.crt").authenticatesPeers())
                .isTrue();
    }

    @Test
    void optional_tls_does_not_protect_a_port() {
        RaftSettings optional =
                settings("cafile", "ca.crt", "certfile", "node.crt", "tls_optional", true);

        assertThatThrownBy(optional::requireProtection).hasMessageContaining("raft.password");
    }

    @Test
    void a_voter_refuses_an_unprotected_port() throws IOException {
        assertThat(voterSays(written("raft: {self_addr: '127.0.0.1:1', bind_addr: '0.0.0.0:1'}")))
                .contains("raft.password: is not set");
    }

    @Test
    void partners_are_a_list_or_a_string_and_exclude_this_node() {
        List<Address> expected = List.of(new Address("10.0.0.2", 2222), new Address("host", 1));
        assertThat(
                        settings(
                                        "partner_addrs",
                                        List.of("10.0.0.2:2222", "host:1", "10.0.0.1:2222"))
                                .partners())
                .isEqualTo(expected);
        assertThat(settings("partner_addrs", "10.0.0.2:2222, host:1").partners())
                .isEqualTo(expected);
        assertThat(settings().bind()).isEqualTo(new Address("10.0.0.1", 2222));
        assertThat(settings("bind_addr", "0.0.0.0:3").bind()).isEqualTo(new Address("0.0.0.0", 3));
        assertThat(Address.parse("[::1]:5").toString()).isEqualTo("[::1]:5");
    }

    @Test
    void timing_keys_are_checked_once_one_is_given() {
        assertThat(settings().timing().election().toMillis()).isEqualTo(900);
        refused("min_timeout", "min_timeout", 0.3);
        refused("max_timeout", "max_timeout", 0.4);
        refused("connection_timeout", "connection_timeout", 1);
        refused("connection_retry_time", "connection_retry_time", -1);
        refused("leader_fallback_timeout", "leader_fallback_timeout", 0.1);
        refused("append_entries_period", "append_entries_period", "soon");
        assertThat(settings("min_timeout", 1, "max_timeout", "3").timing().election().toMillis())
                .isEqualTo(2000);
    }

    @Test
    void every_election_timeout_has_three_heartbeats_unless_more_are_configured() {
        for (int tenths = 5; tenths <= 35; tenths++) {
            assertThat(settings("max_timeout", tenths / 10.0).timing().heartbeatsPerElection())
                    .as("max_timeout of %d tenths", tenths)
                    .isEqualTo(3);
        }
        assertThat(settings("append_entries_period", 0.1).timing().heartbeatsPerElection())
                .isEqualTo(9);
    }

    @Test
    void invalid_settings_are_reported() {
        refused("bind_addr", "bind_addr", "nowhere");
        refused("partner_addrs", "partner_addrs", List.of("a"));
        refused("certfile", "cafile", "/tmp/ca.pem");
        assertThatThrownBy(() -> RaftSettings.of(ConfigDocument.EMPTY))
                .hasMessageContaining("self_addr");
        assertThat(settings("password", "hush").toString()).doesNotContain("hush");
    }

    @Test
    void an_unusable_directory_is_reported_in_one_sentence() throws IOException {
        Path base = Objects.requireNonNull(folder);
        Address self = new Address("127.0.0.1", 7);
        Path file = Files.writeString(base.resolve("file"), "");
        assertThatThrownBy(() -> RaftDirectory.open(file, self))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("raft.data_dir");
        Files.createDirectories(base.resolve("raft-127.0.0.1_7"));
        Files.writeString(base.resolve("raft-127.0.0.1_7").resolve("PG_VERSION"), "15");
        assertThatThrownBy(() -> RaftDirectory.open(base, self)).hasMessageContaining("PG_VERSION");
        Files.delete(base.resolve("raft-127.0.0.1_7").resolve("PG_VERSION"));
        try (RaftDirectory first = RaftDirectory.open(base, self)) {
            assertThat(first.isFresh()).isTrue();
            assertThatThrownBy(() -> RaftDirectory.open(base, self)).hasMessageContaining("in use");
        }
        RaftDirectory.open(base, self).close();
    }

    @Test
    void the_voter_says_in_one_line_what_is_wrong() throws IOException {
        Path base = Objects.requireNonNull(folder);
        assertThat(voterSays()).contains("usage");
        assertThat(voterSays(base.resolve("missing.yml").toString()))
                .contains("configuration file not found", "missing.yml")
                .doesNotContain("Exception");
        assertThat(voterSays(base.toString()))
                .contains("is a directory")
                .doesNotContain("Exception");
        assertThat(voterSays(written("a: [1")).strip()).contains("a.yml:").doesNotContain("\n");
        assertThat(voterSays(written("scope: x"))).contains("raft");
        assertThat(voterSays(written("raft: {partner_addrs: ['127.0.0.1:1']}")))
                .contains("self_addr");
    }

    private String written(String yaml) throws IOException {
        return Files.writeString(Objects.requireNonNull(folder).resolve("a.yml"), yaml).toString();
    }

    private static String voterSays(String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        assertThat(
                        VoterMain.startNode(
                                arguments, new PrintStream(bytes, true, StandardCharsets.UTF_8)))
                .isNull();
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void the_provider_is_registered_as_a_service() throws IOException {
        try (InputStream file =
                Objects.requireNonNull(
                        RaftProvider.class.getResourceAsStream(
                                "/META-INF/services/io.tamada.ha.dcs.DcsProvider"))) {
            assertThat(new String(file.readAllBytes(), StandardCharsets.UTF_8).strip())
                    .isEqualTo(RaftProvider.class.getName());
        }
        assertThat(new RaftProvider().section()).isEqualTo("raft");
        assertThat(new RaftProvider().settings())
                .filteredOn(StoreSetting::secret)
                .extracting(StoreSetting::name)
                .containsExactly("password", "alternate_password");
    }
}
