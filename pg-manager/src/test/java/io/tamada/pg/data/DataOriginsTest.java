package io.tamada.pg.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a new agent learns from a data directory: whether it is a copy, and where it streamed from.
@Tag("integration")
class DataOriginsTest extends ServerFixture {

    private static PostgresFacts afterRestart(TestServer server) {
        server.restartAgent();
        server.look();
        return server.manager.facts();
    }

    private static void startAlone(TestServer server) {
        server.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
    }

    private static boolean upstreamServes(TestServer server) throws InterruptedException {
        Upstream source = Objects.requireNonNull(afterRestart(server).lastUpstream());
        return server.manager.isInService(source, server.soon());
    }

    @Test
    void a_clone_is_a_copy_until_it_has_caught_up() {
        TestServer primary = server("primary");
        TestServer standby = server("standby");
        primary.bootstrap(standby);
        assertThat(afterRestart(primary).copied()).isFalse();
        assertThat(afterRestart(standby).copied()).isTrue();

        standby.manager.caughtUp();

        assertThat(afterRestart(standby).copied()).isFalse();
    }

    @Test
    void a_backup_that_was_restored_by_hand_stays_a_copy_after_its_first_start() throws Exception {
        TestServer primary = server("primary");
        TestServer standby = server("standby");
        primary.bootstrap();
        standby.succeed(new PostgresTask.Clone(primary.upstream(), false));
        Files.delete(standby.data().resolve("tamada.copied"));
        assertThat(afterRestart(standby).copied()).isTrue();

        startAlone(standby);

        assertThat(standby.data().resolve("backup_label")).doesNotExist();
        assertThat(afterRestart(standby).copied()).isTrue();
    }

    @Test
    void the_upstream_is_known_after_a_start_without_one() throws Exception {
        TestServer primary = server("primary");
        TestServer standby = server("standby");
        primary.bootstrap(standby);
        standby.succeed(FAST);
        assertThat(upstreamServes(standby)).isTrue();
        startAlone(standby);
        assertThat(upstreamServes(standby)).isTrue();

        primary.succeed(FAST);

        assertThat(upstreamServes(standby)).isFalse();
    }

    @Test
    void a_standby_is_in_service_only_while_it_receives_wal() throws Exception {
        TestServer primary = server("primary");
        TestServer relay = server("relay");
        TestServer standby = server("standby");
        primary.bootstrap(relay);
        standby.cloneAndStart(relay);
        assertThat(upstreamServes(standby)).isTrue();

        relay.succeed(FAST);
        startAlone(relay);

        assertThat(upstreamServes(standby)).isFalse();
    }

    @Test
    void the_data_of_a_primary_has_no_upstream() throws Exception {
        TestServer primary = server("primary");
        TestServer standby = server("standby");
        primary.bootstrap(standby);
        assertThat(afterRestart(standby).lastUpstream()).isNotNull();

        standby.sql("SELECT pg_promote()");

        assertThat(afterRestart(standby).lastUpstream()).isNull();
    }

    @Test
    void a_copy_under_another_name_has_no_upstream() {
        TestServer primary = server("primary");
        TestServer standby = server("standby");
        primary.bootstrap(standby);
        standby.succeed(FAST);
        assertThat(afterRestart(standby).lastUpstream()).isNotNull();

        TestServer copy = server("copy", Map.of("data_dir", standby.data().toString()));

        assertThat(afterRestart(copy).lastUpstream()).isNull();
    }

    @Test
    void a_restored_backup_of_a_standby_has_no_upstream() throws Exception {
        TestServer primary = server("primary");
        TestServer standby = server("standby");
        primary.bootstrap(standby);
        standby.manager.caughtUp();
        standby.succeed(FAST);
        assertThat(afterRestart(standby).lastUpstream()).isNotNull();

        Files.copy(
                standby.data().resolve("backup_label.old"), standby.data().resolve("backup_label"));

        assertThat(afterRestart(standby).lastUpstream()).isNull();
        assertThat(standby.data().resolve("tamada.upstream")).doesNotExist();
    }

    @Test
    void the_end_of_a_crashed_primarys_wal_is_read_without_a_recovery() throws Exception {
        TestServer primary = server("primary");
        primary.bootstrap();
        primary.sql("CREATE TABLE public.t AS SELECT generate_series(1, 1000)");
        Lsn flushed = ((LocalPostgres.Primary) primary.look()).position();
        assertThat(primary.manager.fence(primary.soon())).isTrue();

        Lsn end = Objects.requireNonNull(primary.manager.endOfWal(primary.soon()));

        assertThat(end.minus(flushed)).isBetween(0L, 100_000L);
        ControlData control = Objects.requireNonNull(primary.look().control());
        assertThat(control.state()).isEqualTo(ControlData.State.IN_PRODUCTION);
    }

    /// The new timeline has no file where the last checkpoint is.
    @Test
    void the_end_of_the_wal_is_read_before_the_first_checkpoint_after_a_promotion()
            throws Exception {
        TestServer primary = server("primary");
        TestServer standby = server("standby");
        primary.bootstrap(standby);
        primary.sql("CREATE TABLE public.t AS SELECT generate_series(1, 1000000)");
        primary.succeed(FAST);
        standby.sql("SELECT pg_promote()");
        Lsn flushed = ((LocalPostgres.Primary) standby.look()).position();
        assertThat(standby.manager.fence(standby.soon())).isTrue();
        ControlData control = Objects.requireNonNull(standby.look().control());
        assertThat(control.timeline()).isNotEqualTo(control.latestTimeline());

        Lsn end = standby.manager.endOfWal(standby.soon());

        assertThat(Objects.requireNonNull(end).minus(flushed)).isBetween(0L, 100_000L);
    }

    /// A standby may have received that much, which must not look like a loss of WAL.
    @Test
    void the_end_of_the_wal_includes_the_pages_of_an_incomplete_record() throws Exception {
        TestServer primary = server("primary");
        primary.bootstrap();
        primary.sql("SELECT pg_logical_emit_message(true, 'large', repeat('x', 20000000))");
        assertThat(primary.manager.fence(primary.soon())).isTrue();
        Path wal = primary.data().resolve("pg_wal");
        Lsn whole = Objects.requireNonNull(primary.manager.endOfWal(primary.soon()));
        long segment = whole.value() >> 24;
        Files.delete(wal.resolve("0000000100000000%08X".formatted(segment)));

        assertThat(primary.manager.endOfWal(primary.soon())).isEqualTo(Lsn.of(segment << 24));
    }
}
