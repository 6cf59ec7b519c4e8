package io.tamada.pg.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DivergenceCheckTest {

    @Test
    void timelines_with_the_same_number_but_different_start_are_distinguished() {
        assertThat(
                        WalComparison.otherBranch(
                                        DataDirectory.parseHistory(
                                                "1\t0/3000000\tx\n2\t0/5000000\ty\n"),
                                        DataDirectory.parseHistory(
                                                "1\t0/3000000\tx\n2\t0/4000000\ty\n"))
                                .orElseThrow()
                                .text())
                .contains("timeline 2 ended at 0/5000000", "0/4000000");
    }

    @Test
    void a_prefix_of_a_history_is_not_a_divergence() {
        assertThat(
                        WalComparison.otherBranch(
                                DataDirectory.parseHistory("1\t0/3000000\tx\n"),
                                DataDirectory.parseHistory("1\t0/3000000\tx\n2\t0/4000000\ty\n")))
                .isEmpty();
    }

    @Test
    void a_history_file_is_read_whatever_the_encoding_of_its_reasons(@TempDir Path root)
            throws IOException {
        Files.writeString(root.resolve("PG_VERSION"), "15\n");
        Files.writeString(
                Files.createDirectory(root.resolve("pg_wal")).resolve("00000002.history"),
                "1\t0/3000000\tat restore point \"M\u00e4rz\"\n",
                StandardCharsets.ISO_8859_1);

        assertThat(new DataDirectory(root).history(Timeline.of(2)))
                .isNotNull()
                .extracting(history -> history.last().at())
                .isEqualTo(Lsn.parse("0/3000000"));
    }

    @Test
    void a_missing_history_is_not_a_divergence() {
        assertThat(WalComparison.otherBranch(null, DataDirectory.parseHistory("1\t0/3000000\tx\n")))
                .isEmpty();
    }

    @Test
    void the_file_that_holds_the_fork_is_named_as_postgres_names_it() {
        TimelineStart start =
                new TimelineStart(
                        Timeline.of(14), Lsn.parse("2/35000028"), Lsn.parse("2/36000000"));
        assertThat(start.fileName(16L << 20)).isEqualTo("0000000E0000000200000035");
        assertThat(start.fileName(64L << 20)).isEqualTo("0000000E000000020000000D");
    }
}
