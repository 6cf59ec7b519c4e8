package io.tamada.pg.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.StorageFault;
import io.tamada.pg.ClassPaths;
import io.tamada.pg.TestServer;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The storage probe on real in-memory file systems that are healthy, full or read-only.
@Tag("integration")
class StorageProbeTest {

    @TempDir Path folder;

    private static DataDirectory dataIn(Path place) throws IOException {
        Path data = Files.createDirectories(place.resolve("data"));
        Files.createDirectories(data.resolve("global"));
        Files.createDirectories(data.resolve("pg_wal"));
        Files.writeString(data.resolve("PG_VERSION"), "15\n");
        Files.writeString(data.resolve("global/pg_control"), "");
        return new DataDirectory(data);
    }

    private static StorageProbe probe(DataDirectory data, Runnable changed) {
        StorageProbe probe =
                new StorageProbe(
                        new Background(TestServer.TIME),
                        new DataCreation(),
                        data,
                        Optional::empty,
                        changed);
        probe.start();
        return probe;
    }

    @Test
    void a_healthy_disk_has_no_fault_and_the_probe_leaves_no_file() throws Exception {
        DataDirectory data = dataIn(folder);
        AtomicInteger news = new AtomicInteger();
        try (StorageProbe probe = probe(data, news::incrementAndGet)) {
            assertThat(probe.fault()).isNull();
            for (int i = 0; i < 50; i++) {
                TestServer.pause();
                // That a disk takes its time is no fault that was found.
                assertThat(probe.fault()).matches(fault -> fault == null || !fault.answers());
            }
        }
        assertThat(news).hasValue(0);
        Eventually.await(
                "nothing is left",
                () -> {
                    assertThat(data.walDirectory()).isEmptyDirectory();
                    return true;
                });
    }

    /// The same JVM can't mount anything; one of its own in a name space can.
    @Test
    void a_full_or_read_only_disk_is_reported_until_it_recovers() throws Exception {
        CommandRunner runner = new CommandRunner();
        String[] space = {"unshare", "--user", "--map-root-user", "--mount"};
        Assumptions.assumeTrue(
                runner.run(Command.of(space).plus(List.of("true")), Duration.ofSeconds(10))
                        .succeeded(),
                "name spaces are not allowed here");
        CommandResult result =
                runner.run(
                        Command.of(space)
                                .plus(
                                        List.of(
                                                ProcessHandle.current()
                                                        .info()
                                                        .command()
                                                        .orElseThrow(),
                                                "-cp",
                                                ClassPaths.ofTests(),
                                                SmallDisk.class.getName(),
                                                folder.toString())),
                        Duration.ofMinutes(3));
        assertThat(result.succeeded()).as(result.out() + result.err()).isTrue();
    }

    /// Run in a mount name space of its own, as root there.
    static final class SmallDisk {

        private SmallDisk() {}

        public static void main(String[] arguments) throws Exception {
            Path disk = Path.of(arguments[0]);
            shell("mount -t tmpfs -o size=40m tmpfs " + disk);
            try (StorageProbe probe = probe(dataIn(disk), () -> {})) {
                assertThat(probe.fault()).isNull();

                Path ballast = disk.resolve("ballast");
                Files.write(ballast, new byte[30 << 20]);
                await(probe, "is full: 9 MB left");
                shell("dd if=/dev/zero of=" + disk + "/rest bs=4k status=none || true");
                await(probe, "No space left on device");
                Files.delete(ballast);
                Files.delete(disk.resolve("rest"));
                awaitWell(probe);

                shell("mount -o remount,bind,ro " + disk);
                await(probe, "Read-only file system");
                shell("mount -o remount,bind,rw " + disk);
                awaitWell(probe);
            }
        }

        private static void await(StorageProbe probe, String words) {
            TestServer.awaitTrue(
                    words,
                    () -> {
                        StorageFault fault = probe.fault();
                        return fault != null && fault.answers() && fault.problem().contains(words);
                    });
        }

        private static void awaitWell(StorageProbe probe) {
            TestServer.awaitTrue("no fault", () -> probe.fault() == null);
        }

        private static void shell(String line) throws InterruptedException {
            CommandResult result =
                    new CommandRunner()
                            .run(Command.of("/bin/sh", "-c", line), Duration.ofSeconds(20));
            assertThat(Objects.requireNonNull(result).succeeded())
                    .as(result.problem(line))
                    .isTrue();
        }
    }
}
