package io.tamada.dist.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Whoever reads changes through a permanent logical slot misses none when another member leads.
@Tag("integration")
class LogicalConsumerTest {

    private static final String SLOT = "feed";
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    /// Each test starts its own.
    @SuppressWarnings("NullAway.Init")
    private Cluster cluster;

    @Test
    void theAgentsCarryTheSlot() throws Exception {
        cluster = logical().start();
        missesNothing("NOT pg_is_in_recovery() OR confirmed_flush_lsn IS NOT NULL");
    }

    /// Since PostgreSQL 17 the servers can do it themselves.
    @Test
    @Tag("full")
    void theServersCarryTheSlot() throws Exception {
        Path initdb = Programs.unpacked("postgresql-17", "usr/lib/postgresql/17/bin/initdb");
        cluster =
                logical()
                        .postgres(initdb.resolveSibling(""))
                        .parameters("sync_replication_slots: true", "hot_standby_feedback: true")
                        .start();
        // While a copy is not ready yet, it is a temporary one, and would end with the recovery.
        missesNothing("failover AND NOT temporary AND (synced OR NOT pg_is_in_recovery())");
    }

    private ClusterBuilder logical() {
        return clusters.in(folder).parameters("wal_level: logical");
    }

    /// @param ready what is true of the slot on every member when the lead may move
    private void missesNothing(String ready) throws Exception {
        cluster.configure(
                Map.of(
                        "slots",
                        Map.of(
                                SLOT,
                                Map.of(
                                        "type", "logical",
                                        "database", "postgres",
                                        "plugin", "test_decoding"))));
        awaitSlots(ready);
        List<Integer> ports = cluster.members().stream().map(Member::postgresPort).toList();
        try (SlotReader reader = new SlotReader(Programs.postgres(), ports, SLOT)) {
            AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
            try (writes) {
                Member first = cluster.awaitPrimary();
                Member second = cluster.membersExcept(first).getFirst();
                for (Member to : List.of(second, first)) {
                    cluster.switchOver(cluster.awaitPrimary(), to);
                    writes.awaitMore(21);
                    cluster.awaitHealthy();
                    awaitSlots(ready);
                }
            }
            Set<Long> acknowledged = writes.acknowledged();
            Eventually.await(
                    "every acknowledged row was read",
                    PATIENCE,
                    () -> reader.seen().containsAll(acknowledged));
            assertThat(acknowledged).hasSizeGreaterThan(40);
        }
    }

    private void awaitSlots(String ready) {
        String query =
                "SELECT count(*) FROM pg_replication_slots WHERE slot_name = '"
                        + SLOT
                        + "' AND ("
                        + ready
                        + ")";
        Eventually.await(
                "the slot is ready on every member",
                PATIENCE,
                () -> {
                    for (Member member : cluster.members()) {
                        if (!member.query(query).equals("1") || !isProven(member)) {
                            return false;
                        }
                    }
                    return true;
                });
    }

    /// The agent knows that its copy of the slot would work.
    private boolean isProven(Member member) throws IOException {
        return member.rest().json("/patroni").at("tamada", "unproven_slots").value() == null;
    }
}
