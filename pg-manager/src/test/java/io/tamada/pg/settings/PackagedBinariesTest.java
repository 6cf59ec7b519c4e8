package io.tamada.pg.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PackagedBinariesTest {
    @TempDir private Path root;

    private Path install(String directory) throws IOException {
        Path bin = Files.createDirectories(root.resolve(directory));
        Files.createFile(
                bin.resolve("postgres"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        return bin;
    }

    private @Nullable Path chosen(String searchPath) {
        return new PackagedBinaries(root).choose("postgres", searchPath, root);
    }

    @Test
    void the_only_server_is_chosen_unless_the_path_has_one() throws IOException {
        Path server = install("usr/lib/postgresql/15/bin");
        Files.createDirectories(root.resolve("usr/lib/postgresql/17/bin"));
        assertThat(chosen("/missing")).isEqualTo(server);
        assertThat(chosen(install("own").toString())).isNull();
    }

    @Test
    void the_datas_version_selects_among_several_installations() throws IOException {
        Path older = install("usr/pgsql-15/bin");
        install("usr/pgsql-17/bin");
        assertThat(chosen("")).isNull();
        Files.writeString(root.resolve("PG_VERSION"), "15\n");
        assertThat(chosen("")).isEqualTo(older);
        Files.writeString(root.resolve("PG_VERSION"), "16\n");
        assertThat(chosen("")).isNull();
    }
}
