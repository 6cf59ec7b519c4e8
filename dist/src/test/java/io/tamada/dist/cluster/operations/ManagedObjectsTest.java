package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The objects that the agents manage match the configuration, or an alarm says why they do not.
@Tag("integration")
@Tag("full")
class ManagedObjectsTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private static void awaitQuery(Member member, String query, String result) {
        Eventually.await(
                query + " gives " + result,
                Cluster.TIMEOUT,
                () -> member.query(query).equals(result));
    }

    private static String alarms(Member member) throws IOException {
        return String.valueOf(member.rest().json("/patroni").at("tamada", "alarms").value());
    }

    private static void awaitStream(Member primary, String name) {
        awaitQuery(
                primary,
                "SELECT application_name FROM pg_stat_replication WHERE state = 'streaming'",
                name);
    }

    @Test
    void the_slots_of_departed_members_give_way_and_the_limit_is_named() throws Exception {
        Cluster cluster = clusters.pair(folder).parameters("max_replication_slots: 4").start();
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        for (String name : List.of("x1", "x2", "x3", "x4")) {
            standby.stop();
            standby.edit("name: " + name);
            standby.start();
            awaitStream(primary, name);
        }

        Map<String, Object> physical = Map.of("type", "physical");
        cluster.configure(
                Map.of(
                        "slots",
                        Map.of("a", physical, "b", physical, "c", physical, "d", physical)));
        // The alarm can precede the expiry of the last departed member's key.
        Eventually.await(
                "only one slot has no room",
                Cluster.TIMEOUT,
                () -> alarms(primary).contains("[d]"));
        assertThat(alarms(primary)).contains("replication_slots_differ", "max_replication_slots");

        cluster.configure(Collections.singletonMap("slots", null));
        Eventually.await(
                "the alarm ends",
                Cluster.TIMEOUT,
                () -> !alarms(primary).contains("replication_slots_differ"));
    }

    @Test
    void changes_that_bypass_the_agent_are_reported_until_they_are_undone() throws Exception {
        Cluster cluster = clusters.onEtcd(folder).members(1).parameters("work_mem: 8MB").start();
        Member primary = cluster.awaitPrimary();
        primary.query("ALTER SYSTEM SET work_mem = '9MB'");
        Files.writeString(
                primary.data().resolve("pg_hba.conf"),
                "host all all 10.0.0.0/8 reject\n",
                StandardOpenOption.APPEND);
        primary.query("SELECT pg_reload_conf()");
        Eventually.await(
                "both are reported",
                Cluster.TIMEOUT,
                () ->
                        alarms(primary)
                                .matches(".*parameter_overridden.*configuration_file_edited.*"));
        assertThat(alarms(primary)).contains("work_mem", "pg_hba.conf");

        primary.query("ALTER SYSTEM RESET work_mem");
        assertThat(primary.rest().post("/reload", Map.of()).statusCode()).isEqualTo(202);
        Eventually.await(
                "no alarm is left", Cluster.TIMEOUT, () -> !alarms(primary).contains("code"));
    }

    @Test
    void a_new_address_is_published_when_the_server_listens_on_it() throws Exception {
        Cluster cluster = clusters.pair(folder).start();
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        String source =
                "SELECT sender_host || ':' || sender_port FROM pg_stat_wal_receiver WHERE status = 'streaming'";
        String address = "127.0.0.2:" + FreePorts.next();

        primary.edit("postgresql: {listen: '%1$s', connect_address: '%1$s'}".formatted(address));
        assertThat(primary.rest().post("/reload", Map.of()).statusCode()).isBetween(200, 202);
        assertPublishedWhilePending(cluster, primary);

        cluster.ctl("pause", "--wait");
        primary.stop();
        primary.start();
        assertPublishedWhilePending(cluster, primary);
        cluster.ctl("resume", "--wait");
        awaitQuery(standby, source, primary.postgresAddress());

        assertThat(primary.rest().post("/restart", Map.of()).statusCode()).isBetween(200, 202);
        awaitQuery(standby, source, address);
        assertThat(primary.isPrimary()).isTrue();
    }

    private static void assertPublishedWhilePending(Cluster cluster, Member primary) {
        JsonTree entry =
                Eventually.value(
                        "a restart is pending",
                        Cluster.TIMEOUT,
                        () ->
                                cluster.view().stream()
                                        .filter(member ->
                                                Boolean.TRUE.equals(
                                                        member.at("pending_restart").value()))
                                        .findFirst()
                                        .orElse(null));
        assertThat(entry.at("host").text() + ":" + entry.at("port").text())
                .isEqualTo(primary.postgresAddress());
    }

    @Test
    void logical_decoding_follows_the_synchronous_standby_or_is_reported_as_blocked()
            throws Exception {
        Path initdb = Programs.unpacked("postgresql-18", "usr/lib/postgresql/18/bin/initdb");
        Cluster cluster =
                clusters.pair(folder)
                        .postgres(initdb.resolveSibling(""))
                        .parameters("wal_level: logical")
                        .start();
        Member first = cluster.awaitPrimary();
        Member second = cluster.standbys().getFirst();
        cluster.configure(
                Map.of(
                        "postgresql",
                        Map.of("parameters", Map.of("synchronized_standby_slots", second.name()))));

        cluster.switchOver(first, second);
        second.query(
                "SELECT pg_create_logical_replication_slot('s', 'test_decoding', failover => true)");
        Eventually.await(
                "the slot is named",
                Cluster.TIMEOUT,
                () -> alarms(second).contains("logical_decoding_blocked"));
        assertThat(alarms(second)).contains("slot " + second.name(), "does not exist");

        cluster.configure(
                Map.of("synchronous_mode", true, "manage_synchronized_standby_slots", true));
        assertDecodes(second, first.name());
        Eventually.await(
                "the alarm ends",
                Cluster.TIMEOUT,
                () -> !alarms(second).contains("logical_decoding_blocked"));

        cluster.awaitSynchronousStandby();
        cluster.switchOver(second, first);
        first.query(
                "SELECT pg_create_logical_replication_slot('s', 'test_decoding', failover => true)");
        assertDecodes(first, second.name());

        second.stop();
        assertDecodes(first, "");
    }

    private static void assertDecodes(Member primary, String slots) throws SQLException {
        awaitQuery(primary, "SHOW synchronized_standby_slots", slots);
        primary.query("SELECT pg_logical_emit_message(true, 'test', 'change')");
        assertThat(
                        primary.query(
                                "SELECT string_agg(data, '') FROM pg_logical_slot_get_changes('s', NULL, NULL)"))
                .contains("change");
    }
}
