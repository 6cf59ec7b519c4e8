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
    void twoTimelinesOfOneNumberThatBeganElsewhereAreToldApart() {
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
    void aShorterHistoryIsHowALongerOneBegan() {
        assertThat(
                        WalComparison.otherBranch(
                                DataDirectory.parseHistory("1\t0/3000000\tx\n"),
                                DataDirectory.parseHistory("1\t0/3000000\tx\n2\t0/4000000\ty\n")))
                .isEmpty();
    }

    @Test
    void aHistoryFileIsReadWhateverTheEncodingOfItsReasons(@TempDir Path root) throws IOException {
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
    void aMissingHistoryTellsNothing() {
        assertThat(WalComparison.otherBranch(null, DataDirectory.parseHistory("1\t0/3000000\tx\n")))
                .isEmpty();
    }

    @Test
    void theFileThatHoldsTheForkIsNamedAsPostgresNamesIt() {
        BranchStart start =
                new BranchStart(Timeline.of(14), Lsn.parse("2/35000028"), Lsn.parse("2/36000000"));
        assertThat(start.fileName(16L << 20)).isEqualTo("0000000E0000000200000035");
        assertThat(start.fileName(64L << 20)).isEqualTo("0000000E000000020000000D");
    }
}
