package io.tamada.pg.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PgpassTest {

    @Test
    void users_are_found_as_libpq_finds_them(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("pgpass"), "#ü:*:*:old:x\n", ISO_8859_1);
        Files.writeString(file, "\\:\\:1:*:*:jürgen:x\n*:*:*:a\\:b:x\n", APPEND);

        assertThat(Pgpass.hasPassword(file, "jürgen")).isTrue();
        assertThat(Pgpass.hasPassword(file, "a:b")).isTrue();
        assertThat(Pgpass.hasPassword(file, "old")).isFalse();
    }
}
