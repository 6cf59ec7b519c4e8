package io.tamada.pg.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.os.CommandRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BinariesTest {
    @TempDir private Path bin;

    private void install(String version) throws IOException {
        Path file =
                Files.writeString(
                        bin.resolve("new"),
                        "#!/bin/sh\necho 'postgres (PostgreSQL) "
                                + version
                                + "' | tee -a \"$0.runs\"\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        Files.move(file, bin.resolve("postgres"), StandardCopyOption.REPLACE_EXISTING);
    }

    private String versionUnderNewSettings() throws InterruptedException {
        ServerSettings settings =
                ServerSettings.of(
                        "demo",
                        MemberName.of("one"),
                        ConfigDocument.of(
                                Map.of(
                                        "bin_dir",
                                        bin.toString(),
                                        "data_dir",
                                        bin + "/data",
                                        "listen",
                                        "127.0.0.1:5432")),
                        ConfigDocument.EMPTY);
        return new Binaries(() -> settings).version(new CommandRunner()).majorText();
    }

    @Test
    void the_version_is_read_again_only_after_the_executable_is_replaced() throws Exception {
        install("17.2");
        assertThat(versionUnderNewSettings()).isEqualTo("17");
        assertThat(versionUnderNewSettings()).isEqualTo("17");
        assertThat(bin.resolve("postgres.runs")).content().hasLineCount(1);

        install("18.1");
        assertThat(versionUnderNewSettings()).isEqualTo("18");
    }
}
