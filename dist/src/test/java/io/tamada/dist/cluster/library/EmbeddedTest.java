package io.tamada.dist.cluster.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Backends;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.ha.time.SystemTime;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members inside an application, with exactly the jars that Maven resolves for the projects in
/// `examples/backends`.
@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class EmbeddedTest {

    private static final Path PROJECTS = Path.of("../examples/backends").toAbsolutePath();

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private Software application(String project, String main) throws IOException {
        Path built = PROJECTS.resolve(project).resolve("target");
        Path script =
                Files.writeString(
                        folder.resolve("application"),
                        """
                        #!/bin/sh
                        exec '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -cp '%s/lib/*:%s/classes:%s' %s "$@"
                        """
                                .formatted(
                                        System.getProperty("java.home"),
                                        built,
                                        built,
                                        Path.of("target/test-classes").toAbsolutePath(),
                                        main));
        return new Software(
                Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------")),
                Programs.tamada().ctl());
    }

    private interface Ending {
        void of(Member leader) throws Exception;
    }

    @Test
    void however_the_leaders_jvm_ends_two_servers_never_accept_writes_at_once() throws Exception {
        Software application = application("etcd", EmbeddedMember.class.getName());
        Cluster cluster = on("etcd").members(2).timings(new Timings(15, 1, 7)).build();
        for (Member member : cluster.members()) {
            member.start(application);
        }
        List<Ending> endings =
                List.of(
                        EmbeddedTest::close,
                        Member::terminate,
                        Member::killAgent,
                        leader -> Freezer.freeze(leader.agent().orElseThrow()));
        for (Ending ending : endings) {
            cluster.awaitHealthy();
            Member old = cluster.awaitPrimary();
            Member successor = cluster.membersExcept(old).getFirst();
            AcknowledgedWrites writes = new AcknowledgedWrites(List.of(old));
            long successorLeads;
            try (writes) {
                writes.awaitMore(1);
                ending.of(old);
                Eventually.await(
                        successor + " has the leader key",
                        () -> successor.rest().status("/leader") == 200);
                successorLeads = new SystemTime().nanos();
                assertThat(old.isPrimary()).isFalse();
                cluster.awaitPrimaryAmong(List.of(successor));
            }
            assertThat(writes.commits())
                    .noneMatch(commit -> commit.sentNanos() - successorLeads > 0);
            old.killHost();
            if (!ending.equals(endings.getLast())) {
                old.start();
            }
        }
    }

    private static void close(Member leader) throws IOException {
        long before = closings(leader);
        Files.createFile(leader.configuration().resolveSibling("close"));
        Eventually.await("close() returns", () -> closings(leader) > before);
        assertThat(leader.postmaster()).isEmpty();
    }

    private static long closings(Member member) throws IOException {
        return member.log().lines().filter("closed"::equals).count();
    }

    @Test
    void one_backend_works_alone_and_with_all_others() throws Exception {
        each_backend_works_alone_and_with_all_others("zookeeper");
    }

    /// The projects with etcd alone and with Raft alone are run by the first test and by
    /// `dev/test/examples`.
    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"consul", "kubernetes", "etcd", "raft"})
    void each_backend_works_alone_and_with_all_others(String backend) throws Exception {
        Cluster cluster = on(backend).members(1).build();
        for (String project :
                Files.exists(PROJECTS.resolve(backend)) && !backend.equals("etcd")
                        ? List.of(backend, "all")
                        : List.of("all")) {
            Member member = leads(cluster, application(project, EmbeddedMember.class.getName()));
            close(member);
            member.killHost();
        }
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"consul", "zookeeper", "kubernetes", "etcd", "raft"})
    void each_backend_works_with_spring_boots_versions(String backend) throws Exception {
        Member member =
                leads(
                        on(backend).members(1).build(),
                        application("spring-boot", "example.DatabaseApplication"));
        Pattern job =
                Pattern.compile("Job on the primary: patroni_primary=1\\.0 .*\"status\":\"UP\"");
        Eventually.await("the job has run", () -> job.matcher(member.log()).find());
        assertThat(member.log()).contains("This member leads", "\"role\":\"primary\"");
        member.stop();

        assertThat(member.postmaster()).isEmpty();
    }

    @Test
    @Tag("full")
    void spring_boot_exports_the_metrics_under_their_names_and_logs_the_shutdown()
            throws Exception {
        Path scrape = folder.resolve("scrape");
        Path main =
                Files.writeString(
                        folder.resolve("Scraper.java"),
                        """
                        import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
                        import io.tamada.node.TamadaNode;
                        import org.springframework.boot.SpringApplication;

                        void main(String[] arguments) throws Exception {
                            var context = SpringApplication.run(example.DatabaseApplication.class, arguments);
                            IO.println("primary at the start: " + context.getBean(TamadaNode.class).status().primary());
                            var registry = context.getBean(PrometheusMeterRegistry.class);
                            Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(() -> {
                                try {
                                    Files.writeString(Path.of("%s"), registry.scrape());
                                } catch (IOException e) {
                                    throw new UncheckedIOException(e);
                                }
                            }, 0, 1, TimeUnit.SECONDS);
                        }
                        """
                                .formatted(scrape));
        Member member =
                leads(on("raft").members(1).build(), application("spring-boot", main.toString()));

        Eventually.await(
                "Micrometer exports every name of /metrics",
                () ->
                        Files.exists(scrape)
                                && metricNames(Files.readString(scrape))
                                        .containsAll(
                                                metricNames(member.rest().get("/metrics").body())));
        assertThat(metricNames(Files.readString(scrape))).contains("patroni_xlog_location");
        assertThat(member.log()).contains("primary at the start: true");

        int before = member.log().length();
        member.stop();
        assertThat(member.log().substring(before))
                .containsPattern("INFO .* io\\.tamada\\.ha.*(lease|leader)");
    }

    private static List<String> metricNames(String exposition) {
        return exposition
                .lines()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> line.split("[{ ]", 2)[0])
                .toList();
    }

    private static Member leads(Cluster cluster, Software application) throws IOException {
        Member member = cluster.members().getFirst();
        member.start(application);
        cluster.awaitPrimary();
        assertThat(member.log())
                .doesNotContain("without fencing", "NoClassDefFoundError", "NoSuchMethodError");
        return member;
    }

    private ClusterBuilder on(String backend) throws Exception {
        return Backends.on(backend, clusters, folder);
    }
}
