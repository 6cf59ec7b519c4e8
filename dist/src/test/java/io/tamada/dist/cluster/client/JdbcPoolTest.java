package io.tamada.dist.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.ha.time.SystemTime;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Daemon;
import io.tamada.harness.Member;
import io.tamada.harness.Sql;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `examples/jdbc-pool` on Java 17, with exactly the jars that Maven resolves for it, through
/// three changes of the primary. It prints the figures for the table in `docs/benchmarks.md`.
@Tag("integration")
@Tag("full")
@Timeout(900)
class JdbcPoolTest {

    private static final Path BUILT = Path.of("../examples/jdbc-pool/target").toAbsolutePath();
    private static final int THREADS = 4;

    /// How long the pool with pgjdbc's host list is observed after a promotion.
    private static final Duration OBSERVED = Duration.ofSeconds(30);

    private final SystemTime time = new SystemTime();

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @ParameterizedTest
    @ValueSource(strings = {"Tamada", "Patroni"})
    void all_threads_write_again_after_each_promotion(String software) throws Exception {
        Path java = java17();
        try (Stream<Path> jars = Files.list(BUILT.resolve("lib"))) {
            assertThat(
                            jars.map(jar ->
                                    String.valueOf(jar.getFileName()).replaceFirst("-\\d.*", "")))
                    .containsOnly("tamada-jdbc", "postgresql", "HikariCP", "slf4j-api");
        }
        Cluster cluster = JdbcTest.start(clusters.pair(folder), software);
        Daemon application = start(java, cluster);

        for (String fault : List.of("switchover", "killed host", "frozen host")) {
            cluster.awaitHealthy();
            long healthy = now();
            for (String pool : List.of("tamada", "postgresql")) {
                Eventually.await(
                        pool + " writes", () -> delay(application, pool, healthy).isPresent());
            }
            Member old = cluster.awaitPrimary();
            Member successor = cluster.membersExcept(old).getFirst();
            FutureTask<Long> promotion = new FutureTask<>(() -> awaitPromotion(successor));
            Thread.ofPlatform().daemon().start(promotion);
            switch (fault) {
                case "switchover" -> cluster.switchOver(old, successor);
                case "killed host" -> old.killHost();
                default -> {
                    Freezer.freezeAll(old::processes);
                    clusters.closing(old::killHost);
                }
            }
            long promoted = promotion.get();

            Eventually.await(
                    "all threads write", () -> delay(application, "tamada", promoted).isPresent());
            Eventually.await(
                    "the other pool writes, or has had its time",
                    () ->
                            delay(application, "postgresql", promoted).isPresent()
                                    || now() - promoted > OBSERVED.toMillis());
            System.out.printf(
                    "%s, %s: jdbc:tamada %s ms, jdbc:postgresql %s ms%n",
                    software,
                    fault,
                    delay(application, "tamada", promoted).orElseThrow(),
                    delay(application, "postgresql", promoted)
                            .map(String::valueOf)
                            .orElse("more than " + OBSERVED.toMillis()));
            if (fault.equals("killed host")) {
                old.start();
            }
        }
        assertThat(Files.readAllLines(application.log()))
                .contains("java 17")
                .filteredOn(line -> line.matches("tamada-\\d error .*"))
                .anyMatch(line -> line.endsWith("08007"))
                .allMatch(line -> line.matches(".* (08...|57P0.)"));
        assertThat(
                        cluster.awaitPrimary()
                                .query(
                                        "SELECT 1 FROM orders GROUP BY writer, sent HAVING count(*) > 1"))
                .as("repeated rows")
                .isEmpty();
    }

    static Path java17() throws IOException {
        Path jvms = Path.of("/usr/lib/jvm");
        assumeTrue(Files.isDirectory(jvms), "Java 17 is not installed in " + jvms);
        try (Stream<Path> homes = Files.list(jvms)) {
            Optional<Path> java =
                    homes.filter(home -> String.valueOf(home.getFileName()).matches(".*-17\\b.*"))
                            .map(home -> home.resolve("bin/java"))
                            .filter(Files::isExecutable)
                            .findFirst();
            assumeTrue(java.isPresent(), "Java 17 is not installed in " + jvms);
            return java.orElseThrow();
        }
    }

    private Daemon start(Path java, Cluster cluster) throws IOException {
        String hostList =
                cluster.members().stream()
                        .map(Member::postgresAddress)
                        .collect(
                                Collectors.joining(
                                        ",",
                                        "jdbc:postgresql://",
                                        "/postgres?targetServerType=primary"));
        Daemon application = new Daemon(folder, "application");
        application.start(
                List.of(
                        java.toString(),
                        "-cp",
                        BUILT + "/classes:" + BUILT + "/lib/*",
                        "example.PooledWriters",
                        JdbcTest.url(cluster),
                        hostList),
                Map.of(
                        "PGUSER",
                        Account.APPLICATION.user(),
                        "PGPASSWORD",
                        Account.APPLICATION.password()));
        clusters.closing(application::kill);
        return application;
    }

    private long now() {
        return time.wall().toEpochMilli();
    }

    /// Returns when the server left recovery, to within 10 ms.
    private long awaitPromotion(Member standby) throws Exception {
        try (Connection connection = standby.connect("postgres")) {
            while (Sql.query(connection, "SELECT pg_is_in_recovery() FROM pg_sleep(0.01)")
                    .equals("t")) {
                assertThat(standby.postmaster()).isPresent();
            }
            return now();
        }
    }

    /// The milliseconds from a moment until the last of a pool's threads had a commit.
    private static Optional<Long> delay(Daemon application, String pool, long moment)
            throws IOException {
        Map<String, Long> first = new HashMap<>();
        for (String line : Files.readAllLines(application.log())) {
            String[] words = line.split(" ", -1);
            if (line.startsWith(pool + "-")
                    && words.length == 4
                    && Long.parseLong(words[3]) > moment) {
                first.putIfAbsent(words[0], Long.parseLong(words[3]) - moment);
            }
        }
        return first.size() < THREADS
                ? Optional.empty()
                : first.values().stream().max(Long::compare);
    }
}
