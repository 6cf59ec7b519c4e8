package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.ClusterClient;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.RollingRestartOptions;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.AgentLogs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Procedure;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Mistakes in the dynamic configuration of a strictly synchronous cluster that is being written
/// to.
@Tag("integration")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ConfigurationMistakesTest {

    private static final String LOCAL = "local all all scram-sha-256";
    private static final String CLIENTS = "host all all all scram-sha-256";
    private static final String REPLICATION = "host replication replicator all scram-sha-256";

    /// @param checked what `--check` says; empty if no trial can see the mistake
    /// @param alarm the code of the alarm that it raises; empty for none
    private record Mistake(String checked, String alarm, List<String> options) {

        Mistake(String checked, String alarm, String... options) {
            this(checked, alarm, List.of(options));
        }
    }

    private static final Mistake PAIR =
            new Mistake(
                    "must be less than",
                    "configuration_rejected",
                    "-p",
                    "max_connections=30",
                    "-p",
                    "superuser_reserved_connections=40");

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private Cluster cluster;
    private ClusterClient client;

    @BeforeEach
    void start() throws Exception {
        cluster =
                clusters.in(folder)
                        // The v2 client starts fastest, and this test starts many.
                        .dcs(
                                Dcs.external(
                                        "etcd: {host: '127.0.0.1:%d'}"
                                                .formatted(clusters.etcd(folder).port())))
                        .settings("postgresql: {pg_hba: null}")
                        // The restart of the leader's agent must not race its lease.
                        .dynamic(
                                "{ttl: 180, synchronous_mode: true, synchronous_mode_strict: true}")
                        .dynamic(
                                "postgresql: {pg_hba: [%s, %s, %s]}"
                                        .formatted(LOCAL, CLIENTS, REPLICATION))
                        .start();
        cluster.awaitSynchronousStandby();
        client =
                clusters.closing(
                        ClusterClient.fromConfig(cluster.members().getFirst().configuration())
                                .open());
    }

    private static Mistake rules(String checked, String... lines) {
        return new Mistake(
                checked,
                "configuration_rejected",
                "-s",
                "postgresql.pg_hba=[" + String.join(", ", lines) + "]");
    }

    @Test
    void two_values_that_conflict_never_reach_the_servers() throws Exception {
        ConfigDocument before = client.config();
        List<String> servers = cluster.startTimes();
        push(PAIR);

        assertThat(client.rollingRestart(RollingRestartOptions.NEEDED).message())
                .contains("restart refused", "max_connections");

        assertThat(cluster.startTimes()).isEqualTo(servers);
        undo(before);
    }

    @Test
    @Tag("full")
    void the_cluster_survives_settings_that_prevent_a_start() throws Exception {
        survives(
                PAIR,
                new Mistake(
                        "pg_stat_statement",
                        "configuration_rejected",
                        "-p",
                        "shared_preload_libraries=pg_stat_statement"),
                new Mistake(
                        "/etc/none.crt",
                        "configuration_rejected",
                        "-p",
                        "ssl=on",
                        "-p",
                        "ssl_cert_file=/etc/none.crt"),
                new Mistake(
                        "",
                        "configuration_fallback",
                        "-p",
                        "shared_buffers=7TB",
                        "-p",
                        "huge_pages=on",
                        "-p",
                        "max_connections=40"));
    }

    @Test
    @Tag("full")
    void the_cluster_survives_mistakes_in_the_access_rules() throws Exception {
        survives(
                rules(
                        "invalid authentication method",
                        LOCAL,
                        "host all all all scram-sha256",
                        REPLICATION),
                rules("lock out replication", LOCAL, CLIENTS),
                rules("lock out the agent", CLIENTS, REPLICATION),
                new Mistake(
                        "missing entry",
                        "configuration_rejected",
                        "-s",
                        "postgresql.pg_ident=[admins postgres]"));
    }

    @Test
    @Tag("full")
    void the_cluster_survives_invalid_single_values() throws Exception {
        survives(
                new Mistake("work_mem: 'lots'", "setting_rejected", "-p", "work_mem=lots"),
                new Mistake(
                        "max_connections: '5oo'", "setting_rejected", "-p", "max_connections=5oo"),
                new Mistake(
                        "auto_explian",
                        "configuration_rejected",
                        "-p",
                        "session_preload_libraries=auto_explian"),
                new Mistake("did you mean 'synchronous_mode'", "", "-s", "synchronus_mode=quorum"));
    }

    private void survives(Mistake... mistakes) throws Exception {
        ConfigDocument before = client.config();
        AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
        try (writes) {
            for (Mistake mistake : mistakes) {
                push(mistake);
                int timelines = client.history().size();
                OperationResult rolling =
                        client.rollingRestart(
                                new RollingRestartOptions(true, null, Duration.ofMinutes(2)));
                int switchovers = rolling.outcome() == Outcome.DONE ? 1 : 0;
                Member leader = cluster.awaitPrimary();
                restartEverything(leader);
                writes.awaitMore(3);

                assertThat(cluster.awaitPrimary()).isSameAs(leader);
                assertThat(client.history()).as(rolling.message()).hasSize(timelines + switchovers);
                assertThat(leader.query("SHOW max_connections")).isEqualTo("50");
                assertThat(leader.query("SHOW synchronous_standby_names")).isNotEmpty();
                awaitAlarm(mistake);
                undo(before);
            }
        }
        assertThat(writes.lost()).isEmpty();
    }

    private void push(Mistake mistake) throws Exception {
        ConfigDocument before = client.config();
        Shell.Result check = edit(mistake, "--check");
        assertThat(check.out()).contains(mistake.checked());
        assertThat(check.code())
                .as(check.out() + check.err())
                .isEqualTo(mistake.checked().isEmpty() ? 0 : 1);
        assertThat(client.config()).isEqualTo(before);

        assertThat(edit(mistake, "--force").output()).contains("Configuration changed");
        if (!mistake.checked().isEmpty()) {
            awaitAlarm(mistake);
        } else {
            Eventually.await(
                    "pending restarts",
                    () ->
                            cluster.view().stream()
                                    .allMatch(m -> m.at("pending_restart").value() != null));
        }
    }

    private Shell.Result edit(Mistake mistake, String option) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("edit-config", option));
        arguments.addAll(mistake.options());
        return cluster.control("", arguments.toArray(String[]::new));
    }

    /// The leader's agent and server are killed one after the other, because a stop would hand
    /// over.
    private void restartEverything(Member leader) throws Exception {
        List<Member> standbys = cluster.membersExcept(leader);
        standbys.forEach(Member::terminate);
        standbys.forEach(Member::awaitAgentExit);
        leader.killAgent();
        for (Member member : cluster.members()) {
            member.start();
        }
        cluster.awaitHealthy();
        String started = leader.startTime();
        leader.killPostmaster();
        Eventually.await(
                "the restart of the primary",
                Cluster.TIMEOUT,
                () -> !leader.startTime().equals(started) && cluster.streaming() == 2);
        cluster.awaitHealthy();
        cluster.awaitSynchronousStandby();
    }

    private void awaitAlarm(Mistake mistake) {
        for (Member member : cluster.members()) {
            Eventually.await(
                    member + " raises '" + mistake.alarm() + "'",
                    () -> mistake.alarm().isEmpty() || alarms(member).contains(mistake.alarm()));
        }
    }

    private static List<String> alarms(Member member) throws IOException {
        return member.rest().json("/patroni").at("tamada", "alarms").items().stream()
                .map(alarm -> alarm.at("code").text())
                .toList();
    }

    private void undo(ConfigDocument before) throws Exception {
        assertThat(cluster.ctl("edit-config", "--undo", "--force"))
                .contains("Configuration changed");
        assertThat(client.config()).isEqualTo(before);
        for (Member member : cluster.members()) {
            Eventually.await(
                    member + " has no alarm and no pending restart",
                    () ->
                            alarms(member).isEmpty()
                                    && member.rest().json("/patroni").at("pending_restart").value()
                                            == null);
        }
    }

    @Test
    @Tag("full")
    void check_change_and_undo_work_as_in_the_manual_and_through_the_client() throws Exception {
        Member host = cluster.members().getFirst();
        ConfigDocument first = client.config();
        Procedure manual = new Procedure("operations.md", "Check, change and undo");
        assertThat(manual.runNext("--check", host))
                .contains(
                        "max_connections: 50 -> 300",
                        "pg1, pg2, pg3: no objection",
                        "1. restart standby",
                        "3. switch over from");
        manual.answering("y\n").runNext("max_connections", host);
        assertThat(manual.runNext("--history", host))
                .contains("postgresql.parameters.max_connections: 50 -> 300");
        manual.answering("y\n").runNext("--undo", host);
        manual.ends();
        assertThat(client.config()).isEqualTo(first);

        assertThat(client.editConfig(Map.of("synchronus_mode", true)).message())
                .contains("did you mean");
        OperationResult invalid =
                client.editConfig(
                        Map.of("postgresql", Map.of("parameters", Map.of("work_mem", "lots"))));
        assertThat(invalid.outcome()).isEqualTo(Outcome.REFUSED);
        assertThat(invalid.message()).contains("pg1, pg2, pg3", "work_mem");
        assertThat(client.config()).isEqualTo(first);

        assertThat(client.editConfig(Map.of("my_tool", Map.of("token", "s3cr3t"))).outcome())
                .isEqualTo(Outcome.DONE);
        ConfigDocument second = client.config();
        assertThat(client.editConfig(Map.of("ttl", 181)).outcome()).isEqualTo(Outcome.DONE);
        assertThat(client.pause().outcome()).isEqualTo(Outcome.DONE);
        assertThat(client.undoConfig(1).outcome()).isEqualTo(Outcome.DONE);
        assertThat(client.config())
                .isEqualTo(second.patched(ConfigDocument.of(Map.of("pause", true))));
        assertThat(client.configHistory().toString())
                .contains("my_tool.token")
                .doesNotContain("s3cr3t");
        assertThat(client.undoConfig(11).message()).contains("Cannot undo 11");
    }

    @Test
    @Tag("full")
    void passwords_are_rotated_without_an_outage() throws Exception {
        Member leader = cluster.awaitPrimary();
        Procedure manual = new Procedure("security.md", "Rotate PostgreSQL's passwords");
        AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
        try (writes) {
            writes.awaitMore(3);
            int connections = writes.connections();
            List<Long> servers = serverPids();
            for (Member member : cluster.members()) {
                member.edit(manual.settings(member));
            }
            manual.statements(leader);
            manual.runNext("reload", leader);
            manual.repeatNext("doctor", leader);
            manual.ends();
            writes.awaitMore(3);
            assertThat(writes.connections()).isEqualTo(connections);
            assertThat(serverPids()).isEqualTo(servers);

            AgentLogs.assertNoAlarm(cluster);

            // From here on, every login is a new one.
            Member next = cluster.synchronousStandbys().getFirst();
            leader.stop();
            cluster.awaitPrimary();
            new Shell(folder, Map.of())
                    .answering(
                            "CREATE TABLE public.diverged ()\n",
                            Programs.postgres().resolve("postgres"),
                            "--single",
                            "-c",
                            "synchronous_commit=local",
                            "-D",
                            leader.data(),
                            "postgres");
            leader.start();
            cluster.awaitHealthy();
            assertThat(leader.log()).contains("pg_rewind");
            next.killPostmaster();
            writes.awaitMore(20);
            cluster.awaitHealthy();
            for (Member member : cluster.members()) {
                Eventually.await(member + " has no alarm", () -> alarms(member).isEmpty());
            }
        }
        assertThat(writes.lost()).isEmpty();
    }

    private List<Long> serverPids() {
        return cluster.members().stream().map(m -> m.postmaster().orElseThrow().pid()).toList();
    }
}
