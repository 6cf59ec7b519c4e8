package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.pg.PostgresSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DynamicCacheTest {

    @TempDir private Path directory;

    @Test
    void whatWasKeptIsRead() throws IOException {
        Files.writeString(
                directory.resolve(PostgresSettings.DYNAMIC_COPY),
                "{\"ttl\": 20, \"custom\": {\"a\": [1]}}");

        try (DynamicCache cache = new DynamicCache(directory)) {
            assertThat(cache.read())
                    .hasValueSatisfying(kept -> assertThat(kept.at("ttl")).isEqualTo(20L));
        }
    }

    @Test
    void nothingUsableIsNothing() throws IOException {
        for (String text : new String[] {"", "{", "[]", "{}", "\u0000"}) {
            Files.writeString(directory.resolve(PostgresSettings.DYNAMIC_COPY), text);
            try (DynamicCache cache = new DynamicCache(directory)) {
                assertThat(cache.read()).as(text).isEmpty();
            }
        }
        try (DynamicCache cache = new DynamicCache(directory.resolve("none"))) {
            assertThat(cache.read()).isEmpty();
        }
    }

    @Test
    void theCopyFromABackupLosesOnlyTheSecretThatWasRemoved() throws IOException {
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

        try (DynamicCache cache = new DynamicCache(directory)) {
            cache.maskInRestored(before, after);
        }

        assertThat(Json.parseObject(Files.readString(restored)))
                .isEqualTo(before.with("token", "******").root());
    }
}
