package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// An operator's mistakes around PostgreSQL are reported by every diagnostic command. They stop no
/// running server, and correcting the mistake is enough to recover.
@Tag("integration")
@Timeout(240)
@Tag("full")
class MistakesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private Cluster cluster;
    private Member primary;
    private Member second;
    private Member third;

    @BeforeEach
    void start() throws IOException {
        cluster = clusters.in(folder).start();
        primary = cluster.awaitPrimary();
        List<Member> others = cluster.membersExcept(primary);
        second = others.getFirst();
        third = others.getLast();
    }

    /// At the same time each member has another one.
    @Test
    void each_mistake_is_reported_until_it_is_corrected() throws Exception {
        List<String> servers = List.of(primary.startTime(), second.startTime());
        parametersProgramsAndDataOfAnotherVersion();
        aLibraryACallbackAndHalfACopy();
        assertThat(List.of(primary.startTime(), second.startTime())).isEqualTo(servers);
        dataThatSomebodyChangedAndNobodyCanRewind();
    }

    private void parametersProgramsAndDataOfAnotherVersion() throws Exception {
        Path programs = linksToPrograms();
        startAgentAgain(second, "postgresql: {bin_dir: '%s'}".formatted(programs));
        allIsWell();

        change(primary, "postgresql: {parameters: {no_such: 1, work_mem: 1kB}}");
        Files.delete(programs.resolve("postgres"));
        // Whether a running server would start again is looked at when it gets its configuration.
        change(second, "postgresql: {parameters: {work_mem: 2MB}}");
        Path version = third.data().resolve("PG_VERSION");
        String major = Files.readString(version);
        Files.writeString(version, "11\n");
        third.killPostmaster();
        areTold(
                Map.of(
                        primary,
                        List.of(
                                "no_such: unrecognized configuration parameter",
                                "'1kB' is outside the valid range"),
                        second,
                        List.of(
                                "executable postgres not found in " + programs,
                                "postgresql.bin_dir"),
                        third,
                        List.of("was initialized by PostgreSQL 11", "postgresql.bin_dir")));
        refusesToRestart(second, "executable postgres not found");

        change(primary, "postgresql: {parameters: {no_such: null, work_mem: null}}");
        Files.createSymbolicLink(
                programs.resolve("postgres"), Programs.postgres().resolve("postgres"));
        Files.writeString(version, major);
        allIsWell();
    }

    private void aLibraryACallbackAndHalfACopy() throws Exception {
        String half =
                "sh -c \"mkdir -p %s/base; echo the backup broke off >&2; exit 1\""
                        .formatted(third.data());
        startAgentAgain(
                third,
                "postgresql: {create_replica_methods: [half], half: {command: '%s'}}"
                        .formatted(half));
        allIsWell();

        change(primary, "postgresql: {parameters: {shared_preload_libraries: no_such_library}}");
        change(
                second,
                "postgresql: {pg_ctl_timeout: 1, callbacks: {on_reload: 'sh -c \"sleep 600\"'}, parameters: {work_mem: 5MB}}");
        assertThat(third.rest().post("/reinitialize", Map.of()).statusCode()).isEqualTo(200);
        areTold(
                Map.of(
                        primary,
                        List.of(
                                "shared_preload_libraries",
                                "could not access file",
                                "no_such_library"),
                        second,
                        List.of("callbacks.on_reload", "is still running after 1"),
                        third,
                        List.of("creating the replica failed", "exit code 1")));
        refusesToRestart(primary, "no_such_library");

        change(primary, "postgresql: {parameters: {shared_preload_libraries: null}}");
        change(second, "postgresql: {callbacks: null}");
        change(third, "postgresql: {create_replica_methods: null}");
        allIsWell();
    }

    private void dataThatSomebodyChangedAndNobodyCanRewind() throws Exception {
        primary.stop();
        cluster.awaitPrimary();
        new Shell(folder, Map.of())
                .answering(
                        "CREATE TABLE public.by_hand ()\n",
                        Programs.postgres().resolve("postgres"),
                        "--single",
                        "-D",
                        primary.data(),
                        "postgres");
        primary.edit("postgresql: {bin_name: {pg_rewind: /bin/false}}");
        primary.start();
        areTold(Map.of(primary, List.of("has diverged", "pg_rewind failed", "tamadactl reinit")));

        change(primary, "postgresql: {remove_data_directory_on_rewind_failure: true}");
        Verdicts.awaitRecovery(cluster);
        areTold(Map.of(primary, List.of("the cluster has lost", "transactions.txt")));

        Files.move(Path.of(primary.data() + ".diverged"), folder.resolve("examined"));
        allIsWell();
        assertThat(primary.query("SELECT to_regclass('public.by_hand') IS NULL")).isEqualTo("t");
    }

    private void change(Member member, String yaml) throws IOException {
        member.edit(yaml);
        assertThat(member.rest().post("/reload", Map.of()).statusCode()).isEqualTo(202);
    }

    /// As a folder from which a package may take one.
    private Path linksToPrograms() throws IOException {
        Path links = Files.createDirectory(folder.resolve("programs"));
        try (Stream<Path> programs = Files.list(Programs.postgres())) {
            for (Path program : programs.toList()) {
                Files.createSymbolicLink(links.resolve(program.getFileName()), program);
            }
        }
        return links;
    }

    /// Its server goes on meanwhile.
    private static void startAgentAgain(Member member, String yaml) throws IOException {
        member.edit(yaml);
        member.killAgent();
        member.start();
    }

    private String alarm(Member member) throws IOException {
        return member.rest().json("/patroni").at("tamada", "alarm").text();
    }

    /// Over REST and by the operator's command in these words, and in the member's log.
    private void areTold(Map<Member, List<String>> mistakes) {
        mistakes.forEach((member, words) ->
                Eventually.await(
                        member.name() + " tells of " + words,
                        PATIENCE,
                        () -> {
                            String alarm = alarm(member);
                            String log = member.log();
                            return words.stream().allMatch(alarm::contains)
                                    && words.stream().anyMatch(log::contains);
                        }));
        Verdicts.await(primary, State.DEGRADED);
        Eventually.await(
                "all is listed",
                PATIENCE,
                () -> {
                    List<String> lines = cluster.control("", "list").out().lines().toList();
                    return mistakes.entrySet().stream()
                            .allMatch(mistake ->
                                    mistake.getValue().stream()
                                            .allMatch(listed(lines, mistake.getKey())::contains));
                });
    }

    /// Each alarm has a line of its own.
    private static String listed(List<String> lines, Member member) {
        return lines.stream()
                .filter(line -> line.contains("ALARM, " + member.name() + ":"))
                .toList()
                .toString();
    }

    private void refusesToRestart(Member member, String why) throws IOException {
        HttpResponse<String> answer = member.rest().post("/restart", Map.of());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(503);
        assertThat(answer.body()).contains(why);
    }

    private void allIsWell() {
        Verdicts.awaitRecovery(cluster);
        Eventually.await(
                "nobody complains any more",
                PATIENCE,
                () -> {
                    for (Member member : cluster.members()) {
                        if (!alarm(member).equals("null")) {
                            return false;
                        }
                    }
                    return true;
                });
    }
}
