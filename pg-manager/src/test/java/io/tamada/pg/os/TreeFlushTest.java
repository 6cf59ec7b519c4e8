package io.tamada.pg.os;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class TreeFlushTest {
    @TempDir private Path folder;

    /// The files of `/proc` support no flush, which only directories may lack.
    @Test
    @EnabledOnOs(OS.LINUX)
    void aFileThatCannotBeFlushedFailsTheWhole() {
        assertThatThrownBy(() -> TreeFlush.flush(List.of(folder, Path.of("/proc/self/fdinfo"))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Invalid argument");
    }

    @Test
    void aCancelledFlushDoesNotCountAsDone() throws IOException {
        Files.createFile(folder.resolve("file"));
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> TreeFlush.flush(List.of(folder)))
                .isInstanceOf(InterruptedException.class);
    }
}
