package io.tamada.pg.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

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
}
