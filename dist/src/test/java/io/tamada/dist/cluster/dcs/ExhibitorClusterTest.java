package io.tamada.dist.cluster.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.ZooKeeperServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster on the real Exhibitor and its ZooKeeper 3.4. Exhibitor listens on all addresses, so
/// everything runs in a private network.
@Tag("integration")
@Tag("full")
class ExhibitorClusterTest {
    @TempDir private Path folder;

    @Test
    void a_cluster_on_exhibitor_fails_over() throws Exception {
        String output =
                new Shell(Path.of("").toAbsolutePath(), Map.of())
                        .run(
                                Programs.privateNetwork(),
                                Programs.java(ExhibitorClusterTest.class),
                                folder,
                                Programs.unpacked("exhibitor", "lib"),
                                Programs.unpacked("zookeeper-3.4", "lib"));
        assertThat(output).contains("rows after the failover: 1");
    }

    public static void main(String[] arguments) throws Exception {
        Path folder = Path.of(arguments[0]);
        try (ZooKeeperServer zooKeeper =
                ZooKeeperServer.single(
                                folder.resolve("zookeeper"),
                                List.of("-cp", arguments[2] + "/*"),
                                "")
                        .start()
                        .serving()) {
            Process exhibitor = exhibitor(folder, arguments[1], zooKeeper.port());
            try (Cluster cluster =
                    new ClusterBuilder(folder, Programs.tamada(), Programs.postgres())
                            .members(2)
                            .dcs(Dcs.external("exhibitor: {hosts: [127.0.0.1], port: 8181}"))
                            .dynamic("synchronous_mode: true")
                            .start()) {
                cluster.awaitSynchronousStandby();
                Member first = cluster.awaitPrimary();
                first.query("CREATE TABLE kept AS SELECT 1");
                first.killHost();
                System.out.println(
                        "rows after the failover: "
                                + cluster.awaitPrimaryAmong(cluster.membersExcept(first))
                                        .query("SELECT count(*) FROM kept"));
            } finally {
                exhibitor.destroyForcibly();
            }
        }
    }

    private static Process exhibitor(Path folder, String jars, int clientPort) throws IOException {
        Files.writeString(
                folder.resolve("defaults"),
                "servers-spec=1:127.0.0.1\nauto-manage-instances=0\nclient-port=" + clientPort);
        List<String> command =
                new ArrayList<>(
                        List.of(System.getProperty("java.home") + "/bin/java", "-cp", jars + "/*"));
        command.addAll(
                List.of(
                        "--add-opens=java.base/java.lang=ALL-UNNAMED com.netflix.exhibitor.application.ExhibitorMain -c file --fsconfigdir . --prefspath preferences --port 8181 --hostname 127.0.0.1 --defaultconfig defaults"
                                .split(" ")));
        return new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("exhibitor.log").toFile())
                .start();
    }
}
