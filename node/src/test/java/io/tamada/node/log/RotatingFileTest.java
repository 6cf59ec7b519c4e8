package io.tamada.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotatingFileTest {

    @Test
    void by_default_other_users_can_read_no_file(@TempDir Path directory) throws IOException {
        try (RotatingFile log = new RotatingFile(directory.resolve("log"), 1, 1, -1)) {
            log.append("first\n");
            log.append("second\n");
        }

        for (String name : new String[] {"log", "log.1"}) {
            assertThat(Files.getPosixFilePermissions(directory.resolve(name)))
                    .doesNotContain(PosixFilePermission.OTHERS_READ);
        }
    }
}
