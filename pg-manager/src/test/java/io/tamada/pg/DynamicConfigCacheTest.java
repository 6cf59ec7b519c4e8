package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.settings.DynamicCopy;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DynamicConfigCacheTest {

    @TempDir private Path directory;

    @Test
    void a_saved_configuration_is_read_back() throws IOException {
        Files.writeString(
                directory.resolve(PostgresSettings.DYNAMIC_COPY),
                "{\"ttl\": 20, \"custom\": {\"a\": [1]}}");

        assertThat(DynamicCopy.read(directory))
                .hasValueSatisfying(kept -> assertThat(kept.at("ttl")).isEqualTo(20L));
    }

    @Test
    void the_next_agent_gets_the_saved_configuration_unless_the_bootstrap_is_unfinished()
            throws IOException {
        Files.writeString(directory.resolve("PG_VERSION"), "17");
        ConfigDocument edited = ConfigDocument.of(Map.of("synchronous_mode", true));
        try (ClusterRecordFile storage =
                new ClusterRecordFile(directory, "demo", MemberName.of("a"), false)) {
            storage.startSavingConfig(() -> edited);
            Eventually.await("the copy", () -> storage.readConfig().equals(Optional.of(edited)));
        }
        try (ClusterRecordFile storage =
                new ClusterRecordFile(directory, "demo", MemberName.of("a"), true)) {
            assertThat(storage.readConfig()).isEmpty();
        }
    }

    @Test
    void an_unusable_copy_yields_no_configuration() throws IOException {
        for (String text : new String[] {"", "{", "[]", "{}", "\u0000"}) {
            Files.writeString(directory.resolve(PostgresSettings.DYNAMIC_COPY), text);
            assertThat(DynamicCopy.read(directory)).as(text).isEmpty();
        }
        assertThat(DynamicCopy.read(directory.resolve("none"))).isEmpty();
    }

    @Test
    void the_copy_from_a_backup_loses_only_the_secret_that_was_removed() throws IOException {
        ConfigDocument before =
                ConfigDocument.of(
                        Map.of(
                                "archive_mode",
                                "on",
                                "archive_command",
                                "PGPASSWORD=owl push /a",
                                "token",
                                "hunter"));
        ConfigDocument after =
                ConfigDocument.of(Map.of("archive_command", "PGPASSWORD=owl push /b"));
        Path restored = directory.resolve("patroni.dynamic.json.restored");
        Files.writeString(restored, Json.compact(before.root()));

        try (DynamicConfigCache cache = new DynamicConfigCache(directory)) {
            cache.maskSecretsInRestoredCopy(before, after);
        }

        assertThat(Json.parseObject(Files.readString(restored)))
                .isEqualTo(before.with("token", "******").root());
    }
}
