package io.tamada.pg.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The primary stops because its cluster becomes a standby cluster.
@Tag("integration")
class DemotedClusterTest extends ServerFixture {

    private static final PostgresTask DEMOTE =
            new PostgresTask.Stop(
                    PostgresTask.Stop.Mode.FAST,
                    true,
                    null,
                    PostgresTask.Stop.Reason.DEMOTE_CLUSTER);

    private TestServer archiving(String command) {
        TestServer server =
                server(
                        "one",
                        Map.of(
                                "parameters",
                                parameters(
                                        Map.of("archive_mode", "on", "archive_command", command))));
        server.bootstrap();
        return server;
    }

    @Test
    void the_demoted_primary_can_follow_a_server_promoted_from_the_archive() throws Exception {
        Path archive = Files.createDirectory(folder.resolve("archive"));
        TestServer old = archiving("cp %p " + archive + "/%f");
        TestServer far =
                server(
                        "far",
                        Map.of(
                                "recovery_conf",
                                Map.of("restore_command", "cp " + archive + "/%f %p")));
        far.succeed(new PostgresTask.Clone(old.upstream(), false));

        old.succeed(DEMOTE);
        far.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        far.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));

        assertThat(old.manager.divergenceFrom(far.upstream(), old.soon()))
                .isEqualTo(new Divergence.None());
    }

    @Test
    void a_failure_of_the_archive_is_reported() {
        TestServer old = archiving("test -e postmaster.pid");

        assertThat(old.run(DEMOTE)).isInstanceOf(TaskResult.Failed.class);

        assertThat(old.problems())
                .singleElement()
                .asString()
                .startsWith("the shutdown checkpoint was not archived")
                .contains("archive_command for 00000001");
    }
}
