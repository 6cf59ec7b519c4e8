package io.tamada.pg.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.PostgresSettings;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.data.Intent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupLayoutTest {

    @TempDir private Path folder;
    private Path data;

    @BeforeEach
    void createData() throws IOException {
        data = Files.createDirectories(folder.resolve("data"));
        Files.writeString(data.resolve("PG_VERSION"), "15");
    }

    @Test
    void another_version_in_a_tablespace_prevents_a_base_backup() throws Exception {
        Path space = folder.resolve("space");
        Files.createDirectories(space.resolve("PG_15_202209061/5"));
        Files.createDirectories(space.resolve("PG_17_202406281/5"));
        Files.createSymbolicLink(
                Files.createDirectory(data.resolve("pg_tblspc")).resolve("16384"), space);

        assertThat(obstacle(List.of(space))).contains("PG_17_202406281");
    }

    @Test
    void lost_and_found_prevents_a_base_backup() throws Exception {
        Path found = Files.createDirectory(data.resolve("lost+found"));
        Files.setPosixFilePermissions(found, Set.of());

        assertThat(obstacle(List.of())).contains("lost+found");
        Files.setPosixFilePermissions(found, PosixFilePermissions.fromString("rwx------"));
    }

    private String obstacle(List<Path> tablespaces) throws Exception {
        Map<String, Object> section =
                Map.of(
                        "data_dir", data.toString(),
                        "pgpass", folder.resolve("pgpass").toString(),
                        "bin_dir", folder.resolve("no-programs").toString());
        ServerParts site =
                TestServer.site(
                        PostgresSettings.of(
                                "test",
                                MemberName.of("one"),
                                ConfigDocument.of(section),
                                ConfigDocument.EMPTY));
        Intent intent = site.store.plan(Intent.Kind.CLONE).intent();
        return new BackupLayout(null, tablespaces, List.of())
                .obstacle(data, intent)
                .orElseThrow()
                .text();
    }
}
