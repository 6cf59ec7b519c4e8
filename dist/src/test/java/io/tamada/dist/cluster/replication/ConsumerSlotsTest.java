package io.tamada.dist.cluster.replication;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The agent's record of the slots survives its own restart, and the loss of the data in the DCS.
@Tag("integration")
class ConsumerSlotsTest {

    private static final String SLOTS =
            "SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_replication_slots";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private static void awaitSlots(Member member, String names) {
        Eventually.await(
                member + " has the slots " + names,
                Cluster.TIMEOUT,
                () -> member.query(SLOTS).equals(names));
    }

    private static void awaitAlarm(Member member, String text) {
        Eventually.await(
                "the alarm " + text,
                Cluster.TIMEOUT,
                () -> member.rest().get("/patroni").body().contains(text));
    }

    @Test
    void a_consumers_slot_is_kept_until_another_member_leads() throws Exception {
        Cluster cluster =
                clusters.pair(folder)
                        .parameters("wal_level: logical")
                        .dynamic("slots: {old: {type: physical}}")
                        .start();
        Member first = cluster.awaitPrimary();
        Member second = cluster.membersExcept(first).getFirst();
        awaitSlots(second, "old " + first.name());
        first.query("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
        first.query("SELECT pg_create_physical_replication_slot('wal', true)");
        awaitAlarm(first, "would lose the replication slots [feed, wal]");

        second.stop();
        cluster.configure(Collections.singletonMap("slots", null));
        awaitSlots(first, "feed " + second.name() + " wal");
        second.start();
        awaitSlots(second, first.name());

        second.query("SELECT pg_create_physical_replication_slot('reader', true)");
        cluster.awaitHealthy();
        cluster.switchOver(first, second);
        awaitSlots(first, second.name());
        awaitSlots(second, first.name() + " reader");
    }

    @Test
    void a_former_primary_drops_slots_that_are_not_on_its_record() throws Exception {
        Cluster cluster = clusters.pair(folder).start();
        cluster.awaitHealthy();
        Member first = cluster.awaitPrimary();
        Member second = cluster.membersExcept(first).getFirst();
        first.query("SELECT pg_create_physical_replication_slot('wal', true)");

        first.stop();
        // As Patroni or an earlier release leaves it.
        Files.deleteIfExists(first.data().resolve("tamada.slots"));
        cluster.awaitPrimaryAmong(List.of(second));
        first.start();

        awaitSlots(first, second.name());
    }

    @Test
    void a_restore_does_not_create_a_logical_slot_that_its_backup_does_not_list() throws Exception {
        EtcdServer etcd = clusters.etcd(folder);
        Cluster cluster =
                clusters.in(folder)
                        .members(1)
                        .dcs(Dcs.etcd(etcd.port()))
                        .parameters("wal_level: logical")
                        .start();
        Member primary = cluster.awaitPrimary();
        Eventually.await(
                "the data has the configuration",
                () -> Files.exists(primary.data().resolve("patroni.dynamic.json")));
        primary.stop();
        Path backup = Files.move(primary.data(), primary.folder().resolve("backup"));
        etcd.control("del", "--prefix", "/");

        primary.edit(
                """
                bootstrap:
                  method: restore
                  restore: {command: 'cp -aT %s %s', no_params: true}
                  dcs: {slots: {feed: {database: postgres, plugin: test_decoding}, wal: {type: physical}}}
                """
                        .formatted(backup, primary.data()));
        primary.start();

        awaitAlarm(primary, "logical_slot_lost");
        awaitSlots(primary, "wal");
    }

    @Test
    @Tag("full")
    void a_lost_logical_slot_is_not_created_again_with_an_emptied_dcs() throws Exception {
        EtcdServer etcd = clusters.etcd(folder);
        Cluster cluster =
                clusters.in(folder)
                        .members(1)
                        .dcs(Dcs.etcd(etcd.port()))
                        .parameters("wal_level: logical")
                        .dynamic("slots: {feed: {database: postgres, plugin: test_decoding}}")
                        .start();
        Member primary = cluster.awaitPrimary();
        Eventually.await(
                "the slot is on record",
                () ->
                        Files.readString(primary.data().resolve("tamada.slots"))
                                .contains("existed feed"));
        primary.query("SELECT pg_drop_replication_slot('feed')");
        awaitAlarm(primary, "logical_slot_lost");

        primary.stop();
        etcd.control("del", "--prefix", "/");
        primary.start();

        awaitAlarm(primary, "logical_slot_lost");
        Eventually.await(
                "the leader has restored the configuration",
                Cluster.TIMEOUT,
                () -> cluster.control("", "show-config").out().contains("feed"));
        cluster.configure(Map.of("slots", Map.of("later", Map.of("type", "physical"))));
        awaitSlots(primary, "later");
    }
}
