package io.tamada.pg.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.io.file.InputReader;
import io.tamada.pg.config.file.ConfigFileWriter;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.PostmasterFile;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.timeline.OriginFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeFilesTest {

    private static final MemberName NAME = MemberName.of("one");

    @TempDir Path folder;

    /// Creates a sparse file that no array can hold.
    private static void huge(Path file) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength(3L << 30);
        }
    }

    @Test
    void a_huge_file_is_treated_like_a_damaged_one() throws IOException {
        DataDirectory data = new DataDirectory(folder);
        huge(SideFile.START_RECORD.of(folder));
        huge(SideFile.ORIGIN.of(folder));
        huge(data.file("PG_VERSION"));
        huge(data.file("postmaster.pid"));

        assertThat(StartRecord.read(data, NAME)).isNull();
        assertThat(OriginFile.read(data)).isNull();
        assertThat(data.version()).isEqualTo(PgVersion.UNKNOWN);
        assertThatThrownBy(() -> PostmasterFile.load(folder))
                .hasMessageContaining("postmaster.pid is too large");
        assertThatThrownBy(() -> InputReader.stored(SideFile.ORIGIN.of(folder)))
                .hasMessageContaining("tamada.origin is too large");
    }

    @Test
    void an_oversized_hba_file_is_copied_to_a_clone() throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        Path etc = Files.createDirectory(folder.resolve("etc"));
        ConfigDocument section =
                ConfigDocument.of(
                        Map.of(
                                "listen", "127.0.0.1:5432",
                                "data_dir", data.toString(),
                                "config_dir", etc.toString()));
        ServerSettings settings = ServerSettings.of("demo", NAME, section, ConfigDocument.EMPTY);
        ConfigFiles files = new ConfigFiles(() -> settings, new DataDirectory(data));
        Path rules = folder.resolve("rules");
        Files.writeString(rules, "host all all 10.0.0.1/32 md5\n".repeat(2 * Input.LINES_MAX));
        Files.copy(rules, files.hba());

        new ConfigFileWriter(files).saveBackups();
        Files.delete(files.hba());
        new ConfigFileWriter(files).restoreBackups();

        assertThat(Files.mismatch(rules, files.hba())).isEqualTo(-1);
        assertThat(Files.getPosixFilePermissions(files.hba()))
                .doesNotContain(PosixFilePermission.OTHERS_READ);
    }
}
