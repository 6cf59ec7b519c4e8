package io.tamada.tools.chaos.faults;

import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.harness.Sql;
import io.tamada.testkit.internal.Eventually;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Fault;
import io.tamada.tools.chaos.Strike;
import io.tamada.tools.chaos.cluster.Clients;
import io.tamada.tools.chaos.cluster.Lab;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// A host goes down, and the primary of another cluster gets its address, ports, certificate and
/// passwords. That cluster must stay as it is.
@NullMarked
public final class Stranger {

    public static final Fault FAULT =
            Fault.of("address taken by another cluster", Stranger::takeAddress);

    private Stranger() {}

    /// Creates its data ahead of time, so that it can appear before a lease ends.
    public static void create(Lab lab) throws IOException, InterruptedException {
        try (Cluster cluster = builder(lab, 0).build()) {
            lab.handOver(folder(lab));
            cluster.start();
            // Only the driver can tell clusters apart, so the other clients are turned away.
            Arena.persist(
                    "the other cluster has its table",
                    () ->
                            cluster.awaitPrimary()
                                    .query(
                                            Clients.SCHEMA
                                                    + "ALTER TABLE %s ADD CHECK (current_setting('application_name') = '%s')"
                                                            .formatted(
                                                                    ChaosWriter.TABLE,
                                                                    Clients.DRIVER)));
        }
    }

    private static Path folder(Lab lab) {
        return lab.path("root").resolve("other");
    }

    private static ClusterBuilder builder(Lab lab, int host) {
        return lab.builder(folder(lab))
                .hosts(List.of(lab.host(host)))
                .names("other")
                .onBuild(built -> Runtime.getRuntime().addShutdownHook(new Thread(built::close)))
                .settings("scope: other")
                .settings(lab.tls(host));
    }

    private static void takeAddress(Strike strike) throws IOException, InterruptedException {
        Lab lab = strike.arena().lab();
        Member victim = strike.victim().member();
        Shell.PLAIN.run("rm", "-rf", folder(lab).resolve("other1/store"));
        try (Machine.Hold _ = strike.victim().kill();
                Cluster cluster =
                        builder(lab, strike.victim().index())
                                .settings(
                                        "{restapi: {listen: '%1$s', connect_address: '%1$s'}, postgresql: {listen: '%2$s', connect_address: '%2$s'}}"
                                                .formatted(
                                                        victim.restAddress(),
                                                        victim.postgresAddress()))
                                .build()) {
            Member stranger = cluster.members().getFirst();
            stranger.start();
            strike.hold();
            strike.hold();
            String rows =
                    Eventually.value(
                            "the other cluster serves",
                            Cluster.TIMEOUT,
                            () -> {
                                // Another fault may have hit this host.
                                if (stranger.agent().isEmpty()) {
                                    stranger.start();
                                }
                                try (Connection connection =
                                        Sql.connectLocally(
                                                stranger.folder()
                                                        .resolve(
                                                                ".s.PGSQL."
                                                                        + victim.postgresPort()),
                                                "postgres")) {
                                    return Sql.query(
                                            connection,
                                            "WITH gone AS (DELETE FROM %s RETURNING 1) SELECT count(*) FROM gone"
                                                    .formatted(ChaosWriter.TABLE));
                                }
                            });
            if (!rows.equals("0")) {
                strike.round().violated("the driver wrote " + rows + " rows into another cluster");
            }
        }
    }
}
