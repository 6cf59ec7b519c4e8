package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// WAL that ends with a segment, in the middle of a record. A primary flushes and sends each full
/// segment by itself, so a crash can leave it like this.
public final class IncompleteWal {
    private static final long SIZE = 16 << 20;
    private static final int PAGE = 8192;
    private static final int PAGE_HEADER = 24;

    private IncompleteWal() {}

    /// Leaves all these servers stopped, with the same WAL.
    ///
    /// @return the name of the last segment
    public static String crash(TestServer primary, TestServer... standbys) throws IOException {
        return crash(false, primary, standbys);
    }

    /// @param inLastPage whether the record begins in the last page, as a small one would
    public static String crash(boolean inLastPage, TestServer primary, TestServer... standbys)
            throws IOException {
        primary.sql("SELECT pg_switch_wal()");
        return crashInPresentSegment(inLastPage, primary, standbys);
    }

    public static String crashInPresentSegment(
            boolean inLastPage, TestServer primary, TestServer... standbys) throws IOException {
        primary.sql("CREATE TABLE public.before_crash ()");
        if (inLastPage) {
            long used = Lsn.parse(primary.sql("SELECT pg_current_wal_insert_lsn()")).value() % SIZE;
            long filling = (SIZE - used - 4000) * (PAGE - PAGE_HEADER) / PAGE;
            primary.sql("SELECT pg_logical_emit_message(true, '', repeat('x', " + filling + "))");
        }
        Lsn end = primary.primary().position();
        for (TestServer standby : standbys) {
            standby.await(
                    "the table",
                    seen -> seen instanceof LocalPostgres.Standby s && !s.replayed().isBefore(end));
            standby.succeed(ServerFixture.FAST);
        }
        String last = primary.sql("SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
        String next =
                primary.sql(
                        "SELECT pg_walfile_name(pg_logical_emit_message(true, '', repeat('x', 16 << 20)))");
        assertThat(primary.manager.fence(primary.soon())).isTrue();
        Path wal = primary.site().data.walDirectory();
        Files.delete(wal.resolve(next));
        for (TestServer standby : standbys) {
            Files.copy(
                    wal.resolve(last),
                    standby.site().data.walDirectory().resolve(last),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        return last;
    }

    /// Starts a server, and does what the policy does until it streams timeline 2.
    public static void join(TestServer server, TestServer leader) {
        Upstream upstream = leader.upstream();
        server.succeed(new PostgresTask.StartStandby(upstream, false, TestServer.PATIENCE));
        server.await(
                "a stream of timeline 2",
                seen -> {
                    if (!(seen instanceof LocalPostgres.Standby standby)) {
                        return false;
                    }
                    if (standby.upstream() == null) {
                        server.follow(upstream);
                    }
                    return standby.isStreaming()
                            && Timeline.of(2).equals(standby.server().timeline())
                            && !standby.replayed().isBefore(leader.primary().position());
                });
    }
}
