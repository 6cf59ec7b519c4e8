package io.tamada.pg.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.port.PostgresTask.Stop.Reason;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.sql.Sql;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reinitializes a member from a source that refuses the base backup.
@Tag("integration")
class RefusedCopyTest {

    private static final String SENDERS =
            "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'walsender'";

    @TempDir Path folder;
    private TestServer source;
    private TestServer replica;

    @BeforeEach
    void begin() {
        source = new TestServer("one", folder);
        replica = new TestServer("two", folder);
        source.bootstrap(replica);
        source.sql("CREATE TABLE public.t AS SELECT 7 AS x");
        replica.await(
                "replay",
                s ->
                        s instanceof LocalPostgres.Standby b
                                && !b.replayed().isBefore(source.primary().position()));
    }

    @AfterEach
    void end() {
        replica.close();
        source.close();
    }

    private void letNobodyReplicate() {
        // The trial would keep these rules out.
        source.section.put("trial_start", false);
        source.section.put("pg_hba", List.of("host all all 127.0.0.1/32 scram-sha-256"));
        source.manager.settings(source.settings());
        source.configure(Map.of());
    }

    private String refused(PostgresTask task) {
        TaskResult result = replica.run(task);
        assertThat(result).isInstanceOf(TaskResult.Failed.class);
        return ((TaskResult.Failed) result).problem();
    }

    @Test
    void the_server_keeps_running_on_its_existing_data() {
        letNobodyReplicate();
        long server = replica.postmasterPid();

        assertThat(refused(new PostgresTask.Reinitialize(source.upstream(), false)))
                .contains("pg_hba.conf", "the existing data is unchanged");

        assertThat(replica.postmasterPid()).isEqualTo(server);
        assertThat(replica.sql("SELECT x FROM public.t")).isEqualTo("7");
    }

    @Test
    void the_data_of_a_stopped_server_can_be_started_again() {
        letNobodyReplicate();
        replica.succeed(new PostgresTask.Stop(Mode.FAST, false, null, Reason.SHUTDOWN));

        assertThat(refused(new PostgresTask.Clone(source.upstream(), false)))
                .contains("pg_hba.conf", "the existing data is unchanged");

        replica.succeed(
                new PostgresTask.StartStandby(source.upstream(), false, TestServer.PATIENCE));
        assertThat(replica.sql("SELECT x FROM public.t")).isEqualTo("7");
    }

    /// A base backup takes two senders, and a server that streams from elsewhere has none of them.
    @Test
    void a_source_without_free_wal_senders_is_detected() throws SQLException {
        source.section.put(
                "parameters",
                Map.of("unix_socket_directories", folder.toString(), "max_wal_senders", 3));
        source.manager.settings(source.settings());
        source.configure(Map.of());
        source.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        replica.apply(new PostgresOrder.Follow(Upstream.none(), false));
        ServerParts site = source.site();
        Sql.Target target =
                site.logins
                        .target(
                                site.logins.localAddress(false),
                                site.settings.replication,
                                "postgres")
                        .replicating(Sql.Replication.PHYSICAL);
        try (Connection _ = Sql.open(target)) {
            try (Connection _ = Sql.open(target)) {
                assertThat(refused(new PostgresTask.Reinitialize(source.upstream(), false)))
                        .contains("max_wal_senders")
                        .doesNotContain("max_replication_slots");
            }
            Eventually.await("a sender has ended", () -> source.sql(SENDERS).equals("1"));
            replica.succeed(new PostgresTask.Reinitialize(source.upstream(), false));
        }
    }

    /// A base backup takes a slot for as long as it lasts.
    @Test
    void a_source_without_a_free_slot_is_detected() {
        String slots =
                "SELECT count(pg_create_physical_replication_slot('s' || i)) FROM generate_series(1, 9) i";
        assertThat(source.sql(slots)).isEqualTo("9");
        // A slot that reserves no WAL is of no use to the copy.
        replica.apply(new PostgresOrder.Follow(Upstream.none(), false));
        Eventually.await("the sender has ended", () -> source.sql(SENDERS).equals("0"));
        source.sql(
                "SELECT pg_drop_replication_slot('two'), pg_create_physical_replication_slot('two')");

        assertThat(refused(new PostgresTask.Reinitialize(source.upstream(), false)))
                .contains("max_replication_slots")
                .doesNotContain("max_wal_senders");

        source.sql("SELECT pg_drop_replication_slot('s1')");
        replica.succeed(new PostgresTask.Reinitialize(source.upstream(), false));
        replica.succeed(
                new PostgresTask.StartStandby(source.upstream(), false, TestServer.PATIENCE));
        replica.awaitStreaming();
    }

    @Test
    @Tag("full")
    void the_members_own_slot_is_enough_on_a_source_without_a_free_slot() {
        source.sql(
                "SELECT pg_create_physical_replication_slot('s' || i) FROM generate_series(1, 9) i");

        replica.succeed(new PostgresTask.Reinitialize(source.upstream(), false));

        replica.succeed(
                new PostgresTask.StartStandby(source.upstream(), false, TestServer.PATIENCE));
        replica.awaitStreaming();
    }
}
