package io.tamada.pg.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RewindTracesTest {

    private static final Instant STARTED = Instant.parse("2020-01-01T00:00:00Z");

    @TempDir Path folder;

    private void write(String name, Instant at) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.setLastModifiedTime(Files.writeString(file, ""), FileTime.from(at));
    }

    /// After `template1` has been dropped and created again, there is no `base/1`.
    @ParameterizedTest
    @ValueSource(strings = {"base/16384/1247_fsm", "base/5/pg_filenode.map", "global/1213_fsm"})
    void a_started_rewind_is_detected_without_the_original_template1(String copied)
            throws IOException {
        for (String directory : List.of("base/16384", "base/5", "global")) {
            write(directory + "/pg_filenode.map", STARTED.minusSeconds(60));
        }
        DataDirectory data = new DataDirectory(folder);
        assertThat(RewindTraces.isPartial(data, FileTime.from(STARTED))).isFalse();

        write(copied, STARTED.plusSeconds(1));

        assertThat(RewindTraces.isPartial(data, FileTime.from(STARTED))).isTrue();
    }
}
