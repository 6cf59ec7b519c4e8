package io.tamada.dist.cluster.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.MountNamespace;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.Host;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.cluster.PostgresCluster;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Runs members without the facilities that macOS lacks: `/proc`, `/dev/shm` and `setsid`. The
/// lease guard is therefore unavailable too.
@Tag("integration")
@Tag("full")
class WithoutProcTest {
    /// On Linux, Java finds its own libraries through `/proc`.
    private static final String LIBRARIES =
            "LD_LIBRARY_PATH=" + System.getProperty("java.home") + "/lib";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private Host host() throws Exception {
        Path library = folder.resolve("process-api.so");
        run(
                Host.LOOPBACK,
                "cc",
                "-shared",
                "-fPIC",
                "-DREAL_ROOT=\"" + folder + "\"",
                "-o",
                library,
                Path.of("src/test/c/process-api.c").toAbsolutePath(),
                "-ldl");
        MountNamespace mounts = clusters.closing(new MountNamespace());
        mounts.run("mount --rbind /proc " + Files.createDirectory(folder.resolve("proc")));
        mounts.run(
                "mount --bind /dev/null $(command -v setsid) && mount -t tmpfs -o ro none /dev/shm && mount -t tmpfs none /proc");
        return mounts.host()
                .below(
                        "env",
                        LIBRARIES,
                        "LD_PRELOAD=" + library,
                        "JAVA_TOOL_OPTIONS=-Dos.name=Darwin -Djava.io.tmpdir=" + folder);
    }

    private String run(Host host, Object... command) throws Exception {
        return new Shell(folder, Map.of()).run(host.enter(), List.of(command));
    }

    @Test
    void the_agent_and_tamadactl_work_and_report_that_there_is_no_fencing() throws Exception {
        Host host = host();
        Cluster cluster = clusters.in(folder).hosts(List.of(host, host, host)).start();
        Member first = cluster.awaitPrimary();
        assertThat(first.log()).contains("for development only", "leads without fencing");

        Member second = cluster.standbys().getFirst();
        String started = second.startTime();
        second.killAgent();
        second.start();
        // The killed agent's key still shows a healthy member.
        Eventually.await(
                "the new agent", Cluster.TIMEOUT, () -> second.rest().status("/replica") == 200);
        Verdicts.awaitRecovery(cluster);
        assertThat(second.startTime()).isEqualTo(started);

        run(
                host,
                Programs.control(),
                "--strict-exit",
                "-c",
                first.configuration(),
                "switchover",
                "--candidate",
                second.name(),
                "--force");
        Verdicts.awaitRecovery(cluster);
        second.killHost();
        cluster.awaitPrimaryAmong(cluster.membersExcept(second));
        second.start();
        Verdicts.awaitRecovery(cluster);
    }

    @Test
    void the_test_kit_fails_over() throws Exception {
        assertThat(run(host(), Programs.java(WithoutProcTest.class).toArray()))
                .contains("stopped: true", "replaced: true");
    }

    private static boolean listens(int port) {
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    public static void main(String[] arguments) {
        try (PostgresCluster cluster = PostgresCluster.ofMembers(2)) {
            cluster.start();
            var first = cluster.primary();
            first.kill();
            System.out.println("stopped: " + !listens(first.port()));
            System.out.println("replaced: " + !cluster.primary().equals(first));
        }
    }
}
