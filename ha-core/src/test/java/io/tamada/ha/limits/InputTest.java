package io.tamada.ha.limits;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class InputTest {

    private static InputStream of(byte[] bytes) {
        return new ByteArrayInputStream(bytes);
    }

    @Test
    void textIsUtf8OrRefused() throws IOException {
        assertThat(Input.text(of("zürich\r\n".getBytes(UTF_8)))).isEqualTo("zürich\r\n");
        assertThatThrownBy(() -> Input.text(of("zürich".getBytes(ISO_8859_1))))
                .hasMessageContaining("not valid UTF-8");
    }

    @Test
    void readingStopsAtTheLimit() throws IOException {
        assertThat(Input.text(of(new byte[Input.BYTES_MAX]))).hasSize(Input.BYTES_MAX);
        InputStream more = of(new byte[3 * Input.BYTES_MAX]);

        assertThatThrownBy(() -> Input.text(more)).hasMessageContaining("the limit is");
        assertThatThrownBy(() -> Input.line(more)).hasMessageContaining("the limit is");
        assertThat(more.available()).isPositive();
    }

    @Test
    void aLineLeavesTheRestToTheNextReader() throws IOException {
        InputStream in = of("yes\r\n\nrest".getBytes(UTF_8));

        assertThat(Input.line(in)).isEqualTo("yes");
        assertThat(Input.line(in)).isEmpty();
        assertThat(Input.line(in)).isEqualTo("rest");
        assertThat(Input.line(in)).isNull();
    }
}
