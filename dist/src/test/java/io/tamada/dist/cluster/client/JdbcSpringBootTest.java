package io.tamada.dist.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Daemon;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Takes `examples/jdbc-spring-boot` through a failover, on Java 17 and with the jars that Maven
/// resolves for it.
@Tag("integration")
@Tag("full")
@Timeout(600)
class JdbcSpringBootTest {

    private static final Path BUILT =
            Path.of("../examples/jdbc-spring-boot/target").toAbsolutePath();
    private static final String CLASS_PATH = BUILT + "/classes:" + BUILT + "/lib/*";

    /// Flyway expects one.
    private static final String EMPTY_SCHEMA =
            "DROP SCHEMA public CASCADE; CREATE SCHEMA public AUTHORIZATION app";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private ClusterBuilder members(int count) throws IOException {
        return clusters.onEtcd(folder).members(count);
    }

    private Daemon java(Cluster cluster, String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                JdbcPoolTest.java17().toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                CLASS_PATH));
        command.addAll(List.of(arguments));
        Daemon application = new Daemon(folder, "application");
        application.start(
                command,
                Map.of(
                        "SPRING_DATASOURCE_URL",
                        JdbcTest.url(cluster),
                        "SPRING_DATASOURCE_PASSWORD",
                        Account.APPLICATION.password()));
        clusters.closing(() -> {
            application.kill();
            System.out.println(Files.readString(application.log()));
        });
        return application;
    }

    private static List<String> saved(Daemon application) throws IOException {
        return Files.readAllLines(application.log()).stream()
                .filter(line -> line.matches("saved .{36}"))
                .map(line -> line.substring("saved ".length()))
                .toList();
    }

    @Test
    void the_application_keeps_every_purchase_through_a_failover() throws Exception {
        Cluster cluster = members(2).dynamic("synchronous_mode: true").start();
        cluster.awaitSynchronousStandby();
        Member old = cluster.awaitPrimary();
        old.query(EMPTY_SCHEMA);
        // An existing application often has this setting.
        Daemon application =
                java(
                        cluster,
                        "example.ShopApplication",
                        "--spring.datasource.driver-class-name=org.postgresql.Driver");
        Eventually.await(
                "the application writes", Cluster.TIMEOUT, () -> saved(application).size() > 5);

        old.killHost();
        Member successor = cluster.awaitPrimaryAmong(cluster.membersExcept(old));
        int before = saved(application).size();
        Eventually.await("it writes again", () -> saved(application).size() > before + 5);
        List<String> acknowledged = saved(application);
        assertThat(successor.query("SELECT string_agg(id::text, ' ') FROM purchase"))
                .contains(acknowledged);
    }

    @Test
    void flyway_takes_the_url_through_its_own_api() throws Exception {
        Cluster cluster = members(1).start();
        Member primary = cluster.awaitPrimary();
        primary.query(EMPTY_SCHEMA);
        Path program =
                Files.writeString(
                        folder.resolve("Migrate.java"),
                        """
                        public class Migrate {
                            public static void main(String[] args) {
                                org.flywaydb.core.Flyway.configure()
                                        .dataSource(System.getenv("SPRING_DATASOURCE_URL"), "app", System.getenv("SPRING_DATASOURCE_PASSWORD"))
                                        .load().migrate();
                            }
                        }
                        """);
        Daemon application = java(cluster, program.toString());
        Eventually.await(
                "Flyway has finished", Cluster.TIMEOUT, () -> application.process().isEmpty());
        assertThat(primary.query("SELECT count(*) FROM purchase")).isEqualTo("0");
    }
}
