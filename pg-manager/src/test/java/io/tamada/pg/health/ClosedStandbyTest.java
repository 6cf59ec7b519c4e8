package io.tamada.pg.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.OpenWal;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A standby is restarted during a transaction with many subtransactions, and accepts no
/// connections until that ends. Its processes show no activity in their titles.
@Tag("integration")
@Tag("full")
class ClosedStandbyTest extends ServerFixture {
    private static final Map<String, ?> PREPARES = Map.of("max_prepared_transactions", 1);

    private TestServer primary;
    private TestServer standby;
    private Connection batch;

    /// While this file exists, the archive takes longer to fail than the standby waits between
    /// requests.
    private Path slow;

    private Path requests;

    @BeforeEach
    void restartDuringBatch() throws SQLException {
        primary = server("one", Map.of("parameters", parameters(PREPARES)));
        slow = folder.resolve("slow");
        requests = folder.resolve("requests");
        standby =
                server(
                        "two",
                        Map.of(
                                "parameters",
                                parameters(
                                        Map.of(
                                                "update_process_title",
                                                false,
                                                "max_prepared_transactions",
                                                1,
                                                "wal_retrieve_retry_interval",
                                                500)),
                                "recovery_conf",
                                Map.of(
                                        "restore_command",
                                        "test -e %s && sleep 2 && echo %%f >>%s; false"
                                                .formatted(slow, requests))));
        primary.bootstrap(standby);
        primary.sql("CREATE TABLE public.t (i int)");
        batch = primary.connect(primary.serverSettings().superuser);
        Sql.execute(batch, "BEGIN");
        Sql.execute(
                batch,
                "DO $$ BEGIN FOR i IN 1..100 LOOP BEGIN INSERT INTO public.t VALUES (i); EXCEPTION WHEN others THEN END; END LOOP; END $$");
        primary.sql("CHECKPOINT");
        Lsn end = primary.primary().position();
        standby.await(
                "the checkpoint",
                seen -> seen instanceof LocalPostgres.Standby s && !s.replayed().isBefore(end));
        standby.succeed(FAST);

        assertThat(
                        standby.run(
                                new PostgresTask.StartStandby(
                                        primary.upstream(),
                                        false,
                                        TestServer.PATIENCE.multipliedBy(10))))
                .isInstanceOf(TaskResult.StillStarting.class);
        standby.awaitStreaming();
    }

    @AfterEach
    void endBatch() {
        Sql.abort(batch);
    }

    /// Returns the position that both have had. The primary may have written more by itself since.
    private Lsn awaitSamePosition() {
        LocalPostgres same =
                standby.await(
                        "the primary's position",
                        seen ->
                                seen instanceof LocalPostgres.Standby s
                                        && s.received().equals(primary.primary().position()));
        return ((LocalPostgres.Standby) same).received();
    }

    @Test
    void its_position_is_the_end_of_its_wal() throws InterruptedException {
        Random random = new Random(1);
        for (int i = 0; i < 12; i++) {
            primary.sql(
                    "SELECT pg_logical_emit_message(true, 'x', repeat('x', %d))"
                            .formatted(random.nextInt(1 << (3 + 2 * i))));
            if (i % 5 == 0) {
                primary.sql(
                        primary.primary().server().version() >= 100_000
                                ? "SELECT pg_switch_wal()"
                                : "SELECT pg_switch_xlog()");
            }
            awaitSamePosition();
        }

        assertThat(standby.manager.facts().refusesQueries()).isTrue();
        assertThat(standby.manager.currentProblems())
                .extracting(Finding::code)
                .contains(AlarmCode.STANDBY_REFUSES_QUERIES);
        assertThat(standby.manager.recheck(standby.look(), standby.soon()))
                .isInstanceOf(LocalPostgres.Standby.class);
    }

    @Test
    void it_is_recognized_while_it_waits_for_a_slow_archive() throws IOException {
        primary.sql("INSERT INTO public.t VALUES (0)");
        Lsn committed = awaitSamePosition();
        assertThat(primary.manager.fence(primary.soon())).isTrue();
        Files.createFile(slow);
        TestServer.awaitTrue("requests", () -> lines(requests).size() >= 2);

        standby.restartAgent();

        standby.await(
                "its position",
                seen ->
                        seen instanceof LocalPostgres.Standby s
                                && !s.received().isBefore(committed));
        assertThat(standby.manager.facts().refusesQueries()).isTrue();
        assertThat(standby.standby().isStreaming()).isFalse();
    }

    @Test
    void it_knows_its_position_on_a_later_timeline_without_a_stream() throws SQLException {
        // A prepared transaction outlasts a promotion.
        Sql.execute(batch, "PREPARE TRANSACTION 'batch'");
        // A shutdown checkpoint would open the standby.
        assertThat(primary.manager.fence(primary.soon())).isTrue();
        var _ =
                primary.run(
                        new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        primary.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        primary.sql("INSERT INTO public.t VALUES (0)");
        Lsn committed = awaitSamePosition();
        assertThat(primary.manager.fence(primary.soon())).isTrue();

        standby.restartAgent();

        LocalPostgres seen =
                standby.await(
                        "its position",
                        now ->
                                now instanceof LocalPostgres.Standby s
                                        && !s.isStreaming()
                                        && !s.received().isBefore(committed));
        assertThat(seen.timeline()).isEqualTo(Timeline.of(2));
        assertThat(standby.manager.facts().refusesQueries()).isTrue();
    }

    /// Linux hides the open files of a program that has file capabilities, or cannot be read.
    @Test
    void it_streams_although_its_open_files_are_hidden() throws IOException {
        Path installed = Path.of(standby.site().binaries.path("postgres"));
        Path hidden = amongLinks(installed, folder.resolve("hidden"));
        Files.setPosixFilePermissions(
                Files.copy(installed, hidden), PosixFilePermissions.fromString("--x------"));
        Path script =
                Files.writeString(
                        folder.resolve("postgres"),
                        "#!/bin/bash\nexec -a '%s' '%s' \"$@\"\n".formatted(installed, hidden));
        assertThat(script.toFile().setExecutable(true)).isTrue();
        standby.succeed(FAST);
        // The title of a WAL receiver shows the stream only once new WAL has arrived.
        primary.sql("INSERT INTO public.t VALUES (0)");
        standby.section.put("bin_name", Map.of("postgres", script.toString()));
        standby.section.put("parameters", parameters(PREPARES));
        standby.restartAgent();

        var _ =
                standby.run(
                        new PostgresTask.StartStandby(
                                primary.upstream(), false, TestServer.PATIENCE));

        standby.awaitStreaming();
        assertThat(standby.manager.facts().refusesQueries()).isTrue();
        OsProcess startup =
                Objects.requireNonNull(ServerProcesses.listedStartup(standby.site().postmaster));
        assertThat(startup.openFileNames()).isNull();
        assertThat(OpenWal.ofRecovery(startup)).isNotNull();
    }

    /// Returns a path below `root` from which a program finds its libraries by relative paths.
    private static Path amongLinks(Path program, Path root) throws IOException {
        // Debian's layout is usr/lib/postgresql/VERSION/bin/postgres.
        Path real = program.toRealPath();
        Path tail = real.subpath(Math.max(0, real.getNameCount() - 6), real.getNameCount());
        Path original = real.resolve("../".repeat(tail.getNameCount())).normalize();
        Path mirror = root;
        for (Path name : tail) {
            Files.createDirectory(mirror);
            for (Path entry : DataDirectory.entries(original)) {
                if (!entry.endsWith(name)
                        && entry.getFileName().toString().matches("lib.*|.*-linux-gnu")) {
                    Files.createSymbolicLink(mirror.resolve(entry.getFileName()), entry);
                }
            }
            original = original.resolve(name);
            mirror = mirror.resolve(name);
        }
        return mirror;
    }

    @Test
    void it_opens_when_the_transaction_ends() throws SQLException {
        Sql.execute(batch, "COMMIT");
        primary.sql("CHECKPOINT");

        standby.await(
                "connections",
                seen -> seen.running() != null && !standby.manager.facts().refusesQueries());

        assertThat(standby.sql("SELECT count(*) FROM public.t")).isEqualTo("100");
    }

    @Test
    void it_is_promoted_with_its_commits_and_its_synchronous_standbys() {
        primary.sql("INSERT INTO public.t VALUES (0)");
        awaitSamePosition();
        assertThat(primary.manager.fence(primary.soon())).isTrue();
        standby.configure(Map.of("synchronous_mode", true));

        if (standby.apply(new PostgresOrder.Follow(Upstream.none(), false))
                instanceof OrderResult.NeedsRestart) {
            var _ = standby.run(new PostgresTask.Restart(Upstream.none(), TestServer.PATIENCE));
        }
        standby.await(
                "no stream", seen -> seen instanceof LocalPostgres.Standby s && !s.isStreaming());
        assertThat(standby.apply(new PostgresOrder.SetSynchronousStandbys("one")))
                .isEqualTo(OrderResult.DONE);
        standby.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));

        assertThat(standby.sql("SHOW synchronous_standby_names")).isEqualTo("one");
        assertThat(standby.sql("SELECT string_agg(i::text, ',') FROM public.t")).isEqualTo("0");
        assertThat(standby.primary().timeline()).isEqualTo(Timeline.of(2));
    }
}
