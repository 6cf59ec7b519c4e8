package io.tamada.dcs.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.testkit.internal.Mutations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentMutationTest {

    private static final int ENTRIES = 4;

    @TempDir private Path folder;

    private static byte[] body(long index) {
        return ("entry " + index).getBytes(StandardCharsets.UTF_8);
    }

    private Segment written() throws IOException {
        Segment segment = Segment.create(folder.resolve("segment"), 1, false);
        for (int index = 1; index <= ENTRIES; index++) {
            segment.append(List.of(body(index)));
        }
        return segment;
    }

    private static void readsWhatWasWritten(Segment segment) throws IOException {
        for (long index = 1; index <= segment.lastIndex(); index++) {
            assertThat(segment.read(index)).isEqualTo(body(index));
        }
    }

    @Test
    void a_damaged_segment_opens_with_a_prefix_of_its_entries_or_not_at_all() throws Exception {
        Path path = folder.resolve("segment");
        for (boolean last : List.of(false, true)) {
            written().close();
            Mutations.check(
                    Files.readAllBytes(path),
                    150,
                    CorruptLogException.class,
                    input -> {
                        try (Segment segment = Segment.open(Files.write(path, input), last)) {
                            readsWhatWasWritten(segment);
                        }
                    });
        }
    }

    @Test
    void damage_while_a_segment_is_open_is_reported_when_the_entry_is_read() throws Exception {
        try (Segment segment = written()) {
            Mutations.check(
                    Files.readAllBytes(segment.path()),
                    300,
                    CorruptLogException.class,
                    input -> {
                        Files.write(segment.path(), input);
                        readsWhatWasWritten(segment);
                    });
        }
    }

    @Test
    void a_file_name_with_an_index_out_of_range_is_reported() throws IOException {
        Path file = Files.createFile(folder.resolve("9".repeat(20) + ".log"));
        assertThatThrownBy(() -> SegmentLog.check(folder))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining(file.toString());
    }
}
