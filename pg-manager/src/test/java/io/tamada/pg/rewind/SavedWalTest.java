package io.tamada.pg.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.action.Actions;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedWalTest {

    private static final long GIGABYTE = 1L << 30;

    @Test
    void unconfirmed_commits_are_deleted_only_if_the_repair_then_fits(@TempDir Path folder)
            throws IOException {
        ServerSettings settings =
                ServerSettings.of(
                        "test",
                        MemberName.of("one"),
                        ConfigDocument.of(
                                Map.of(
                                        "data_dir",
                                        folder.resolve("data").toString(),
                                        "pgpass",
                                        folder.resolve("pgpass").toString())),
                        ConfigDocument.EMPTY);
        SavedWal saved = new SavedWal(settings, DataStore.of(settings, new Actions(() -> false)));
        Path copy =
                Files.createDirectories(folder.resolve("data.diverged/one-timeline-1.unconfirmed"));
        try (RandomAccessFile sparse =
                new RandomAccessFile(copy.resolve("segment").toFile(), "rw")) {
            sparse.setLength(GIGABYTE);
        }

        saved.makeRoomFor(path -> path.toFile().getUsableSpace() + 20 * GIGABYTE);
        assertThat(copy).exists();

        saved.makeRoomFor(path -> path.toFile().getUsableSpace() + GIGABYTE / 2);
        assertThat(copy).doesNotExist();
    }

    @Test
    void a_clone_needs_no_room_for_the_wal_that_its_source_retains() {
        assertThat(new RepairSpace(20 * GIGABYTE, 0, 7, 17).expectedForClone()).isEqualTo(7);
    }
}
