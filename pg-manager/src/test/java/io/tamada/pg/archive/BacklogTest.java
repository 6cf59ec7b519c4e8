package io.tamada.pg.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.model.MemberName;
import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BacklogTest {

    @TempDir Path folder;

    private Backlog of(String member) throws IOException {
        Files.createDirectories(folder.resolve("pg_wal"));
        return new Backlog(new DataDirectory(folder), MemberName.of(member));
    }

    @Test
    void a_backlog_larger_than_the_size_limit_of_other_files_is_read() throws IOException {
        List<String> names =
                IntStream.range(0, 170_000)
                        .mapToObj(
                                i -> "0".repeat(16) + HexFormat.of().withUpperCase().toHexDigits(i))
                        .toList();
        Backlog backlog = of("zürich");
        backlog.replace(names);
        Files.createFile(backlog.wal.file(names.getLast()));

        assertThat(backlog.needsWal()).isTrue();
        assertThat(backlog.lost()).hasSize(names.size() - 1);
        assertThat(of("other").needsWal()).isFalse();
    }

    @Test
    void a_huge_damaged_list_keeps_the_wal() throws IOException {
        Backlog backlog = of("one");
        try (RandomAccessFile sparse = new RandomAccessFile(backlog.file().toFile(), "rw")) {
            sparse.setLength(3L << 30);
        }

        assertThat(backlog.needsWal()).isTrue();
        assertThatThrownBy(backlog::lost).hasMessageContaining("tamada.unarchived is too large");
    }
}
