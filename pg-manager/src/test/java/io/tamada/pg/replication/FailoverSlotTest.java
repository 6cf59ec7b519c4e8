package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.Scripts;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.guard.Leases;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A declared slot has the option `failover`, with which PostgreSQL may synchronize it.
@Tag("integration")
@Tag("full")
class FailoverSlotTest extends ServerFixture {

    private static final String SLOT = " FROM pg_replication_slots WHERE slot_name = 'feed'";
    private static final String PENDING =
            "SELECT count(*) FROM pg_logical_slot_peek_changes('feed', null, null) WHERE data ~ 'INSERT'";

    private static final Map<String, ?> SLOTS =
            Map.of("feed", Map.of("database", "postgres", "plugin", "test_decoding"));
    private static final Map<String, ?> QUORUM =
            Map.of("synchronous_mode", "quorum", "slots", SLOTS);

    private TestServer member(String name, String version, boolean synchronizes) {
        return server(
                name,
                Map.of(
                        "bin_dir",
                        Objects.requireNonNull(UnpackedServer.settings(version).get("bin_dir")),
                        "parameters",
                        parameters(
                                Map.of(
                                        "wal_level",
                                        "logical",
                                        "hot_standby_feedback",
                                        true,
                                        "sync_replication_slots",
                                        synchronizes))));
    }

    private static void createSlot(TestServer leader, boolean failover) {
        leader.sql("CREATE TABLE IF NOT EXISTS public.t (i int)");
        leader.sql(
                "SELECT pg_create_logical_replication_slot('feed', 'test_decoding', failover => %s)"
                        .formatted(failover));
    }

    private static void copy(TestServer standby, TestServer leader) {
        standby.succeed(new PostgresTask.CopyLogicalSlots(leader.upstream(), Set.of("feed")));
        standby.awaitStreaming();
    }

    private static void sync(TestServer standby, Lsn published) {
        var feed = new SlotDefinition.Logical("postgres", "test_decoding", null);
        standby.apply(
                new PostgresOrder.SyncSlots(
                        new SlotPlan(
                                Map.of("feed", new SlotPlan.Wanted(feed, published, false)),
                                List.of(),
                                false,
                                true)));
    }

    private static void switchOver(TestServer from, TestServer to) {
        from.succeed(FAST);
        to.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        to.sql("SELECT pg_create_physical_replication_slot('%s', true)".formatted(from.name));
        from.succeed(new PostgresTask.StartStandby(to.upstream(), false, TestServer.PATIENCE));
        from.awaitStreaming(Timeline.of(2));
    }

    private static void assertThatItAdvances(TestServer standby, TestServer leader) {
        leader.sql("SELECT txid_current()");
        Lsn now = Lsn.parse(leader.sql("SELECT pg_current_wal_flush_lsn()"));
        standby.await(
                "the advance",
                _ -> {
                    sync(standby, now);
                    return standby.sql("SELECT confirmed_flush_lsn >= '" + now + "'" + SLOT)
                            .equals("t");
                });
    }

    private static void awaitStandbySlots(TestServer leader, String slots) {
        leader.await(
                "consumers to wait for " + slots,
                _ -> leader.sql("SHOW synchronized_standby_slots").equals(slots));
    }

    @ParameterizedTest
    @ValueSource(strings = {"17", "19"})
    void its_consumer_waits_for_a_quorum_but_not_for_a_lost_standby(String version) {
        TestServer one = member("one", version, false);
        TestServer two = member("two", version, false);
        TestServer three = member("three", version, false);
        one.bootstrap(two, three);
        one.sql("CREATE TABLE public.t (i int)");
        one.configure(QUORUM);
        one.apply(new PostgresOrder.SetSynchronousStandbys("ANY 1 (three,two)"));
        var feed = new SlotDefinition.Logical("postgres", "test_decoding", null);
        one.apply(
                new PostgresOrder.SyncSlots(
                        new SlotPlan(
                                Map.of("feed", new SlotPlan.Wanted(feed, null, true)),
                                List.of(),
                                true,
                                true,
                                Set.of(),
                                true)));
        awaitStandbySlots(one, "three,two");
        assertThat(one.sql("SELECT failover" + SLOT)).isEqualTo("t");
        one.await("the probe", _ -> List.of().equals(one.manager.facts().slotsAhead()));

        three.succeed(FAST);
        one.sql("INSERT INTO public.t VALUES (1)");

        awaitStandbySlots(one, "two");
        assertThat(one.sql(PENDING)).isEqualTo("1");

        one.sql("ALTER SYSTEM SET synchronized_standby_slots = ''");
        one.sql("SELECT pg_reload_conf()");
        one.await("the probe", _ -> List.of("feed").equals(one.manager.facts().slotsAhead()));
    }

    @Test
    void in_strict_mode_only_the_primary_waits_for_a_slot_that_does_not_exist() {
        TestServer one = member("one", "17", false);
        TestServer two = member("two", "17", false);
        one.bootstrap(two);
        two.configure(
                Map.of("synchronous_mode", true, "synchronous_mode_strict", true, "slots", SLOTS));
        two.await(
                "the placeholder",
                _ -> two.sql("SHOW synchronous_standby_names").equals(MemberName.RESERVED));
        assertThat(two.sql("SHOW synchronized_standby_slots")).isEmpty();

        one.succeed(FAST);
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));

        awaitStandbySlots(two, MemberName.RESERVED);
    }

    @Test
    void the_minor_release_of_the_running_server_decides_whether_consumers_wait() {
        Object programs = Objects.requireNonNull(UnpackedServer.settings("17").get("bin_dir"));
        String postgres =
                Scripts.write(
                                folder,
                                "postgres",
                                """
                                test "$1" = --version || exec '%s/postgres' "$@"
                                echo 'postgres (PostgreSQL) 17.6'
                                """
                                        .formatted(programs))
                        .toString();
        TestServer one =
                server(
                        "one",
                        Map.of("bin_dir", programs, "bin_name", Map.of("postgres", postgres)));
        one.bootstrap();

        one.configure(QUORUM);
        one.apply(new PostgresOrder.SetSynchronousStandbys("ANY 1 (two)"));

        awaitStandbySlots(one, "two");
    }

    @Test
    void a_copy_is_unverified_again_when_its_feedback_lapses() {
        TestServer one = member("one", "17", false);
        TestServer two = member("two", "17", false);
        one.bootstrap(two);
        two.configure(Map.of("slots", SLOTS));
        createSlot(one, false);
        copy(two, one);
        two.await(
                "the proof",
                _ -> {
                    two.apply(new PostgresOrder.ProveSlots(one.upstream(), "two"));
                    return !isUnproven(two);
                });

        two.sql("ALTER SYSTEM SET hot_standby_feedback = off");
        two.sql("SELECT pg_reload_conf()");

        two.await("the next check", _ -> isUnproven(two));
    }

    private static boolean isUnproven(TestServer standby) {
        return Objects.requireNonNull(standby.standby().server().slots().get("feed")).unproven();
    }

    @ParameterizedTest
    @ValueSource(strings = {"17", "19"})
    void the_agents_copy_the_slot_if_postgres_does_not_synchronize_it(String version) {
        TestServer one = member("one", version, false);
        TestServer two = member("two", version, false);
        one.bootstrap(two);
        createSlot(one, true);
        copy(two, one);
        assertThatItAdvances(two, one);
        one.sql("INSERT INTO public.t SELECT generate_series(1, 100)");

        switchOver(one, two);

        assertThat(two.sql(PENDING)).isEqualTo("100");
        assertThatItAdvances(one, two);
    }

    @ParameterizedTest
    @ValueSource(strings = {"17", "19"})
    void the_agents_can_take_over_a_slot_that_postgres_had_synchronized(String version) {
        TestServer one = member("one", version, false);
        TestServer two = member("two", version, true);
        one.bootstrap(two);
        createSlot(one, true);
        TestServer.awaitTrue(
                "the synchronization",
                () -> {
                    one.sql(
                            "SELECT pg_log_standby_snapshot(), pg_replication_slot_advance('feed', pg_current_wal_lsn())");
                    return two.sql("SELECT synced AND NOT temporary" + SLOT).equals("t");
                });
        switchOver(one, two);
        one.sql("SELECT pg_drop_replication_slot('feed')");

        copy(one, two);

        assertThatItAdvances(one, two);
    }

    @ParameterizedTest
    @ValueSource(strings = {"17", "19"})
    void a_slot_that_postgres_fails_to_synchronize_is_reported_and_its_only_copy_is_kept(
            String version) throws InterruptedException {
        TestServer one = member("one", version, true);
        TestServer two = member("two", version, true);
        one.bootstrap(two);
        two.sql("ALTER SYSTEM SET hot_standby_feedback = off");
        two.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        two.awaitStreaming();
        createSlot(one, true);

        assertThat(two.manager.checkSlotCopy(one.upstream(), Set.of("feed"), two.soon()))
                .isInstanceOfSatisfying(
                        OrderResult.Failed.class,
                        failed -> assertThat(failed.problem()).contains("sync_replication_slots"));

        switchOver(one, two);
        sync(one, Lsn.ZERO);
        assertThat(one.sql("SELECT count(*)" + SLOT)).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"17", "19"})
    void a_copy_with_another_two_phase_than_the_leaders_slot_is_dropped_except_in_a_pause(
            String version) {
        TestServer one = member("one", version, false);
        TestServer two = member("two", version, false);
        one.bootstrap(two);
        two.configure(Map.of("slots", SLOTS, "pause", true));
        createSlot(one, false);
        copy(two, one);
        // Keeps the catalog rows that the copy needs.
        one.sql("SELECT pg_copy_logical_replication_slot('feed', 'other')");
        one.sql("SELECT pg_drop_replication_slot('feed')");
        one.sql(
                "SELECT pg_create_logical_replication_slot('feed', 'test_decoding', twophase => true)");
        two.await(
                "the proof",
                _ -> {
                    two.apply(new PostgresOrder.ProveSlots(one.upstream(), "two"));
                    return !isUnproven(two);
                });

        // This takes longer than a comparison.
        member("three", version, false).cloneAndStart(one);
        assertThat(two.standby().server().slots()).containsKey("feed");

        two.configure(Map.of("slots", SLOTS));
        two.await("the drop", _ -> two.standby().server().slots().isEmpty());
    }
}
