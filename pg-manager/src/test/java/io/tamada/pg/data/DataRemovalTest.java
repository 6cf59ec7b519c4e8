package io.tamada.pg.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.pg.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataRemovalTest {

    @TempDir private Path folder;

    @Test
    void a_tree_moves_to_another_file_system_with_its_links_and_modes() throws IOException {
        Path memory = Path.of("/dev/shm");
        assumeTrue(Files.isWritable(memory));
        Path from = folder.resolve("wal");
        Path file = Files.createDirectories(from.resolve("status")).resolve("segment");
        Files.setPosixFilePermissions(
                Files.writeString(file, "WAL"), PosixFilePermissions.fromString("rw-r-----"));
        Files.createSymbolicLink(from.resolve("link"), Path.of("missing"));

        try (ScratchDirectory other = ScratchDirectory.in(memory, "moved")) {
            Path to = other.path().resolve("volume/wal");
            DataRemoval.moveTree(from, to);

            assertThat(from).doesNotExist();
            assertThat(to.resolve("status/segment")).hasContent("WAL");
            assertThat(Files.getPosixFilePermissions(to.resolve("status/segment")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
            assertThat(Files.readSymbolicLink(to.resolve("link"))).isEqualTo(Path.of("missing"));
        }
    }
}
