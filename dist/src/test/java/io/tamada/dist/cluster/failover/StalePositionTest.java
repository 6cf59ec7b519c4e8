package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.ha.model.Lsn;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import io.tamada.testkit.internal.TcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A member has not finished an HA cycle since its server acknowledged a commit.
@Tag("integration")
@Tag("full")
class StalePositionTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void a_voter_that_waits_for_the_dcs_keeps_a_standby_without_the_commit_from_winning()
            throws Exception {
        int etcd = clusters.etcd(folder).port();
        Cluster cluster =
                clusters.in(folder)
                        .dcs(Dcs.etcd(etcd))
                        .dynamic("{synchronous_mode: quorum, failsafe_mode: true}")
                        .build();
        Member primary = cluster.member("pg1");
        Member voter = cluster.member("pg2");
        Member behind = cluster.member("pg3");
        TcpProxy toDcs = clusters.closing(new TcpProxy(etcd));
        voter.edit("etcd3: {host: '127.0.0.1:%d', use_proxies: true}".formatted(toDcs.port()));
        primary.start();
        cluster.awaitPrimary();
        voter.start();
        behind.start();
        cluster.awaitHealthy();
        Eventually.await(
                "two voters", Cluster.TIMEOUT, () -> cluster.synchronousStandbys().size() == 2);
        String pid =
                primary.query("SELECT pid FROM pg_stat_replication WHERE application_name = 'pg3'");

        ProcessHandle agent = voter.agent().orElseThrow();
        Freezer.freeze(agent);
        try {
            toDcs.slow(Duration.ofMinutes(10));
            primary.query("CREATE TABLE t (i int)");
            Eventually.await("the table", () -> behind.query("SELECT count(*) FROM t").equals("0"));
            Freezer.freeze(ProcessHandle.of(Long.parseLong(pid)).orElseThrow());
            primary.query("INSERT INTO t VALUES (1)");
            primary.killHost();
            Eventually.await(
                    "the race",
                    Cluster.TIMEOUT,
                    () -> behind.log().contains("required quorum standbys"));
        } finally {
            Freezer.thaw(agent);
        }
        Eventually.await(
                "the voter's answer",
                Cluster.TIMEOUT,
                () -> behind.isPrimary() || behind.log().contains("pg2 is ahead"));
        toDcs.slow(Duration.ZERO);
        toDcs.cut();

        assertThat(
                        cluster.awaitPrimaryAmong(List.of(voter, behind))
                                .query("SELECT count(*) FROM t"))
                .isEqualTo("1");
    }

    @Test
    void a_primary_that_waits_for_the_dcs_reports_its_current_position() throws Exception {
        TcpProxy toDcs = clusters.closing(new TcpProxy(clusters.etcd(folder).port()));
        Member primary =
                clusters.in(folder)
                        .members(1)
                        .dcs(Dcs.etcd(toDcs.port()))
                        .settings("etcd3: {use_proxies: true}")
                        .timings(new Timings(120, 10, 30))
                        .start()
                        .awaitPrimary();
        Eventually.await("the role is published", () -> primary.rest().status("/primary") == 200);
        toDcs.slow(Duration.ofMinutes(10));
        primary.query("CREATE TABLE t ()");
        Lsn written = Lsn.parse(primary.query("SELECT pg_current_wal_flush_lsn()"));

        var response = primary.rest().get("/primary?fresh");
        toDcs.slow(Duration.ZERO);
        toDcs.cut();

        assertThat(Lsn.parse(response.headers().firstValue("Tamada-Lsn").orElseThrow()))
                .isGreaterThanOrEqualTo(written);
    }
}
