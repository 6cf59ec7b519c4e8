package io.tamada.dist.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import io.tamada.testkit.internal.TcpProxy;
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

/// A consumer of a permanent logical slot misses no change when the leader changes.
@Tag("integration")
class LogicalConsumerTest {

    private static final String SLOT = "feed";
    private static final String CHANGES =
            "SELECT string_agg(data, ',') FROM pg_logical_slot_peek_changes('feed', null, null) WHERE data ~ 'INSERT'";
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    /// Each test starts its own.
    @SuppressWarnings("NullAway.Init")
    private Cluster cluster;

    @Test
    void no_change_is_missed_when_the_agents_synchronize_the_slot() throws Exception {
        cluster = logical().start();
        missesNothing("NOT pg_is_in_recovery() OR confirmed_flush_lsn IS NOT NULL");
    }

    /// Since PostgreSQL 17 the servers can do it themselves.
    @Test
    @Tag("full")
    void no_change_is_missed_when_postgres_synchronizes_the_slot() throws Exception {
        Path initdb = Programs.unpacked("postgresql-17", "usr/lib/postgresql/17/bin/initdb");
        cluster =
                logical()
                        .postgres(initdb.resolveSibling(""))
                        .parameters("sync_replication_slots: true", "hot_standby_feedback: true")
                        .start();
        // While a copy is not ready yet, it is a temporary one, and would end with the recovery.
        missesNothing("failover AND NOT temporary AND (synced OR NOT pg_is_in_recovery())");
    }

    @Test
    @Tag("full")
    void a_primary_that_is_cut_off_sends_no_commit_that_the_failover_loses() throws Exception {
        Path initdb = Programs.unpacked("postgresql-18", "usr/lib/postgresql/18/bin/initdb");
        int etcd = clusters.etcd(folder).port();
        cluster =
                logical()
                        .members(2)
                        .postgres(initdb.resolveSibling(""))
                        .dcs(Dcs.etcd(etcd))
                        .dynamic("synchronous_mode: true")
                        .build();
        Member old = cluster.member("pg1");
        Member next = cluster.member("pg2");
        TcpProxy toDcs = clusters.closing(new TcpProxy(etcd));
        old.edit("etcd3: {host: '127.0.0.1:%d', use_proxies: true}".formatted(toDcs.port()));
        old.start();
        cluster.awaitPrimary();
        next.start();
        cluster.awaitHealthy();
        old.query("CREATE TABLE t (i int)");
        declareSlot();
        awaitSlots("confirmed_flush_lsn IS NOT NULL");
        Eventually.await(
                "the consumer waits for the standby",
                PATIENCE,
                () -> old.query("SHOW synchronized_standby_slots").equals("pg2"));

        toDcs.slow(Duration.ofMinutes(10));
        String sender = old.query("SELECT pid FROM pg_stat_replication");
        Freezer.freeze(ProcessHandle.of(Long.parseLong(sender)).orElseThrow());
        // Without its login, the standby stays cut off after a restart too.
        old.query(
                "BEGIN; SET LOCAL synchronous_commit = local; ALTER ROLE replicator NOLOGIN; INSERT INTO t VALUES (1); COMMIT");
        cluster.awaitPrimaryAmong(List.of(next));
        Eventually.await(
                "the former primary serves reads",
                PATIENCE,
                () -> old.query("SELECT pg_is_in_recovery() AND count(*) = 1 FROM t").equals("t"));

        assertThat(next.query("SELECT count(*) FROM t")).isEqualTo("0");
        assertThatThrownBy(() -> old.query(CHANGES)).hasMessageContaining("output plugin");

        toDcs.slow(Duration.ZERO);
        toDcs.cut();
        cluster.awaitHealthy();
        awaitSlots("confirmed_flush_lsn IS NOT NULL");
        cluster.awaitSynchronousStandby();
        next.query("INSERT INTO t VALUES (2)");
        cluster.switchOver(next, old);
        assertThat(old.query(CHANGES)).isEqualTo("table public.t: INSERT: i[integer]:2");
    }

    private ClusterBuilder logical() {
        return clusters.in(folder).parameters("wal_level: logical");
    }

    private void declareSlot() throws IOException {
        cluster.configure(
                Map.of(
                        "slots",
                        Map.of(
                                SLOT,
                                Map.of(
                                        "type", "logical",
                                        "database", "postgres",
                                        "plugin", "test_decoding"))));
    }

    /// @param ready what is true of the slot on every member when the lead may move
    private void missesNothing(String ready) throws Exception {
        declareSlot();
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
