package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The DCS is restored to an earlier state.
@Tag("integration")
@Timeout(480)
class BackInTimeTest {
    private static final String STRICT = "{synchronous_mode: true, synchronous_mode_strict: true}";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private ClusterBuilder on(List<EtcdServer> servers) {
        String hosts =
                servers.stream().map(s -> "127.0.0.1:" + s.port()).collect(Collectors.joining(","));
        return clusters.in(folder)
                .dcs(Dcs.external("etcd3: {hosts: '%s'}".formatted(hosts)))
                .timings(new Timings(20, 2, 8));
    }

    private List<EtcdServer> threeServers() throws IOException {
        List<EtcdServer> servers = EtcdServer.three(folder);
        servers.forEach(server -> clusters.closing(server).start());
        servers.forEach(EtcdServer::serving);
        return servers;
    }

    private Path snapshot(EtcdServer etcd) throws Exception {
        Path file = folder.resolve("nightly");
        etcd.control("snapshot", "save", file.toString());
        return file;
    }

    private static void awaitLog(Member member, String text) {
        Eventually.await(
                member + " logs " + text, Cluster.TIMEOUT, () -> member.log().contains(text));
    }

    private static void awaitRecord(Member member, String text) {
        Eventually.await(
                member + " has recorded " + text,
                Cluster.TIMEOUT,
                () -> Files.readString(member.data().resolve("tamada.cluster")).contains(text));
    }

    private static void awaitRows(Member member) {
        Eventually.await(
                "all rows on " + member,
                Cluster.TIMEOUT,
                () -> member.query("SELECT count(*) FROM t").equals("100"));
    }

    private static void insertRows(Member primary) throws Exception {
        primary.query("CREATE TABLE t AS SELECT generate_series(1, 100)");
    }

    @Test
    void a_former_synchronous_standby_that_a_restored_dcs_names_is_not_promoted() throws Exception {
        EtcdServer etcd = clusters.etcd(folder);
        Cluster cluster = on(List.of(etcd)).members(3).dynamic(STRICT).start();
        cluster.awaitSynchronousStandby();
        Member primary = cluster.awaitPrimary();
        Member former = cluster.synchronousStandbys().getFirst();
        Member current = cluster.asynchronousStandbys().getFirst();
        Path nightly = snapshot(etcd);
        former.stop();
        awaitRecord(current, "\"sync_standbys\":[\"" + current.name() + "\"]");
        insertRows(primary);

        etcd.kill();
        primary.killHost();
        current.killHost();
        etcd.restore(nightly).start().serving();
        current.start();
        former.start();

        awaitLog(current, "rule=dcs_outdated");
        assertThat(cluster.primary()).isEmpty();
        primary.start();
        awaitRows(cluster.awaitPrimary());
        awaitRows(former);
    }

    @Test
    void a_former_primary_that_returns_with_a_lone_etcd_does_not_lead_again() throws Exception {
        List<EtcdServer> servers = threeServers();
        Cluster cluster = on(servers).members(2).dynamic("synchronous_mode: true").start();
        cluster.awaitSynchronousStandby();
        Member former = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        awaitRecord(former, next.name());
        EtcdServer lone = servers.getFirst();
        former.killHost();
        lone.kill();
        insertRows(cluster.awaitPrimaryAmong(List.of(next)));

        lone.restore(null).start().serving();
        former.start();

        // Two of its three servers belong to the cluster's etcd, so it goes over to that.
        awaitRows(former);
        assertThat(former.isPrimary()).isFalse();
        assertThat(former.log()).doesNotContain("rule=win_race");
    }

    @Test
    @Tag("full")
    void two_standbys_elect_a_leader_in_an_empty_dcs() throws Exception {
        EtcdServer etcd = clusters.etcd(folder);
        Cluster cluster = on(List.of(etcd)).members(2).start();
        Member first = cluster.awaitPrimary();
        Member second = cluster.standbys().getFirst();
        second.stop();
        second.start();
        cluster.awaitHealthy();
        cluster.switchOver(first, second);
        cluster.awaitHealthy();
        insertRows(second);

        etcd.kill();
        Eventually.await(
                "the demotion",
                Cluster.TIMEOUT,
                () -> second.query("SELECT pg_is_in_recovery()").equals("t"));
        first.stop();
        second.stop();
        etcd.restore(null).start().serving();
        second.start();
        awaitRows(second);
        first.start();

        awaitRows(cluster.awaitPrimary());
        cluster.awaitHealthy();
    }

    @Test
    void the_cluster_recovers_after_etcd_is_restored_on_the_only_surviving_server()
            throws Exception {
        List<EtcdServer> servers = threeServers();
        Cluster cluster = on(servers).members(2).start();
        Member primary = cluster.awaitPrimary();
        EtcdServer survivor = servers.getFirst();
        Path nightly = snapshot(survivor);
        insertRows(primary);
        servers.forEach(EtcdServer::kill);
        Eventually.await(
                "the demotion",
                Cluster.TIMEOUT,
                () -> primary.query("SELECT pg_is_in_recovery()").equals("t"));

        survivor.restore(nightly).start().serving();

        // One server of three could be a stray one, so the operator must confirm it.
        for (Member member : cluster.members()) {
            Eventually.await(
                    "the alarm names the command",
                    Cluster.TIMEOUT,
                    () -> member.rest().get("/patroni").body().contains("systemctl reload tamada"));
            member.edit("etcd3: {hosts: '127.0.0.1:%d'}".formatted(survivor.port()));
            member.rest().post("/reload", Map.of());
        }
        awaitRows(cluster.awaitPrimary());
    }
}
