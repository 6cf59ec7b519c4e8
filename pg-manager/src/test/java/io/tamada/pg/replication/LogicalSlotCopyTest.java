package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.port.internal.ServerAction;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A logical slot whose consumer is behind, so that it needs WAL that a new standby never had.
@Tag("integration")
class LogicalSlotCopyTest extends ServerFixture {

    private static final String CREATE =
            "SELECT pg_create_logical_replication_slot('events', 'test_decoding')";

    private TestServer leader;
    private TestServer standby;

    @BeforeEach
    void cloneWithASlotThatIsBehind() {
        Map<String, ?> parameters =
                Map.of("parameters", parameters(Map.of("wal_level", "logical")));
        leader = server("one", parameters);
        standby = server("two", parameters);
        leader.bootstrap();
        leader.sql("CREATE TABLE public.t (x int)");
        leader.sql(CREATE);
        leader.sql("INSERT INTO public.t SELECT generate_series(1, 100)");
        newSegments();
        standby.cloneAndStart(leader);
    }

    private void newSegments() {
        for (int i = 0; i < 3; i++) {
            leader.sql("SELECT txid_current(), pg_switch_wal()");
        }
    }

    private void copy() {
        standby.succeed(new PostgresTask.CopyLogicalSlots(leader.upstream(), Set.of("events")));
    }

    private Set<String> slots() {
        return standby.standby().server().slots().keySet();
    }

    @Test
    void it_is_copied_with_the_wal_it_needs_and_yields_every_change_after_a_promotion() {
        copy();
        standby.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));

        assertThat(
                        standby.sql(
                                "SELECT count(*) FROM pg_logical_slot_peek_changes('events', null, null) WHERE data ~ 'INSERT'"))
                .isEqualTo("100");
    }

    @Test
    void a_slot_that_differs_from_its_definition_is_not_copied() {
        standby.configure(
                Map.of(
                        "slots",
                        Map.of(
                                "events",
                                Map.of("database", "postgers", "plugin", "test_decoding"))));
        long postmaster = standby.postmasterPid();

        assertThat(
                        standby.run(
                                new PostgresTask.CopyLogicalSlots(
                                        leader.upstream(), Set.of("events"))))
                .asString()
                .contains("another database or plugin");

        assertThat(slots()).doesNotContain("events");
        assertThat(standby.postmasterPid()).isEqualTo(postmaster);
    }

    /// PostgreSQL does not start with a slot's directory that lacks its state file.
    @Test
    void a_second_copy_replaces_the_first_in_one_step_and_is_in_the_journal() throws IOException {
        List<ServerAction> journal = new CopyOnWriteArrayList<>();
        var _ = standby.manager.onAction(journal::add);
        copy();
        assertThat(journal).extracting(ServerAction::id).doesNotContain("drop_stuck_slot");
        leader.sql("SELECT pg_drop_replication_slot('events')");
        leader.sql(CREATE);
        // An immediate shutdown leaves this file if the slot was being saved.
        Files.createFile(standby.data().resolve("pg_replslot/events/state.tmp"));

        copy();

        String position = "SELECT restart_lsn FROM pg_replication_slots WHERE slot_name = 'events'";
        assertThat(standby.sql(position)).isEqualTo(leader.sql(position));
        assertThat(journal).extracting(ServerAction::id).containsOnlyOnce("drop_stuck_slot");
    }

    @Test
    void the_primary_never_replaces_a_slot_that_had_a_position() {
        Assumptions.assumeTrue(
                leader.primary().server().version() >= 130_000, "older servers invalidate no slot");
        leader.sql("ALTER SYSTEM SET max_slot_wal_keep_size = '16MB'");
        leader.sql("ALTER SYSTEM SET wal_keep_size = 0");
        leader.sql("SELECT pg_reload_conf()");
        leader.await(
                "the invalidation",
                _ -> {
                    leader.sql("CHECKPOINT");
                    return Objects.requireNonNull(leader.primary().server().slots().get("events"))
                            .lost();
                });
        SlotPlan.Wanted wanted =
                new SlotPlan.Wanted(
                        new SlotDefinition.Logical("postgres", "test_decoding", null),
                        Lsn.of(1),
                        true);
        PostgresOrder order =
                new PostgresOrder.SyncSlots(
                        new SlotPlan(
                                Map.of("events", wanted, "gone", wanted), List.of(), false, true));

        assertThat(leader.apply(order)).isEqualTo(OrderResult.DONE);

        assertThat(
                        leader.sql(
                                "SELECT string_agg(slot_name || ' ' || wal_status, ',') FROM pg_replication_slots WHERE slot_type = 'logical'"))
                .isEqualTo("events lost");
    }

    @Test
    void a_copy_whose_wal_is_gone_makes_room_for_another() throws IOException {
        leader.sql("SELECT pg_drop_replication_slot('events')");
        leader.sql(CREATE);
        copy();
        String needed = standby.sql("SELECT restart_lsn FROM pg_replication_slots");
        String segment = leader.sql("SELECT pg_walfile_name('" + needed + "')");
        newSegments();
        Lsn now = Lsn.parse(leader.sql("SELECT pg_current_wal_lsn()"));
        standby.await("replay", _ -> !standby.standby().replayed().isBefore(now));
        Files.delete(standby.data().resolve("pg_wal").resolve(segment));

        SlotPlan plan =
                new SlotPlan(
                        Map.of(
                                "events",
                                new SlotPlan.Wanted(
                                        new SlotDefinition.Logical(
                                                "postgres", "test_decoding", null),
                                        now,
                                        false)),
                        List.of(),
                        false,
                        true);
        assertThat(standby.apply(new PostgresOrder.SyncSlots(plan))).isEqualTo(OrderResult.DONE);
        TestServer.awaitTrue("the copy is dropped", () -> slots().isEmpty());
    }

    @Test
    @Tag("full")
    void a_slow_step_fails_neither_its_own_copy_nor_the_next() throws Exception {
        leader.sql("SELECT pg_drop_replication_slot('events')");
        leader.sql("CREATE DATABASE shop");
        Set<String> names = Set.of("first", "second");
        try (Connection shop = leader.manager.connect("shop", TestServer.PATIENCE)) {
            for (String name : names) {
                Sql.execute(shop, CREATE.replace("events", name));
            }
            standby.succeed(new PostgresTask.CopyLogicalSlots(leader.upstream(), names));
            // The standby replays this lock, which holds up every step in that database.
            Sql.execute(shop, "BEGIN; DROP VIEW pg_catalog.pg_replication_slots CASCADE");
            leader.sql("CREATE TABLE public.flushes_the_lock ()");
            Lsn now = Lsn.parse(leader.sql("SELECT pg_current_wal_flush_lsn()"));
            standby.await("replay", _ -> !standby.standby().replayed().isBefore(now));
            SlotPlan.Wanted wanted =
                    new SlotPlan.Wanted(
                            new SlotDefinition.Logical("shop", "test_decoding", null), now, false);
            SlotPlan plan =
                    new SlotPlan(Map.of("first", wanted, "second", wanted), List.of(), false, true);

            assertThat(standby.apply(new PostgresOrder.SyncSlots(plan)))
                    .isEqualTo(OrderResult.DONE);
            TestServer.awaitTrue(
                    "a step has outlasted the timeout of an ordinary query",
                    () ->
                            standby.sql(
                                            "SELECT count(*) FROM pg_stat_activity WHERE datname = 'shop' AND wait_event_type = 'Lock' AND now() - query_start > '6 s'")
                                    .equals("1"));
            Sql.execute(shop, "ROLLBACK");

            TestServer.awaitTrue(
                    "both copies have advanced",
                    () ->
                            standby.sql(
                                            "SELECT count(*) FROM pg_replication_slots WHERE confirmed_flush_lsn >= '"
                                                    + now
                                                    + "'")
                                    .equals("2"));
        }
    }

    @Test
    void all_copies_advance_even_if_the_deadline_has_passed() throws InterruptedException {
        leader.sql("SELECT pg_drop_replication_slot('events')");
        List<String> names = IntStream.range(0, 6).mapToObj(i -> "slot" + i).toList();
        names.forEach(name -> leader.sql(CREATE.replace("events", name)));
        standby.succeed(new PostgresTask.CopyLogicalSlots(leader.upstream(), Set.copyOf(names)));
        leader.sql("SELECT txid_current()");
        Lsn now = Lsn.parse(leader.sql("SELECT pg_current_wal_flush_lsn()"));
        standby.await("replay", _ -> !standby.standby().replayed().isBefore(now));
        SlotPlan.Wanted wanted =
                new SlotPlan.Wanted(
                        new SlotDefinition.Logical("postgres", "test_decoding", null), now, false);
        SlotPlan plan =
                new SlotPlan(
                        names.stream().collect(Collectors.toMap(name -> name, _ -> wanted)),
                        List.of(),
                        false,
                        true);

        assertThat(
                        standby.manager.apply(
                                new PostgresOrder.SyncSlots(plan),
                                standby.soon().within(Duration.ZERO)))
                .isEqualTo(OrderResult.DONE);

        TestServer.awaitTrue(
                "all copies have advanced",
                () ->
                        standby.sql(
                                        "SELECT count(*) FROM pg_replication_slots WHERE confirmed_flush_lsn >= '"
                                                + now
                                                + "'")
                                .equals("6"));
    }
}
