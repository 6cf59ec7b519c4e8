package io.tamada.ctl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ctl.terminal.TerminalConsole;
import io.tamada.ha.limits.Input;
import java.io.ByteArrayInputStream;
import org.junit.jupiter.api.Test;

class TerminalConsoleTest {

    private static String piped(byte[] bytes) {
        return new TerminalConsole(new ByteArrayInputStream(bytes), System.out, System.err)
                .readAll();
    }

    @Test
    void standard_input_has_the_same_encoding_and_size_checks_as_a_file() {
        assertThat(piped("a: zürich\n".getBytes(UTF_8))).isEqualTo("a: zürich\n");
        assertThatThrownBy(() -> piped("a: zürich\n".getBytes(ISO_8859_1)))
                .isInstanceOf(CtlError.class)
                .hasMessageStartingWith("standard input: not valid UTF-8");
        assertThatThrownBy(() -> piped(new byte[Input.BYTES_MAX + 1]))
                .isInstanceOf(CtlError.class)
                .hasMessageContaining("the limit is");
    }
}
