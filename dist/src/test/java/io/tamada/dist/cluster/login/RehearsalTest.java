package io.tamada.dist.cluster.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.SampleCluster;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Account;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.TcpProxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// On the sample cluster, the verdict detects a broken connection that only a failover would use,
/// and names one cause.
@Tag("integration")
@Tag("full")
class RehearsalTest {
    @TempDir private Path folder;

    @RegisterExtension private final Clusters clusters = new Clusters();

    private Cluster sample() throws Exception {
        return SampleCluster.start(clusters.in(folder), false);
    }

    /// The REST API may have another password by now.
    private static void reload(Member member, String changes) throws Exception {
        member.edit(changes);
        Shell.PLAIN.run("sh", "-c", "kill -HUP " + member.agent().orElseThrow().pid());
    }

    private static String list(Member host) throws Exception {
        return Programs.tamada().control(host, "", "list").out();
    }

    /// Waits until `list` has one alarm, with this text.
    private static String awaitOneAlarm(Member host, String text) {
        return Eventually.value(
                "one alarm",
                Cluster.TIMEOUT,
                () -> {
                    List<String> alarms =
                            list(host).lines().filter(line -> line.contains("ALARM")).toList();
                    assertThat(alarms).singleElement().asString().contains(text);
                    return alarms.getFirst();
                });
    }

    /// Runs the command with which an alarm ends, before its code.
    private static void paste(Member host, String alarm) throws Exception {
        int start = alarm.lastIndexOf("tamadactl ") + "tamadactl ".length();
        String arguments = alarm.substring(start, alarm.lastIndexOf(" ["));
        Shell.PLAIN.answering(
                "y\n",
                "sh",
                "-c",
                "'%s' -c '%s' %s".formatted(Programs.control(), host.configuration(), arguments));
    }

    @Test
    void a_misconfigured_standby_raises_an_alarm_until_it_is_corrected() throws Exception {
        Cluster cluster = sample();
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        String right = Files.readString(standby.configuration());
        Map<String, String> mistakes =
                Map.of(
                        "restapi: {authentication: {password: another}}",
                        "401",
                        "postgresql: {connect_address: '%s'}".formatted(primary.postgresAddress()),
                        "is a primary",
                        "postgresql: {connect_address: 'localhost:%d'}"
                                .formatted(cluster.standbys().getLast().postgresPort()),
                        "is that of");

        for (Map.Entry<String, String> mistake : mistakes.entrySet()) {
            reload(standby, mistake.getKey());
            Verdicts.await(primary, State.DEGRADED, "no_failover_candidate");
            assertThat(awaitOneAlarm(primary, "ALARM, " + standby)).contains(mistake.getValue());
            assertThat(cluster.control("", "doctor").code()).isEqualTo(1);
            assertThat(cluster.isHealthy()).isTrue();
            reload(standby, right);
            Verdicts.awaitRehearsed(cluster);
        }
    }

    @Test
    void a_primary_rehearses_what_it_needs_to_rejoin() throws Exception {
        Cluster cluster = clusters.pair(folder).dynamic("ttl: 120").start();
        Member primary = cluster.awaitPrimary();

        primary.edit(
                "postgresql: {pgpass: '%s/pgpass', authentication: {rewind: {username: app, password: %s}}}"
                        .formatted(primary.configuration(), Account.APPLICATION.password()));
        primary.killAgent();
        primary.start();

        assertThat(
                        Verdicts.await(
                                        primary,
                                        State.DEGRADED,
                                        "replication_login_refused",
                                        "rewind_login_refused")
                                .text())
                .contains("postgresql.pgpass", "permission denied for function");
    }

    @Test
    void an_altered_role_is_noticed_in_a_pause_and_not_tried_again_and_again() throws Exception {
        Cluster cluster = clusters.pair(folder).start();
        Member primary = cluster.awaitPrimary();
        Verdicts.awaitRehearsed(cluster);
        cluster.ctl("pause", "--wait");

        primary.query("ALTER ROLE rewinder PASSWORD 'another'");

        Verdicts.await(primary, State.DEGRADED, "rewind_login_refused");
        Eventually.holdsFor(
                "few failed logins",
                Duration.ofSeconds(35),
                () ->
                        Files.readString(primary.folder().resolve("data.log"))
                                        .lines()
                                        .filter(line -> line.contains("authentication failed"))
                                        .count()
                                <= 3);
        primary.query("ALTER ROLE rewinder PASSWORD '%s'".formatted(Account.REWIND.password()));
        cluster.ctl("resume");
        Verdicts.awaitRehearsed(cluster);
    }

    @Test
    void a_primary_behind_a_firewall_is_named_with_the_command_that_replaces_it() throws Exception {
        Cluster cluster = sample();
        Member primary = cluster.awaitPrimary();
        List<Member> standbys = cluster.standbys();
        TcpProxy firewall = clusters.closing(new TcpProxy(primary.postgresPort()));
        reload(primary, "postgresql: {connect_address: '127.0.0.1:%d'}".formatted(firewall.port()));
        for (Member standby : standbys) {
            Eventually.await(
                    "the new address",
                    () ->
                            Files.readString(standby.data().resolve("postgresql.conf"))
                                    .contains("port=" + firewall.port()));
        }
        Eventually.await("two streams", () -> firewall.connections() >= 2);
        Verdicts.awaitRehearsed(cluster);

        try (AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members())) {
            writes.awaitMore(20);
            firewall.forwardTo(FreePorts.next());
            firewall.halfOpen();

            Verdicts.await(
                    primary, State.UNAVAILABLE, "commits_blocked", "connect_address_unusable");
            paste(
                    standbys.getFirst(),
                    awaitOneAlarm(
                            standbys.getFirst(),
                            "firewall of " + primary + "; if it stays cut off"));
            cluster.awaitPrimaryAmong(standbys);
            writes.awaitMore(3);
            assertThat(writes.lost()).isEmpty();
        }
    }

    @Test
    void a_lost_host_is_one_alarm_and_a_lost_primary_is_no_replica() throws Exception {
        Cluster cluster = sample();
        cluster.standbys().getFirst().killHost();
        Member primary = cluster.awaitPrimary();
        Member survivor = cluster.standbys().getLast();

        paste(
                survivor,
                awaitOneAlarm(
                        survivor,
                        "only if it is gone for good, remove it: tamadactl remove-member"));
        awaitOneAlarm(survivor, "run at least three voters of the embedded DCS");
        assertThat(list(survivor)).doesNotContain("gone for good");

        primary.killHost();
        Verdicts.await(survivor, State.UNAVAILABLE, "dcs_unreachable");
        assertThat(list(survivor))
                .containsPattern("\\| " + primary + " .*\\| Last Leader +\\| unknown");
    }

    @Test
    void patroni_and_an_earlier_release_are_rehearsed_without_effect() throws Exception {
        Cluster cluster = clusters.onEtcd(folder).dynamic("failsafe_mode: true").build();
        Member today = cluster.members().getFirst();
        today.start();
        cluster.awaitPrimary();
        cluster.members().get(1).start(Programs.patroni());
        cluster.members().get(2).start(Programs.release("9e13c47e"));

        for (Member other : cluster.membersExcept(today)) {
            for (String route : List.of("status", "failsafe", "replication", "rewind")) {
                Eventually.await(
                        route + " with " + other,
                        Cluster.TIMEOUT,
                        () ->
                                today.rest()
                                        .json("/patroni")
                                        .at(
                                                "tamada",
                                                "observed",
                                                "rehearsals",
                                                other.name(),
                                                route,
                                                "result")
                                        .text()
                                        .equals("ok"));
                assertThat(other.rest().read("/patroni")).doesNotContain("failsafe_mode_is_active");
            }
            assertThat(other.log()).doesNotContain("Bad request", "ALARM");
        }
        assertThat(Verdicts.isRehearsed(Verdicts.awaitRecovery(cluster)))
                .as("Patroni's own routes are unknown")
                .isFalse();
    }

    @Test
    void rules_that_only_a_primary_has_are_not_expected_of_a_standby() throws Exception {
        Cluster cluster =
                clusters.pair(folder)
                        .settings(
                                "postgresql: {pg_hba_replica: [local all all scram-sha-256, host replication all all scram-sha-256]}")
                        .start();
        Member first = cluster.awaitPrimary();
        Member second = cluster.standbys().getFirst();
        reload(second, "postgresql: {authentication: {rewind: {password: another}}}");
        Verdicts.await(first, State.DEGRADED, "rewind_login_refused");

        cluster.switchOver(first, second);
        reload(
                second,
                "postgresql: {authentication: {rewind: {password: %s}}}"
                        .formatted(Account.REWIND.password()));

        assertThat(Verdicts.isRehearsed(Verdicts.awaitRecovery(cluster))).isFalse();
    }
}
