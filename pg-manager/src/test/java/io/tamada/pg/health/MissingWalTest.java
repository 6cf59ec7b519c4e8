package io.tamada.pg.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.port.PostgresTask.Stop.Reason;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.os.Background;
import io.tamada.pg.server.ChangeNotifier;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// While a standby was down, its primary removed WAL that the standby still needs.
@Tag("integration")
class MissingWalTest {

    @TempDir private Path folder;
    private TestServer primary;
    private TestServer standby;

    @BeforeEach
    void twoServers() {
        primary = server("one");
        standby = server("two");
        primary.bootstrap(standby);
    }

    private TestServer server(String name) {
        TestServer server = new TestServer(name, folder);
        server.section.put(
                "parameters",
                Map.of(
                        "unix_socket_directories",
                        folder.toString(),
                        "shared_buffers",
                        "16MB",
                        "fsync",
                        false,
                        "update_process_title",
                        false,
                        "max_wal_size",
                        "32MB",
                        "min_wal_size",
                        "32MB"));
        server.restartAgent();
        return server;
    }

    @AfterEach
    void stopAll() {
        Stream.of(primary, standby).filter(Objects::nonNull).forEach(TestServer::close);
    }

    private void primaryThrowsWalAway() {
        // Its sender may end a moment after the standby let go.
        TestServer.awaitTrue(
                "the slot to be free",
                () ->
                        primary.sql(
                                        "SELECT active FROM pg_replication_slots WHERE slot_name = 'two'")
                                .equals("f"));
        primary.sql("SELECT pg_drop_replication_slot('two')");
        primary.sql("ALTER SYSTEM SET wal_keep_size TO 0");
        primary.sql("SELECT pg_reload_conf()");
        String next = primary.sql("SELECT pg_walfile_name(pg_current_wal_lsn())");
        String there = "SELECT count(*) FROM pg_ls_waldir() WHERE name = '" + next + "'";
        for (int i = 0; !primary.sql(there).equals("0"); i++) {
            primary.sql("CREATE TABLE public.t" + i + " (x int)");
            primary.sql("SELECT pg_switch_wal()");
            primary.sql("CHECKPOINT");
        }
        primary.sql("SELECT pg_create_physical_replication_slot('two', true)");
    }

    private MissingWal missing() {
        standby.await("WAL to be missed", _ -> standby.manager.facts().missingWal() != null);
        return Objects.requireNonNull(standby.manager.facts().missingWal());
    }

    @Test
    void missing_wal_is_reported_until_the_standby_is_cloned_again() {
        assertThat(standby.apply(new PostgresOrder.Follow(Upstream.none(), false)))
                .isEqualTo(OrderResult.DONE);
        standby.await("detached", s -> s instanceof LocalPostgres.Standby b && !b.isStreaming());
        primaryThrowsWalAway();
        assertThat(standby.manager.facts().missingWal()).isNull();

        assertThat(standby.apply(new PostgresOrder.Follow(primary.upstream(), false)))
                .isEqualTo(OrderResult.DONE);
        assertThat(missing().problem()).contains("has been removed from one");
        assertThat(missing().archive()).isFalse();

        standby.succeed(new PostgresTask.Reinitialize(primary.upstream(), false));
        standby.succeed(
                new PostgresTask.StartStandby(primary.upstream(), false, TestServer.PATIENCE));
        standby.awaitStreaming();
        assertThat(standby.manager.facts().missingWal()).isNull();
    }

    @Test
    void missing_wal_is_reported_for_a_server_that_never_becomes_consistent() throws IOException {
        standby.succeed(new PostgresTask.Stop(Mode.FAST, false, null, Reason.SHUTDOWN));
        primaryThrowsWalAway();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(standby.data().resolve("pg_wal"), "0*")) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        assertThat(
                        standby.run(
                                new PostgresTask.StartStandby(
                                        primary.upstream(), false, Duration.ofSeconds(1))))
                .isEqualTo(new TaskResult.StillStarting());
        assertThat(missing().problem()).contains("has been removed from one");
        assertThat(standby.look()).isInstanceOf(LocalPostgres.Starting.class);
    }

    @Test
    void wal_on_the_disk_of_a_delayed_standby_is_not_missing() throws Exception {
        standby.section.put("recovery_conf", Map.of("recovery_min_apply_delay", "1h"));
        standby.restartAgent();
        standby.succeed(new PostgresTask.Restart(primary.upstream(), TestServer.PATIENCE));
        primary.sql("CREATE TABLE public.delayed (x int)");
        Lsn end = Lsn.parse(primary.sql("SELECT pg_current_wal_flush_lsn()"));
        standby.await(
                "the WAL",
                s -> s instanceof LocalPostgres.Standby b && !b.received().isBefore(end));
        standby.succeed(new PostgresTask.Stop(Mode.FAST, false, null, Reason.SHUTDOWN));
        primaryThrowsWalAway();
        standby.succeed(
                new PostgresTask.StartStandby(primary.upstream(), false, TestServer.PATIENCE));
        String delayed =
                "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'RecoveryApplyDelay'";
        TestServer.awaitTrue("the delay", () -> standby.sql(delayed).equals("1"));
        ServerParts site = standby.site();
        MissingWalDetector detector =
                new MissingWalDetector(
                        new Background(TestServer.TIME),
                        site.instance,
                        site.logins,
                        new LocalWal(site.instance, site.sql),
                        new ChangeNotifier());
        MissingWalDetector.Source source =
                new MissingWalDetector.Source(
                        primary.upstream(), primary.serverSettings().listen, false, end);

        assertThat(detector.examine(source).removedSegment()).isNull();

        standby.sql("ALTER SYSTEM SET recovery_min_apply_delay = 0");
        standby.sql("SELECT pg_reload_conf()");
        TestServer.awaitTrue(
                "the diagnosis", () -> detector.examine(source).removedSegment() != null);
        assertThat(detector.examine(source).removedSegment())
                .isEqualTo(primary.sql("SELECT pg_walfile_name('" + end + "')"));
    }
}
