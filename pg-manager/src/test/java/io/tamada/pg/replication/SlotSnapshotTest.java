package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A logical slot is copied while write transactions overlap, so that decoding cannot begin at its
/// `restart_lsn` without a saved snapshot.
@Tag("integration")
class SlotSnapshotTest extends ServerFixture {

    private static final String SLOT = " FROM pg_replication_slots WHERE slot_name = 'feed'";
    private static final String HAS_FEEDBACK =
            "SELECT catalog_xmin IS NOT NULL FROM pg_replication_slots WHERE slot_name = 'two'";

    private TestServer leader;
    private TestServer standby;
    private Connection batch;

    @BeforeEach
    void overlap() throws SQLException {
        Map<String, ?> logical = Map.of("parameters", parameters(Map.of("wal_level", "logical")));
        leader = server("one", logical);
        standby = server("two", logical);
        leader.bootstrap(standby);
        standby.configure(
                Map.of(
                        "slots",
                        Map.of(
                                "feed",
                                Map.of(
                                        "type",
                                        "logical",
                                        "database",
                                        "postgres",
                                        "plugin",
                                        "test_decoding"))));
        leader.sql("CREATE TABLE public.t (i int)");
        leader.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
        batch = leader.manager.connect("postgres", TestServer.PATIENCE);
        String mark;
        try (Connection brief = leader.manager.connect("postgres", TestServer.PATIENCE)) {
            Sql.execute(brief, "BEGIN; INSERT INTO public.t VALUES (0)");
            mark = leader.sql("SELECT pg_current_wal_insert_lsn()");
            leader.sql("CHECKPOINT");
            Sql.execute(batch, "BEGIN; INSERT INTO public.t SELECT generate_series(1, 1000)");
            Sql.execute(brief, "COMMIT");
        }
        TestServer.awaitTrue(
                "a consumer that has caught up",
                () -> {
                    leader.sql("INSERT INTO public.t VALUES (0)");
                    leader.sql("CHECKPOINT");
                    leader.sql(
                            "SELECT count(*) FROM pg_logical_slot_get_changes('feed', null, null)");
                    return leader.sql("SELECT restart_lsn >= '" + mark + "'" + SLOT).equals("t");
                });
        leader.sql("CHECKPOINT");
    }

    @AfterEach
    void disconnect() throws SQLException {
        batch.close();
    }

    private PostgresTask copy() {
        return new PostgresTask.CopyLogicalSlots(leader.upstream(), Set.of("feed"));
    }

    private void assertThatTheConsumerMissesNothing() throws SQLException {
        leader.sql("INSERT INTO public.t SELECT generate_series(1001, 1100)");
        Sql.execute(batch, "COMMIT");
        standby.awaitStreaming();
        leader.succeed(FAST);
        standby.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));

        assertThat(
                        standby.sql(
                                "SELECT count(*) FROM pg_logical_slot_peek_changes('feed', null, null) WHERE data ~ 'INSERT' AND data !~ ':0$'"))
                .isEqualTo("1100");
    }

    @Test
    void the_copy_yields_every_change() throws SQLException {
        standby.succeed(copy());

        assertThatTheConsumerMissesNothing();
    }

    @Test
    void a_copy_without_its_snapshot_gets_it_before_it_is_called_verified()
            throws IOException, SQLException {
        standby.succeed(copy());
        for (Path file : DataDirectory.entries(standby.data().resolve("pg_logical/snapshots"))) {
            Files.delete(file);
        }

        standby.await(
                "the proof",
                _ -> {
                    standby.apply(new PostgresOrder.ProveSlots(leader.upstream(), "two"));
                    return !Objects.requireNonNull(standby.standby().server().slots().get("feed"))
                            .unproven();
                });

        assertThatTheConsumerMissesNothing();
    }

    /// An invalidated slot still shows its `catalog_xmin`, but no longer retains those rows.
    @Test
    void a_slot_that_the_leader_has_lost_verifies_no_copy() {
        standby.succeed(copy());
        leader.sql("ALTER SYSTEM SET wal_keep_size = 0");
        leader.sql("ALTER SYSTEM SET max_slot_wal_keep_size = '32MB'");
        leader.sql("SELECT pg_reload_conf()");
        TestServer.awaitTrue(
                "the loss of the slot",
                () -> {
                    leader.sql("INSERT INTO public.t VALUES (0)");
                    String end = leader.sql("SELECT pg_switch_wal()");
                    String replayed = "SELECT pg_last_wal_replay_lsn() >= '" + end + "'";
                    standby.await("the segment", _ -> "t".equals(standby.sql(replayed)));
                    leader.sql("CHECKPOINT");
                    return "lost".equals(leader.sql("SELECT wal_status" + SLOT));
                });
        PostgresOrder prove = new PostgresOrder.ProveSlots(leader.upstream(), "two");
        standby.await(
                "the feedback",
                _ -> {
                    standby.apply(prove);
                    return "t".equals(leader.sql(HAS_FEEDBACK));
                });

        assertThat(standby.apply(prove)).isEqualTo(OrderResult.DONE);

        assertThat(
                        Objects.requireNonNull(standby.standby().server().slots().get("feed"))
                                .unproven())
                .isTrue();
    }

    @Test
    @Tag("full")
    void a_slot_that_is_ahead_of_the_standby_is_not_installed() {
        standby.follow(Upstream.none());
        standby.await("the end of the stream", _ -> !standby.standby().isStreaming());
        leader.sql("INSERT INTO public.t VALUES (0)");
        leader.sql("SELECT count(*) FROM pg_logical_slot_get_changes('feed', null, null)");

        assertThat(standby.run(copy()).toString()).contains("behind the consumer of feed");
        assertThat(standby.sql("SELECT count(*)" + SLOT)).isEqualTo("0");
    }
}
