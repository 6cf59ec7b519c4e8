package io.tamada.pg.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.config.file.RestoreGate;
import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Calls the script as a standby does.
class RestoreGateTest {

    private static final int SIZE = 1 << 20;
    private static final int PAGE = 8192;
    private static final long START = (1L << 32) + 3L * SIZE;
    private static final String SEGMENT = "000000010000000100000003";
    private static final String TARGET = "pg_wal/RECOVERYXLOG";

    @TempDir private Path folder;
    private Path data;
    private Path archive;
    private RestoreGate gate;

    @BeforeEach
    void install() throws IOException {
        data = folder.resolve("it's 100% data");
        archive = Files.createDirectory(folder.resolve("archive"));
        Files.createDirectories(data.resolve("pg_wal/archive_status"));
        Files.createDirectory(data.resolve("pg_snapshots"));
        Files.createFile(data.resolve("standby.signal"));
        gate = new RestoreGate(new DataDirectory(data));
        gate.install();
    }

    /// Returns a segment with this much WAL.
    ///
    /// @param recycled whether the rest is older WAL, and not zeros
    private static byte[] segment(long start, int length, boolean recycled) {
        byte[] bytes = recycled ? segment(start - 2L * SIZE, SIZE, false) : new byte[SIZE];
        ByteBuffer wal = ByteBuffer.allocate(SIZE).order(ByteOrder.nativeOrder());
        new Random(start).nextBytes(wal.array());
        for (int page = 0; page < SIZE; page += PAGE) {
            wal.putLong(page + 8, start + page);
        }
        wal.putInt(32, SIZE).putInt(36, PAGE);
        System.arraycopy(wal.array(), 0, bytes, 0, length);
        return bytes;
    }

    private int run(String command, String name, String target) throws Exception {
        Files.deleteIfExists(data.resolve(target));
        return new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        ArchiveCommands.expandPlaceholders(gate.wrap(command), name, target))
                .directory(data.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    private boolean restores(String name) throws Exception {
        return run("ln '" + archive + "/%f' %p", name, TARGET) == 0;
    }

    @ParameterizedTest
    @CsvSource({
        // The standby's WAL, the archive's, whether older WAL follows that, and the result.
        "50000, 49990, false, false",
        "50000, 50000, false, false",
        "1048576, 1048576, false, true",
        "50000, 50010, false, true",
        "50000, 20000, false, false",
        "50000, 20000, true, false",
        "50000, 0, false, false",
        "50000, 0, true, false",
        "49152, 49200, false, true",
        "1048576, 1048570, false, false",
        "1048570, 1048576, false, true",
        "0, 100, false, true"
    })
    void the_archives_file_is_refused_if_it_has_less_wal(
            int own, int theirs, boolean recycled, boolean used) throws Exception {
        Files.write(data.resolve("pg_wal").resolve(SEGMENT), segment(START, own, true));
        Files.write(archive.resolve(SEGMENT), segment(START, theirs, recycled));

        assertThat(restores(SEGMENT)).isEqualTo(used);
    }

    @Test
    void a_damaged_segment_is_replaced_at_the_first_request() throws Exception {
        byte[] damaged = segment(START, SIZE, false);
        damaged[30_000]++;
        Files.write(data.resolve("pg_wal").resolve(SEGMENT), damaged);
        Files.write(
                data.resolve("pg_wal/000000010000000100000004"), segment(START + SIZE, 99, true));
        Files.write(archive.resolve(SEGMENT), segment(START, SIZE, false));

        assertThat(restores(SEGMENT)).isTrue();
    }

    @Test
    void the_segment_of_a_parent_timeline_ends_at_the_fork() throws Exception {
        byte[] abandoned = segment(START, SIZE, false);
        Files.write(archive.resolve(SEGMENT), abandoned);
        Files.write(archive.resolve("000000010000000100000004"), segment(START + SIZE, 99, false));
        Files.writeString(data.resolve("pg_wal/00000002.history"), "1\t1/305000\tno target\n");

        assertThat(restores("000000020000000100000003")).isFalse();
        assertThat(restores(SEGMENT)).as("PostgreSQL would archive a restored file").isFalse();
        assertThat(data.resolve("pg_wal/" + SEGMENT))
                .hasBinaryContent(Arrays.copyOf(Arrays.copyOf(abandoned, 0x5000), SIZE));
        assertThat(data.resolve("pg_wal/archive_status/" + SEGMENT + ".done")).exists();
        assertThat(archive.resolve(SEGMENT)).hasBinaryContent(abandoned);
        assertThat(restores("000000020000000100000004")).isFalse();
        assertThat(restores("000000010000000100000004")).isFalse();

        assertThat(restores(SEGMENT)).as("for a server that ignores timeline 2").isTrue();
        assertThat(data.resolve(TARGET)).hasBinaryContent(abandoned);
    }

    @Test
    void a_wal_sender_that_has_the_segment_open_sees_it_end_at_the_fork() throws Exception {
        Path own = Files.write(data.resolve("pg_wal/" + SEGMENT), segment(START, 0x1000, false));
        Files.write(archive.resolve(SEGMENT), segment(START, SIZE, false));
        Files.writeString(data.resolve("pg_wal/00000002.history"), "1\t1/305000\tno target\n");

        try (InputStream sender = Files.newInputStream(own)) {
            assertThat(restores("000000020000000100000003")).isFalse();
            assertThat(restores(SEGMENT)).isFalse();

            assertThat(sender.readAllBytes()).isEqualTo(segment(START, 0x5000, false));
        }
    }

    @Test
    void every_request_reaches_the_archive() throws Exception {
        Files.write(archive.resolve(SEGMENT), segment(START, SIZE, false));
        Files.writeString(archive.resolve("00000002.history"), "1\t1/305000\tno target\n");

        assertThat(run("cp " + archive + "/%f %p", "00000002.history", "pg_wal/RECOVERYHISTORY"))
                .isZero();
        assertThat(restores(SEGMENT)).isTrue();
    }

    @Test
    void a_copy_without_the_script_runs_the_command() throws Exception {
        Files.write(archive.resolve(SEGMENT), segment(START, SIZE, false));
        Files.delete(data.resolve("tamada.restore"));

        assertThat(restores(SEGMENT)).isTrue();
        assertThat(run("exit 200", SEGMENT, TARGET)).isEqualTo(200);
    }

    /// `pg_rewind` runs the first line of the setting, with an absolute path, in any directory.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    pg data       | echo %f >"%p"
                    it's (data)   | echo %f >"%p"
                    it's data     | echo "%%p \\"" '"' >/dev/null; echo %f >"%p.new" && mv "%p.new" "%p"
                    $x "data" `x` | echo %f >'%p'
                    $x data       | echo \\" >/dev/null; echo %f >'%p' # it's done
                    pg data       | exec sh -c 'echo %f >"%p"'
                    data          | ~echo %f >%p\n~
                    data          | ~echo %f >%p\necho 'done'~
                    """)
    void pg_rewind_gets_every_command_and_path_that_works_bare(String directory, String command)
            throws Exception {
        Path target = Files.createDirectory(folder.resolve(directory)).resolve(SEGMENT);
        for (String setting : List.of(command, gate.wrap(command))) {
            for (Path workingDirectory : List.of(folder, data)) {
                Files.deleteIfExists(target);
                String line = setting.lines().findFirst().orElseThrow();
                Process process =
                        new ProcessBuilder(
                                        "/bin/sh",
                                        "-c",
                                        ArchiveCommands.expandPlaceholders(
                                                line, SEGMENT, target.toString()))
                                .directory(workingDirectory.toFile())
                                .start();

                assertThat(process.waitFor()).as(setting).isZero();
                assertThat(target).hasContent(SEGMENT);
            }
        }
        assertThat(RestoreGate.unwrap(gate.wrap(command))).isEqualTo(command);
    }

    @Test
    void the_setting_that_an_earlier_release_has_written_is_read_and_runs() throws Exception {
        String setting =
                "exec /bin/sh '%s/tamada.restore' %%f %%p 'echo '\\''%%f'\\'' >%%p'"
                        .formatted(data.toString().replace("'", "'\\''").replace("%", "%%"));
        String target = "pg_wal/RECOVERYHISTORY";

        assertThat(RestoreGate.unwrap(setting)).isEqualTo("echo '%f' >%p");
        assertThat(
                        new ProcessBuilder(
                                        "/bin/sh",
                                        "-c",
                                        ArchiveCommands.expandPlaceholders(
                                                setting, "00000002.history", target))
                                .directory(data.toFile())
                                .start()
                                .waitFor())
                .isZero();
        assertThat(data.resolve(target)).hasContent("00000002.history");
    }

    @Test
    void other_callers_get_the_archive_as_it_is() throws Exception {
        assertThat(
                        run(
                                "exit 7",
                                SEGMENT,
                                data.resolve("pg_wal/" + SEGMENT).getFileName().toString()))
                .isEqualTo(7);

        Files.move(data.resolve("standby.signal"), data.resolve("recovery.signal"));
        assertThat(run("exit 7", SEGMENT, TARGET)).isEqualTo(7);
    }

    @Test
    void the_command_and_its_exit_status_are_unchanged() throws Exception {
        String command = "printf '%%s' \"it's $((1 + 1))\" %f >said\nexit 200";

        assertThat(run(command, SEGMENT, TARGET)).isEqualTo(200);
        assertThat(data.resolve("said")).hasContent("it's 2" + SEGMENT);
        assertThat(RestoreGate.unwrap(gate.wrap(gate.wrap(command)))).isEqualTo(command);
    }

    @Test
    void a_command_that_postgres_would_cut_off_is_left_as_it_is() throws IOException {
        String command = "fetch %f %p # " + "x".repeat(930);
        Files.writeString(data.resolve("PG_VERSION"), "16\n");
        assertThat(gate.wrap(command)).isEqualTo(command);
        assertThat(gate.isBypassedBy(command, true)).isTrue();

        Files.writeString(data.resolve("PG_VERSION"), "17\n");
        assertThat(gate.wrap(command)).isNotEqualTo(command);
        assertThat(gate.isBypassedBy(command, true)).isFalse();
        assertThat(gate.isBypassedBy(command, false)).as("from an included file").isTrue();
    }

    @Test
    void placeholders_are_filled_as_postgres_fills_them() {
        assertThat(ArchiveCommands.expandPlaceholders("cp %p /a/%f; echo 100%% %r %x", "W", "/p$1"))
                .isEqualTo("cp /p$1 /a/W; echo 100% 000000010000000000000001 %x");
    }
}
