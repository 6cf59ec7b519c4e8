package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs every command of `tamadactl` except `chaos` against one real cluster, as an operator would
/// type it. The tests share the cluster `demo`, and the last one removes it from the DCS.
@Tag("integration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class ControlTest {

    private static final int LAST = Integer.MAX_VALUE;

    @TempDir private static Path folder;
    @RegisterExtension private static final Clusters CLUSTERS = new Clusters();
    private static Cluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = CLUSTERS.in(folder).start();
    }

    /// Runs the program with a member's own configuration; the input is empty.
    private static Shell.Result run(String... arguments) throws Exception {
        return answering("", arguments);
    }

    private static Shell.Result answering(String input, String... arguments) throws Exception {
        return cluster.control(input, arguments);
    }

    /// What it printed; it has to end well.
    private static String output(String... arguments) throws Exception {
        Shell.Result ran = run(arguments);
        assertThat(ran.code())
                .as("%s%n%s%n%s", String.join(" ", arguments), ran.out(), ran.err())
                .isZero();
        return ran.out();
    }

    /// Each test leaves the cluster well, but maybe not at once.
    @BeforeEach
    void awaitHealthy() {
        cluster.awaitHealthy();
    }

    private static Member aReplica() {
        return cluster.standbys().getFirst();
    }

    @Test
    void the_state_of_the_cluster_is_shown() throws Exception {
        String leader = cluster.awaitPrimary().name();
        assertThat(output("list"))
                .contains("+ Cluster: demo (")
                .containsPattern(leader + " +\\| 127.0.0.1:\\d+ \\| Leader +\\| running")
                .containsPattern("\\| Replica +\\| streaming");
        assertThat(output("list", "-f", "json")).contains("\"Role\": \"Leader\"").hasLineCount(1);
        assertThat(output("topology")).contains("| " + leader + " ").contains("| + pg");
        assertThat(output("dsn")).isEqualTo(address(cluster.member(leader)));
        assertThat(output("dsn", "-m", "pg2")).isEqualTo(address(cluster.member("pg2")));
        assertThat(output("version", "demo")).contains("pg1: Tamada 0.").contains(" PostgreSQL ");
        assertThat(output("history")).contains("| TL | ");
        assertThat(output("why")).startsWith("Leader: " + leader).contains(leader + ": [");
        Eventually.await(
                "a server of the store leads", () -> output("store-servers").contains("Leader"));
    }

    @Test
    void the_first_list_leaves_a_start_up_cache_behind() throws Exception {
        output("list");
        Path libraries = Programs.control().resolveSibling("../lib").normalize();
        Eventually.await(
                "the cache is there",
                Duration.ofMinutes(3),
                () -> {
                    try (DirectoryStream<Path> caches =
                            Files.newDirectoryStream(libraries, "tamadactl-*.aot")) {
                        return caches.iterator().hasNext();
                    }
                });
    }

    private static String address(Member member) {
        return "host=127.0.0.1 port=%d%n".formatted(member.postgresPort());
    }

    @Test
    void doctor_finds_no_problem_in_a_healthy_cluster() throws Exception {
        Eventually.await(
                "all is well",
                () -> {
                    assertThat(output("doctor"))
                            .contains("A failover would promote")
                            .endsWith("All checks passed\n");
                    return true;
                });
    }

    @Test
    void a_statement_runs_on_the_member_that_was_asked_for() throws Exception {
        Shell.Result ran =
                answering(
                        Account.APPLICATION.password() + "\n",
                        "query",
                        "demo",
                        "-r",
                        "replica",
                        "-U",
                        Account.APPLICATION.user(),
                        "--password",
                        "-d",
                        "postgres",
                        "-c",
                        "SET work_mem = '5MB'; SELECT pg_is_in_recovery() AS standby");
        assertThat(ran.out()).endsWith("standby\nTrue\n");

        cluster.awaitPrimary().query("CREATE DATABASE \"net+tax?\"");
        ran =
                answering(
                        Account.APPLICATION.password() + "\n",
                        "query",
                        "demo",
                        "-r",
                        "primary",
                        "-U",
                        Account.APPLICATION.user(),
                        "--password",
                        "-d",
                        "net+tax?",
                        "-c",
                        "SELECT current_database()");
        assertThat(ran.out()).endsWith("net+tax?\n");
    }

    @Test
    void the_configuration_is_changed_and_settings_wait_for_a_restart() throws Exception {
        assertThat(output("edit-config", "-p", "max_connections=60", "--force"))
                .contains("+    max_connections: 60")
                .endsWith("Configuration changed\n");
        assertThat(output("show-config")).contains("max_connections: 60");
        String leader = cluster.awaitPrimary().name();
        Eventually.await(
                "it is known that every member needs a restart",
                Duration.ofSeconds(60),
                () -> output("list").split("max_connections: 50->60", -1).length == 4);
        assertThat(run("doctor").out()).contains("pending restart: max_connections");
        assertThat(output("restart", "demo", "--pending", "--force"))
                .contains("Success: restart on member " + leader);
        cluster.awaitHealthy();
        for (Member member : cluster.members()) {
            assertThat(member.query("SHOW max_connections")).as(member.name()).isEqualTo("60");
        }
        assertThat(output("reload", "demo", "--force")).contains(" member pg3");
    }

    @Test
    void scheduled_operations_can_be_cancelled() throws Exception {
        String replica = aReplica().name();
        assertThat(
                        output(
                                "restart",
                                "demo",
                                replica,
                                "--scheduled",
                                "2050-01-01T03:00Z",
                                "--force"))
                .contains("Success: restart scheduled on member " + replica);
        Eventually.await(
                "the restart is published",
                Duration.ofSeconds(30),
                () -> output("list").contains("2050-01-01T03:00:00+00:00"));
        assertThat(output("flush", "demo", replica, "restart", "--force"))
                .contains("Success: flush scheduled restart for member " + replica);
        assertThat(output("switchover", "--scheduled", "2050-01-01T03:00Z", "--force"))
                .contains("Switchover scheduled");
        assertThat(output("list")).contains("Switchover scheduled at: 2050-01-01T03:00:00+00:00");
        assertThat(output("flush", "demo", "switchover")).contains("Success: ");
    }

    @Test
    void a_switchover_succeeds_after_its_dry_run() throws Exception {
        Member first = cluster.awaitPrimary();
        String next = aReplica().name();
        assertThat(output("switchover", "--dry-run", "--candidate", next))
                .contains("ok       " + next + ": ")
                .contains(first.name() + " would hand over to " + next);
        assertThat(cluster.awaitPrimary()).isSameAs(first);
        Shell.Result asked = answering("\n" + next + "\n\ny\n", "switchover");
        assertThat(asked.out()).contains("Successfully switched over to \"" + next + "\"");
        cluster.awaitHealthy();
        assertThat(output("switchover", "--max-gap", "10s", "--candidate", first.name(), "--force"))
                .contains("Successfully switched over to \"" + first.name() + "\"");
        cluster.awaitHealthy();
        assertThat(output("failover", "--candidate", next, "--force"))
                .contains("Successfully failed over to \"" + next + "\"");
        cluster.awaitHealthy();
    }

    @Test
    void the_old_primary_resumes_if_the_candidate_lacks_wal_after_max_gap() throws Exception {
        Member first = cluster.awaitPrimary();
        Member next = aReplica();
        String receiver = next.query("SELECT pid FROM pg_stat_wal_receiver");
        signal("STOP", receiver);
        try {
            Shell.Result ran =
                    run(
                            "--strict-exit",
                            "switchover",
                            "--candidate",
                            next.name(),
                            "--max-gap",
                            "2s",
                            "--force");
            assertThat(ran.out())
                    .contains("Switchover failed, details: 503, ")
                    .contains("aborted after a gap of 2 s");
            assertThat(ran.code()).isEqualTo(3);
        } finally {
            signal("CONT", receiver);
        }
        assertThat(cluster.awaitPrimary()).isSameAs(first);
        cluster.awaitHealthy();
    }

    private static void signal(String name, String process) throws Exception {
        assertThat(
                        new ProcessBuilder("sh", "-c", "kill -" + name + " " + process)
                                .start()
                                .waitFor())
                .isZero();
    }

    @Test
    void watch_follows_the_cluster() throws Exception {
        Path out = folder.resolve("watch.txt");
        Process process =
                new ProcessBuilder(
                                Programs.control().toString(),
                                "-c",
                                cluster.member("pg2").configuration().toString(),
                                "watch")
                        .redirectErrorStream(true)
                        .redirectOutput(out.toFile())
                        .start();
        try {
            Eventually.await(
                    "the first look is told",
                    Duration.ofSeconds(60),
                    () -> Files.readString(out).contains("  leader: "));
        } finally {
            process.destroy();
        }
    }

    @Test
    void the_completion_script_works_in_bash() throws Exception {
        Process bash =
                new ProcessBuilder(
                                "bash",
                                "-c",
                                "source /dev/stdin && complete -p tamadactl && COMP_WORDS=(tamadactl switch)"
                                        + " COMP_CWORD=1 && _complete_tamadactl 2>/dev/null && echo \"${COMPREPLY[@]}\"")
                        .redirectErrorStream(true)
                        .start();
        try (var in = bash.getOutputStream()) {
            in.write(output("completion", "bash").getBytes(StandardCharsets.UTF_8));
        }
        assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("tamadactl")
                .endsWith("switchover\n");
    }

    @Test
    void a_paused_cluster_is_shown_as_paused_and_can_be_resumed() throws Exception {
        assertThat(output("pause", "--wait")).contains("Success: cluster management is paused");
        assertThat(output("list")).contains("Maintenance mode: on");
        assertThat(output("resume", "--wait")).contains("Success: cluster management is resumed");
    }

    @Test
    void in_pause_servers_that_were_stopped_by_hand_are_restarted() throws Exception {
        Member primary = cluster.awaitPrimary();
        output("pause", "--wait");
        for (Member member : List.of(aReplica(), primary)) {
            Path running = member.data().resolve("postmaster.pid");
            signal("INT", Files.readAllLines(running).getFirst());
            Eventually.await("it is stopped", () -> !Files.exists(running));
            assertThat(output("restart", "demo", member.name(), "--force"))
                    .contains("Success: restart on member " + member.name());
        }
        assertThat(cluster.awaitPrimary()).isSameAs(primary);
        output("resume", "--wait");
    }

    @Test
    void a_replica_is_reinitialized() throws Exception {
        String replica = aReplica().name();
        assertThat(output("reinit", "demo", replica, "--force", "--wait"))
                .contains("Success: reinitialize for member " + replica)
                .contains("Reinitialize is completed on: " + replica);
        cluster.awaitHealthy();
    }

    @Test
    void a_cluster_is_demoted_to_a_standby_cluster_and_promoted_again() throws Exception {
        assertThat(output("demote-cluster", "--restore-command", "false", "--force"))
                .contains("Cluster demo is demoted");
        assertThat(output("list")).contains("Standby Leader");
        assertThat(output("promote-cluster", "--force")).contains("Cluster demo is promoted");
        cluster.awaitHealthy();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    switchover --force --candidate pg9        | Error: Member pg9 does not exist in cluster demo or is tagged as nofailover
                    switchover --force --scheduled tomorrow   | Error: Unable to parse scheduled timestamp (tomorrow). It should be in an unambiguous format (e.g. ISO 8601)
                    switchover --force --leader pg9           | Error: Member pg9 is not the leader of cluster demo
                    switchover nobody --force                 | Error: Cluster 'nobody' does not exist in the DCS
                    reinit demo pg9 --force                   | Error: No replica among provided members
                    """)
    void bad_input_is_one_line_and_changes_nothing(String arguments, String error)
            throws Exception {
        Shell.Result ran = run(arguments.strip().split(" "));
        assertThat(ran.err()).startsWith(error).hasLineCount(1);
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void a_schedule_in_the_past_is_refused() throws Exception {
        Shell.Result ran =
                run("--strict-exit", "switchover", "--force", "--scheduled", "2001-01-01T03:00Z");
        assertThat(ran.out()).contains("Switchover failed, details: 422, ");
        assertThat(ran.code()).isEqualTo(3);
    }

    @Test
    @Order(LAST)
    void a_cluster_is_removed_from_the_dcs() throws Exception {
        output("pause", "--wait");
        String leader = cluster.awaitPrimary().name();
        assertThat(answering("demo\nYes I am aware\nnobody\n", "remove", "demo").err())
                .isEqualTo("Error: You did not specify the current leader of the cluster\n");
        Shell.Result ran = answering("demo\nYes I am aware\n" + leader + "\n", "remove", "demo");
        assertThat(ran.err()).isEmpty();
        assertThat(ran.code()).isZero();
    }
}
