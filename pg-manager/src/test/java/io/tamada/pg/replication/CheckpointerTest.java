package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.Scripts;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A standby is promoted while its checkpointer is busy, and so does not reload the configuration.
@Tag("integration")
class CheckpointerTest {

    @TempDir Path folder;
    private TestServer one;
    private TestServer two;

    @BeforeEach
    void begin() {
        one = new TestServer("one", folder);
        // It is the checkpointer that runs this command, at the end of its work on a standby.
        Path busy =
                Scripts.write(
                        folder,
                        "cleanup",
                        "touch '%1$s/begun'; while test ! -e '%1$s/enough'; do sleep 0.05; done"
                                .formatted(folder));
        two =
                new TestServer(
                        "two",
                        folder,
                        Map.of(
                                "recovery_conf",
                                Map.of("archive_cleanup_command", "'" + busy + "'")));
    }

    @AfterEach
    void end() throws IOException {
        Files.writeString(folder.resolve("enough"), "");
        two.close();
        one.close();
    }

    @Test
    void synchronous_standbys_are_reported_only_when_commits_wait_for_them() throws Exception {
        promoteDuringACheckpoint();
        two.configure(Map.of("synchronous_mode", true));

        assertNamesCountAfterTheCheckpoint();
    }

    /// Whatever else rewrites the configuration may bring them along before the order does.
    @Test
    void standby_names_set_before_the_order_take_effect_only_after_the_checkpoint()
            throws Exception {
        promoteDuringACheckpoint();
        two.sql("ALTER SYSTEM SET synchronous_standby_names = 'one'");
        two.sql("SELECT pg_reload_conf()");
        TestServer.awaitTrue(
                "the names", () -> two.sql("SHOW synchronous_standby_names").equals("one"));
        two.configure(Map.of("synchronous_mode", true));

        assertNamesCountAfterTheCheckpoint();
    }

    private void promoteDuringACheckpoint() {
        one.bootstrap(two);

        one.sql("CHECKPOINT");
        two.await(
                "the checkpoint",
                s ->
                        s instanceof LocalPostgres.Standby b
                                && !b.replayed().isBefore(one.primary().position()));
        Thread _ = Thread.ofVirtual().start(() -> two.sql("CHECKPOINT"));
        TestServer.awaitTrue("its work", () -> Files.exists(folder.resolve("begun")));
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
    }

    private void assertNamesCountAfterTheCheckpoint() throws IOException {
        PostgresOrder order = new PostgresOrder.SetSynchronousStandbys("one");
        assertThat(two.apply(order)).isInstanceOf(OrderResult.Failed.class);
        assertThat(two.primary().synchronousStandbyNames()).isEmpty();

        Files.writeString(folder.resolve("enough"), "");
        TestServer.awaitTrue("names in force", () -> two.apply(order).equals(OrderResult.DONE));
        assertThat(two.primary().synchronousStandbyNames()).isEqualTo("one");
        CompletableFuture<String> commit =
                CompletableFuture.supplyAsync(
                        () -> two.sql("CREATE TABLE public.t (x int)"), Thread::startVirtualThread);
        String waits = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
        TestServer.awaitTrue("a commit that waits", () -> two.sql(waits).equals("1"));
        assertThat(commit).isNotDone();
    }
}
