package io.tamada.pg.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.BareServer;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// A standby with the agent's files ends in the same state as one that has only the user's
/// `restore_command`. Each scenario runs twice, on separate clusters: a primary is lost, and its
/// successor archives WAL that the standby lacks. Plain PostgreSQL gives the expected result.
@Tag("integration")
class SameAsBareCommandTest extends ServerFixture {

    enum State {
        FRESH_CLONE,
        BEHIND,
        REWOUND,
        RESTORED,
        REFUSING_QUERIES
    }

    enum Next {
        START,
        FOLLOW,
        PROMOTION,
        PROMOTION_BY_HAND,
        RESTORE_ELSEWHERE,
        ARCHIVE_ALWAYS
    }

    /// @param archives null for a standby that does not archive
    private record Outcome(String rows, String timeline, @Nullable Boolean archives) {}

    private @Nullable Connection batch;

    @ParameterizedTest
    @CsvSource({
        "REWOUND, START",
        "BEHIND, PROMOTION_BY_HAND",
        "FRESH_CLONE, RESTORE_ELSEWHERE",
        "RESTORED, ARCHIVE_ALWAYS"
    })
    void the_riskiest_combinations_end_the_same(State state, Next next) throws Exception {
        every_combination_gives_the_same_result_as_plain_postgresql(state, next);
    }

    static Stream<Arguments> combinations() {
        return Arrays.stream(State.values())
                .flatMap(state -> Arrays.stream(Next.values()).map(n -> Arguments.of(state, n)));
    }

    @ParameterizedTest
    @MethodSource("combinations")
    @Tag("full")
    void every_combination_gives_the_same_result_as_plain_postgresql(State state, Next next)
            throws Exception {
        Outcome bare = new Story(false, state, next).tell();
        stopAll();

        assertThat(new Story(true, state, next).tell()).isEqualTo(bare);
    }

    @AfterEach
    void endBatch() {
        if (batch != null) {
            Sql.abort(batch);
            batch = null;
        }
    }

    private final class Story {
        private final boolean managed;
        private final State state;
        private final Next next;
        private final Path archive;
        private final String restoreCommand;
        private final TestServer first;
        private final TestServer leader;
        private final TestServer standby;
        private final BareServer byHand;
        private int inserts;

        Story(boolean managed, State state, Next next) throws IOException {
            this.managed = managed;
            this.state = state;
            this.next = next;
            archive = Files.createDirectory(folder.resolve(name("archive")));
            restoreCommand = "cp '" + archive + "/%f' \"%p\" # as the manual advises\n";
            first = member("first", "on", "64MB");
            leader = member("leader", "on", "16MB");
            standby = member("standby", archiveMode(), "256MB");
            byHand = new BareServer(standby);
        }

        private String name(String role) {
            return role + (managed ? "_managed" : "_bare");
        }

        private String archiveMode() {
            return next == Next.ARCHIVE_ALWAYS ? "always" : "on";
        }

        private TestServer member(String role, String archiveMode, String keep) {
            // Like a real archive, it accepts a file again only with the same contents.
            String archiveCommand =
                    "cmp -s %%p %1$s/%%f || { test ! -e %1$s/%%f && cp %%p %1$s/.$$ && mv %1$s/.$$ %1$s/%%f; }"
                            .formatted(archive);
            boolean isStandby = role.equals("standby");
            return server(
                    name(role),
                    Map.of(
                            "data_dir",
                            folder.resolve(name(isStandby ? "the standby's data" : role)) + "",
                            "recovery_conf",
                            isStandby ? Map.of("restore_command", restoreCommand) : Map.of(),
                            "parameters",
                            parameters(
                                    Map.of(
                                            "fsync", false,
                                            "wal_keep_size", keep,
                                            "archive_mode", archiveMode,
                                            "archive_command", archiveCommand))));
        }

        Outcome tell() throws IOException, SQLException {
            first.bootstrap(leader);
            first.sql("CREATE TABLE public.t (i int)");
            createStandby();
            failOver();
            if (state == State.REWOUND) {
                rewind();
            } else if (state == State.REFUSING_QUERIES) {
                stopDuringBatch();
            }
            archiveRows(2);
            return switch (next) {
                case START, FOLLOW -> {
                    start(next == Next.FOLLOW ? leader : null);
                    catchUp();
                    yield outcome(standby, null);
                }
                case PROMOTION, ARCHIVE_ALWAYS -> {
                    lose(leader);
                    start(null);
                    promote();
                    yield outcomeOfPrimary(standby);
                }
                case PROMOTION_BY_HAND -> promoteByHand();
                case RESTORE_ELSEWHERE -> restoreElsewhere();
            };
        }

        private void createStandby() throws IOException {
            createSlot(first);
            if (managed) {
                standby.succeed(new PostgresTask.Clone(first.upstream(), false));
            } else {
                byHand.cloneFrom(first);
            }
            if (state == State.RESTORED) {
                Path wal = new DataDirectory(standby.data()).walDirectory();
                for (String name : DataDirectory.names(wal, file -> file.length() == 24)) {
                    Files.delete(wal.resolve(name));
                }
            }
            archiveRow(first);
            if (state != State.FRESH_CLONE && state != State.RESTORED) {
                start(first);
                awaitRows(standby, first);
                if (state != State.REWOUND) {
                    stop();
                }
            }
        }

        /// The new timeline begins within a segment, which its primary then removes.
        private void failOver() {
            insert(first);
            awaitRows(leader, first);
            leader.succeed(FAST);
            if (state == State.REWOUND) {
                first.sql("UPDATE public.t SET i = -i");
                first.sql("INSERT INTO public.t SELECT generate_series(1000, 2000)");
                awaitRows(standby, first);
                stop();
            }
            awaitArchiver(first);
            lose(first);
            leader.succeed(
                    new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
            leader.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
            for (int segment = 0; segment < 3; segment++) {
                archiveRows(1);
                leader.sql("CHECKPOINT");
            }
            createSlot(leader);
        }

        private void rewind() {
            if (managed) {
                standby.succeed(new PostgresTask.Rewind(leader.upstream()));
            } else {
                byHand.rewindFrom(leader);
            }
        }

        /// A standby that starts during a transaction with many subtransactions accepts no
        /// connections until that ends.
        private void stopDuringBatch() throws IOException, SQLException {
            start(leader);
            awaitRows(standby, leader);
            Connection open = leader.connect(leader.serverSettings().superuser);
            batch = open;
            Sql.execute(open, "BEGIN");
            Sql.execute(
                    open,
                    "DO $$ BEGIN FOR i IN 1..100 LOOP BEGIN INSERT INTO public.t VALUES (0); EXCEPTION WHEN others THEN END; END LOOP; END $$");
            leader.sql("CHECKPOINT");
            insert(leader);
            awaitRows(standby, leader);
            stop();
        }

        private Outcome promoteByHand() throws IOException {
            if (state != State.BEHIND && state != State.REFUSING_QUERIES) {
                // The agent writes its files at the first start.
                start(null);
                catchUp();
                stop();
                archiveRows(2);
            }
            lose(leader);
            byHand.start();
            byHand.promote();
            return outcomeOfPrimary(standby);
        }

        private Outcome restoreElsewhere() throws IOException {
            start(leader);
            catchUp();
            BareServer drill = new BareServer(member("drill", "on", "64MB"));
            drill.cloneFrom(standby);
            stop();
            Files.move(standby.data(), folder.resolve(name("lost")));
            archiveRows(2);
            lose(leader);
            drill.configure(Map.of());
            drill.configureRecovery();
            drill.start();
            return outcomeOfPrimary(drill.server());
        }

        private void start(@Nullable TestServer upstream) throws IOException {
            if (managed) {
                Upstream source = upstream == null ? Upstream.none() : upstream.upstream();
                assertThat(
                                standby.run(
                                        new PostgresTask.StartStandby(
                                                source, false, Duration.ofSeconds(5))))
                        .isNotInstanceOf(TaskResult.Failed.class);
            } else {
                byHand.configure(
                        Map.of(
                                "archive_mode",
                                archiveMode(),
                                new DataDirectory(standby.data()).version().atLeast(130_000)
                                        ? "wal_keep_size"
                                        : "wal_keep_segments",
                                "256"));
                byHand.configureStandby(restoreCommand, upstream);
                byHand.start();
            }
        }

        private void stop() {
            if (managed) {
                standby.succeed(FAST);
            } else {
                byHand.stop();
            }
        }

        private void promote() {
            if (managed) {
                standby.await("a standby", LocalPostgres.Standby.class::isInstance);
                standby.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
            } else {
                byHand.promote();
            }
        }

        /// Waits until the standby has replayed all that the leader has written, whatever rows that
        /// has given it.
        private void catchUp() {
            endBatch();
            leader.sql("CHECKPOINT");
            archiveRows(1);
            String row = "SELECT count(*) FROM public.t WHERE i = " + inserts;
            TestServer.awaitTrue("the last row", () -> "1".equals(answer(standby, row)));
        }

        private void createSlot(TestServer primary) {
            primary.sql("SELECT pg_create_physical_replication_slot('%s')".formatted(standby.name));
        }

        private void insert(TestServer primary) {
            primary.sql("INSERT INTO public.t VALUES (" + ++inserts + ")");
        }

        private void archiveRows(int segments) {
            for (int segment = 0; segment < segments; segment++) {
                archiveRow(leader);
            }
        }

        private void archiveRow(TestServer primary) {
            insert(primary);
            Path file = archive.resolve(primary.sql("SELECT pg_walfile_name(pg_switch_wal())"));
            TestServer.awaitTrue("the archiving of " + file, () -> Files.exists(file));
        }

        private Outcome outcomeOfPrimary(TestServer server) {
            TestServer.awaitTrue(
                    "the end of the recovery",
                    () -> "f".equals(answer(server, "SELECT pg_is_in_recovery()")));
            Outcome before = outcome(server, null);
            insert(server);
            String last = server.sql("SELECT pg_walfile_name(pg_switch_wal())");
            TestServer.awaitTrue(
                    "the archiver",
                    () ->
                            Files.exists(archive.resolve(last))
                                    || !server.sql("SELECT failed_count FROM pg_stat_archiver")
                                            .equals("0"));
            return new Outcome(
                    before.rows(), before.timeline(), Files.exists(archive.resolve(last)));
        }
    }

    private static final String ROWS = "SELECT array_agg(i ORDER BY i)::text FROM public.t";

    private static Outcome outcome(TestServer server, @Nullable Boolean archives) {
        // A standby's control file follows its timeline only with a restartpoint.
        server.sql("CHECKPOINT");
        return new Outcome(
                server.sql(ROWS),
                server.sql("SELECT timeline_id FROM pg_control_checkpoint()"),
                archives);
    }

    private static void awaitRows(TestServer standby, TestServer primary) {
        String rows = primary.sql(ROWS);
        TestServer.awaitTrue(
                "the rows on " + standby.name, () -> rows.equals(answer(standby, ROWS)));
    }

    private static void awaitArchiver(TestServer primary) {
        Path statuses = new DataDirectory(primary.data()).walDirectory().resolve("archive_status");
        TestServer.awaitTrue(
                "the archiver",
                () ->
                        List.of(statuses.toFile().list()).stream()
                                .noneMatch(n -> n.endsWith(".ready")));
    }

    /// Returns null while the server cannot answer.
    private static @Nullable String answer(TestServer server, String query) {
        try (Connection connection = server.connect(server.serverSettings().superuser)) {
            return Sql.one(connection, query);
        } catch (SQLException e) {
            return null;
        }
    }

    private static void lose(TestServer server) {
        assertThat(server.manager.fence(server.soon())).isTrue();
    }
}
