package io.tamada.dcs.raft;

import static io.tamada.dcs.raft.RaftGroupTest.keys;
import static io.tamada.dcs.raft.RaftGroupTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.raft.wire.GroupSecret;
import io.tamada.dcs.raft.wire.Network;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node whose disk was full takes part again when there is room: on a real disk, in memory.
@Tag("integration")
class FullDiskTest {

    @TempDir Path folder;

    /// This JVM can't mount anything; one of its own in a name space can.
    @Test
    void a_node_whose_disk_was_full_takes_part_again() throws Exception {
        List<String> space = List.of("unshare", "--user", "--map-root-user", "--mount");
        Assumptions.assumeTrue(run(space, "true") == 0, "name spaces are not allowed here");
        int code =
                run(
                        space,
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        // It reserves its ports among this user's, not among those of the real
                        // root.
                        "-Duser.name=" + System.getProperty("user.name"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallDisk.class.getName(),
                        folder.toString());
        assertThat(code).as(Files.readString(folder.resolve("out"))).isZero();
    }

    private int run(List<String> space, String... command) throws Exception {
        List<String> all = new ArrayList<>(space);
        all.addAll(List.of(command));
        Process process =
                new ProcessBuilder(all)
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("out").toFile())
                        .start();
        if (!process.waitFor(90, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
        return process.exitValue();
    }

    /// Run in a mount name space of its own, as root there.
    static final class SmallDisk {

        private SmallDisk() {}

        @SuppressWarnings("SystemExitOutsideMain")
        public static void main(String[] arguments) throws Exception {
            Path folder = Path.of(arguments[0]);
            RaftGroup group = new RaftGroup(3, folder);
            Path disk = folder.resolve("raft-127.0.0.1_" + group.address(0).port());
            Files.createDirectory(disk);
            int mounted =
                    new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", "" + disk)
                            .inheritIO()
                            .start()
                            .waitFor();
            assertThat(mounted).isZero();
            List<RaftStore> stores = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                RaftSettings settings = group.settings(i);
                stores.add(
                        RaftProvider.node(
                                settings,
                                new Network(GroupSecret.of(settings.password()), null),
                                GroupFormation.Quorum.ALL,
                                "",
                                RaftGroup.PATHS,
                                RaftGroup.TIME));
            }
            write(stores.get(1), "before");

            Path ballast = disk.resolve("ballast");
            fill(ballast);
            for (int i = 0; i < 20; i++) {
                write(stores.get(1), "meanwhile" + i, "x".repeat(2000));
            }
            assertThat(keys(stores.get(0))).contains("before", "meanwhile19");

            Files.delete(ballast);
            // Two of three are a majority only if one of them is the node that was broken.
            stores.get(2).close();
            write(stores.get(1), "after");
            assertThat(keys(stores.get(0))).contains("before", "meanwhile19", "after");
            stores.get(0).close();
            stores.get(1).close();
            System.exit(0);
        }

        private static void fill(Path ballast) throws IOException {
            byte[] block = new byte[4096];
            try (OutputStream out = Files.newOutputStream(ballast)) {
                while (true) {
                    out.write(block);
                }
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("No space left");
            }
        }
    }
}
