package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.ClusterClient;
import io.tamada.client.Reason;
import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// All interfaces report the same verdict on a real cluster.
@Tag("integration")
class VerdictTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void the_verdict_follows_a_standby_that_cannot_be_promoted_and_is_then_lost() throws Exception {
        Cluster cluster =
                clusters.in(folder)
                        .names("Db-")
                        .members(2)
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .start();
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        ClusterClient client =
                clusters.closing(ClusterClient.fromConfig(primary.configuration()).open());
        assertThat(Verdicts.awaitRecovery(cluster).at("failover", "candidate").text())
                .isEqualTo(standby.name());

        standby.edit("tags: {nosync: true}");
        standby.rest().post("/reload", Map.of());
        cluster.configure(Map.of("synchronous_mode", true));
        Verdicts.await(standby, State.DEGRADED, "no_failover_candidate", "too_few_sync_standbys");
        Eventually.await(
                "the client agrees",
                () -> client.health().failover().obstacle().contains("not a synchronous standby"));
        Shell.Result doctor = cluster.control("", "doctor");
        assertThat(doctor.out()).contains("health: degraded", "no member can take over");
        assertThat(doctor.code()).isEqualTo(1);

        assertThat(client.removeMember(standby.name()).reason()).isEqualTo(Reason.MEMBER_RUNNING);
        standby.stop();
        Verdicts.await(primary, State.DEGRADED, "member_missing");
        Eventually.await(
                "the client knows its name",
                () -> client.health().missing().contains(standby.name()));
        assertThat(cluster.ctl("list"))
                .contains(
                        "Health: degraded, 1 of 2 members healthy", standby.name() + ": is missing")
                .containsPattern("\\| " + standby.name() + " .*\\| missing");
        assertThat(primary.rest().get("/metrics").body())
                .containsPattern("tamada_cluster_health\\{[^}]*} 1\\n");

        assertThat(cluster.ctl("remove-member", Cluster.SCOPE, standby.name(), "--force"))
                .contains("Success");
        assertThat(client.health().missing()).isEmpty();
        Eventually.await(
                "its slot is dropped",
                () -> primary.query("SELECT count(*) FROM pg_replication_slots").equals("0"));
        assertThat(client.removeMember(standby.name()).reason()).isEqualTo(Reason.ALREADY_DONE);
    }

    private static void awaitClaim(Member asked, String claim, String answer) {
        Eventually.await(
                claim + " is " + answer,
                () ->
                        asked.rest().json("/verdict").at("evidence").items().stream()
                                .anyMatch(e ->
                                        e.at("claim").text().equals(claim)
                                                && e.at("answer").text().equals(answer)));
    }

    @Test
    @Tag("full")
    void routine_work_raises_no_alarm_and_guarantees_are_shown_only_with_evidence()
            throws Exception {
        Cluster cluster =
                clusters.in(folder)
                        .dynamic("synchronous_mode: true")
                        .parameters(
                                "archive_mode: 'on'",
                                "archive_command: 'test ! -e %1$s/%%f && cp %%p %1$s/%%f'"
                                        .formatted(
                                                Files.createDirectory(folder.resolve("archive"))))
                        .start();
        cluster.awaitSynchronousStandby();
        Member first = cluster.awaitPrimary();
        Shell client =
                new Shell(
                        folder,
                        Map.of(
                                "PGHOST",
                                "127.0.0.1",
                                "PGPORT",
                                Integer.toString(first.postgresPort()),
                                "PGDATABASE",
                                "postgres",
                                "PGUSER",
                                Account.APPLICATION.user(),
                                "PGPASSWORD",
                                Account.APPLICATION.password()));
        Path pgbench = Programs.postgres().resolve("pgbench");
        client.run(pgbench, "-i");
        Process load = client.begin(pgbench, "-c2", "-R50", "-T600");
        clusters.closing(load::destroy);
        new Shell(folder, Map.of("PGPASSWORD", Account.REPLICATION.password()))
                .run(
                        Programs.postgres().resolve("pg_basebackup"),
                        "-h127.0.0.1",
                        "-p" + first.postgresPort(),
                        "-U" + Account.REPLICATION.user(),
                        "-cfast",
                        "-N",
                        "-Dbackup");
        cluster.ctl("restart", Cluster.SCOPE, "--rolling", "--force");
        Verdicts.awaitRecovery(cluster);
        cluster.switchOver(cluster.awaitPrimary(), cluster.synchronousStandbys().getFirst());
        JsonTree verdict = Verdicts.awaitRecovery(cluster);
        Member primary = cluster.awaitPrimary();
        verdict.at("evidence")
                .items()
                .forEach(claim -> awaitClaim(primary, claim.at("claim").text(), "yes"));
        for (Member member : cluster.members()) {
            assertThat(member.log().lines())
                    .noneMatch(line ->
                            line.matches(
                                    ".*ALARM.*(archiv|retains|commit|certificate|could not check|is refused|stayed up).*"));
        }

        ClusterClient library =
                clusters.closing(ClusterClient.fromConfig(primary.configuration()).open());
        assertThat(library.health().failover().mayLoseCommits()).isFalse();
        primary.query("ALTER DATABASE template1 SET synchronous_commit = local");
        primary.query("SELECT pg_reload_conf()");
        awaitClaim(primary, "commits_survive_failover", "no");
        assertThat(library.health().failover().mayLoseCommits()).isTrue();

        cluster.asynchronousStandbys().getFirst().stop();
        Verdicts.await(primary, State.DEGRADED, "dcs_voter_lost", "no_failover_candidate");
        assertThat(library.health().failover().obstacle()).contains("1 of 3 DCS voters");
    }
}
