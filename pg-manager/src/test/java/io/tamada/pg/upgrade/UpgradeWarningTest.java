package io.tamada.pg.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpgradeWarningTest {
    @TempDir private Path folder;

    @Test
    void every_warning_is_found_with_its_file() throws IOException {
        Files.write(folder.resolve("odd.txt"), List.of("In database: shop", "  public.orders"));

        List<UpgradeWarning> warnings =
                UpgradeWarning.parse(
                        """
                        Checking one thing          ok
                        Checking another            warning
                        These are odd:
                            odd.txt
                        Checking a third            ok

                        WARNING:  a directory is misplaced
                        Checking the last           notice

                        Something is old.

                        Upgrade Complete
                        Some advice
                        """,
                        folder);

        assertThat(warnings)
                .map(warning -> warning.finding().message())
                .containsExactly(
                        "pg_upgrade warns: These are odd: odd.txt In database: shop public.orders",
                        "pg_upgrade warns: a directory is misplaced",
                        "pg_upgrade warns: Something is old.");
    }

    @Test
    void a_long_list_is_whole_only_in_the_log() {
        List<String> indexes = IntStream.range(0, 500).mapToObj(i -> "public.index" + i).toList();
        UpgradeWarning warning = new UpgradeWarning("text", "unicode_dependent_rels.txt", indexes);

        assertThat(warning.finding().message()).hasSizeLessThan(1000).contains("index0 ", "log");
        assertThat(warning.fullText()).contains(indexes);
    }
}
