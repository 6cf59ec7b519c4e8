package io.tamada.dist.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.dist.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With the distribution's configuration for vip-manager, the host has the cluster's address while
/// its member leads. keepalived's configuration needs root, so `dev/test/package` runs it.
@Tag("integration")
@Tag("full")
class VirtualAddressTest {

    /// A network, and processes, that end with the script. Its root is nobody elsewhere.
    private static final List<String> APART =
            List.of(
                    "unshare",
                    "--user",
                    "--map-root-user",
                    "--net",
                    "--pid",
                    "--fork",
                    "--kill-child",
                    "--mount-proc");

    private static final Path INTEGRATIONS = Path.of("src/main/dist/integrations");

    @TempDir private Path folder;

    @Test
    void vip_manager_follows_the_leaders_key() throws Exception {
        Path vipManager = Programs.unpacked("vip-manager", "usr/bin/vip-manager");
        write("vip-manager", Files.readString(INTEGRATIONS.resolve("vip-manager/vip-manager")));
        // As Debian's unit does it.
        write(
                "start",
                """
                . ./vip-manager
                exec '%s' --ip="$VIP_IP" --interface="$VIP_IFACE" --trigger-key="$VIP_KEY" --trigger-value="$VIP_HOST" \
                    --dcs-type="$VIP_TYPE" --dcs-endpoints="$VIP_ENDPOINT" --netmask="$VIP_MASK"
                """
                        .formatted(vipManager));
        Path etcd = Programs.unpacked("etcd", "usr/bin/etcd");
        assumeTrue(run(APART, "ip", "link").isEmpty(), "networks of one's own aren't allowed here");
        write(
                "node.yml",
                """
                scope: demo
                name: node1
                restapi: {listen: '127.0.0.1:8008', connect_address: '127.0.0.1:8008'}
                etcd: {host: '10.0.0.1:2379'}
                bootstrap: {initdb: [{encoding: UTF8}, {locale: C}]}
                postgresql:
                  listen: 127.0.0.1:5432
                  connect_address: 127.0.0.1:5432
                  data_dir: %1$s/data
                  bin_dir: %2$s
                  pgpass: %1$s/pgpass
                  parameters: {unix_socket_directories: %1$s, shared_buffers: 16MB}
                  authentication:
                    superuser: {username: postgres, password: of-the-test}
                    replication: {username: replicator, password: of-the-test}
                """
                        .formatted(folder, Programs.postgres()));

        assertThat(
                        run(
                                APART,
                                "sh",
                                Path.of("src/test/resources/virtual-address.sh")
                                        .toAbsolutePath()
                                        .toString(),
                                folder.toString(),
                                Programs.agent().toString(),
                                etcd.toString(),
                                Files.getAttribute(folder, "unix:uid").toString()))
                .isEmpty();
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(folder.resolve(name), text);
    }

    /// What it said when it failed; empty when it ended well.
    private static String run(List<String> in, String... command)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(Stream.concat(in.stream(), Stream.of(command)).toList())
                        .redirectErrorStream(true)
                        .start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor() == 0 ? "" : "failed: " + said;
    }
}
