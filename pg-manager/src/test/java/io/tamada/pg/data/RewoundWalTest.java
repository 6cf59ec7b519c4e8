package io.tamada.pg.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RewoundWalTest {

    private static final int SIZE = 1 << 20;

    @TempDir private Path data;
    private Path wal;

    @BeforeEach
    void createDirectories() throws IOException {
        wal = data.resolve("pg_wal");
        Files.createDirectories(wal.resolve("archive_status"));
    }

    private static byte[] walUpTo(int end) {
        byte[] bytes = new byte[SIZE];
        Arrays.fill(bytes, 0, end, (byte) 1);
        return bytes;
    }

    private Path segment(int timeline, int number) throws IOException {
        return Files.write(wal.resolve("%08X%016X".formatted(timeline, number)), walUpTo(SIZE));
    }

    private void erase(int latest, String history, Map<Timeline, Lsn> former) throws IOException {
        RewoundWal.erase(
                new DataDirectory(data),
                SIZE,
                Timeline.of(latest),
                DataDirectory.parseHistory(history),
                former);
    }

    @Test
    void only_the_wal_of_the_sources_history_is_left() throws IOException {
        Path shared = segment(1, 2);
        Path fork = segment(1, 3);
        Path inArchive = Files.createLink(data.resolve("archived"), fork);
        Path ready =
                Files.createFile(wal.resolve("archive_status/" + fork.getFileName() + ".ready"));
        Path later = segment(1, 4);
        Path foreign = segment(2, 3);
        Path source = segment(3, 3);

        erase(3, "1\t0/305000\tno target\n", Map.of(Timeline.of(2), Lsn.parse("0/306000")));

        assertThat(shared).hasBinaryContent(walUpTo(SIZE));
        assertThat(source).hasBinaryContent(walUpTo(SIZE));
        assertThat(fork).hasBinaryContent(walUpTo(0x5000));
        assertThat(inArchive).hasBinaryContent(walUpTo(SIZE));
        assertThat(ready).doesNotExist();
        assertThat(wal.resolve("archive_status/" + fork.getFileName() + ".done")).exists();
        assertThat(later).doesNotExist();
        assertThat(foreign).doesNotExist();
    }

    @Test
    void a_timeline_ends_where_a_later_recovery_left_it() throws IOException {
        Path fork = segment(1, 3);

        erase(3, "1\t0/305000\tsecond point\n2\t0/302000\tfirst point\n", Map.of());

        assertThat(fork).hasBinaryContent(walUpTo(0x2000));
    }

    @Test
    void wal_of_a_different_timeline_with_the_same_number_is_removed() throws IOException {
        String history = "1\t0/305000\tno target\n2\t0/700100\tno target\n";
        Path first = segment(2, 3);

        erase(3, history, Map.of(Timeline.of(2), Lsn.parse("0/305000")));
        assertThat(first).exists();

        erase(3, history, Map.of(Timeline.of(2), Lsn.parse("0/304000")));
        assertThat(first).doesNotExist();
    }
}
