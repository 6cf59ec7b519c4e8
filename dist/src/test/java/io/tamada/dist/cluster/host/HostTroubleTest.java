package io.tamada.dist.cluster.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.MountNamespace;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.harness.Software;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The agent has a lasting problem with its host, or its software is updated while it runs.
@Tag("integration")
@Execution(ExecutionMode.CONCURRENT)
class HostTroubleTest {
    private static final Path SPAWN_HELPER =
            Path.of(System.getProperty("java.home"), "lib", "jspawnhelper");

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private static void awaitAlarms(Member member, String... codes) {
        Eventually.await(
                "the alarms of " + member + " are " + List.of(codes),
                Cluster.TIMEOUT,
                () -> {
                    assertThat(member.rest().json("/patroni").at("tamada").at("alarms").items())
                            .extracting(alarm -> alarm.at("code").text())
                            .containsExactly(codes);
                    return true;
                });
    }

    private static void crashAndAwaitRestart(Member primary) throws Exception {
        String before = primary.startTime();
        primary.killPostmaster();
        Eventually.await(
                "it is restarted",
                Cluster.TIMEOUT,
                () -> !primary.startTime().equals(before) && primary.isPrimary());
    }

    @Test
    void a_leader_that_cannot_read_its_control_file_says_why_and_serves_again_when_it_can()
            throws Exception {
        Path blocked = folder.resolve("blocked");
        Path program =
                Files.writeString(
                        folder.resolve("controldata"),
                        """
                        #!/bin/sh
                        test ! -e '%s' || { echo 'cannot allocate memory' >&2; exit 1; }
                        exec '%s/pg_controldata' "$@"
                        """
                                .formatted(blocked, Programs.postgres()));
        assertThat(program.toFile().setExecutable(true)).isTrue();
        Member leader =
                clusters.in(folder)
                        .members(1)
                        .settings(
                                "postgresql: {bin_name: {pg_controldata: '%s'}}".formatted(program))
                        .start()
                        .awaitPrimary();

        Files.createFile(blocked);
        leader.query("CHECKPOINT");
        leader.killPostmaster();
        awaitAlarms(leader, "host_fault");
        Files.delete(blocked);

        Eventually.await("it serves again", Cluster.TIMEOUT, leader::isPrimary);
        assertThat(leader.log()).contains("cannot allocate memory").doesNotContain("reinit");
    }

    @Test
    void an_agent_survives_updates_of_java_and_of_its_own_package() throws Exception {
        Shell shell = new Shell(folder, Map.of());
        Path installed = folder.resolve("installed");
        shell.run("cp", "-a", Programs.agent().resolve("../..").normalize(), installed);
        MountNamespace host = clusters.closing(new MountNamespace());
        Cluster cluster =
                clusters.in(folder, Software.tamada(installed))
                        .hosts(List.of(host.host(), host.host()))
                        .start();
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();

        host.run("mount --bind /bin/false " + SPAWN_HELPER);
        shell.run("rm", "-r", installed.resolve("lib"));

        for (String path :
                List.of(
                        "/console/",
                        "/console/console.js",
                        "/verdict",
                        "/metrics",
                        "/history",
                        "/openapi.json")) {
            assertThat(primary.rest().get(path).statusCode()).as(path).isEqualTo(200);
        }
        assertThat(primary.rest().post("/reload", Map.of()).statusCode()).isEqualTo(202);
        cluster.configure(Map.of("postgresql", Map.of("parameters", Map.of("work_mem", "5MB"))));
        crashAndAwaitRestart(primary);
        cluster.awaitHealthy();
        cluster.switchOver(primary, standby);
        Verdicts.awaitRecovery(cluster);
        assertThat(primary.query("SHOW work_mem")).isEqualTo("5MB");
        assertThat(primary.log() + standby.log()).doesNotContain("Exception", "not reloaded");
    }

    /// An application that embeds a member has Java's default way to start programs.
    @Test
    void a_member_that_cannot_start_programs_raises_an_alarm_and_refuses_a_restart()
            throws Exception {
        MountNamespace host = clusters.closing(new MountNamespace());
        Member primary =
                clusters.in(folder)
                        .hosts(List.of(host.host()))
                        .environment(
                                "TAMADA_JAVA_OPTS",
                                "-Djdk.lang.Process.launchMechanism=POSIX_SPAWN")
                        .start()
                        .awaitPrimary();
        String started = primary.startTime();

        host.run("mount --bind /bin/false " + SPAWN_HELPER);

        awaitAlarms(primary, "host_fault");
        assertThat(primary.rest().post("/restart", Map.of()).body()).contains("restart refused");
        assertThat(primary.startTime()).isEqualTo(started);
    }

    @Test
    void a_primary_without_its_control_file_gives_up_its_address_and_is_repaired_by_reinit()
            throws Exception {
        Path callback =
                Files.writeString(
                        folder.resolve("callback"),
                        """
                        #!/bin/sh
                        if [ "$1" != on_stop ] && [ "$2" = primary ]; then touch address; else rm -f address; fi
                        """);
        assertThat(callback.toFile().setExecutable(true)).isTrue();
        Cluster cluster =
                clusters.pair(folder)
                        .settings(
                                "postgresql: {callbacks: {on_start: '%1$s', on_stop: '%1$s', on_role_change: '%1$s'}}"
                                        .formatted(callback))
                        .start();
        Member broken = cluster.awaitPrimary();
        Member successor = cluster.standbys().getFirst();
        awaitAddressOn(cluster, broken);

        Files.writeString(broken.data().resolve("server.key"), "the operator's");
        Files.delete(broken.data().resolve("global/pg_control"));
        broken.killPostmaster();
        awaitAddressOn(cluster, successor);

        broken.stop();
        broken.start();
        awaitAlarms(broken, "data_directory_unusable");
        cluster.ctl("reinit", Cluster.SCOPE, broken.name(), "--force");
        cluster.awaitHealthy();
        assertThat(broken.folder().resolve("data.kept/server.key")).hasContent("the operator's");
    }

    private static void awaitAddressOn(Cluster cluster, Member holder) {
        Eventually.await(
                "only " + holder + " has the address",
                Cluster.TIMEOUT,
                () ->
                        cluster.members().stream()
                                .allMatch(member ->
                                        Files.exists(member.folder().resolve("address"))
                                                == member.equals(holder)));
    }

    @Test
    void the_service_is_restarted_if_its_address_is_late()
            throws IOException, InterruptedException {
        Member member =
                clusters.in(folder)
                        .members(1)
                        .settings("restapi: {listen: '203.0.113.77:8008'}")
                        .build()
                        .members()
                        .getFirst();
        Process agent = new Shell(folder, Map.of()).begin(Programs.agent(), member.configuration());
        clusters.closing(agent::destroyForcibly);
        assertThat(agent.waitFor(Cluster.TIMEOUT)).isTrue();
        String code = Integer.toString(agent.exitValue());

        List<String> unit =
                Files.readAllLines(Programs.agent().resolveSibling("../systemd/tamada.service"));
        assertThat(code).isNotEqualTo("0");
        assertThat(unit).contains("Restart=on-failure", "StartLimitIntervalSec=0");
        assertThat(unit)
                .filteredOn(line -> line.matches("(RestartPrevent|Success)ExitStatus=.*"))
                .noneMatch(line -> List.of(line.split("[= ]")).contains(code));
    }
}
