package io.tamada.dist.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The link to the other site hangs during `demote-cluster`, while that site is behind.
@Tag("integration")
@Tag("full")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class SiteSwitchoverTest {

    private static final String ROWS = "SELECT count(*) FROM t";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    /// @param receiver the WAL receiver of the western site, which is frozen
    private record Sites(
            Cluster east, Member primary, Cluster west, Member far, ProcessHandle receiver) {

        Shell.Result demote() throws IOException, InterruptedException {
            return east.control(
                    "",
                    "demote-cluster",
                    "--host",
                    far.host().address(),
                    "--port",
                    Integer.toString(far.postgresPort()),
                    "--force");
        }
    }

    private Cluster site(String name, int members, String version) throws IOException {
        Path initdb =
                Programs.unpacked(
                        "postgresql-" + version, "usr/lib/postgresql/" + version + "/bin/initdb");
        return clusters.in(folder.resolve(name))
                .names(name)
                .members(members)
                .settings(
                        "postgresql: {pg_hba: [local all all md5, host all all all md5, host replication replicator all md5]}")
                .postgres(initdb.resolveSibling(""))
                .dcs(Dcs.etcd(clusters.etcd(folder.resolve(name)).port()))
                .build();
    }

    private Sites withStalledLink(String version) throws Exception {
        Cluster east = site("east", 2, version);
        Cluster west = site("west", 1, version);
        east.start();
        east.awaitHealthy();
        Member primary = east.awaitPrimary();
        primary.query("CREATE TABLE t (i int)");
        Member far = west.members().getFirst();
        east.ctl("edit-config", "-s", "slots.far.type=physical", "--force");
        // With two addresses and a slot it connects only to a primary.
        far.edit(
                "bootstrap: {dcs: {standby_cluster: {host: '%s', port: %d, primary_slot_name: far}}}"
                        .formatted(
                                version.equals("9.6")
                                        ? primary.host().address()
                                        : primary.host().address() + "," + primary.host().address(),
                                primary.postgresPort()));
        far.start();
        Eventually.await(
                "the stream",
                Cluster.TIMEOUT,
                () -> far.query("SELECT status FROM pg_stat_wal_receiver").equals("streaming"));
        ProcessHandle receiver =
                ProcessHandle.of(Long.parseLong(far.query("SELECT pid FROM pg_stat_wal_receiver")))
                        .orElseThrow();
        Freezer.freeze(receiver);
        primary.query(
                "CREATE TABLE bulk AS SELECT i, md5(i::text) FROM generate_series(1, 450000) i");
        primary.query("INSERT INTO t SELECT generate_series(1, 100)");
        return new Sites(east, primary, west, far, receiver);
    }

    @ParameterizedTest
    @ValueSource(strings = {"9.6", "19"})
    void the_demotion_waits_for_the_other_site(String version) throws Exception {
        Sites sites = withStalledLink(version);
        FutureTask<Shell.Result> demotion = new FutureTask<>(sites::demote);
        Thread.startVirtualThread(demotion);
        Eventually.await("the shutdown", Cluster.TIMEOUT, () -> !sites.primary().isPrimary());

        assertThatThrownBy(() -> demotion.get(8, TimeUnit.SECONDS))
                .isInstanceOf(TimeoutException.class);
        Freezer.thaw(sites.receiver());

        assertThat(demotion.get().out()).contains("is demoted");
        sites.west().ctl("promote-cluster", "--force");
        assertThat(sites.west().awaitPrimary().query(ROWS)).isEqualTo("100");
    }

    @Test
    void the_demotion_fails_and_only_an_operator_gives_up_the_wal() throws Exception {
        Sites sites = withStalledLink("19");

        Shell.Result demotion = sites.demote();

        assertThat(demotion.code()).isEqualTo(1);
        assertThat(demotion.out()).contains("the other site is not known to have the last WAL");
        Freezer.thaw(sites.receiver());
        sites.west().ctl("promote-cluster", "--force");
        assertThat(sites.west().awaitPrimary().query(ROWS)).isEqualTo("0");
        for (Member member : sites.east().members()) {
            member.stop();
        }
        sites.east().start();
        for (Member member : sites.east().members()) {
            Eventually.await("the rows", Cluster.TIMEOUT, () -> member.query(ROWS).equals("100"));
        }
        assertThat(sites.east().logs()).doesNotContain("running pg_rewind");

        sites.east().ctl("edit-config", "-s", "standby_cluster.handover_from=", "--force");

        for (Member member : sites.east().members()) {
            Eventually.await("the rewind", Cluster.TIMEOUT, () -> member.query(ROWS).equals("0"));
        }
    }
}
