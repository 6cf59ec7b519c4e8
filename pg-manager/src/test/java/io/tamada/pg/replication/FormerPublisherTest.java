package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.Scripts;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.sql.Sql;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A former primary that runs as a standby sends logical consumers no commit that a failover loses.
@Tag("integration")
@Tag("full")
class FormerPublisherTest extends ServerFixture {

    private static final String REFUSED = "refused";
    private static final String OWN_LIST = "test_decoding";
    private static final Map<String, ?> SLOTS =
            Map.of("feed", Map.of("database", "postgres", "plugin", "test_decoding"));
    private static final Map<String, ?> WAITING = Map.of("synchronous_mode", true, "slots", SLOTS);
    private static final PostgresTask READ_ONLY =
            new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE);

    private TestServer member(String name, String version, Map<String, ?> more) {
        Map<String, Object> settings = new HashMap<>(UnpackedServer.settings(version));
        settings.put(
                "parameters",
                parameters(Map.of("wal_level", "logical", "output_plugin_libraries", OWN_LIST)));
        settings.putAll(more);
        return server(name, settings);
    }

    private TestServer publisher(String version, Map<String, ?> more) {
        TestServer one = member("one", version, more);
        one.bootstrap();
        one.configure(WAITING);
        one.sql("CREATE TABLE public.t (i int)");
        one.sql(
                "SELECT pg_create_logical_replication_slot('feed', 'test_decoding', failover => true)");
        one.sql("INSERT INTO public.t VALUES (1)");
        return one;
    }

    private static void demote(TestServer server) {
        server.succeed(FAST);
        server.succeed(READ_ONLY);
    }

    /// Returns the number of inserts that a consumer gets.
    private static String read(TestServer server) {
        try (Connection consumer = server.connect(server.serverSettings().superuser)) {
            return String.valueOf(
                    Sql.one(
                            consumer,
                            "SELECT count(*) FROM pg_logical_slot_peek_changes('feed', null, null) WHERE data ~ 'INSERT'"));
        } catch (SQLException e) {
            assertThat(e.getMessage()).contains("output plugin");
            return REFUSED;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"17", "19"})
    void consumers_are_refused_across_restarts_until_the_server_is_promoted(String version) {
        TestServer one = publisher(version, Map.of());
        demote(one);
        assertThat(read(one)).isEqualTo(REFUSED);

        one.restartAgent();
        one.standby();
        one.configure(WAITING);
        assertThat(read(one)).isEqualTo(REFUSED);
        one.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        assertThat(read(one)).isEqualTo(REFUSED);
        assertThat(one.standby().server().pendingRestart().isPending()).isFalse();

        one.close();
        one.restartAgent();
        one.configure(WAITING);
        one.succeed(READ_ONLY);
        one.follow(Upstream.none());
        assertThat(read(one)).isEqualTo(REFUSED);

        one.apply(new PostgresOrder.SetSynchronousStandbys(""));
        one.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        assertThat(read(one)).isEqualTo("1");
        assertThat(one.sql("SHOW output_plugin_libraries")).isEqualTo(OWN_LIST);
    }

    @Test
    void consumers_are_served_once_the_server_has_followed_the_leader() {
        TestServer one = publisher("18", Map.of());
        TestServer two = member("two", "18", Map.of());
        two.cloneAndStart(one);
        demote(one);
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        assertThat(read(one)).isEqualTo(REFUSED);

        one.follow(two.upstream());
        assertThat(read(one)).isEqualTo("1");

        demote(one);
        assertThat(read(one)).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_upstream_that_is_set_by_hand_ends_the_refusal_only_if_it_has_all_commits(
            boolean hasAll) {
        TestServer one = publisher("18", Map.of());
        one.sql("CREATE ROLE manual REPLICATION LOGIN PASSWORD 'secret'");
        TestServer two = member("two", "18", Map.of());
        two.cloneAndStart(one);
        if (!hasAll) {
            two.follow(Upstream.none());
        }
        one.sql("INSERT INTO public.t VALUES (2)");
        demote(one);

        one.sql(
                "ALTER SYSTEM SET primary_conninfo = 'host=127.0.0.1 port=%d user=manual password=secret'"
                        .formatted(two.port));
        one.sql("SELECT pg_reload_conf()");
        one.awaitStreaming();

        if (hasAll) {
            one.await("the next probe", _ -> read(one).equals("2"));
        } else {
            one.standby();
            one.configure(WAITING);
            assertThat(read(one)).isEqualTo(REFUSED);
        }
    }

    @Test
    void a_promotion_by_hand_ends_the_refusal() throws Exception {
        Map<String, ?> separate =
                Map.of("config_dir", Files.createDirectory(folder.resolve("etc")).toString());
        TestServer one = publisher("18", separate);
        demote(one);
        assertThat(read(one)).isEqualTo(REFUSED);

        one.sql("SELECT pg_promote()");
        one.await("the next probe", _ -> read(one).equals("1"));

        demote(one);
        one.manager.close();
        one.sql("SELECT pg_promote()");
        one.sql("SELECT pg_reload_conf()");
        TestServer.awaitTrue("the reload without an agent", () -> read(one).equals("1"));
        one.restartAgent();
    }

    @Test
    void consumers_that_wait_for_nobody_are_served() {
        TestServer one = publisher("18", Map.of());
        one.configure(Map.of("slots", SLOTS));
        demote(one);
        assertThat(read(one)).isEqualTo("1");

        one.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        one.configure(WAITING);
        one.apply(new PostgresOrder.SetSynchronousStandbys(""));
        one.sql("SELECT pg_drop_replication_slot('feed')");
        one.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
        demote(one);
        one.await("the next probe", _ -> read(one).equals("0"));
    }

    @Test
    void the_parameter_is_not_written_for_binaries_that_lack_it() {
        Object programs = UnpackedServer.settings("18").get("bin_dir");
        String postgres =
                Scripts.write(
                                folder,
                                "postgres",
                                """
                                test "$1" = --describe-config || exec '%1$s/postgres' "$@"
                                '%1$s/postgres' "$@" | grep -v ^output_plugin_libraries
                                """
                                        .formatted(programs))
                        .toString();
        TestServer one = publisher("18", Map.of("bin_name", Map.of("postgres", postgres)));

        demote(one);

        assertThat(one.sql("SHOW output_plugin_libraries")).isEqualTo(OWN_LIST);
    }

    @Test
    void a_slot_cannot_be_created_with_a_plugin_that_is_not_listed() {
        TestServer one = publisher("18", Map.of());
        var other = new SlotDefinition.Logical("postgres", "pgoutput", null);
        Map<String, SlotPlan.Wanted> wanted =
                Map.of("other", new SlotPlan.Wanted(other, null, true));

        assertThat(
                        one.apply(
                                new PostgresOrder.SyncSlots(
                                        new SlotPlan(wanted, List.of(), true, true))))
                .asString()
                .contains("could not create other", "may not be used as an output plugin");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SYSTEM", "ROLE repl"})
    void the_slot_is_reported_if_a_setting_would_override_the_refusal(String level) {
        TestServer one = publisher("18", Map.of());
        member("two", "18", Map.of()).cloneAndStart(one);
        one.apply(new PostgresOrder.SetSynchronousStandbys("two"));
        one.await("the probe", _ -> List.of().equals(one.manager.facts().slotsAhead()));

        one.sql("ALTER %s SET output_plugin_libraries = pgoutput, test_decoding".formatted(level));

        one.await("the probe", _ -> List.of("feed").equals(one.manager.facts().slotsAhead()));
    }
}
