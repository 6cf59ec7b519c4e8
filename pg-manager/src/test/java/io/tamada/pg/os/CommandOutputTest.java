package io.tamada.pg.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandOutputTest {
    @Test
    void the_error_after_a_long_output_is_kept() throws InterruptedException {
        CommandResult result =
                new CommandRunner()
                        .run(
                                Command.of(
                                        "sh", "-c", "seq 200000 >&2; echo disk full >&2; exit 1"),
                                Duration.ofMinutes(1));

        assertThat(result.err()).startsWith("1\n").hasSizeLessThan(600_000);
        assertThat(result.problem("the backup")).endsWith("200000 | disk full");
    }

    /// The euro sign has three bytes, so a buffer of 8 kB ends in the middle of one.
    @Test
    void a_character_that_is_split_between_two_reads_is_kept(@TempDir Path folder)
            throws Exception {
        String text = "€".repeat(20_000);
        Path file = Files.writeString(folder.resolve("output"), text);

        CommandResult result =
                new CommandRunner().run(Command.of("cat", file.toString()), Duration.ofMinutes(1));

        assertThat(result.out()).isEqualTo(text);
    }
}
