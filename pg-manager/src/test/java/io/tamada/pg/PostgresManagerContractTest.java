package io.tamada.pg;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.time.Deadline;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.testkit.postgres.PostgresContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/// Runs the contract tests of the PostgreSQL port on real servers.
@Tag("integration")
@Tag("smoke")
class PostgresManagerContractTest extends PostgresContract implements PostgresContract.World {

    @TempDir Path folder;
    private final Map<String, TestServer> servers = new ConcurrentHashMap<>();

    private TestServer server(String name) {
        return servers.computeIfAbsent(name, n -> new TestServer(n, folder, version()));
    }

    /// Settings that choose PostgreSQL's version; that of the PATH without any.
    protected Map<String, ?> version() {
        return Map.of();
    }

    @AfterEach
    void stopAll() {
        servers.values().forEach(TestServer::close);
    }

    @Override
    protected World world() {
        return this;
    }

    @Override
    public PostgresControl member(String name) {

        return server(name).manager;
    }

    @Override
    public void createSlot(String upstream, String standby) {
        server(upstream)
                .sql("SELECT pg_create_physical_replication_slot('%s', true)".formatted(standby));
    }

    @Override
    public Upstream upstream(String name) {
        return server(name).upstream();
    }

    @Override
    public Deadline soon() {
        return Deadline.after(TestServer.TIME, Duration.ofSeconds(20));
    }

    @Override
    public void pause() {
        TestServer.pause();
    }

    @Override
    public void write(String name) {
        server(name)
                .sql(
                        "CREATE TABLE IF NOT EXISTS public.written (x int); INSERT INTO public.written VALUES (0)");
    }

    @Override
    public void crash(String name) {
        Objects.requireNonNull(OsProcess.of(server(name).postmasterPid())).signal(Signal.KILL);
    }

    @Override
    public void writeBulk(String name) {
        server(name).sql("CREATE TABLE public.bulk AS SELECT generate_series(1, 5000)");
    }

    @Override
    public BooleanSupplier beginCommit(String name) {
        FutureTask<String> commit =
                inBackground(name, "SELECT pg_logical_emit_message(true, 'commit', '')");
        return () -> commit.state() == Future.State.SUCCESS;
    }

    /// The statement ends with its server at the latest.
    private FutureTask<String> inBackground(String name, String statement) {
        FutureTask<String> task = new FutureTask<>(() -> server(name).sql(statement));
        Thread.ofVirtual().start(task);
        return task;
    }

    @Override
    public void holdReplay(String primary, String standby) {
        TestServer reader = server(standby);
        reader.sql("ALTER SYSTEM SET max_standby_streaming_delay = -1");
        reader.sql("SELECT pg_reload_conf()");
        write(primary);
        TestServer.awaitTrue(
                "the table",
                () -> !reader.sql("SELECT to_regclass('public.written')").equals("null"));
        var _ =
                inBackground(
                        standby, "SELECT (SELECT count(*) FROM public.written), pg_sleep(600)");
        TestServer.awaitTrue(
                "the query",
                () ->
                        reader.sql(
                                        "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
                                .equals("1"));
        server(primary).sql("TRUNCATE public.written");
    }

    @Override
    public void interruptResend(String primary, String standby) {
        Path from = server(primary).data().resolve("pg_wal");
        Path to = server(standby).data().resolve("pg_wal");
        String segment = server(primary).sql("SELECT pg_walfile_name(pg_current_wal_lsn())");
        try {
            server(standby)
                    .await(
                            "the end of replay",
                            s ->
                                    s instanceof LocalPostgres.Standby b
                                            && b.replayed().equals(b.received()));
            byte[] bytes = Files.readAllBytes(from.resolve(segment));
            Arrays.fill(bytes, 128 * 1024, bytes.length, (byte) 0);
            Files.write(to.resolve(segment), bytes);
            DurableFiles.write(
                    to.resolve("00000002.history"),
                    Files.readString(from.resolve("00000002.history")),
                    DurableFiles.OWNER_ONLY);
            TestServer.awaitTrue(
                    "the new target",
                    () ->
                            server(standby).sql("SELECT pg_reload_conf()").equals("t")
                                    && ServerFixture.lines(server(standby).serverLog()).stream()
                                            .anyMatch(line ->
                                                    line.endsWith("new target timeline is 2")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
