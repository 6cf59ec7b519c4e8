package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.action.Actions;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class WaitingCommitsTest extends ServerFixture {

    private static final String CHECKPOINTER =
            "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'";
    private static final String WAITS =
            "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    /// A standby is named and lost, and the release for it pauses. Then none is required any more.
    @Test
    void a_release_does_not_wait_for_the_pause_of_an_earlier_one() throws SQLException {
        TestServer one = server("one");
        one.bootstrap();
        one.sql("CREATE TABLE public.t (i int)");
        LocalPostgres primary = one.primary();
        // A manager that has never looked releases nothing.
        one.restartAgent();
        Logins logins = Logins.of(one.serverSettings());
        PgInstance instance = PgInstance.of(one.serverSettings(), new CommandRunner());
        CompletableFuture<Duration> longPause = new CompletableFuture<>();
        try (Background background = new Background(TestServer.TIME);
                PersistentSession sql = new PersistentSession(_ -> Sql.open(logins.local()))) {
            Checkpointer checkpointer = new Checkpointer(instance, sql);
            WaitingCommits commits =
                    new WaitingCommits(
                            background,
                            sql,
                            checkpointer,
                            new Actions(() -> false),
                            (step, writes) -> {
                                if (step != CommitRelease.WRITE_WAL) {
                                    return step.pause(writes);
                                }
                                longPause.complete(Duration.ofDays(1));
                                return longPause.join();
                            });
            name(one, "two");
            AtomicBoolean last = new AtomicBoolean();
            CompletableFuture<Void> client =
                    CompletableFuture.runAsync(
                            () -> {
                                while (!last.get()) {
                                    one.sql("INSERT INTO public.t VALUES (1)");
                                }
                            },
                            Thread::startVirtualThread);
            TestServer.awaitTrue("a commit that waits", () -> one.sql(WAITS).equals("1"));
            last.set(true);
            commits.standbysChanged();
            assertThat(longPause).succeedsWithin(TestServer.PATIENCE);
            one.process(CHECKPOINTER).signal(Signal.STOP);
            name(one, "");
            assertThat(client).isNotDone();

            checkpointer.recordSessionNames("");
            sql.disconnect();
            commits.maintain(primary);

            assertThat(client).succeedsWithin(TestServer.PATIENCE);
        }
    }

    @Test
    void a_session_that_gets_no_cpu_is_signalled_once_for_each_wait() throws SQLException {
        TestServer one = server("one");
        one.bootstrap();
        one.sql("CREATE TABLE public.t (i int)");
        one.restartAgent();
        name(one, "two");
        AtomicBoolean last = new AtomicBoolean();
        CompletableFuture<Void> client =
                CompletableFuture.runAsync(
                        () -> {
                            while (!last.get()) {
                                one.sql(
                                        "DO $$ BEGIN INSERT INTO public.t VALUES (1); COMMIT;"
                                                + " INSERT INTO public.t VALUES (2); END $$");
                            }
                        },
                        Thread::startVirtualThread);
        TestServer.awaitTrue("a commit that waits", () -> one.sql(WAITS).equals("1"));
        last.set(true);
        OsProcess session = one.process(WAITS.replace("count(*)", "pid"));
        one.process(CHECKPOINTER).signal(Signal.STOP);
        name(one, "");
        session.signal(Signal.STOP);
        try (PersistentSession sql =
                new PersistentSession(_ -> Sql.open(Logins.of(one.serverSettings()).local()))) {
            WaitCancellation waits = new WaitCancellation(sql::one);

            assertThat(waits.cancelNew()).containsExactly(Long.toString(session.pid()));
            assertThat(waits.cancelNew()).isEmpty();

            session.signal(Signal.CONT);
            for (Deadline by = Deadline.after(TestServer.TIME, TestServer.PATIENCE);
                    !client.isDone() && !by.hasPassed(); ) {
                var _ = waits.cancelNew();
                TestServer.pause();
            }
        }
        assertThat(client).isCompleted();
    }

    private static void name(TestServer server, String names) {
        server.sql("ALTER SYSTEM SET synchronous_standby_names = " + Sql.literal(names));
        server.sql("SELECT pg_reload_conf()");
        TestServer.awaitTrue(
                "the names", () -> server.sql("SHOW synchronous_standby_names").equals(names));
    }
}
