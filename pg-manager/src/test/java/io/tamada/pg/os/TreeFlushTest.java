package io.tamada.pg.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class TreeFlushTest {
    @TempDir private Path folder;

    /// The files of `/proc` support no flush, which only directories may lack.
    @Test
    @EnabledOnOs(OS.LINUX)
    void a_file_that_cannot_be_flushed_fails_the_whole_flush() {
        assertThatThrownBy(() -> TreeFlush.flush(List.of(folder, Path.of("/proc/self/fdinfo"))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Invalid argument");
    }

    @Test
    void every_file_of_a_cluster_is_flushed_behind_any_link() throws Exception {
        Path real = Files.createDirectories(folder.resolve("volume/data"));
        Path wal = Files.createDirectory(folder.resolve("volume/wal"));
        Files.createSymbolicLink(real.resolve("pg_wal"), Path.of("../wal"));
        for (int i = 0; i < 300; i++) {
            Files.createFile(wal.resolve("segment" + i));
        }
        DataDirectory data =
                new DataDirectory(Files.createSymbolicLink(folder.resolve("data"), real));
        AtomicInteger flushed = new AtomicInteger();

        TreeFlush.flush(data.trees(), flushed::incrementAndGet);

        assertThat(flushed).as("the segments and the two directories").hasValue(302);
    }

    @Test
    void a_cancelled_flush_does_not_count_as_done() throws IOException {
        Files.createFile(folder.resolve("file"));
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> TreeFlush.flush(List.of(folder)))
                .isInstanceOf(InterruptedException.class);
    }
}
