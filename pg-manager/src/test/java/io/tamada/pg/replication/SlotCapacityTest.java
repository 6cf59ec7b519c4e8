package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// More slots are wanted than `max_replication_slots` allows.
@Tag("integration")
class SlotCapacityTest extends ServerFixture {

    private TestServer withFourSlots(String name) {
        return server(
                name,
                Map.of(
                        "parameters",
                        parameters(Map.of("max_replication_slots", 4, "wal_level", "logical"))));
    }

    private static SlotPlan plan(Set<String> live, Set<String> absent) {
        Map<String, SlotPlan.Wanted> wanted = new HashMap<>();
        for (Set<String> names : List.of(live, absent)) {
            names.forEach(name ->
                    wanted.put(
                            name,
                            new SlotPlan.Wanted(new SlotDefinition.Physical(null), null, true)));
        }
        return new SlotPlan(wanted, List.of(), false, true, absent, false);
    }

    private static OrderResult sync(TestServer server, SlotPlan plan) {
        return server.apply(new PostgresOrder.SyncSlots(plan));
    }

    @Test
    void live_members_get_their_slots_first() {
        TestServer server = withFourSlots("one");
        server.bootstrap();
        sync(server, plan(Set.of("z"), Set.of()));
        server.sql("CHECKPOINT");
        assertThat(sync(server, plan(Set.of("a", "b", "c"), Set.of("z"))))
                .isEqualTo(OrderResult.DONE);
        assertThat(server.primary().server().slots()).containsOnlyKeys("a", "b", "c", "z");

        SlotPlan replaced = plan(Set.of("a", "b", "d"), Set.of("c", "z"));
        assertThat(sync(server, replaced.keepingUnknown()))
                .as("in maintenance mode")
                .asString()
                .contains("[d]", "max_replication_slots");
        assertThat(sync(server, replaced)).isEqualTo(OrderResult.DONE);
        assertThat(sync(server, replaced)).isEqualTo(OrderResult.DONE);
        assertThat(server.primary().server().slots())
                .as("z was furthest behind")
                .containsOnlyKeys("a", "b", "c", "d");

        assertThat(sync(server, plan(Set.of("a", "b", "d", "e", "f"), Set.of("c", "z"))))
                .asString()
                .contains("[f]", "max_replication_slots");
        assertThat(server.primary().server().slots()).containsOnlyKeys("a", "b", "d", "e");
    }

    /// The server would not start with it.
    @Test
    @Tag("full")
    void a_logical_slot_is_not_copied_to_a_full_standby() {
        TestServer primary = withFourSlots("one");
        TestServer standby = withFourSlots("two");
        primary.bootstrap(standby);
        primary.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
        sync(standby, plan(Set.of("a", "b", "c", "d"), Set.of()));
        long running = standby.postmasterPid();

        assertThat(
                        standby.run(
                                new PostgresTask.CopyLogicalSlots(
                                        primary.upstream(), Set.of("feed"))))
                .asString()
                .contains("max_replication_slots");
        assertThat(standby.postmasterPid()).isEqualTo(running);
    }
}
