package io.tamada.dist.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.harness.Shell;
import io.tamada.harness.Shell.Result;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Creates replicas from WAL-G backups of a real server. A script replaces WAL-G.
@Tag("integration")
class WalGTest {

    @TempDir private Path folder;

    private Path programs;
    private Path data;
    private String connection;
    private String environmentPath;

    @BeforeEach
    void start() throws Exception {
        programs = Programs.postgres();
        data = folder.resolve("primary");
        int port = FreePorts.next(1).getFirst();
        connection = "host=" + folder + " port=" + port + " user=postgres dbname=postgres";
        postgres("initdb", "-N", "-U", "postgres", "-D", data.toString());
        postgres(
                "pg_ctl",
                "-w",
                "-l",
                folder.resolve("log").toString(),
                "-o",
                "-p " + port + " -h '' -k " + folder,
                "-D",
                data.toString(),
                "start");
        environmentPath = folder + ":" + programs + ":" + System.getenv("PATH");
    }

    @AfterEach
    void stop() throws Exception {
        postgres("pg_ctl", "-m", "immediate", "-D", data.toString(), "stop");
    }

    private void postgres(String program, String... arguments)
            throws IOException, InterruptedException {
        new Shell(Integrations.DIRECTORY, Map.of())
                .run(programs.resolve(program), List.of(arguments));
    }

    /// Like WAL-G, it refuses a directory that is not empty, and fails to give details if a backup
    /// lacks its metadata.
    ///
    /// @param backups what it lists; nothing: it fails
    private void walG(String backups) throws IOException {
        Files.writeString(folder.resolve("list"), backups);
        program(
                "wal-g",
                """
                case $1 in
                    backup-list) [ "$2" != --detail -o ! -e no-metadata ] && grep . list ;;
                    backup-fetch)
                        mkdir -p "$2" && [ -z "$(ls -A "$2")" ] || exit 1
                        echo "$3 with $WALG_PREFIX" >"$2/restored" && ln -s /nowhere "$2/pg_wal" && ! rm breaks 2>/dev/null ;;
                esac
                """);
    }

    private void program(String name, String script) throws IOException {
        Path program =
                Files.writeString(
                        folder.resolve(name), "#!/bin/sh\ncd '" + folder + "'\n" + script);
        assertThat(program.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void an_interrupted_fetch_a_delta_a_long_list_and_missing_metadata_are_no_obstacles()
            throws Exception {
        String entry =
                "{'backup_name': 'base_%s', 'time': '2026-0%d-01T00:00:00Z', 'wal_file_name': '000000010000000000000001'%s}"
                        .replace('\'', '"');
        String full = entry.formatted("it's", 1, ", \"uncompressed_size\": 1000000000000");
        walG(
                "["
                        + (full + ",").repeat(2000)
                        + entry.formatted("2_D_1", 2, ", \"uncompressed_size\": 1")
                        + "]");
        Files.createFile(folder.resolve("breaks"));
        assertThat(restore("replica", "--connstring=" + connection, "--retries=1").code()).isZero();

        assertThat(restore("replica").code()).as("files that were there before").isEqualTo(1);
        assertThat(folder.resolve("replica/restored")).exists();

        walG("[" + entry.formatted("1", 1, "") + "]");
        Files.createFile(folder.resolve("no-metadata"));
        assertThat(restore("other", "--connstring=" + connection, "--threshold_megabytes=1").code())
                .isEqualTo(2);
        assertThat(restore("other", "--connstring=" + connection).code()).isZero();
    }

    /// WAL-E lists in Python's `excel-tab` format, and takes its options before the command.
    @Test
    void patronis_command_uses_wal_e_where_that_is_installed() throws Exception {
        walG(backup("16777216", 1L << 40));
        Files.writeString(
                folder.resolve("table"),
                """
                name last_modified expanded_size_bytes wal_segment_backup_start wal_segment_offset_backup_start wal_segment_backup_stop wal_segment_offset_backup_stop\r
                base_1 2026-01-01T00:00:00.000Z 1000000000 000000010000000000000001 00000040 000000010000000000000001 00000240\r
                """
                        .replace(' ', '\t'));
        program(
                "wal-e",
                """
                case $* in
                    '--aws-instance-profile backup-list --detail LATEST') cat table ;;
                    '--aws-instance-profile backup-fetch '*' LATEST') mkdir "$3" && touch "$3/by-wal-e" ;;
                    *) exit 2 ;;
                esac
                """);
        for (int iam = 0; iam < 2; iam++) {
            Result result =
                    Integrations.script(
                            Map.of("PATH", environmentPath),
                            "../compat/patroni_wale_restore",
                            "--datadir=" + folder.resolve("replica" + iam),
                            "--connstring=" + connection,
                            "--retries=0",
                            "--use_iam=" + iam);
            assertThat(result.code()).as(result.both()).isZero();
        }
        assertThat(folder.resolve("replica1/by-wal-e")).exists();
        assertThat(folder.resolve("replica1/pg_wal")).isDirectory();
        assertThat(folder.resolve("replica0/restored"))
                .as("WAL-G follows a WAL-E that fails")
                .exists();
    }

    private static String backup(String start, long size) {
        return "[{\"backup_name\": \"old\", \"start_time\": \"2026-01-01T00:00:00Z\", \"start_lsn\": 0, \"uncompressed_size\": 1},"
                + " {\"backup_name\": \"new\", \"start_time\": \"2026-02-01T00:00:00Z\", \"start_lsn\": "
                + start
                + ", \"uncompressed_size\": "
                + size
                + "}]";
    }

    private Result restore(String to, String... more) throws IOException, InterruptedException {
        Path settings = Files.createDirectories(folder.resolve("env"));
        Files.writeString(settings.resolve("WALG_PREFIX"), "s3://place\n");
        return Integrations.script(
                Map.of("PATH", environmentPath),
                "tamada-wal-g",
                Stream.concat(
                                Stream.of(
                                        "--scope=demo",
                                        "--role=replica",
                                        "--datadir=" + folder.resolve(to),
                                        "--envdir=" + settings,
                                        "--retries=0"),
                                Stream.of(more))
                        .toArray(String[]::new));
    }

    @Test
    void a_backup_is_restored_only_if_it_is_recent_enough() throws Exception {
        walG(backup("16777216", 1L << 40));
        assertThat(restore("replica", "--connstring=" + connection).code()).isZero();
        assertThat(folder.resolve("replica/restored")).hasContent("LATEST with s3://place");
        assertThat(folder.resolve("replica/pg_wal")).isDirectory();

        walG(backup("\"0/1000000\"", 1000));
        Result far = restore("other", "--connstring=" + connection);
        assertThat(far.code()).isEqualTo(2);
        assertThat(far.both()).contains("cloning the primary is faster");
        assertThat(folder.resolve("other")).doesNotExist();
    }

    @Test
    void without_a_primary_the_backup_is_restored_if_that_is_allowed() throws Exception {
        walG(backup("16777216", 1000));
        String nobody = "--connstring=host=" + folder + " port=1 dbname=postgres";

        assertThat(restore("replica", nobody).code()).isEqualTo(1);
        assertThat(restore("replica", nobody, "--no_leader=1").code()).isZero();
        assertThat(restore("another", "--connstring=").code()).isZero();
    }

    @Test
    void invalid_arguments_change_nothing_and_are_not_retried() throws Exception {
        assertThat(restore("replica"))
                .isEqualTo(new Result(2, "", "tamada-wal-g: wal-g is not in PATH\n"));
        walG(backup("16777216", 1000));
        Result ended = restore("replica", "--threshold_megabytes=10GB");
        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.both()).contains("'10GB' is not an integer").hasLineCount(1);
        assertThat(folder.resolve("replica")).doesNotExist();
    }

    @Test
    void a_failure_is_retried_but_a_missing_backup_is_not() throws Exception {
        walG("");
        assertThat(restore("replica", "--connstring=" + connection).code()).isEqualTo(1);
        walG("[]");
        assertThat(restore("replica", "--connstring=" + connection).code()).isEqualTo(2);
    }
}
