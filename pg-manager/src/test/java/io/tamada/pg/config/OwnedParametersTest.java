package io.tamada.pg.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The agent owns the replication and recovery parameters, whoever else has set them.
@Tag("integration")
class OwnedParametersTest extends ServerFixture {

    private static final Map<String, ?> STRICT =
            Map.of("synchronous_mode", true, "synchronous_mode_strict", true);
    private static final String WAITING =
            "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    private static void awaitWaitingCommit(TestServer primary) {
        CompletableFuture<String> commit =
                CompletableFuture.supplyAsync(() -> primary.sql("CREATE TABLE public.t (x int)"));
        TestServer.awaitTrue(
                "a waiting commit", () -> commit.isDone() || primary.sql(WAITING).equals("1"));
        assertThat(commit).isNotDone();
    }

    private static void set(TestServer server, String name, String value) {
        server.sql("ALTER SYSTEM SET " + name + " = '" + value + "'");
        server.sql("SELECT pg_reload_conf()");
        TestServer.awaitTrue(name, () -> server.sql("SHOW " + name).equals(value));
    }

    @Test
    void synchronous_standby_names_of_another_agent_are_kept_and_an_override_is_removed()
            throws IOException {
        TestServer primary = server("one");
        primary.bootstrap();
        primary.configure(Map.of("synchronous_mode", true));
        PostgresOrder names = new PostgresOrder.SetSynchronousStandbys("two");
        assertThat(primary.apply(names)).isEqualTo(OrderResult.DONE);
        awaitWaitingCommit(primary);
        Path conf = primary.data().resolve("postgresql.conf");
        Files.writeString(
                conf,
                Files.readString(conf).replace(ConfigFiles.HEADER, "# Written by another agent"));

        primary.restartAgent();
        primary.configure(Map.of("synchronous_mode", true));

        assertThat(primary.sql("SHOW synchronous_standby_names")).isEqualTo("two");
        assertThat(primary.sql(WAITING)).isEqualTo("1");

        primary.sql("ALTER SYSTEM SET synchronous_standby_names = ''");
        primary.manager.readFilesAgain();
        primary.configure(Map.of("synchronous_mode", true));
        assertThat(primary.sql(WAITING)).as("after a reload by the agent").isEqualTo("1");

        set(primary, "synchronous_standby_names", "");
        set(primary, "work_mem", "5MB");
        primary.await(
                "the override",
                s -> s instanceof LocalPostgres.Primary p && p.synchronousStandbyNames().isEmpty());
        assertThat(primary.apply(names)).isEqualTo(OrderResult.DONE);
        assertThat(primary.sql("SHOW synchronous_standby_names")).isEqualTo("two");
        assertThat(primary.sql("SHOW work_mem")).isEqualTo("5MB");
    }

    @Test
    void the_first_commit_after_a_strict_promotion_waits_though_the_checkpointer_is_stuck() {
        TestServer primary = server("one");
        TestServer standby = server("two");
        primary.bootstrap(standby);
        standby.configure(STRICT);
        PostgresOrder none = new PostgresOrder.SetSynchronousStandbys(MemberName.RESERVED);
        TestServer.awaitTrue(
                "the checkpointer", () -> standby.apply(none).equals(OrderResult.DONE));
        checkpointer(standby).signal(Signal.STOP);

        assertThat(standby.apply(new PostgresOrder.SetSynchronousStandbys("one")))
                .isEqualTo(OrderResult.DONE);
        standby.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));

        awaitWaitingCommit(standby);
    }

    @Test
    void
            a_standby_is_not_ready_for_a_strict_promotion_until_its_checkpointer_has_synchronous_standby_names() {
        TestServer primary = server("one");
        TestServer standby = server("two");
        primary.bootstrap(standby);
        checkpointer(standby).signal(Signal.STOP);

        standby.configure(STRICT);

        assertThat(standby.sql("SHOW synchronous_standby_names")).isEqualTo(MemberName.RESERVED);
        assertThat(standby.apply(new PostgresOrder.SetSynchronousStandbys("one")))
                .isInstanceOf(OrderResult.Failed.class);
    }

    private static OsProcess checkpointer(TestServer server) {
        String pid =
                server.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
        return Objects.requireNonNull(OsProcess.of(Long.parseLong(pid)));
    }

    @Test
    void an_overridden_source_is_noticed_and_restored() {
        TestServer primary = server("one");
        TestServer standby = server("two");
        primary.bootstrap(standby);
        set(standby, "primary_slot_name", "other");

        assertThat(standby.standby().upstream()).isNull();
        standby.follow(primary.upstream());

        assertThat(standby.sql("SHOW primary_slot_name")).isEqualTo("two");
        assertThat(standby.standby().upstream()).isEqualTo(primary.upstream());
    }

    @Test
    void a_start_in_either_role_removes_an_override() {
        TestServer primary = server("one");
        TestServer standby = server("two");
        primary.bootstrap(standby);

        for (TestServer server : List.of(standby, primary)) {
            server.configure(Map.of("synchronous_mode", true));
            set(server, "synchronous_standby_names", "other");
            server.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));

            // A standby is ready to make its first commits as a primary wait.
            assertThat(server.sql("SHOW synchronous_standby_names"))
                    .isEqualTo(server.equals(standby) ? MemberName.RESERVED : "");
        }
    }
}
