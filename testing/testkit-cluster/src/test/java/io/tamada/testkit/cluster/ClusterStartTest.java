package io.tamada.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A cluster starts as it was asked to, or says why not.
@Tag("integration")
class ClusterStartTest {

    private static final PostgresCluster ONE = PostgresCluster.ofMembers(1);

    @TempDir private Path directory;

    private static void assertRefused(PostgresCluster cluster, String... message) {
        try (cluster) {
            assertThatIllegalStateException()
                    .isThrownBy(cluster::start)
                    .withMessageContainingAll(message);
            assertThat(cluster.members()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"work_mem, plenty", "work_men, 1MB", "port, 5999"})
    void a_parameter_that_takes_no_effect_fails_the_start(String name, String value) {
        assertRefused(ONE.withParameter(name, value), name);
    }

    @Test
    void an_error_in_a_script_fails_the_start_with_its_line() throws IOException {
        Path first = Files.writeString(directory.resolve("first.sql"), "CREATE TABLE t (n int);");
        Path second =
                Files.writeString(directory.resolve("second.sql"), "TABLE t;\nTABLE missing;\n");
        assertRefused(ONE.withInitScript(first).withInitScript(second), "second.sql:2", "missing");
    }

    @Test
    void missing_files_are_named() {
        assertRefused(ONE.withInitScript("none.sql"), "none.sql is not on the class path");
        assertRefused(ONE.withInitScript(directory.resolve("none.sql")), "none.sql does not exist");
        assertRefused(ONE.withBinaries(directory), "no initdb in " + directory);
    }

    @Test
    void a_cluster_that_is_not_started_has_no_url() {
        assertThatIllegalStateException()
                .isThrownBy(ONE::tamadaUrl)
                .withMessageContaining("static");
    }

    /// Its `initdb` differs from that of later versions.
    @Test
    @Tag("full")
    void the_oldest_version_replicates() throws SQLException {
        Path binaries =
                Path.of(
                        System.getenv().getOrDefault("TAMADA_SERVERS", ""),
                        "postgresql-9.6/usr/lib/postgresql/9.6/bin");
        assumeTrue(Files.isDirectory(binaries), "run dev/servers/install postgresql-9.6");
        try (PostgresCluster cluster = PostgresCluster.ofMembers(2).withBinaries(binaries)) {
            cluster.start();
            assertThat(Sql.run(cluster.tamadaUrl(), "SHOW server_version")).startsWith("9.6");
        }
    }

    @Test
    void the_chosen_binaries_run() throws Exception {
        Path real = PostgresPrograms.directory(null);
        try (Stream<Path> programs = Files.list(real)) {
            for (Path program : programs.toList()) {
                Files.createSymbolicLink(directory.resolve(program.getFileName()), program);
            }
        }
        Path postgres = directory.resolve("postgres");
        Files.delete(postgres);
        Files.writeString(
                postgres,
                "#!/bin/sh\n[ \"$1\" != -D ] || echo chosen binaries >&2\nexec '%s' \"$@\"\n"
                        .formatted(real.resolve("postgres")));
        Files.setPosixFilePermissions(postgres, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));

        try (PostgresCluster cluster = ONE.withBinaries(directory)) {
            cluster.start();
            assertThat(cluster.primary().serverLog()).contains("chosen binaries");
        }
    }
}
