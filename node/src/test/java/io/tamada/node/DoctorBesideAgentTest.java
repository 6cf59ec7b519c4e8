package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.os.RuntimeFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class DoctorBesideAgentTest {
    @TempDir private Path directory;

    @Test
    void the_port_of_a_running_agent_is_not_reported_even_if_its_api_is_unusable()
            throws IOException {
        DoctorFixture practice = new DoctorFixture(directory.resolve("node"));
        Path lease = RuntimeFiles.lease(practice.data);
        try (ServerSocket api = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2"))) {
            // Nothing listens at connect_address.
            practice.yaml =
                    practice.yaml.replaceFirst(
                            "listen: .*", "listen: 127.0.0.2:" + api.getLocalPort());
            try (RandomAccessFile _ = new RandomAccessFile(lease.toFile(), "rw")) {
                assertThat(practice.examine()).noneMatch(found -> found.contains("is in use"));
            }
            try (RandomAccessFile _ = new RandomAccessFile(lease.toFile(), "r")) {
                assertThat(practice.examine())
                        .as("beside a lease guard whose agent has gone")
                        .anyMatch(found -> found.contains("is in use"));
            }
        } finally {
            Files.deleteIfExists(lease);
        }
    }
}
