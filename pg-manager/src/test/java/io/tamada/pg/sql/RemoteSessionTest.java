package io.tamada.pg.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.source.LoginRehearsal;
import io.tamada.testkit.internal.Eventually;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The JDBC driver and libpq's programs give the same results and the same errors.
@Tag("integration")
class RemoteSessionTest extends ServerFixture {
    private static final int SEGMENT = 16 << 20;

    private static RemoteSession open(TestServer server, boolean libpq, boolean replication)
            throws SQLException {
        ServerParts instance = server.site();
        ServerAddress address = instance.logins.localAddress(false);
        Sql.Target target =
                (replication
                                ? instance.logins.replication(address)
                                : instance.logins.asRewind(address))
                        .withTimeout(TestServer.PATIENCE);
        return open(instance, target, libpq);
    }

    private static RemoteSession open(ServerParts instance, Sql.Target target, boolean libpq)
            throws SQLException {
        return libpq ? instance.logins.openWithLibpq(target) : new DriverSession(Sql.open(target));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_unavailable_server_is_not_reported_as_a_refused_login(boolean libpq) throws Exception {
        TestServer server = server("one");
        server.bootstrap();
        ServerParts instance = server.site();
        Sql.Target target = instance.logins.asRewind(instance.logins.localAddress(false));
        OsProcess postmaster = Objects.requireNonNull(OsProcess.of(server.postmasterPid()));

        // A smart shutdown waits for this session.
        try (Connection _ = Sql.open(target)) {
            postmaster.signal(Signal.TERM);
            Eventually.await(
                    "it shuts down", () -> Sql.isStarting(failure(instance, target, false)));
            assertThat(Sql.isStarting(failure(instance, target, libpq))).isTrue();
        }
        postmaster.signal(Signal.INT);
        Eventually.await("it has stopped", () -> server.postmasterPid() == 0);
        assertThat(Sql.isUnanswered(failure(instance, target, libpq))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_wrong_password_is_refused_and_sent_once(boolean libpq) throws Exception {
        TestServer server = server("one");
        server.bootstrap();
        server.sql("ALTER ROLE rewinder PASSWORD 'another'");
        ServerParts instance = server.site();
        Sql.Target target = instance.logins.asRewind(instance.logins.localAddress(false));

        assertThat(Sql.isLoginRefused(failure(instance, target, libpq))).isTrue();
        assertThat(Files.readAllLines(ServerLog.file(instance.settings, instance.data)))
                .filteredOn(line -> line.contains("password authentication failed"))
                .hasSize(1);
    }

    /// LDAP and PAM reject a wrong password with the same SQLSTATE.
    @Test
    void a_login_rejected_for_both_the_driver_and_psql_is_not_repeated_soon() {
        TestServer server =
                server(
                        "one",
                        Map.of(
                                "pg_hba",
                                List.of("host all rewinder all reject", "host all all all md5")));
        server.bootstrap();
        ServerParts instance = server.site();
        Sql.Target target = instance.logins.asRewind(instance.logins.localAddress(false));

        SQLException refusal =
                assertThrows(SQLException.class, () -> instance.logins.open(target).close());

        assertThat(LoginRehearsal.delayAfter(refusal, Duration.ZERO)).hasSeconds(30);
    }

    private static SQLException failure(ServerParts instance, Sql.Target target, boolean libpq) {
        return assertThrows(SQLException.class, () -> open(instance, target, libpq).close());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_driver_and_libpq_both_read_rows_files_and_wal(boolean libpq) throws Exception {
        TestServer server = server("one");
        server.bootstrap();
        Lsn end = Lsn.parse(server.sql("SELECT pg_switch_wal()"));
        Path wal = server.data().resolve("pg_wal");
        Path file = wal.resolve(WalSegment.name(Timeline.of(1), end, SEGMENT));
        byte[] segment = Files.readAllBytes(file);
        Lsn start = Lsn.of(end.value() & -SEGMENT);
        String history = "1\t0/3000000\tno recovery target\n\n2\t0/4000000\tbefore x\n";
        Files.writeString(wal.resolve("00000003.history"), history);

        try (RemoteSession session = open(server, libpq, false)) {
            assertThat(session.rows("VALUES ('', NULL, true), (E'a|\\n' || chr(233), 'b', false)"))
                    .extracting(RemoteSession.Row::values)
                    .containsExactly(Arrays.asList("", null, "t"), List.of("a|\né", "b", "f"));
            assertThat(session.rows("SELECT 1 WHERE false")).isEmpty();
            assertThat(session.one("SELECT ''")).isEmpty();
            assertThat(
                            session.row(
                                            "SELECT pg_read_binary_file('pg_wal/%s', 0, 1000000, false)"
                                                    .formatted(file.getFileName()))
                                    .bytes(0))
                    .isEqualTo(Arrays.copyOf(segment, 1_000_000));
            assertThatThrownBy(() -> session.rows("TABLE pg_authid"))
                    .hasFieldOrPropertyWithValue("SQLState", "42501");
        }
        try (RemoteSession session = open(server, libpq, true)) {
            assertThat(SourceHistory.read(session).systemId())
                    .isEqualTo(server.sql("SELECT system_identifier FROM pg_control_system()"));
            assertThat(SourceHistory.file(session, 3)).isEqualTo(history);
            ByteBuffer copy = ByteBuffer.allocate(200_000);
            assertThat(
                            session.copyWal(
                                    Timeline.of(1),
                                    start.plus(4096),
                                    copy.capacity(),
                                    SEGMENT,
                                    copy::put))
                    .isTrue();
            assertThat(copy.array()).isEqualTo(Arrays.copyOfRange(segment, 4096, 204_096));
        }
        Files.delete(file);
        try (RemoteSession session = open(server, libpq, true)) {
            assertThatThrownBy(() ->
                            session.copyWal(Timeline.of(1), start, 1, SEGMENT, (_, _, _) -> {}))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(WalStream.isSegmentRemoved(e)).as("%s", e).isTrue());
        }
    }

    @Test
    void an_output_of_psql_that_would_fill_the_heap_is_refused() throws Exception {
        TestServer server = server("one");
        server.bootstrap();

        try (RemoteSession session = open(server, true, false)) {
            assertThat(session.one("SELECT repeat('x', 5000000)")).hasSize(5_000_000);
            assertThatThrownBy(() -> session.one("SELECT repeat('x', 9000000)"))
                    .hasMessageContaining("too large");
        }
    }
}
