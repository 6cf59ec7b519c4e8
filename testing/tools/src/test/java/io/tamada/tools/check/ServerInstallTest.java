package io.tamada.tools.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class ServerInstallTest {

    @Test
    void a_cache_that_is_not_writable_is_named_and_nothing_is_unpacked(
            @TempDir Path cache, @TempDir Path work) throws Exception {
        Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("r-x------"));
        assumeFalse(Files.isWritable(cache), "root can write to every directory");
        Path script = Path.of("../../dev/servers/install").toAbsolutePath();
        ProcessBuilder command = new ProcessBuilder(script.toString(), "etcd");
        command.environment().put("TAMADA_SERVERS", cache.toString());

        Process install = command.directory(work.toFile()).redirectErrorStream(true).start();

        assertThat(install.inputReader().readAllAsString()).contains("cannot write to " + cache);
        assertThat(install.waitFor()).isEqualTo(1);
        assertThat(work).isEmptyDirectory();
    }
}
