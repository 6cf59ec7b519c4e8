package io.tamada.io.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
    @TempDir private Path directory;

    @Test
    void a_failed_write_leaves_the_old_file_and_no_other() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old");
        assertThatThrownBy(() ->
                        DurableFiles.write(
                                file,
                                new byte[1],
                                DurableFiles.OWNER_ONLY,
                                _ -> {
                                    throw new IOException("refused");
                                }))
                .hasMessage("refused");
        assertThat(file).hasContent("old");
        assertThat(directory).isDirectoryNotContaining(path -> !path.equals(file));
    }

    @Test
    void a_flush_that_fails_is_reported() {
        assertThatThrownBy(() -> DurableFiles.sync(directory.resolve("missing")))
                .isInstanceOf(IOException.class);
    }

    @Test
    void a_cancelled_task_can_flush_and_stays_cancelled() throws IOException {
        Thread.currentThread().interrupt();
        try {
            DurableFiles.sync(directory);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }
}
