package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The invalidation of slots differs between the versions of PostgreSQL.
@Tag("integration")
@Tag("full")
class SlotInvalidationTest extends ServerFixture {

    private static final SlotDefinition PHYSICAL = new SlotDefinition.Physical(null);

    private TestServer member(String name, String version, Map<String, ?> parameters) {
        Object programs = Objects.requireNonNull(UnpackedServer.settings(version).get("bin_dir"));
        return server(name, Map.of("bin_dir", programs, "parameters", parameters(parameters)));
    }

    private static SlotFacts slot(TestServer server, String name) {
        return Objects.requireNonNull(
                Objects.requireNonNull(server.look().running()).slots().get(name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"16", "17"})
    void an_invalidated_slot_through_which_a_standby_streams_is_replaced_even_in_a_pause(
            String version) {
        TestServer one =
                member("one", version, Map.of("archive_mode", "on", "archive_command", "false"));
        TestServer two = member("two", version, Map.of());
        one.bootstrap(two);
        two.succeed(FAST);
        // The failing archiver keeps the WAL that the slot gives up.
        one.sql("ALTER SYSTEM SET wal_keep_size = 0");
        one.sql("ALTER SYSTEM SET max_slot_wal_keep_size = '32MB'");
        one.sql("SELECT pg_reload_conf()");
        one.await(
                "the invalidation",
                _ -> {
                    one.sql("SELECT txid_current(), pg_switch_wal()");
                    one.sql("CHECKPOINT");
                    return slot(one, "two").lost();
                });
        two.succeed(new PostgresTask.StartStandby(one.upstream(), false, TestServer.PATIENCE));
        String caughtUp =
                "SELECT active AND restart_lsn >= '%s' FROM pg_replication_slots"
                        .formatted(one.sql("SELECT pg_current_wal_flush_lsn()"));
        one.await("the standby", _ -> one.sql(caughtUp).equals("t"));
        assertThat(slot(one, "two").lost()).isTrue();
        one.configure(Map.of("pause", true));
        var wanted = Map.of("two", new SlotPlan.Wanted(PHYSICAL, null, true));

        one.await(
                "a valid slot in use",
                _ -> {
                    one.apply(
                            new PostgresOrder.SyncSlots(
                                    new SlotPlan(wanted, List.of(), true, true)));
                    return one.sql(
                                    "SELECT active AND wal_status = 'reserved' FROM pg_replication_slots")
                            .equals("t");
                });

        assertThat(slot(one, "two").lost()).isFalse();
    }

    @Test
    void the_slots_that_a_standby_keeps_for_the_leader_are_renewed_before_they_expire() {
        Map<String, ?> parameters = Map.of("wal_level", "logical");
        TestServer one = member("one", "18", parameters);
        TestServer two = member("two", "18", parameters);
        one.bootstrap(two);
        one.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
        two.succeed(new PostgresTask.CopyLogicalSlots(one.upstream(), Set.of("feed")));
        two.sql("SELECT pg_create_physical_replication_slot('three', true)");
        assertThat(slot(two, "feed").expiring()).isFalse();
        two.sql("ALTER SYSTEM SET idle_replication_slot_timeout = '2s'");
        two.sql("SELECT pg_reload_conf()");
        two.await("idle slots", _ -> slot(two, "feed").expiring() && slot(two, "three").expiring());
        String renewed =
                "SELECT count(*) FROM pg_replication_slots WHERE inactive_since > '%s'"
                        .formatted(two.sql("SELECT now()"));
        var feed = new SlotDefinition.Logical("postgres", "test_decoding", null);
        Lsn unchanged = Lsn.of(1);
        Map<String, SlotPlan.Wanted> wanted =
                Map.of(
                        "feed", new SlotPlan.Wanted(feed, unchanged, false),
                        "three", new SlotPlan.Wanted(PHYSICAL, unchanged, false));

        two.apply(new PostgresOrder.SyncSlots(new SlotPlan(wanted, List.of(), true, true)));

        two.await("the renewal", _ -> two.sql(renewed).equals("2"));
    }
}
