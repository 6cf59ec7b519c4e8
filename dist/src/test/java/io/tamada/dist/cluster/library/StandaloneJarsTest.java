package io.tamada.dist.cluster.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Backends;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.rest.internal.ProductVersion;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that run from two self-contained jars outside the source tree, as the README shows.
@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class StandaloneJarsTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private Software withJar() throws IOException {
        return software("jar", fromReadme("java -X"));
    }

    private Software withClassPath(String backend) throws IOException {
        return software("path", fromReadme("java -cp ").replace("dcs-raft", "dcs-" + backend));
    }

    private Software software(String name, String line) throws IOException {
        return new Software(
                command(name, line), command("ctl", "java -jar tamada-ctl-cli-*-standalone.jar"));
    }

    @Test
    @Tag("full")
    void a_cluster_fails_over() throws Exception {
        copy("agent-cli", "ctl-cli", "dcs-raft");
        Software withJar = withJar();
        Software withClassPath = withClassPath("raft");
        Cluster cluster = clusters.in(folder).timings(new Timings(15, 1, 7)).build();
        Member first = cluster.members().getFirst();
        first.start(withJar);
        for (Member other : cluster.membersExcept(first)) {
            other.start(withClassPath);
        }
        cluster.awaitHealthy();
        Member old = cluster.awaitPrimary();
        assertThat(withJar.control(old, "", "list").output()).contains("Leader");

        // Only the lease guard can stop this server.
        old.killAgent();

        cluster.awaitPrimaryAmong(cluster.membersExcept(old));
        assertThat(old.postmaster()).isEmpty();
        for (Member member : cluster.members()) {
            assertThat(member.log()).doesNotContain("without fencing", "NoClassDefFoundError");
        }
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"etcd", "consul", "zookeeper", "kubernetes"})
    void a_member_leads_with_the_jar_of_each_other_backend(String backend) throws Exception {
        copy("agent-cli", "ctl-cli", "dcs-" + backend);
        Cluster cluster = Backends.on(backend, clusters, folder).members(1).build();
        Member member = cluster.members().getFirst();

        for (Software software : List.of(withJar(), withClassPath(backend))) {
            member.start(software);
            cluster.awaitHealthy();
            assertThat(software.control(member, "", "list").output()).contains("Leader");
            member.stop();
        }

        assertThat(member.log()).doesNotContain("without fencing", "NoClassDefFoundError");
    }

    @Test
    void a_missing_backend_is_named() throws Exception {
        copy("agent-cli", "ctl-cli", "dcs-etcd");
        Member member = clusters.in(folder).members(1).build().members().getFirst();
        Software software = withJar();
        member.start(software);
        member.awaitAgentExit();
        assertThat(member.log())
                .contains("tamada-dcs-raft-" + ProductVersion.OWN + "-standalone.jar");
        assertThat(software.control(member, "", "list").err())
                .contains("tamada-dcs-raft-" + ProductVersion.OWN + "-standalone.jar");
    }

    @Test
    @Tag("full")
    void the_library_example_of_the_readme_runs_a_member() throws Exception {
        copy("agent-cli", "ctl-cli", "dcs-raft");
        String[] code =
                Files.readString(Path.of("../README.md"))
                        .split("```java\n", 2)[1]
                        .split("```", 2)[0]
                        .split("\n", 2);
        Files.writeString(
                folder.resolve("Main.java"),
                code[0] + "\nvoid main() throws Exception {\n" + code[1] + "}\n");
        Cluster cluster = clusters.in(folder).members(1).build();
        Member member = cluster.members().getFirst();
        Files.createSymbolicLink(folder.resolve("node.yml"), member.configuration());

        member.start(software("main", "java -cp '*' Main.java"));

        assertThat(cluster.awaitPrimary().query("SELECT pg_is_in_recovery()")).isEqualTo("f");
    }

    private void copy(String... modules) throws IOException {
        for (String module : modules) {
            try (DirectoryStream<Path> jars =
                    Files.newDirectoryStream(
                            Path.of("..", module, "target"),
                            "tamada-*-" + ProductVersion.OWN + "-standalone.jar")) {
                for (Path jar : jars) {
                    Files.copy(jar, folder.resolve(jar.getFileName()));
                }
            }
        }
    }

    private static String fromReadme(String start) throws IOException {
        return Files.readString(Path.of("../README.md"))
                .lines()
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow()
                .replaceFirst(" node.yml.*", "");
    }

    private Path command(String name, String line) throws IOException {
        Path script =
                Files.writeString(
                        folder.resolve(name),
                        "#!/bin/sh\ncd '%s' && PATH='%s/bin':$PATH && exec %s \"$@\"\n"
                                .formatted(folder, System.getProperty("java.home"), line));
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }
}
