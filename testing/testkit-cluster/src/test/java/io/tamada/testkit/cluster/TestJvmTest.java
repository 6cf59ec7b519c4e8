package io.tamada.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.client.ClusterClient;
import io.tamada.pg.os.RuntimeFiles;
import io.tamada.testkit.internal.Eventually;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a cluster does to the JVM of a test that has no options, and to its host.
@Tag("integration")
class TestJvmTest {

    @TempDir private Path directory;

    @Test
    void it_prints_nothing_and_leaves_nothing_even_if_the_jvm_is_killed() throws Exception {
        assertQuietAndClean(List.of(), "schema.sql");
    }

    /// A build tool puts the modules that the application requires on the module path, patches the
    /// resources of the tests into one, and leaves the test kit on the class path. Its temporary
    /// directory can be deep in the project.
    @Test
    void it_also_does_so_in_the_build_of_a_modular_application() throws Exception {
        Path resources = directory.resolve("test resources");
        Files.copy(
                Path.of("src/test/resources/schema.sql"),
                Files.createDirectories(resources.resolve("db")).resolve("schema.sql"));
        Path deep = Files.createDirectories(directory.resolve("a project/".repeat(10)));
        String modules =
                ClusterDirectory.libraries().stream()
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator));

        assertQuietAndClean(
                List.of(),
                "db/schema.sql",
                "--module-path=" + modules,
                "--add-modules=io.tamada.node,ALL-DEFAULT",
                "--patch-module=io.tamada.node=" + resources,
                "-Djava.io.tmpdir=" + deep);
    }

    /// The JVM is root in a user namespace, in which `nobody` is a subordinate ID. Like root's
    /// home, its temporary directory is closed to other users.
    @Test
    void it_also_does_so_as_root() throws Exception {
        List<String> asRoot =
                List.of(
                        "sh",
                        "-c",
                        """
                        first() { grep -m 1 "^$(id -un):" "$1" | cut -d: -f2; }
                        umask 077
                        exec unshare --map-user=0 --map-group=0 \
                            --map-users="$(first /etc/subuid),$(id -u nobody),1" \
                            --map-groups="$(first /etc/subgid),$(id -u nobody),1" "$@"
                        """,
                        "sh");
        List<String> trial = Stream.concat(asRoot.stream(), Stream.of("true")).toList();
        assumeTrue(
                new ProcessBuilder(trial).start().waitFor() == 0,
                "needs user namespaces, subordinate IDs and newuidmap");
        assertQuietAndClean(asRoot, "schema.sql");
    }

    private void assertQuietAndClean(List<String> prefix, String script, String... options)
            throws Exception {
        Path output = directory.resolve("output");
        Path errors = directory.resolve("errors");
        ProcessBuilder builder =
                new ProcessBuilder(Programs.java(TestJvmTest.class, script))
                        .redirectOutput(output.toFile())
                        .redirectError(errors.toFile());
        builder.command().addAll(1, List.of(options));
        builder.command().add(1, "-Djava.io.tmpdir=" + directory);
        builder.command().addAll(0, prefix);
        builder.environment().remove("JAVA_TOOL_OPTIONS");
        // The variables of the user's own database must not reach the members.
        builder.environment().put("PGSSLMODE", "verify-full");
        Process jvm = builder.start();
        try {
            Eventually.await(
                    "the program has failed over",
                    Eventually.LIMIT.multipliedBy(3),
                    () -> !jvm.isAlive() || Files.readString(output).endsWith("\n"));
        } finally {
            jvm.destroyForcibly();
        }

        assertThat(errors).isEmptyFile();
        assertThat(Files.readAllLines(output)).hasSize(1);
        Path data = Path.of(Files.readString(output).strip());
        Path root = data.resolve("../..").normalize();
        Eventually.await("the directory is deleted", () -> Files.notExists(root));
        Eventually.await(
                "all processes have ended",
                () ->
                        ProcessHandle.allProcesses()
                                .map(process -> process.info().commandLine().orElse(""))
                                .noneMatch(line -> line.contains(root.toString())));
        assertThat(RuntimeFiles.lease(data)).doesNotExist();
    }

    /// Fails over, freezes the new primary, prints its data directory, and waits to be killed.
    public static void main(String[] arguments) throws Exception {
        try (PostgresCluster cluster = PostgresCluster.ofMembers(2).withInitScript(arguments[0])) {
            cluster.start();
            Sql.run(cluster.tamadaUrl(), "INSERT INTO products VALUES ('before')");
            cluster.primary().kill();
            assertThat(Sql.run(cluster.tamadaUrl(), "SELECT count(*) FROM products"))
                    .isEqualTo("2");
            try (ClusterClient client = cluster.openClient()) {
                assertThat(client.members()).isNotEmpty();
            }
            String data = Sql.run(cluster.jdbcUrl(), "SHOW data_directory");
            cluster.primary().freeze();
            System.out.println(data);
            int _ = System.in.read();
        }
    }
}
