package io.tamada.io.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.limits.Input;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class InputReaderTest {

    private static InputStream of(byte[] bytes) {
        return new ByteArrayInputStream(bytes);
    }

    @Test
    void text_is_utf8_or_refused() throws IOException {
        assertThat(InputReader.text(of("zürich\r\n".getBytes(UTF_8)))).isEqualTo("zürich\r\n");
        assertThatThrownBy(() -> InputReader.text(of("zürich".getBytes(ISO_8859_1))))
                .hasMessageContaining("not valid UTF-8");
    }

    @Test
    void reading_stops_at_the_limit() throws IOException {
        assertThat(InputReader.text(of(new byte[Input.BYTES_MAX]))).hasSize(Input.BYTES_MAX);
        InputStream more = of(new byte[3 * Input.BYTES_MAX]);

        assertThatThrownBy(() -> InputReader.text(more)).hasMessageContaining("the limit is");
        assertThatThrownBy(() -> InputReader.line(more)).hasMessageContaining("the limit is");
        assertThat(more.available()).isPositive();
    }

    @Test
    void a_line_leaves_the_rest_to_the_next_reader() throws IOException {
        InputStream in = of("yes\r\n\nrest".getBytes(UTF_8));

        assertThat(InputReader.line(in)).isEqualTo("yes");
        assertThat(InputReader.line(in)).isEmpty();
        assertThat(InputReader.line(in)).isEqualTo("rest");
        assertThat(InputReader.line(in)).isNull();
    }
}
