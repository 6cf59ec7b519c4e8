package io.tamada.pg.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.IncompleteWal;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.format.WalEnd;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.guard.Leases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class IncompleteRecordTest extends ServerFixture {

    private Map<String, ?> programs = Map.of();

    @Override
    protected Map<String, ?> version() {
        return programs;
    }

    private static void promote(TestServer server) {
        server.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        server.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
    }

    private static boolean isOnHistory(TestServer standby, TestServer leader) {
        try {
            return standby.manager.divergenceFrom(leader.upstream(), standby.soon())
                    instanceof Divergence.None;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"10", "18"})
    void a_standby_and_the_former_primary_join_a_leader_that_writes_little(String major)
            throws IOException {
        programs = UnpackedServer.settings(major);
        TestServer one = server("one", Map.of());
        TestServer two = server("two", Map.of());
        TestServer three = server("three", Map.of());
        one.bootstrap(two, three);
        IncompleteWal.crash(one, two, three);
        promote(two);
        two.sql("SELECT pg_create_physical_replication_slot('one', true)");
        two.sql("SELECT pg_create_physical_replication_slot('three', true)");
        two.sql("CREATE TABLE public.t AS SELECT 1 AS i");

        for (TestServer server : new TestServer[] {three, one}) {
            IncompleteWal.join(server, two);
            assertThat(server.sql("SELECT i FROM public.t")).isEqualTo("1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_standby_that_has_confirmed_wal_after_the_record_reports_the_gap_until_it_is_filled(
            boolean inLastPage) throws Exception {
        TestServer one = server("one", Map.of());
        TestServer two = server("two", Map.of());
        TestServer three = server("three", Map.of());
        one.bootstrap(two, three);
        IncompleteWal.crash(inLastPage, one, two, three);
        promote(two);
        two.sql("SELECT pg_create_physical_replication_slot('three', true)");
        two.sql("CREATE TABLE public.t AS SELECT 1 AS i");
        two.sql("SELECT pg_logical_emit_message(true, '', repeat('x', 16 << 20))");
        PostgresTask alone =
                new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE);
        three.succeed(alone);
        three.standby();
        assertThat(three.manager.facts().walGap()).isFalse();

        three.follow(two.upstream());
        three.stopped();
        two.succeed(FAST);
        three.succeed(alone);
        three.standby();
        assertThat(three.sql("SELECT to_regclass('public.t') IS NULL")).isEqualTo("t");
        assertThat(three.manager.facts().walGap()).isTrue();

        two.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
        three.await("a comparison", _ -> isOnHistory(three, two));
        three.follow(two.upstream());
        three.await("no gap", _ -> !three.manager.facts().walGap());
        three.await(
                "the table", _ -> "f".equals(three.sql("SELECT to_regclass('public.t') IS NULL")));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 20})
    void a_delayed_standby_takes_no_large_record_for_a_gap(int megabytes) throws Exception {
        TestServer one = server("one", Map.of());
        TestServer two = server("two", Map.of());
        TestServer three = server("three", Map.of());
        one.bootstrap(two, three);
        one.sql("SELECT pg_switch_wal()");
        for (int written = 0; written < 20; written += megabytes) {
            one.sql(
                    "SELECT pg_logical_emit_message(true, '', repeat('x', "
                            + megabytes
                            + " << 20))");
        }
        IncompleteWal.crashInPresentSegment(false, one, two, three);
        promote(two);
        two.sql("SELECT pg_create_physical_replication_slot('three', true)");
        IncompleteWal.join(three, two);
        three.sql("ALTER SYSTEM SET recovery_min_apply_delay = '1h'");
        three.sql("SELECT pg_reload_conf()");
        three.await("the delay", _ -> three.sql("SHOW recovery_min_apply_delay").equals("1h"));

        two.sql("CREATE TABLE public.t ()");
        two.sql("SELECT pg_logical_emit_message(true, '', repeat('x', 16 << 20))");
        Lsn end = two.primary().position();
        three.await(
                "the WAL",
                seen -> seen instanceof LocalPostgres.Standby s && !s.received().isBefore(end));

        assertThat(three.sql("SELECT to_regclass('public.t') IS NULL")).isEqualTo("t");
        assertThat(three.manager.facts().walGap()).isFalse();
    }

    @Test
    void the_end_is_found_just_after_a_large_record_of_the_parent_timeline() throws Exception {
        TestServer one = server("one", Map.of());
        TestServer two = server("two", Map.of());
        one.bootstrap(two);
        one.sql("SELECT pg_logical_emit_message(true, '', repeat('x', 40 << 20))");
        Lsn fork = one.primary().position();
        two.await(
                "the WAL",
                seen -> seen instanceof LocalPostgres.Standby s && !s.replayed().isBefore(fork));
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        assertThat(two.manager.fence(two.soon())).isTrue();
        Path wal = two.site().data.walDirectory();
        long size = two.site().data.segmentSize();
        // As if the new timeline had not yet left its first page.
        Path first = wal.resolve(WalSegment.name(Timeline.of(2), fork, size));
        byte[] bytes = Files.readAllBytes(first);
        Arrays.fill(bytes, (int) (fork.value() % size / 8192 + 1) * 8192, bytes.length, (byte) 0);
        Files.write(first, bytes);

        Lsn end = new WalEnd(wal, Timeline.of(2), size, 8192).after(fork);

        assertThat(end).isGreaterThanOrEqualTo(fork);
    }

    @Test
    void the_end_is_found_after_a_crash_in_the_middle_of_a_large_record() throws Exception {
        TestServer one = server("one", Map.of());
        one.bootstrap();
        one.sql("SELECT pg_switch_wal()");
        String last =
                one.sql(
                        "SELECT pg_walfile_name(pg_logical_emit_message(true, '', repeat('x', 40 << 20)))");
        assertThat(one.manager.fence(one.soon())).isTrue();
        Path wal = one.site().data.walDirectory();
        byte[] bytes = Files.readAllBytes(wal.resolve(last));
        Arrays.fill(bytes, 1 << 20, bytes.length, (byte) 0);
        Files.write(wal.resolve(last), bytes);
        one.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
        // The server's write position can lie within a record, but a committed record is complete.
        Lsn written = Lsn.parse(one.sql("SELECT pg_logical_emit_message(true, '', 'x')"));
        assertThat(one.manager.fence(one.soon())).isTrue();

        Lsn end = new WalEnd(wal, Timeline.of(1), bytes.length, 8192).after(written);

        assertThat(end).isGreaterThanOrEqualTo(written);
    }

    @Test
    void commits_after_the_fork_point_are_not_hidden() throws Exception {
        TestServer one = server("one", Map.of());
        TestServer two = server("two", Map.of());
        one.bootstrap(two);
        two.succeed(FAST);
        one.sql("CREATE TABLE public.abandoned ()");
        String last = one.sql("SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
        one.sql("SELECT pg_logical_emit_message(true, '', repeat('x', 16 << 20))");
        assertThat(one.manager.fence(one.soon())).isTrue();
        promote(two);
        Path wal = one.site().data.walDirectory();
        Files.copy(new HistoryFiles(two.site().data).file(2), wal.resolve(HistoryFiles.name(2)));

        new IncompleteRecord(one.site().data, one.site().control).bypass(1, 2);

        assertThat(wal.resolve("00000002" + last.substring(8))).doesNotExist();
    }
}
