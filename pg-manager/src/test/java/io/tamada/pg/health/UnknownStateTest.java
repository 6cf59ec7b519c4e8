package io.tamada.pg.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.PostgresSettings;
import io.tamada.pg.Scripts;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.health.FailedConnection.ConnectError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A failure to read something is treated as unknown, unless it proves damage.
@Tag("integration")
class UnknownStateTest extends ServerFixture {

    private TestServer stoppedWith(String script) {
        Path program =
                Scripts.write(
                        folder,
                        "controldata",
                        "%s\nexec %s/pg_controldata \"$@\""
                                .formatted(script, UnpackedServer.ofThisMachine()));
        TestServer one = server("one");
        one.bootstrap();
        one.succeed(FAST);
        one.section.put("bin_name", Map.of("pg_controldata", program.toString()));
        one.restartAgent();
        return one;
    }

    @Test
    void a_control_file_that_takes_longer_than_a_probe_is_read_by_a_later_one() throws IOException {
        Path go = folder.resolve("go");
        Path runs = folder.resolve("runs");
        TestServer one =
                stoppedWith("echo >>%s; until test -e %s; do sleep 0.05; done".formatted(runs, go));

        assertThat(one.look().control()).isNull();
        assertThat(one.look().control()).isNull();
        assertThat(one.manager.facts().hostFault()).isNotNull();
        Files.createFile(go);

        assertThat(one.stopped().control()).isNotNull();
        assertThat(one.manager.facts().hostFault()).isNull();
        assertThat(lines(runs)).hasSize(1);
    }

    @Test
    void only_the_bytes_of_a_control_file_prove_damage() throws IOException {
        TestServer one = stoppedWith("exit 1");
        assertThat(one.look().control()).isNull();
        assertThat(one.manager.facts().hostFault()).isNotNull();

        Files.write(one.data().resolve("global/pg_control"), new byte[100]);

        one.await(
                "damage",
                seen ->
                        seen instanceof LocalPostgres.Stopped
                                && one.manager.facts().hostFault() == null);
    }

    /// Another version's `pg_controldata` prints wrong values, and succeeds.
    @Test
    void a_control_file_is_read_again_once_the_programs_are_corrected() {
        TestServer one = server("one");
        one.bootstrap();
        one.succeed(FAST);
        one.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        one.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        one.succeed(FAST);
        ControlData right = one.stopped().control();
        PostgresSettings corrected = one.settings();
        one.section.putAll(UnpackedServer.settings("10"));
        one.restartAgent();
        assertThat(one.stopped().control()).isNotEqualTo(right);

        one.manager.settings(corrected);

        assertThat(one.stopped().control()).isEqualTo(right);
    }

    /// A directory that takes no new file stands for the full disk.
    @Test
    void a_former_primary_follows_although_its_password_file_cannot_be_replaced()
            throws IOException {
        Path full = Files.createDirectory(folder.resolve("full"));
        TestServer one = server("one", Map.of("pgpass", full.resolve("pgpass").toString()));
        TestServer two = server("two");
        one.bootstrap(two);
        one.succeed(FAST);
        two.sql("SELECT pg_promote()");
        two.sql("SELECT pg_create_physical_replication_slot('one')");
        Files.setPosixFilePermissions(full, PosixFilePermissions.fromString("r-x------"));

        one.succeed(new PostgresTask.StartStandby(two.upstream(), false, TestServer.PATIENCE));

        one.awaitStreaming();
    }

    @Test
    void a_login_that_times_out_is_not_a_refusal() {
        var authenticating = new FailedConnection.SincePreviousAttempt(true, false, false, true);

        assertThat(
                        new FailedConnection(ConnectError.UNANSWERED, false, authenticating)
                                .cause(false))
                .isEqualTo(Cause.MONITORING_FAILS);
        assertThat(
                        new FailedConnection(ConnectError.of("57014"), false, authenticating)
                                .cause(false))
                .isEqualTo(Cause.MONITORING_FAILS);
        assertThat(
                        new FailedConnection(ConnectError.of("28P01"), false, authenticating)
                                .cause(false))
                .isEqualTo(Cause.LOGIN_REFUSED);
    }
}
