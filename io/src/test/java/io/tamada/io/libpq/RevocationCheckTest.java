package io.tamada.io.libpq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.limits.Input;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevocationCheckTest {

    @Test
    void only_a_list_that_cannot_be_read_refuses_the_login(@TempDir Path folder)
            throws IOException {
        byte[] half = new byte[Input.BYTES_MAX / 2 + 1];
        String file = Files.write(folder.resolve("root.crl"), half).toString();
        assertThat(RevocationCheck.find(file, folder.toString())).hasSize(1);

        Files.write(folder.resolve("0a1b2c3d.r0"), half);
        assertThat(RevocationCheck.find(file, folder.toString())).hasSize(2);

        Files.write(folder.resolve("0a1b2c3d.r1"), new byte[Input.BYTES_MAX + 1]);

        assertThatThrownBy(() -> RevocationCheck.find(file, folder.toString()))
                .hasMessageContaining("too large");
    }
}
