package io.tamada.dist.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.AgentLogs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Procedure;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Two data centers each have their own DCS and members. The second replicates from the first, and
/// is promoted when the first is lost. The first then becomes its standby cluster.
@Tag("integration")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class StandbyClusterTest {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private EtcdServer easternStore;
    private Cluster east;
    private Cluster west;

    @BeforeEach
    void configure() throws IOException {
        easternStore = clusters.etcd(folder.resolve("east"));
        east = place("east", easternStore);
        west = place("west", clusters.etcd(folder.resolve("west")));
    }

    /// The documented clients log in as the superuser over TCP.
    private Cluster place(String name, EtcdServer store) throws IOException {
        return clusters.in(folder.resolve(name))
                .names(name)
                .membersOnOnePort(2)
                .dcs(Dcs.etcd(store.port()))
                .superuserOverTcp()
                .build();
    }

    @Test
    void the_second_site_takes_over_and_switches_back() throws Exception {
        theSecondFollowsTheFirst();
        AgentLogs.assertNoAlarm(east);
        AgentLogs.assertNoAlarm(west);
        theFirstIsLost();
        theFirstIsBackAndFollows();
        bothChangeTheirRoles();
    }

    private void theSecondFollowsTheFirst() throws Exception {
        east.start();
        east.awaitHealthy();
        Procedure second = procedure("Create a standby cluster", east);
        second.run(
                "tamadactl edit-config east -s slots.elsewhere.type=physical --force", one(east));
        second.ends();
        for (Member member : west.members()) {
            member.edit("bootstrap:\n  dcs:\n" + second.settings(member).indent(4));
            member.start();
        }
        awaitFollowing(west);
        east.awaitPrimary().query("CREATE TABLE kept AS SELECT 1 AS n");
        awaitRows(west, "1");
        assertThat(west.control("", "upgrade", "--bin-dir", "/usr/bin", "--force").out())
                .contains("a standby cluster cannot be upgraded");
    }

    private void theFirstIsLost() throws Exception {
        Procedure connection =
                new Procedure("getting-started.md", "4. Connect")
                        .where("10.0.0.1,10.0.0.2,10.0.0.3", hosts(east));
        connection.run(
                "psql 'host=10.0.0.1,10.0.0.2,10.0.0.3 dbname=postgres user=postgres"
                        + " target_session_attrs=read-write'",
                one(east));
        connection.ends();
        Process client =
                new Procedure("planning.md", "Run failover drills")
                        .where("10.0.0.1,10.0.0.2,10.0.0.3", hosts(east))
                        .script(one(east));
        try {
            awaitHeartbeat(west);
            Procedure promotion = procedure("Promote after a site failure", east);
            promotion.run("tamadactl promote-cluster west --force", one(west));
            promotion.ends();
            west.awaitHealthy();
            // It was only cut off, and what it writes now will be undone.
            east.awaitPrimary().query("INSERT INTO kept VALUES (0)");
        } finally {
            client.destroy();
        }
        easternStore.kill();
        east.members().forEach(Member::killHost);
        west.awaitPrimary().query("INSERT INTO kept VALUES (2)");
        awaitRows(west, "1 2");
    }

    private void theFirstIsBackAndFollows() throws Exception {
        easternStore.start().serving();
        Procedure back = procedure("Rejoin the failed site", west);
        back.run(
                "tamadactl edit-config east -s standby_cluster.host=10.1.0.1,10.1.0.2,10.1.0.3"
                        + " -s standby_cluster.port=5432 --force",
                one(east));
        back.run("systemctl start tamada", east.members().toArray(Member[]::new));
        back.ends();
        awaitFollowing(east);
        awaitRows(east, "1 2");
    }

    private void bothChangeTheirRoles() throws Exception {
        Procedure change = procedure("Switch over between sites", east);
        change.run(
                "tamadactl demote-cluster west --host 10.0.0.1,10.0.0.2,10.0.0.3 --port 5432 --primary-slot-name elsewhere --force",
                one(west));
        change.run("tamadactl promote-cluster east --force", one(east));
        change.ends();
        east.awaitHealthy();
        east.awaitPrimary().query("INSERT INTO kept VALUES (3)");
        awaitFollowing(west);
        awaitRows(east, "1 2 3");
        awaitRows(west, "1 2 3");
    }

    /// @param followed the place that the other one is told to follow, if any is
    private Procedure procedure(String heading, Cluster followed) throws IOException {
        return new Procedure("standby-clusters.md", heading)
                .where("10.0.0.1,10.0.0.2,10.0.0.3", hosts(east))
                .where("10.1.0.1,10.1.0.2,10.1.0.3", hosts(west))
                .where("5432", one(followed).postgresPort())
                .where(" east ", " " + Cluster.SCOPE + " ")
                .where(" west ", " " + Cluster.SCOPE + " ");
    }

    private static String hosts(Cluster cluster) {
        return cluster.members().stream()
                .map(member -> member.host().address())
                .collect(Collectors.joining(","));
    }

    private static Member one(Cluster cluster) {
        return cluster.members().getFirst();
    }

    /// One streams from the other place, the other one from it.
    private static void awaitFollowing(Cluster cluster) {
        Eventually.await(
                "one member leads the standby cluster, and the other follows it",
                PATIENCE,
                () -> {
                    List<Integer> leads = new ArrayList<>();
                    for (Member member : cluster.members()) {
                        leads.add(member.rest().status("/standby-leader"));
                        String receiver = member.query("SELECT status FROM pg_stat_wal_receiver");
                        if (!receiver.equals("streaming")) {
                            return false;
                        }
                    }
                    return Collections.frequency(leads, 200) == 1;
                });
    }

    private static void awaitRows(Cluster cluster, String rows) {
        for (Member member : cluster.members()) {
            Eventually.await(
                    member.name() + " has these rows and no others",
                    PATIENCE,
                    () ->
                            member.query("SELECT string_agg(n::text, ' ' ORDER BY n) FROM kept")
                                    .equals(rows));
        }
    }

    private static void awaitHeartbeat(Cluster cluster) throws SQLException {
        Eventually.await(
                "what a client writes arrives",
                PATIENCE,
                () -> !one(cluster).query("SELECT max(at) FROM heartbeat").equals("null"));
    }
}
