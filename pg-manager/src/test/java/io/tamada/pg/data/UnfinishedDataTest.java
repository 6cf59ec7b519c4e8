package io.tamada.pg.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.CheckedDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// The leftovers of an interrupted clone or deletion.
class UnfinishedDataTest {

    @TempDir Path folder;

    private DataDirectory cluster() throws IOException {
        DataDirectory data = new DataDirectory(folder.resolve("data"));
        Files.createDirectories(data.file("global"));
        Files.createDirectories(data.file("base/1"));
        Files.createDirectories(data.file("pg_tblspc"));
        Files.writeString(data.file("PG_VERSION"), "17\n");
        Files.writeString(data.file("global/pg_control"), "control");
        Files.writeString(data.file("base/1/1259"), "table");
        return data;
    }

    @Test
    @DisabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "root ignores file permissions")
    void the_leftovers_of_a_cancelled_deletion_are_not_a_cluster() throws IOException {
        DataDirectory data = cluster();
        Path tablespace = Files.createDirectories(folder.resolve("tablespace"));
        Path locked = Files.createDirectories(tablespace.resolve("PG_17_202406281/16384"));
        Files.writeString(locked.resolve("16385"), "table");
        Files.createSymbolicLink(data.file("pg_tblspc/16383"), tablespace);
        Intent intent =
                Intent.of(Intent.Kind.CLONE, "17", data.links())
                        .covering(List.of(), List.of(tablespace));
        Files.setPosixFilePermissions(locked, PosixFilePermissions.fromString("r-x------"));

        try {
            assertThatThrownBy(() ->
                            DataRemoval.delete(data, intent, new CheckedDirectories(), "of a test"))
                    .isInstanceOf(IOException.class);
        } finally {
            Files.setPosixFilePermissions(locked, PosixFilePermissions.fromString("rwx------"));
        }

        assertThat(data.isEmpty()).isFalse();
        assertThat(data.hasData()).isFalse();
        DataRemoval.delete(data, intent, new CheckedDirectories(), "of a test");
        assertThat(data.isEmpty()).isTrue();
        assertThat(tablespace).isEmptyDirectory();
    }

    @Test
    @DisabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "root ignores file permissions")
    void unreadable_data_is_not_treated_as_missing() throws IOException {
        DataDirectory data = cluster();
        Files.setPosixFilePermissions(
                data.file("global"), PosixFilePermissions.fromString("---------"));
        try {
            assertThat(data.hasData()).isTrue();
        } finally {
            Files.setPosixFilePermissions(
                    data.file("global"), PosixFilePermissions.fromString("rwx------"));
        }
        Files.delete(data.file("global/pg_control"));
        assertThat(data.hasData()).isFalse();
        Path file = Files.writeString(folder.resolve("file"), "");
        assertThat(new DataDirectory(file).hasData()).isFalse();
    }

    @Test
    void a_base_backup_that_was_interrupted_before_its_flush_is_not_a_cluster() throws IOException {
        DataDirectory data = cluster();
        Files.writeString(data.file("backup_label"), "START WAL LOCATION: 0/2000028");
        Files.writeString(data.file("backup_manifest.tmp"), "{}");
        assertThat(data.hasData()).isFalse();
        assertThat(data.foreignEntries()).isEmpty();

        Files.writeString(data.file("postmaster.opts"), "postgres");
        assertThat(data.hasData()).as("a server has started from it").isTrue();
    }
}
