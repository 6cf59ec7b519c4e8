package io.tamada.dist.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.harness.Shell;
import io.tamada.harness.Shell.Result;
import io.tamada.testkit.FreePorts;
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

/// Replicas from WAL-G's backups, with a script in place of WAL-G before a real server.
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

    /// @param backups what it lists; nothing: it fails
    private void walG(String backups) throws IOException {
        Path program = folder.resolve("wal-g");
        Files.writeString(
                program,
                """
                #!/bin/sh
                case $1 in
                    backup-list) [ -n '%s' ] && echo '%s' ;;
                    backup-fetch) mkdir -p "$2" && echo "$3 with $WALG_PREFIX" >"$2/restored" && ln -s /nowhere "$2/pg_wal" ;;
                esac
                """
                        .formatted(backups, backups));
        assertThat(program.toFile().setExecutable(true)).isTrue();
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
    void takesTheBackupThatIsNearEnoughAndLeavesOneThatIsNot() throws Exception {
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
    void withoutAPrimaryTheBackupIsTakenWhenThatIsAllowed() throws Exception {
        walG(backup("16777216", 1000));
        String nobody = "--connstring=host=" + folder + " port=1 dbname=postgres";

        assertThat(restore("replica", nobody).code()).isEqualTo(1);
        assertThat(restore("replica", nobody, "--no_leader=1").code()).isZero();
        assertThat(restore("another", "--connstring=").code()).isZero();
    }

    @Test
    void aWrongCallTouchesNothingAndNeedNotBeTriedAgain() throws Exception {
        assertThat(restore("replica"))
                .isEqualTo(new Result(2, "", "tamada-wal-g: wal-g is not in PATH\n"));
        walG(backup("16777216", 1000));
        Result ended = restore("replica", "--threshold_megabytes=10GB");
        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.both()).contains("'10GB' is not an integer").hasLineCount(1);
        assertThat(folder.resolve("replica")).doesNotExist();
    }

    @Test
    void whatFailsIsTriedAgainLaterAndWhatIsMissingIsNot() throws Exception {
        walG("");
        assertThat(restore("replica", "--connstring=" + connection).code()).isEqualTo(1);
        walG("[]");
        assertThat(restore("replica", "--connstring=" + connection).code()).isEqualTo(2);
    }
}
