package io.tamada.dist.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Sql;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/// The JDBC driver reports no success for a commit that the synchronous standby has not confirmed.
@Tag("integration")
class CancelledCommitTest {

    private static final String INSERT = "INSERT INTO orders VALUES ('x')";
    private static final String HIDDEN =
            "DO $$BEGIN SET LOCAL client_min_messages = error; " + INSERT + "; END$$";
    private static final String WAITING = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    private static final String SUCCESS = "success";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private interface Call {
        void on(Connection connection, Statement statement) throws SQLException, IOException;
    }

    /// A single member in strict mode, whose application role gets no warnings by default.
    private Cluster withoutStandby() throws Exception {
        Cluster cluster =
                clusters.onEtcd(folder)
                        .members(1)
                        .parameters("max_prepared_transactions: 2")
                        .start();
        Member primary = cluster.awaitPrimary();
        primary.query(
                "ALTER ROLE " + Account.APPLICATION.user() + " SET client_min_messages = error");
        Sql.query(open(cluster), "CREATE TABLE orders (item text)");
        cluster.configure(Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
        Eventually.await(
                "commits need a standby",
                () -> !primary.query("SHOW synchronous_standby_names").isEmpty());
        // The checkpointer reads the setting before it begins a checkpoint.
        primary.query("CHECKPOINT");
        return cluster;
    }

    private Connection open(Cluster cluster) throws SQLException {
        Account login = Account.APPLICATION;
        return clusters.closing(
                DriverManager.getConnection(JdbcTest.url(cluster), login.user(), login.password()));
    }

    private static String outcome(Call call, Statement statement) {
        try {
            call.on(statement.getConnection(), statement);
            return SUCCESS;
        } catch (SQLException e) {
            return e.getSQLState();
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static Future<String> waiting(Member primary, Call call, Statement statement) {
        FutureTask<String> task = new FutureTask<>(() -> outcome(call, statement));
        Thread.ofPlatform().daemon().start(task);
        Eventually.await(
                "the commit waits",
                () -> task.isDone() || primary.query("SELECT count(*)" + WAITING).equals("1"));
        return task;
    }

    private static Call inTransaction(Call end) {
        return (connection, statement) -> {
            connection.setAutoCommit(false);
            statement.execute(INSERT);
            end.on(connection, statement);
        };
    }

    private static Call after(String sql) {
        return (_, statement) -> {
            statement.execute(sql);
            statement.execute(INSERT);
        };
    }

    private static Map<String, Call> copies() {
        return Map.of(
                "COPY FROM",
                (c, _) -> copyApi(c).copyIn("COPY orders FROM STDIN", new StringReader("x\n")),
                "COPY TO",
                (c, _) ->
                        copyApi(c)
                                .copyOut(
                                        "COPY (" + INSERT + " RETURNING 1) TO STDOUT",
                                        new StringWriter()));
    }

    private static CopyManager copyApi(Connection connection) throws SQLException {
        return connection.unwrap(PGConnection.class).getCopyAPI();
    }

    private static Map<String, Call> commits() {
        Map<String, Call> calls = new LinkedHashMap<>();
        calls.put("auto-commit", (_, s) -> s.execute(INSERT));
        calls.put("prepared", (c, _) -> c.prepareStatement(INSERT + " RETURNING 1").executeQuery());
        calls.put(
                "batch",
                (_, s) -> {
                    s.addBatch(INSERT);
                    s.executeBatch();
                });
        calls.put("commit()", inTransaction((c, _) -> c.commit()));
        calls.put("setAutoCommit", inTransaction((c, _) -> c.setAutoCommit(true)));
        calls.put("COMMIT", inTransaction((_, s) -> s.execute("COMMIT")));
        calls.put("PREPARE", inTransaction((_, s) -> s.execute("PREPARE TRANSACTION 'p'")));
        calls.put("COMMIT PREPARED", (_, s) -> s.execute("COMMIT PREPARED 'p'"));
        calls.put(
                "a procedure that fails later",
                (_, s) -> s.execute("DO $$BEGIN " + INSERT + "; COMMIT; RAISE 'no'; END$$"));
        calls.putAll(copies());
        calls.put("after SET", after("SET client_min_messages = error"));
        calls.put("after DISCARD", after("DISCARD ALL"));
        return calls;
    }

    @Test
    void a_cancelled_wait_is_an_unknown_outcome_unless_the_agent_has_released_it()
            throws Exception {
        Cluster cluster = withoutStandby();
        Member primary = cluster.awaitPrimary();
        Map<String, String> outcomes = new LinkedHashMap<>();
        for (Map.Entry<String, Call> call : commits().entrySet()) {
            Statement statement = open(cluster).createStatement();
            Future<String> result = waiting(primary, call.getValue(), statement);
            primary.query("SELECT pg_cancel_backend(pid)" + WAITING);
            outcomes.put(call.getKey(), result.get());
            assertThat(outcome(CancelledCommitTest::read, statement)).isEqualTo(SUCCESS);
        }
        for (Map.Entry<String, Call> copy : copies().entrySet()) {
            Future<String> result =
                    waiting(primary, copy.getValue(), open(cluster).createStatement());
            primary.query("SELECT pg_terminate_backend(pid)" + WAITING);
            outcomes.put(copy.getKey() + " on a lost connection", result.get());
        }

        Statement statement = open(cluster).createStatement();
        Future<String> result = waiting(primary, (_, s) -> s.execute(HIDDEN), statement);
        statement.cancel();
        outcomes.put("cancel() without a warning", result.get());
        result = waiting(primary, (_, s) -> s.execute(HIDDEN), statement);
        statement.getConnection().unwrap(PGConnection.class).cancelQuery();
        outcomes.put("cancelQuery() without a warning", result.get());
        statement.setQueryTimeout(3);
        outcomes.put("timeout without a warning", outcome((_, s) -> s.execute(HIDDEN), statement));
        assertThat(outcomes)
                .allSatisfy((call, state) -> assertThat(state).as(call).isEqualTo("08007"));

        assertAReleasedCommitSucceeds(cluster);
    }

    @Test
    void a_timeout_is_an_unknown_outcome_without_strict_mode_too() throws Exception {
        Cluster cluster = clusters.pair(folder).dynamic("synchronous_mode: true").start();
        cluster.awaitSynchronousStandby();
        Member primary = cluster.awaitPrimary();
        Statement statement = open(cluster).createStatement();
        statement.execute("CREATE TABLE orders (item text)");
        // The agent would go on without the standby, and so release the commit.
        ProcessHandle agent = primary.agent().orElseThrow();
        Freezer.freeze(agent);
        try {
            cluster.membersExcept(primary).getFirst().killHost();
            statement.setQueryTimeout(1);
            assertThat(outcome((_, s) -> s.execute(INSERT), statement)).isEqualTo("08007");
        } finally {
            Freezer.thaw(agent);
        }
    }

    private static void read(Connection connection, Statement statement) throws SQLException {
        connection.setAutoCommit(false);
        statement.execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
        statement.execute("TABLE orders");
        connection.commit();
    }

    /// The agent cancels the waits that a busy checkpointer does not release.
    private void assertAReleasedCommitSucceeds(Cluster cluster) throws Exception {
        Member primary = cluster.awaitPrimary();
        Statement statement = open(cluster).createStatement();
        Future<String> result = waiting(primary, (_, s) -> s.execute(INSERT), statement);
        String pid =
                primary.query(
                        "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
        ProcessHandle checkpointer = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
        Freezer.freeze(checkpointer);
        try {
            cluster.configure(Map.of("synchronous_mode_strict", false));
            assertThat(result.get()).isEqualTo(SUCCESS);
            assertThat((Throwable) statement.getWarnings()).isNotNull();
        } finally {
            Freezer.thaw(checkpointer);
        }
    }
}
